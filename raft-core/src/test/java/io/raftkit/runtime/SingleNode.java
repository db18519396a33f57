package io.raftkit.runtime;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.runtime.node.NodeSettings;
import java.util.List;
import java.util.SplittableRandom;

/** The settings of n1, the only member of its cluster, for tests of one part of a node. */
public final class SingleNode {
    private SingleNode() {}

    public static NodeSettings settings() {
        return settings(RaftConfig.DEFAULTS);
    }

    public static NodeSettings settings(RaftConfig config) {
        return new NodeSettings(
                GroupId.DEFAULT,
                NodeId.of("n1"),
                List.of(Endpoint.parse("n1=n1")),
                null,
                config,
                new SplittableRandom(1));
    }
}
