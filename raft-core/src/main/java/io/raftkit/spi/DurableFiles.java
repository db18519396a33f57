package io.raftkit.spi;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Changes of files and directories that survive a power failure, for stores on Linux, macOS and Windows. Each change is
 * durable when its method returns. After an exception it may be visible without being durable.
 *
 * <p>Close a file before you rename, replace or delete it: Windows may refuse that while the file is open. New files
 * and directories have the permissions of {@link PrivateFiles}.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Creates a directory and its missing parents. Does nothing if it exists. */
    public static void createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDirectories(parent);
            PrivateFiles.createDirectories(directory);
            syncDirectory(parent);
        }
    }

    /**
     * Creates or replaces a small file: a crash leaves the old content or the new one. The content is first written to
     * a file with {@code .tmp} appended to the name, which a crash may leave behind and the next call replaces.
     */
    public static void write(Path file, Bytes content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        try (FileChannel channel = PrivateFiles.open(temporary, CREATE_NEW, WRITE)) {
            ByteBuffer rest = content.asByteBuffer();
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
        rename(temporary, file);
    }

    /**
     * Renames a file or a directory atomically, and replaces a file named {@code target}. Sync the content first:
     * otherwise a crash may leave the new name without the content.
     */
    public static void rename(Path source, Path target) throws IOException {
        try {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            throw new IOException("the file system cannot rename " + source + " to " + target + " atomically", e);
        }
        syncDirectory(directoryOf(target)); // first: a crash in between must not leave the file without a name
        if (!directoryOf(source).equals(directoryOf(target))) {
            syncDirectory(directoryOf(source));
        }
    }

    /** Deletes a file or an empty directory. Does nothing if it does not exist. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncDirectory(directoryOf(file));
        }
    }

    /**
     * Makes the names in a directory durable: those of created, renamed and deleted files. An earlier interrupt of the
     * thread does not prevent this, and stays set.
     *
     * <p>Does nothing on Windows, where Java cannot open a directory. NTFS records names in its journal.
     */
    public static void syncDirectory(Path directory) throws IOException {
        boolean interrupted = Thread.interrupted(); // an interrupt would close the channel
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        } catch (AccessDeniedException e) {
            // Expected on Windows. On a file system with POSIX permissions, it is a real permission error.
            if (PrivateFiles.hasPermissions(directory)) {
                throw e;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static Path directoryOf(Path file) {
        Path absolute = file.toAbsolutePath();
        Path parent = absolute.getParent();
        return parent == null ? absolute : parent;
    }
}
