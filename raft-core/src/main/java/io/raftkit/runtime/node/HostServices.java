package io.raftkit.runtime.node;

import io.raftkit.runtime.limits.NodeLimits;

/**
 * All that a node gets from its host, apart from the stores, transport and the like in {@code NodePorts}.
 *
 * @param limits its part of the host's budgets and permits, which the node gives back when it fails or is closed
 * @param watch its connection to the host's monitoring of other hosts
 * @param versions the application versions that are active in the host's groups
 */
public record HostServices(NodeLimits limits, GroupWatch watch, ActiveVersions versions) {
    /** For a node without a host. */
    public static final HostServices STANDALONE =
            new HostServices(NodeLimits.NONE, GroupWatch.STANDALONE, new ActiveVersions());
}
