package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is combined from modules, on the directory of a restore that has failed. */
@Tag("full")
class FailedRestoreIT {
    private static final Endpoint SELF = Endpoint.parse("n1=127.0.0.1:1");

    private Path data;
    private Path backup;

    @BeforeEach
    void backUp(@TempDir Path directory) throws IOException {
        data = directory.resolve("data");
        backup = directory.resolve("backup.raft");
        Backups.create(new Text(), backup, (done, total) -> {});
    }

    private void restore(Path file) throws IOException {
        Backups.restore(file, data, SELF, (done, total) -> {});
    }

    private RaftNode start() {
        return RaftNode.builder()
                .id(SELF.id())
                .members(List.of(SELF))
                .stateMachine(new Text())
                .log(MapDbLogStore.open(data.resolve("log")))
                .snapshots(FileSnapshotStore.open(data.resolve("snapshots")))
                .transport(new MemoryNetwork().transport(SELF.id()))
                .build()
                .start();
    }

    @Test
    void itStartsOnlyAfterARestoreHasSucceeded() throws IOException {
        Path garbage = Files.writeString(backup.resolveSibling("garbage"), "no backup");
        assertThatThrownBy(() -> restore(garbage)).isInstanceOf(IOException.class);
        assertThatThrownBy(this::start).hasMessageContaining("a restore has failed");

        restore(backup);

        try (RaftNode node = start()) {
            node.whenReady().join();
            assertThat(node.status().firstIndex()).isGreaterThan(1);
        }
    }

    /** A restore of release 0.9.0 has marked only the directory, which this node does not read. */
    @Test
    void aRepeatedRestoreDeletesNoLogThatANodeUsesOrHasUsed() {
        ServerDirectory.openForImport(data).close();
        try (RaftNode node = start()) {
            node.whenReady().join();
            node.propose(Bytes.utf8("acknowledged")).join();

            assertThatThrownBy(() -> restore(backup)).hasMessageContaining("already open");
        }
        assertThatThrownBy(() -> restore(backup)).hasMessageContaining("its log has entries");

        try (RaftNode node = start()) {
            node.whenReady().join();
            assertThat(node.query(Bytes.EMPTY).join().toUtf8()).isEqualTo("acknowledged");
        }
    }
}
