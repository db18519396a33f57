package io.raftkit.runtime.node;

import io.raftkit.runtime.limits.NodeLimits;

/**
 * All that a node gets from its host, apart from its ports.
 *
 * @param limits its part of the host's budgets and permits, which the node gives back when it fails or is closed
 * @param watch its part in the host's watch on other hosts
 * @param versions those of all groups of the host
 */
public record HostServices(NodeLimits limits, GroupWatch watch, ActiveVersions versions) {
    /** For a node without a host. */
    public static final HostServices LONE = new HostServices(NodeLimits.NONE, GroupWatch.LONE, new ActiveVersions());
}
