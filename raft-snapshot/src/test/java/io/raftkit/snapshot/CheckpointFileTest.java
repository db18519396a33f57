package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CheckpointFileTest {
    @Test
    void failedWriteLeavesThePreviousCheckpointWhichIsNoSnapshot(@TempDir Path directory) throws IOException {
        try (FileSnapshotStore store = FileSnapshotStore.open(directory)) {
            store.saveCheckpoint(target -> target.write(1));

            assertThatThrownBy(() -> store.saveCheckpoint(target -> {
                        target.write(2);
                        throw new IOException("too late");
                    }))
                    .hasMessage("too late");

            try (InputStream stored = store.openCheckpoint().orElseThrow()) {
                assertThat(stored.readAllBytes()).containsExactly(1);
            }
            assertThat(store.list()).isEmpty();
            store.deleteCheckpoint();
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void startDeletesAnUnfinishedCheckpoint(@TempDir Path directory) throws IOException {
        Path unfinished = Files.writeString(directory.resolve("checkpoint.tmp"), "half");
        try (FileSnapshotStore store = FileSnapshotStore.open(directory)) {
            assertThat(store.list()).isEmpty();
            assertThat(unfinished)
                    .as("a tool may read beside a stopping server")
                    .exists();

            store.claim(GroupId.DEFAULT, NodeId.of("n1"));

            assertThat(unfinished).doesNotExist();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyTheOwnerCanReadACheckpoint(@TempDir Path directory) throws IOException {
        try (FileSnapshotStore store = FileSnapshotStore.open(directory)) {
            store.saveCheckpoint(target -> target.write(1));

            assertThat(Files.getPosixFilePermissions(directory.resolve("checkpoint")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void unreadableCheckpointIsKeptUnderAnotherName(@TempDir Path directory) throws IOException {
        try (FileSnapshotStore store = FileSnapshotStore.open(directory)) {
            store.saveCheckpoint(target -> target.write(1));

            store.setCheckpointAside();

            assertThat(store.openCheckpoint()).isEmpty();
            assertThat(directory.resolve("checkpoint.unreadable")).hasSize(1);
        }
    }
}
