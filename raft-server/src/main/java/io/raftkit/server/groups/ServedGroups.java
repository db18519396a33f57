package io.raftkit.server.groups;

import io.raftkit.HostListener;
import io.raftkit.RaftNode;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.NodeEvents;
import io.raftkit.server.routes.ServerRoutes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The events and application routes of each running group. The built-in routes of a group are not stored, but created
 * for each request.
 */
public final class ServedGroups implements HostListener {
    private final NodeId self;
    private final @Nullable Function<RaftNode, RequestHandler> application;
    private final Map<GroupId, NodeEvents> events = new ConcurrentHashMap<>();
    private final Map<GroupId, RequestHandler> routes = new ConcurrentHashMap<>();
    private final AtomicInteger maxValueBytes = new AtomicInteger();

    /** @param application creates the application's routes for a group; null if it has none */
    public ServedGroups(NodeId self, @Nullable Function<RaftNode, RequestHandler> application) {
        this.self = self;
        this.application = application;
    }

    /** The listener for the node of a group. */
    public NodeEvents events(GroupId group) {
        return events.computeIfAbsent(group, name -> NodeEvents.ofGroup(self, name));
    }

    /**
     * The recorded events of a group. If its node was closed since the request found it, returns a new, empty
     * {@link NodeEvents} that is not stored.
     */
    NodeEvents eventsOfRunning(GroupId group) {
        NodeEvents found = events.get(group);
        return found == null ? NodeEvents.ofGroup(self, group) : found;
    }

    RequestHandler application(GroupId group) {
        return routes.getOrDefault(group, ServerRoutes.NONE);
    }

    /** The largest body limit, in bytes, of the application's routes of any group started so far. */
    int maxValueBytes() {
        return maxValueBytes.get();
    }

    @Override
    public void started(GroupId group, RaftNode node) {
        if (application != null) {
            RequestHandler handler = application.apply(node);
            routes.put(group, handler);
            maxValueBytes.accumulateAndGet(handler.maxValueBytes(), Math::max);
        }
    }

    @Override
    public void closed(GroupId group, RaftNode node) {
        events.remove(group);
        routes.remove(group);
    }
}
