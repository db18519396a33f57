package io.raftkit.server.routes;

import io.raftkit.Administration;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.phrases.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Removes members that were added, but have not connected within an hour. Until a member connects for the first time,
 * any server that uses its id can take its place.
 */
public final class Announcements {
    static final Duration VALIDITY = Duration.ofHours(1);

    private static final Log LOG = Log.of(Announcements.class);
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** Supplies the node's {@link Administration}; empty while the node does not run. */
    private final Supplier<Optional<Administration>> node;

    private final Function<Duration, Executor> timer;
    private final Set<NodeId> awaited = ConcurrentHashMap.newKeySet();

    /** @param timer returns an executor that runs tasks after a delay */
    public Announcements(Administration administration, Function<Duration, Executor> timer) {
        this(() -> Optional.of(administration), timer);
    }

    /** For a group of a host, whose node does not exist yet, and may be closed while the timer runs. */
    public Announcements(Supplier<Optional<Administration>> node, Function<Duration, Executor> timer) {
        this.node = node;
        this.timer = timer;
    }

    /**
     * Starts the one-hour timer for each new member of the configuration that has never connected. Every node does
     * this, because any node may be the leader when the hour ends.
     */
    public void configured(Configuration configuration) {
        configuration.members().stream()
                .filter(Announcements::isAwaited)
                .map(Member::id)
                .filter(awaited::add)
                .forEach(id -> timer.apply(VALIDITY).execute(() -> expire(id)));
    }

    private static boolean isAwaited(Member member) {
        return member.incarnation().equals(Incarnation.UNKNOWN);
    }

    private void expire(NodeId id) {
        node.get().ifPresent(administration -> {
            var _ = administration.status().thenAccept(status -> expire(id, status, administration));
        });
    }

    private void expire(NodeId id, NodeStatus status, Administration administration) {
        Configuration now = status.configuration();
        if (now.member(id).filter(Announcements::isAwaited).isEmpty()) {
            awaited.remove(id);
            return;
        }
        if (status.isLeader()) {
            LOG.warn("removing node {}, which has not connected within {} min", id, VALIDITY.toMinutes());
            var _ = administration.changeMembership(now.without(id), status.configurationIndex());
        }
        timer.apply(RETRY).execute(() -> expire(id));
    }
}
