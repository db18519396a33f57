package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A capture without bytes may be a stub, whose snapshot would erase the state. */
class EmptyCaptureTest {
    private static final int SNAPSHOT_ENTRIES = 10;

    private static final class Stub extends Counter {
        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    /** Keeps only the last command. */
    private static final class Last extends Text {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            replace(command.toUtf8());
            return Bytes.EMPTY;
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();

    private RaftNode start(StateMachine machine) {
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members("n1=n1")
                        .config(RaftConfig.builder().trailingEntries(0).build())
                        .snapshotPolicy(since -> since.entries() >= SNAPSHOT_ENTRIES)
                        .stateMachine(machine));
        cluster.get(node.whenReady());
        return node;
    }

    private RaftNode restart(StateMachine machine) {
        cluster.stop("n1");
        return start(machine);
    }

    private void writeUntilSnapshotsAreDue(RaftNode node, String command) {
        for (int i = 0; i < 3 * SNAPSHOT_ENTRIES; i++) {
            cluster.get(node.propose(Bytes.utf8(command)));
        }
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    private static void assertRiskOf(Class<?> machine, RaftNode node) {
        assertThat(node.risks())
                .filteredOn(risk -> risk.kind() == Risk.Kind.SNAPSHOTS_FAIL)
                .singleElement()
                .asString()
                .contains(machine.getName() + " writes nothing", "CompleteCapture");
    }

    private static void assertSnapshotsWork(RaftNode node) {
        assertThat(node.risks()).noneMatch(risk -> risk.kind() == Risk.Kind.SNAPSHOTS_FAIL);
        assertThat(node.status().snapshotIndex()).isGreaterThan(node.status().lastApplied() - SNAPSHOT_ENTRIES);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aStubKeepsItsLogAndReportsARiskUntilItIsWritten() {
        RaftNode node = start(new Stub());
        writeUntilSnapshotsAreDue(node, "x");
        assertRiskOf(Stub.class, node);
        assertThatThrownBy(() -> cluster.get(node.snapshot())).rootCause().hasMessageContaining("writes nothing");

        assertThat(cluster.text(restart(new Stub()).query(Bytes.EMPTY))).isEqualTo("30");

        RaftNode repaired = restart(new Counter());
        writeUntilSnapshotsAreDue(repaired, "x");
        assertSnapshotsWork(repaired);
        assertThat(cluster.text(repaired.query(Bytes.EMPTY))).isEqualTo("60");
    }

    @Test
    void aSnapshotFromBeforeTheFirstCommandDoesNotVouchForAStub() {
        cluster.get(start(new Stub()).snapshot());
        RaftNode node = restart(new Stub());
        writeUntilSnapshotsAreDue(node, "x");

        assertRiskOf(Stub.class, node);
        assertThat(cluster.text(restart(new Stub()).query(Bytes.EMPTY))).isEqualTo("30");
    }

    @Test
    void aStubIsFoundAmongNamedStateMachines() {
        RaftNode node = start(StateMachines.of("first", new Counter())
                .and("marked", new Echo(), 0)
                .and("stub", new Stub(), 0));
        cluster.get(cluster.get(Session.open(node.machine("stub"))).propose(Bytes.EMPTY));
        writeUntilSnapshotsAreDue(node, "x");

        assertRiskOf(Stub.class, node);
    }

    @Test
    void theRiskEndsForGoodOnceACaptureHasContent() {
        RaftNode node = start(new Last());
        writeUntilSnapshotsAreDue(node, "");
        assertRiskOf(Last.class, node);

        writeUntilSnapshotsAreDue(node, "x");
        assertSnapshotsWork(node);

        writeUntilSnapshotsAreDue(node, "");
        assertSnapshotsWork(node);
    }

    @Test
    void aCompleteCaptureMayBeEmptyAlsoBehindAWrapper() {
        RaftNode node = start(new ForwardingStateMachine(new Echo()) {});
        writeUntilSnapshotsAreDue(node, "x");

        assertSnapshotsWork(node);
    }
}
