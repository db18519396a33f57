package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Effect;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.Replicator;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The index up to which entries need not stay on the heap for followers. */
class ReplicatorTest {
    private static final NodeId NEAR = NodeId.of("n2");
    private static final NodeId FAR = NodeId.of("n3");

    private final VirtualLoop loop = new VirtualLoop();
    private final NodeSettings settings = SingleNode.settings();
    private final Replicator replicator = new Replicator(
            new NodeLog(
                    new MemoryLogStore(),
                    new RecoveredLog.Scan(new Incarnation(new UUID(1, 2)), LogId.ZERO).finish(),
                    settings),
            new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings),
            settings,
            new Peers(new MemoryNetwork().transport(NodeId.of("n1")), settings),
            new Lifecycle(settings),
            new Measurements(settings));

    private void replicate(NodeId to, long after, long last) {
        replicator.replicate(new Effect.Replicate(to, 1, 0, new LogId(1, after), new LogId(1, last), 0));
    }

    @Test
    void withoutFollowersAllEntriesAreSettled() {
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void slowestActiveFollowerDecides() {
        replicate(NEAR, 10, 20);
        replicate(FAR, 10, 20);
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(10);
        replicator.acknowledged(NEAR, 20, 0);
        replicator.acknowledged(FAR, 15, 0);
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(15);
        replicator.acknowledged(FAR, 12, 0);
        assertThat(replicator.acknowledgedByActiveFollowers())
                .as("a late answer")
                .isEqualTo(15);
    }

    @Test
    void followerIsIgnoredAfterAnElectionTimeoutWithoutAnswers() {
        replicate(NEAR, 10, 20);
        replicate(FAR, 10, 20);
        loop.runFor(RaftConfig.DEFAULTS.electionTimeout().toNanos());
        replicator.acknowledged(NEAR, 18, 0);
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(18);
        replicator.acknowledged(FAR, 10, 0);
        assertThat(replicator.acknowledgedByActiveFollowers())
                .as("it answers again")
                .isEqualTo(10);
    }

    @Test
    void restartAtALowerIndexReducesTheSettledIndex() {
        replicate(NEAR, 10, 20);
        replicator.acknowledged(NEAR, 20, 0);
        replicate(NEAR, 5, 6);
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(5);
        replicator.stop();
        assertThat(replicator.acknowledgedByActiveFollowers()).isEqualTo(Long.MAX_VALUE);
    }
}
