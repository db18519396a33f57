package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.TextOnDisk;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer has seen writes that the survivor lacks, and resumes after the recovered cluster has written more. */
class RecoveredIndexesTest {
    private static final long GAP = 1_000_000_000_000L;
    private static final List<String> LATER = List.of("b", "c", "d", "e", "f", "g");

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    private long write(String text) {
        return cluster.get(cluster.leader().apply(Bytes.utf8(text))).index();
    }

    /** Returns the cursor. */
    private long loseWritesAndRecover() {
        cluster.awaitLeaderOtherThan("n3");
        write("a");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        cluster.stop("n3");
        List.of("x", "y").forEach(this::write);
        long cursor = write("z");
        cluster.stop("n1");
        cluster.stop("n2");
        try (Survivor survivor = cluster.survivor("n3")) {
            survivor.beginNewCluster("memory:n3");
        }
        return cursor;
    }

    private RaftNode start(StateMachine machine) {
        return cluster.start(
                "n3",
                builder ->
                        builder.members(List.of(VirtualCluster.endpoint("n3"))).stateMachine(machine));
    }

    private void assertCursorIsRefused(RaftNode node, long cursor) {
        cluster.await(() -> node.status().isLeader());
        LATER.forEach(this::write);
        assertThat(cluster.text(node.query(Bytes.EMPTY))).isEqualTo("abcdefg");
        assertThatThrownBy(() -> cluster.get(node.events(cursor))).hasCauseInstanceOf(EventsDroppedException.class);
    }

    @Test
    void aRecoveredNodeRefusesTheCursorAndSkipsIndexesOnlyOnce() {
        long cursor = loseWritesAndRecover();
        assertCursorIsRefused(start(new Text()), cursor);

        long last = write("h");
        cluster.stop("n3");
        RaftNode restarted = start(new Text());
        cluster.await(() -> restarted.status().isLeader());
        long next = write("i");
        assertThat(cluster.get(restarted.events(last)).get(0).index()).isEqualTo(next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStopAtAnyStepKeepsTheStateAndTheGap(boolean isOnDisk) {
        boolean hasLed = false;
        for (int steps = 0; !hasLed; steps++) {
            RecoveredIndexesTest run = new RecoveredIndexesTest();
            long cursor = run.loseWritesAndRecover();
            TextOnDisk.Disk disk = new TextOnDisk.Disk();
            Supplier<StateMachine> machines = () -> isOnDisk ? new TextOnDisk(disk) : new Text();
            RaftNode interrupted = run.start(machines.get());
            for (int i = 0; i < steps; i++) {
                run.cluster.loop.step();
            }
            hasLed = interrupted.status().isLeader();
            run.cluster.stop("n3");
            run.assertCursorIsRefused(run.start(machines.get()), cursor);
            run.close();
        }
    }

    @Test
    void theNodeLeadsOnlyOnceItsSnapshotSucceeds() {
        long cursor = loseWritesAndRecover();
        AtomicBoolean isFull = new AtomicBoolean(true);
        RaftNode node = start(new Text() {
            @Override
            public Capture capture() {
                Capture whole = super.capture();
                return output -> {
                    whole.writeTo(output);
                    if (isFull.get()) {
                        throw new IOException("no space left on device");
                    }
                };
            }
        });
        cluster.pass(Duration.ofSeconds(10));
        assertThat(node.status().isLeader()).isFalse();
        cluster.await(() -> node.health().toString().contains("it needs room to save its state"));

        isFull.set(false);
        assertCursorIsRefused(node, cursor);
    }

    @Test
    void theNodeNeedsRoomForOnlyOneSnapshot() {
        long cursor = loseWritesAndRecover();
        AtomicInteger begun = new AtomicInteger();
        RaftNode node = cluster.start(
                "n3",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n3")))
                        .stateMachine(new Text())
                        .snapshots(new BareSnapshotStore() {
                            @Override
                            public Writer begin(SnapshotMetadata metadata) throws IOException {
                                begun.incrementAndGet();
                                return super.begin(metadata);
                            }
                        }));

        assertCursorIsRefused(node, cursor);
        assertThat(begun).hasValue(1);
    }

    @Test
    void aStateMachineWithAnEmptyCaptureKeepsItsLog() {
        loseWritesAndRecover();
        RaftNode node = start(new Text() {
            @Override
            public Capture capture() {
                return output -> {};
            }
        });
        cluster.await(() -> node.status().isLeader());
        assertThat(write("b")).isLessThan(GAP);
        assertThat(cluster.text(node.query(Bytes.EMPTY))).isEqualTo("ab");
    }

    @Test
    void aRewoundNodeSkipsTheIndexesOfTheDiscardedEntries() throws IOException {
        write("a");
        MemoryLogStore log = new MemoryLogStore();
        MemorySnapshotStore snapshots = new MemorySnapshotStore();
        try (Rewind rewind = Rewind.into(GroupId.DEFAULT, VirtualCluster.endpoint("new"), log, snapshots);
                var backup = cluster.get(cluster.leader().administration().backup())) {
            rewind.from(backup);
            rewind.beginNewCluster(cluster.leader().status().term(), 0);
        }
        List.of("x", "y").forEach(this::write);
        long cursor = write("z");
        List.of("n1", "n2", "n3").forEach(cluster::stop);

        assertCursorIsRefused(
                cluster.start(
                        "new",
                        builder -> builder.members(List.of(VirtualCluster.endpoint("new")))
                                .log(log)
                                .snapshots(snapshots)),
                cursor);
    }

    @Test
    void aRecoveredGroupRefusesTheCursor() {
        VirtualHosts hosts = new VirtualHosts();
        hosts.start("n1", "n2", "n3");
        hosts.create("g", "n1", "n2", "n3");
        hosts.write("g", "a");
        assertThat(hosts.read("n3", "g")).isEqualTo("a");
        ClusterId former = hosts.node("n3", "g").status().configuration().clusterId();
        hosts.host("n3").close();
        hosts.loop.pass(Duration.ofSeconds(10));
        List.of("x", "y", "z").forEach(text -> hosts.write("g", text));
        long cursor = hosts.awaitLeader("g").status().commitIndex();
        hosts.host("n1").close();
        hosts.host("n2").close();
        hosts.start("n3");
        hosts.loop.pass(Duration.ofSeconds(10));

        hosts.result(LocalHost.of(hosts.host("n3"))
                .run(new Step.Recover(GroupId.of("g"), former, List.of(NodeId.of("n1"), NodeId.of("n2")))));
        LATER.forEach(text -> hosts.write("g", text));

        assertThat(hosts.read("n3", "g")).isEqualTo("abcdefg");
        assertThatThrownBy(() -> hosts.result(hosts.node("n3", "g").events(cursor)))
                .hasCauseInstanceOf(EventsDroppedException.class);
    }

    @Test
    void aRecoveredCopyDoesNotStopTheMajority() {
        write("a");
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        cluster.stop("n3");
        try (Survivor survivor = cluster.survivor("n3")) {
            survivor.beginCopy("memory:n3");
        }
        RaftNode copy = start(new Text());

        cluster.pass(Duration.ofSeconds(30));

        assertThat(List.of(cluster.node("n1"), cluster.node("n2"), copy))
                .allMatch(node -> cluster.text(node.query(Bytes.EMPTY)).equals("a"));
    }
}
