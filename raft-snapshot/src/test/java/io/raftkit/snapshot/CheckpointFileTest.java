package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
