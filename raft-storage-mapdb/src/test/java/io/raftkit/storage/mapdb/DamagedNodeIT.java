package io.raftkit.storage.mapdb;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.DamagedLogException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Leaders;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.cluster.PerNode;
import io.raftkit.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The log of a stopped node gets damaged. The node does not start; with {@code SET_ASIDE} it starts with an empty log,
 * is re-added as a learner, and gets the log from its peers.
 */
@Tag("full")
class DamagedNodeIT {
    private static final int LIMIT_SECONDS = 120;
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    @TempDir
    Path directory;

    private final BlockingQueue<Incarnation> newIncarnations = new ArrayBlockingQueue<>(10);
    private MapDbOptions.OnDamage onDamage = MapDbOptions.OnDamage.REFUSE;

    private <S extends StateMachine> TestCluster<S> start(PerNode<S> stateMachines) {
        return TestCluster.builder(3, stateMachines)
                .log(id -> MapDbLogStore.open(
                        logOf(id),
                        MapDbOptions.defaults().withSegmentBytes(1 << 16).onDamage(onDamage)))
                .snapshots(id -> new MemorySnapshotStore())
                .configure((id, node) -> node.listener(new NodeListener() {
                    @Override
                    public void memberLostData(NodeId member, Incarnation now) {
                        newIncarnations.add(now);
                    }
                }))
                .start();
    }

    private Path logOf(NodeId id) {
        return directory.resolve(id.value());
    }

    private LastCommand stateOnDisk(NodeId id) throws IOException {
        return new LastCommand(Files.createDirectories(directory.resolve(id + "-state")));
    }

    private static void propose(TestCluster<?> cluster, int count) {
        for (int i = 0; i < count; i++) {
            Leaders.propose(cluster::leader, Bytes.utf8("command " + i));
        }
    }

    private static void awaitAllCommands(TestCluster<?> cluster, RaftNode node) {
        long committed = cluster.leader().status().lastIndex();
        cluster.await("all commands to be applied", () -> node.status().lastApplied() >= committed);
    }

    @Test
    void aDamagedNodeComesBackAsALearnerAndIsPromotedOnceItHasEverything() throws Exception {
        try (TestCluster<Counter> cluster = start(id -> new Counter())) {
            propose(cluster, 20);
            cluster.awaitApplied();
            NodeId victim = cluster.followers().get(0).id();
            cluster.stop(victim);
            Path segment = logOf(victim).resolve("00000000000000000001.seg");
            int at = Harness.tail(segment) / 2;
            Harness.overwrite(segment, at, (byte) ~Harness.bytes(segment).at(at));

            assertThatThrownBy(() -> cluster.restart(victim)).isInstanceOf(DamagedLogException.class);
            propose(cluster, 1);

            onDamage = MapDbOptions.OnDamage.SET_ASIDE;
            RaftNode anew = cluster.restart(victim);
            Incarnation incarnation = newIncarnations.poll(LIMIT_SECONDS, SECONDS);
            assertThat(incarnation)
                    .as("the new incarnation that the leader reports")
                    .isNotNull();
            assertThat(anew.status().role()).isEqualTo(ServerRole.NEWCOMER);
            assertThat(anew.status().term()).isZero();

            Leaders.ask(cluster::leader, leader -> addAsLearner(leader, victim, incarnation));
            cluster.await("its promotion", () -> anew.status().role() == ServerRole.FOLLOWER);
            propose(cluster, 1);
            awaitAllCommands(cluster, anew);
        }
    }

    /** Does nothing if an earlier leader has added the member. */
    private static CompletableFuture<Long> addAsLearner(RaftNode leader, NodeId id, Incarnation incarnation) {
        NodeStatus status = leader.status();
        Configuration now = status.configuration();
        Member member = now.member(id).orElseThrow();
        return member.isOf(incarnation)
                ? CompletableFuture.completedFuture(status.configurationIndex())
                : leader.administration()
                        .changeMembership(
                                now.with(member.with(incarnation).with(Suffrage.LEARNER)), status.configurationIndex());
    }

    /** Stops n3, fills some segments, and ends the others. Then damages an old segment of each. */
    private void damageWhatTheStatesContain(TestCluster<LastCommand> cluster) throws Exception {
        propose(cluster, 1);
        cluster.stop(N3);
        Bytes large = Bytes.utf8("x".repeat(20_000));
        for (int i = 0; i < 40; i++) {
            Leaders.propose(cluster::leader, large);
        }
        cluster.awaitApplied();
        for (NodeId id : List.of(N1, N2)) {
            cluster.crash(id);
            Harness.overwrite(logOf(id).resolve("00000000000000000005.seg"), 5000, new byte[100]);
            assertThat(LogInspection.of(logOf(id)).isSound()).isFalse();
        }
    }

    /** The log of a node also keeps entries that its state on disk contains, for others. */
    @Test
    void aFollowerThatNeedsDamagedEntriesGetsASnapshot() throws Exception {
        try (TestCluster<LastCommand> cluster = start(this::stateOnDisk)) {
            damageWhatTheStatesContain(cluster);
            List.of(N1, N2).forEach(cluster::restart);
            RaftNode behind = cluster.restart(N3);
            propose(cluster, 1);
            awaitAllCommands(cluster, behind);
            assertThat(cluster.nodes()).as("nodes that have not failed").hasSize(3);
        }
    }

    @Test
    void aClusterIsRecoveredFromANodeWhoseStateContainsTheDamagedEntries() throws Exception {
        try (TestCluster<LastCommand> cluster = start(this::stateOnDisk)) {
            damageWhatTheStatesContain(cluster);
            try (Survivor survivor = Survivor.open(
                    GroupId.DEFAULT, N1, MapDbLogStore.open(logOf(N1)), new MemorySnapshotStore(), stateOnDisk(N1))) {
                survivor.beginNewCluster("memory:n1");
            }
            RaftNode alone = cluster.restart(N1);
            assertThat(cluster.leader()).isSameAs(alone);
            propose(cluster, 1);
        }
    }
}
