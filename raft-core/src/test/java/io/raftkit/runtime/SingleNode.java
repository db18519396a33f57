package io.raftkit.runtime;

import io.raftkit.consensus.MemberPolicy;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.runtime.limits.NodeLimits;
import io.raftkit.runtime.node.Bootstrap;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

/** The settings of n1 for tests of one part of a node. By default it is the only member of its cluster. */
public final class SingleNode {
    private static final List<Endpoint> ALONE = List.of(Endpoint.parse("n1=n1"));

    private SingleNode() {}

    public static NodeSettings settings() {
        return settings(RaftConfig.DEFAULTS);
    }

    public static NodeSettings settings(RaftConfig config) {
        return settings(ALONE, config, Duration.ZERO, Duration.ZERO);
    }

    public static NodeSettings among(List<Endpoint> members) {
        return settings(members, RaftConfig.DEFAULTS, Duration.ZERO, Duration.ZERO);
    }

    public static NodeSettings lingering(Duration linger, Duration maxLinger) {
        return settings(ALONE, RaftConfig.DEFAULTS, linger, maxLinger);
    }

    private static NodeSettings settings(
            List<Endpoint> members, RaftConfig config, Duration linger, Duration maxLinger) {
        return new NodeSettings(
                GroupId.DEFAULT,
                NodeId.of("n1"),
                members,
                null,
                config,
                new SplittableRandom(1),
                false,
                linger,
                maxLinger,
                new Levels(Levels.NEWEST, 0),
                Outvoting.BY_STATES,
                NodeLimits.NONE,
                Bootstrap.AFTER_INIT,
                false,
                MemberPolicy.NONE,
                new NodeSettings.Restarts(Duration.ZERO, Instant.MIN));
    }
}
