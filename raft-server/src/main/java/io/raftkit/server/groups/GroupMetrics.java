package io.raftkit.server.groups;

import io.raftkit.RaftNode;
import io.raftkit.metrics.HostMetrics;
import io.raftkit.model.GroupId;
import io.raftkit.server.routes.ServerMetrics;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Per-group meters. They need more heap than an idle group itself, so they are created on first request, and dropped
 * when the group's node closes or when a 33rd group is requested and they are the least recently used.
 */
final class GroupMetrics {
    private static final int MAX_GROUPS = 32;

    private record Measured(RaftNode node, ServerMetrics metrics) {}

    private final HostMetrics host;

    /** The group that was requested last comes last. */
    private final Map<GroupId, Measured> measured = new LinkedHashMap<>(16, 0.75f, true);

    GroupMetrics(HostMetrics host) {
        this.host = host;
    }

    synchronized ServerMetrics of(GroupId group, RaftNode node) {
        Measured known = measured.get(group);
        if (known != null && known.node().equals(node)) {
            return known.metrics();
        }
        forget(group);
        if (measured.size() == MAX_GROUPS) {
            forget(measured.keySet().iterator().next());
        }
        ServerMetrics metrics = ServerMetrics.ofGroup(host.group(group));
        measured.put(group, new Measured(node, metrics));
        return metrics;
    }

    synchronized void forget(GroupId group) {
        Measured former = measured.remove(group);
        if (former != null) {
            former.metrics().close();
        }
    }
}
