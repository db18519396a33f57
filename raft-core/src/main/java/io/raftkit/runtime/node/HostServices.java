package io.raftkit.runtime.node;

import io.raftkit.runtime.limits.NodeLimits;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * All that a node gets from its host, apart from the stores, transport and the like in {@code NodePorts}.
 *
 * @param limits its part of the host's budgets and permits, which the node gives back when it fails or is closed
 * @param watch its connection to the host's monitoring of other hosts
 * @param versions the application versions that are active in the host's groups
 * @param directory the replica's directory, which may not exist yet; null if the host has none
 * @param sharedLog the type of the host's log; null if the replica has a log of its own
 */
public record HostServices(
        NodeLimits limits,
        GroupWatch watch,
        ActiveVersions versions,
        @Nullable Path directory,
        @Nullable Class<?> sharedLog) {
    /** For a node without a host. */
    public static final HostServices STANDALONE =
            new HostServices(NodeLimits.NONE, GroupWatch.STANDALONE, new ActiveVersions());

    public HostServices(NodeLimits limits, GroupWatch watch, ActiveVersions versions) {
        this(limits, watch, versions, null, null);
    }

    /** The same services for a replica that is stored in this way. */
    public HostServices storedIn(@Nullable Path ofReplica, @Nullable Class<?> log) {
        return new HostServices(limits, watch, versions, ofReplica, log);
    }
}
