package io.raftkit.testkit.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.consensus.Message;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that restart with another version or at another address, in cases that few seeds reach. */
class ChangedNodesTest {
    private static final long SECOND = 1_000_000_000;
    private static final NodeId SPARE = NodeId.of("n4");
    private static final NodeId OLD = NodeId.of("n2");
    private static final String REFUSAL = "start it with the version of the members";

    private final SimulatedCluster cluster = new SimulatedCluster(
            1,
            ClusterSettings.healthy(3).with(1, 0),
            SystemUnderTest.standard(),
            FaultSchedule.everything(),
            "",
            new SplittableRandom(1));
    private final List<String> refusals = new ArrayList<>();

    @BeforeEach
    void prepare() {
        cluster.observers().add(new Observer() {
            @Override
            public void sent(NodeView node, NodeId to, Message message) {
                if (message instanceof Message.Join join && !join.refusal().isEmpty()) {
                    refusals.add(join.refusal());
                }
            }
        });
        cluster.bootstrap().useRealAddresses();
        cluster.network().requireAddresses();
        cluster.nodes().forEach(node -> node.newestFeatures(Levels.SESSIONS));
    }

    private void start() {
        cluster.start();
        pass(5 * SECOND);
    }

    /** The node has lost its disk, and still asks to return when the cluster begins to use sessions. */
    @Test
    @Tag("full")
    void refusingARemovedNodeOfAnOldVersionIsNoViolation() {
        cluster.node(OLD).newestFeatures(Levels.NONE.features());
        start();
        restartEmptyAndOld();
        pass(SECOND);
        NodeStatus status = leader().status();
        await(leader().administration()
                .changeMembership(status.configuration().without(OLD), status.configurationIndex()));

        pass(5 * SECOND);
        await(Session.open(leader()));

        assertThat(refusals).isNotEmpty().allMatch(refusal -> refusal.contains(REFUSAL));
    }

    /** The cluster must not use a feature that a member lacks. */
    @Test
    void refusingAMemberOfAnOldVersionIsAViolation() {
        start();

        restartEmptyAndOld();

        assertThatThrownBy(() -> pass(5 * SECOND))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("property: No Unexpected Error", REFUSAL);
    }

    /** Neither of the two knows the other's address. */
    @Test
    void aMovedNodeFindsALeaderThatHasJoinedMeanwhile() {
        start();
        SimulatedNode moved = node(false);
        cluster.crash(moved.id());
        cluster.nodes().forEach(other -> cluster.network().cut(moved.id(), other.id()));
        cluster.nodes().forEach(other -> cluster.network().cut(other.id(), moved.id()));
        cluster.bootstrap().move(moved.id(), "elsewhere:7000");
        moved.start();
        addTheSpareAsLeader(moved);

        cluster.restoreLinks();
        pass(5 * SECOND);

        assertThat(moved.status().orElseThrow().leader()).isEqualTo(SPARE);
    }

    /** The spare is started with the address that {@code moved} had before. */
    private void addTheSpareAsLeader(SimulatedNode moved) {
        NodeStatus status = leader().status();
        cluster.bootstrap()
                .move(
                        moved.id(),
                        status.configuration().member(moved.id()).orElseThrow().address());
        cluster.node(SPARE).start();
        Member spare = Member.joining(cluster.bootstrap().endpoint(SPARE), Suffrage.VOTER);
        await(leader().administration()
                .changeMembership(status.configuration().with(spare), status.configurationIndex()));
        await(leader().administration().transferLeadership(SPARE));
    }

    private void restartEmptyAndOld() {
        cluster.wipe(OLD);
        cluster.node(OLD).newestFeatures(Levels.NONE.features());
        cluster.node(OLD).start();
    }

    private RaftNode leader() {
        return node(true).raft().orElseThrow();
    }

    private SimulatedNode node(boolean isLeading) {
        return cluster.nodes().stream()
                .filter(node -> node.isLeading() == isLeading)
                .findFirst()
                .orElseThrow();
    }

    private void await(CompletableFuture<?> answer) {
        cluster.run(cluster.time().now() + 5 * SECOND, answer::isDone);
        assertThat(answer).isCompleted();
    }

    private void pass(long nanos) {
        cluster.run(cluster.time().now() + nanos, () -> false);
    }
}
