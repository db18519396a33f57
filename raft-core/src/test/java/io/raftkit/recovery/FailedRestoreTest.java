package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No node begins an empty cluster on the stores of a restore that has failed. */
class FailedRestoreTest {
    private static final Restore RESTORE = Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint("n2"));
    private static final String REFUSAL = "a restore has failed: repeat the restore";

    private final VirtualCluster cluster = VirtualCluster.of("n1");
    private final MemoryLogStore log = new MemoryLogStore();
    private final MemorySnapshotStore snapshots = new MemorySnapshotStore();
    private Snapshot saved;
    private byte[] state;

    @BeforeEach
    void backUp() throws IOException {
        cluster.get(cluster.leader().propose(Bytes.utf8("saved")));
        try (SnapshotStream backup =
                cluster.get(cluster.leader().administration().backup())) {
            saved = backup.snapshot();
            state = backup.state().readAllBytes();
        }
        cluster.stop("n1");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private SnapshotStream backup(int bytes) {
        return new SnapshotStream(saved, new ByteArrayInputStream(state, 0, bytes));
    }

    private void interrupt(Restore restore, LogStore into, SnapshotStore store) {
        assertThatThrownBy(() -> restore.into(into, store, backup(state.length - 1), done -> {}))
                .isInstanceOf(IOException.class);
    }

    private RaftNode start() {
        return cluster.start(
                "n2", node -> node.members(List.of(RESTORE.self())).log(log).snapshots(snapshots));
    }

    @Test
    void theNodeStartsOnlyAfterARepeatedRestoreHasSucceeded() throws IOException {
        interrupt(RESTORE, log, snapshots);
        assertThatThrownBy(this::start).hasMessageContaining(REFUSAL);

        RESTORE.into(MarkedLog.of(log), snapshots, backup(state.length), done -> {}); // as a server passes it
        RaftNode node = start();

        cluster.await(() -> node.status().isLeader());
        assertThat(cluster.text(node.query(Bytes.EMPTY))).isEqualTo("saved");
    }

    @Test
    void aBackupThatCannotBeOpenedCountsToo() throws IOException {
        RESTORE.markFailed(log, snapshots);

        assertThatThrownBy(this::start).hasMessageContaining(REFUSAL);
    }

    @Test
    void storesWithDataAreNotMarked() throws IOException {
        RESTORE.into(log, snapshots, backup(state.length), done -> {});

        assertThatThrownBy(() -> RESTORE.markFailed(log, snapshots)).hasMessageContaining("has data already");

        RaftNode node = start();
        cluster.await(() -> node.status().isLeader());
    }

    @Test
    void anUnfinishedRewindCountsToo() throws IOException {
        try (Rewind rewind = Rewind.into(GroupId.DEFAULT, RESTORE.self(), log, snapshots)) {
            rewind.from(backup(state.length));
        }

        assertThatThrownBy(this::start).hasMessageContaining(REFUSAL);
    }

    private static RaftHost host(MemorySharedLog shared) {
        return RaftHost.builder()
                .id(RESTORE.self().id())
                .address(RESTORE.self().address())
                .log(shared)
                .transport(new MemoryNetwork().transport(RESTORE.self().id()))
                .groups(group -> group.stateMachine(new Text()))
                .start();
    }

    @Test
    void aHostBeginsNoEmptyGroupOnTheReplica() {
        MemorySharedLog shared = new MemorySharedLog();
        GroupId group = GroupId.of("a");
        try (RaftHost killed = host(shared)) {
            shared.create(group);
            interrupt(Restore.as(group, RESTORE.self()), shared.open(group), snapshots);
            assertThat(killed.node(group)).isEmpty();
        }

        try (RaftHost host = host(shared)) {
            assertThatThrownBy(() ->
                            host.group(group).members(List.of(RESTORE.self())).start())
                    .hasMessageContaining(REFUSAL);
        }
    }
}
