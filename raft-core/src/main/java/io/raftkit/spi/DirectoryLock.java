package io.raftkit.spi;

import io.raftkit.error.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory, for stores that keep files in it. Excludes other processes, and other stores in
 * this process, also those of other class loaders.
 *
 * <p>On POSIX systems, a process loses its lock on a file when it closes <em>any</em> channel of that file: it is
 * enough that a backup within the process copies the directory. Call {@link #renew} before a write: it takes a lost
 * lock again, and fails if another process has taken the lock meanwhile.
 *
 * <p>There are two locks, on different bytes of the file: a process takes the "door" first, then the "owner". The
 * process with the owner lock owns the directory. While {@link #renew} releases the owner lock for a moment, the door
 * lock keeps other processes out.
 *
 * <pre>{@code
 * DirectoryLock lock = DirectoryLock.take(directory.resolve("my.lock"));
 * }</pre>
 */
public final class DirectoryLock implements Closeable {
    /** Prefix of one system property per held lock. Only system properties are shared by all class loaders. */
    private static final String HELD = "io.raftkit.locked:";

    /**
     * Channels of files that other code in this process has locked. They stay reachable forever, because closing one,
     * even by garbage collection, would release that code's lock.
     */
    private static final Queue<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path file;
    private final String property;
    private final FileChannel channel;
    private FileLock door;
    private FileLock owner;
    private boolean closed;

    private DirectoryLock(Path file, String property, FileChannel channel, FileLock door, FileLock owner) {
        this.file = file;
        this.property = property;
        this.channel = channel;
        this.door = door;
        this.owner = owner;
    }

    /**
     * Locks an existing directory.
     *
     * @param file an empty file in the directory. Created if it does not exist, and never deleted
     * @throws StorageException if the directory is locked
     */
    public static DirectoryLock take(Path file) throws IOException {
        String property = HELD + identityOf(file);
        if (System.getProperties().putIfAbsent(property, file.toString()) != null) {
            throw usedHere(file);
        }
        try {
            return lock(file, property);
        } catch (IOException | RuntimeException e) {
            System.clearProperty(property);
            throw e;
        }
    }

    /** Names the directory by its inode, because mounts and links give it several paths. */
    private static String identityOf(Path file) throws IOException {
        Path directory = directoryOf(file).toRealPath();
        Object inode =
                Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        boolean isUnique = inode != null && file.getFileSystem().equals(FileSystems.getDefault());
        return (isUnique ? inode : System.identityHashCode(file.getFileSystem()) + ":" + directory) + "/"
                + file.getFileName();
    }

    private static DirectoryLock lock(Path file, String property) throws IOException {
        FileChannel channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock door = lockDoor(channel);
            FileLock owner = door == null ? null : lockOwner(channel);
            if (door != null && owner != null) {
                return new DirectoryLock(file, property, channel, door, owner);
            }
        } catch (OverlappingFileLockException e) {
            NEVER_CLOSED.add(channel);
            throw usedHere(file);
        }
        channel.close();
        throw new StorageException(
                directoryOf(file) + " is in use by another process: stop it or choose another directory");
    }

    private static StorageException usedHere(Path file) {
        return new StorageException(
                directoryOf(file) + " is already open in this process: close that store or choose another directory");
    }

    private static Path directoryOf(Path file) {
        Path parent = file.getParent();
        return parent == null ? file.toAbsolutePath().getRoot() : parent;
    }

    /**
     * Takes the lock again if this process has lost it. Takes some microseconds.
     *
     * @throws StorageException if another process has locked the directory meanwhile: do not write to it any more
     */
    public synchronized void renew() throws IOException {
        boolean interrupted = Thread.interrupted(); // an interrupt would close the channel
        try {
            owner.release();
            FileLock again = lockOwner(channel);
            if (again == null) {
                channel.close(); // makes all later calls fail
                throw new StorageException(directoryOf(file) + " was locked by another process while this one used it:"
                        + " stop one of them. This process has stopped writing");
            }
            owner = again;
            door.release();
            FileLock closedDoor = lockDoor(channel);
            // If a competing process holds the door lock for a moment, the next call tries to take it again.
            door = closedDoor == null ? door : closedDoor;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static @Nullable FileLock lockDoor(FileChannel channel) throws IOException {
        return channel.tryLock(1, Long.MAX_VALUE - 1, false);
    }

    private static @Nullable FileLock lockOwner(FileChannel channel) throws IOException {
        return channel.tryLock(0, 1, false);
    }

    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return; // a second close must not clear the property: another store may hold the lock by now
        }
        closed = true;
        try {
            channel.close();
        } finally {
            System.clearProperty(property);
        }
    }
}
