package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three disks are lost, and the third begins a new cluster. */
@Tag("full")
class RecoveredClusterTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);
    private static final int COMMANDS = 40;
    private static final NodeId SURVIVOR = NodeId.of("n1");
    private static final NodeId JOINER = NodeId.of("n2");

    /** Its disk was thought to be lost. */
    private static final NodeId OLD_MEMBER = NodeId.of("n3");

    /** A log of 40 entries takes many messages. */
    private static final RaftConfig SMALL_MESSAGES = RaftConfig.builder()
            .electionTimeout(ELECTION_TIMEOUT)
            .heartbeatInterval(ELECTION_TIMEOUT.dividedBy(10))
            .maxBatchBytes(64)
            .maxInFlightMessages(1)
            .snapshotChunkBytes(64)
            .snapshotWindowBytes(64)
            .snapshotEntries(1000)
            .build();

    @Test
    void aJoinerThatCrashesHalfWayBesideAnOldMemberBelongsToTheNewClusterOrToNone() {
        int halfWay = 0;
        for (long seed = 0; seed < 30; seed++) {
            Cluster cluster = Simulation.cluster(3, seed, SMALL_MESSAGES);
            for (int i = 0; i < COMMANDS; i++) {
                cluster.propose("command " + i);
            }
            cluster.untilAllAgree();
            cluster.stop(SURVIVOR, JOINER, OLD_MEMBER);
            ClusterId recovered = recover(cluster);
            cluster.restart(OLD_MEMBER);

            cluster.join(JOINER);
            for (int crashes = 0; crashes < 10; crashes++) {
                cluster.runFor(Duration.ofMillis(5 + (seed + 3L * crashes) % 30));
                halfWay += isCatchingUp(cluster) ? 1 : 0;
                cluster.crash(JOINER);
                cluster.restart(JOINER);
                assertThat(cluster.status(JOINER).configuration().clusterId()).isIn(ClusterId.NONE, recovered);
            }
            cluster.runUntil(
                    "the joiner to vote",
                    () -> cluster.status(JOINER).configuration().isVoter(JOINER));
            propose(cluster, "last");

            assertThat(cluster.readAt(JOINER)).isEqualTo("last");
            assertThat(cluster.status(OLD_MEMBER).leader()).isNull();
        }
        assertThat(halfWay).as("crashes while the joiner catches up").isPositive();
    }

    /** Whether the joiner follows the survivor, but lacks entries of the old cluster. */
    private static boolean isCatchingUp(Cluster cluster) {
        NodeStatus joiner = cluster.status(JOINER);
        return SURVIVOR.equals(joiner.leader()) && joiner.lastIndex() < COMMANDS;
    }

    private static ClusterId recover(Cluster cluster) {
        cluster.wipe(JOINER);
        cluster.recover(SURVIVOR);
        cluster.restart(SURVIVOR);
        cluster.runUntil("the survivor to lead", () -> cluster.status(SURVIVOR).isLeader());
        return cluster.status(SURVIVOR).configuration().clusterId();
    }

    private static void propose(Cluster cluster, String command) {
        CompletableFuture<?> answer = cluster.proposeAt(SURVIVOR, command);
        cluster.runUntil("the answer", answer::isDone);
        assertThat(answer).isCompleted();
    }
}
