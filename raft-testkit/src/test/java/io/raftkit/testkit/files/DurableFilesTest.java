package io.raftkit.testkit.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link DurableFiles} belongs to raft-core, which has no file system that loses power. */
class DurableFilesTest {
    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("store");

    @Test
    void newDirectoriesAndFilesSurviveAPowerFailure() throws IOException {
        DurableFiles.createDirectories(directory.resolve("a/b"));
        DurableFiles.write(directory.resolve("a/b/file"), Bytes.utf8("content"));

        files.crashKeepingNothing();

        assertThat(Files.readString(directory.resolve("a/b/file"))).isEqualTo("content");
    }

    @Test
    void renamesBetweenDirectoriesAndDeletionsSurviveAPowerFailure() throws IOException {
        Path other = files.directory("other");
        DurableFiles.write(directory.resolve("moved"), Bytes.utf8("content"));
        DurableFiles.write(directory.resolve("deleted"), Bytes.EMPTY);

        DurableFiles.delete(directory.resolve("deleted"));
        files.crashKeepingNothing();
        DurableFiles.rename(directory.resolve("moved"), other.resolve("moved"));
        files.crashKeepingNothing();

        assertThat(Files.readString(other.resolve("moved"))).isEqualTo("content");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anInterruptedWriteLeavesTheOldContentOrTheNew() throws IOException {
        Path file = directory.resolve("file");
        for (int seed = 0; seed < 200; seed++) {
            DurableFiles.write(file, Bytes.utf8("old"));
            files.powerOffAfter(seed % 5);
            assertThatThrownBy(() -> DurableFiles.write(file, Bytes.utf8("new content")))
                    .isInstanceOf(IOException.class);
            files.crash(new SplittableRandom(seed));

            assertThat(Files.readString(file)).isIn("old", "new content");
        }
    }

    @Test
    void aSyncThatFailsIsReported() {
        files.failSyncAfter(0);

        assertThatThrownBy(() -> DurableFiles.syncDirectory(directory)).hasMessageContaining("Input/output error");
        assertThatThrownBy(() -> DurableFiles.syncDirectory(directory.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void anInterruptDoesNotPreventASyncAndStaysSet(@TempDir Path real) throws IOException {
        Thread.currentThread().interrupt();
        try {
            DurableFiles.syncDirectory(real);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
