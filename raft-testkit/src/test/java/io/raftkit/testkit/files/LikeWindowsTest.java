package io.raftkit.testkit.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LikeWindowsTest {
    private final CrashFileSystem files = CrashFileSystem.likeWindows();
    private final Path directory = files.directory("store");
    private final Path file = directory.resolve("file");

    @Test
    void aDirectoryCannotBeOpenedAndHasNoPosixPermissions() {
        assertThatThrownBy(() -> FileChannel.open(directory)).isInstanceOf(AccessDeniedException.class);
        assertThat(files.supportedFileAttributeViews()).doesNotContain("posix");
    }

    @Test
    void durableFilesWorkWithoutSyncingDirectories() throws IOException {
        DurableFiles.createDirectories(directory.resolve("inner"));
        DurableFiles.write(file, Bytes.utf8("old"));
        DurableFiles.write(file, Bytes.utf8("new"));
        DurableFiles.rename(file, directory.resolve("inner/file"));

        files.crashKeepingNothing();

        assertThat(Files.readString(directory.resolve("inner/file"))).isEqualTo("new");
    }

    @Test
    void anOpenFileIsNotDeletedRenamedOrReplaced() throws IOException {
        Path other = Files.createFile(directory.resolve("other"));
        InputStream open = Files.newInputStream(Files.createFile(file));

        assertThat(files.openFiles()).isOne();
        assertThatThrownBy(() -> Files.delete(file)).isInstanceOf(FileSystemException.class);
        assertThatThrownBy(() -> Files.move(file, other, ATOMIC_MOVE)).isInstanceOf(FileSystemException.class);
        assertThatThrownBy(() -> Files.move(other, file, ATOMIC_MOVE)).isInstanceOf(FileSystemException.class);
        assertThatThrownBy(() -> Files.move(directory, directory.resolveSibling("moved")))
                .isInstanceOf(FileSystemException.class);

        open.close();
        Files.move(other, file, ATOMIC_MOVE);
        assertThat(files.openFiles()).isZero();
    }

    @Test
    void theEndOfAProcessClosesItsFiles() throws IOException {
        InputStream ofEndedProcess = Files.newInputStream(Files.createFile(file));
        files.kill();
        InputStream open = Files.newInputStream(file);
        ofEndedProcess.close();

        assertThat(files.openFiles()).isOne();
        open.close();
        Files.delete(file);
    }

    @Test
    void aLockedFileCannotBeRead() throws IOException {
        DirectoryLock lock = DirectoryLock.take(file);
        assertThatThrownBy(() -> Files.readAllBytes(file)).hasMessageContaining("has locked");
        lock.close();

        assertThat(Files.readAllBytes(file)).isEmpty();
    }
}
