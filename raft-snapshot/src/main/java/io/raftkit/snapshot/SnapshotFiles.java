package io.raftkit.snapshot;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;

import io.raftkit.damage.CheckpointFile;
import io.raftkit.damage.SnapshotRoom;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file names in the directory of a {@link FileSnapshotStore}. */
final class SnapshotFiles {
    private static final Pattern COMPLETE = Pattern.compile("snapshot-\\d{20}-\\d{20}\\.raft");
    private static final Pattern TEMPORARY = Pattern.compile(COMPLETE.pattern() + "\\.\\d+\\.tmp");

    private static final Pattern PARTIAL = Pattern.compile(COMPLETE.pattern() + "\\.part");

    private static final Pattern UNFINISHED = Pattern.compile(TEMPORARY.pattern() + "|" + PARTIAL.pattern());
    private static final String AGAIN = ".again";
    private static final Pattern RENAMED = Pattern.compile(COMPLETE.pattern() + Pattern.quote(AGAIN));

    private static final String NOTE = "note.txt";
    private static final String CHECKPOINT = "checkpoint";
    private static final String FILES = ".files";

    /**
     * Matches a directory of {@link LinkedFiles}. Group 1 is the snapshot's file name, group 2 the suffix of that name
     * while the snapshot is incomplete.
     */
    private static final Pattern LINKED =
            Pattern.compile("(" + COMPLETE.pattern() + ")(?:\\.\\p{XDigit}{16}|(\\.part|\\.\\d+\\.tmp))\\.files");

    private final Path directory;
    private @Nullable FileStore volume;

    SnapshotFiles(Path directory) {
        this.directory = directory;
    }

    /**
     * Creates the directory if it does not exist.
     *
     * @throws IOException if it cannot be created or written to
     */
    void prepare() throws IOException {
        if (!Files.isDirectory(directory)) {
            make(directory);
        }
        if (!Files.isWritable(directory)) {
            throw new IOException("cannot keep snapshots in " + directory + ": it is not writable");
        }
    }

    private void make(Path missing) throws IOException {
        Path parent = missing.toAbsolutePath().getParent();
        if (Files.exists(missing) || parent == null) {
            throw new IOException("cannot keep snapshots in " + directory + ": " + missing + " is not a directory");
        }
        if (!Files.isDirectory(parent)) {
            make(parent);
        }
        try {
            DurableFiles.createDirectories(missing);
        } catch (IOException e) {
            throw new IOException("cannot keep snapshots in " + directory + ": cannot create " + missing, e);
        }
    }

    Path directory() {
        return directory;
    }

    boolean isMissing() {
        return Files.notExists(directory);
    }

    Bytes readNote() throws IOException {
        Path file = directory.resolve(NOTE);
        return Files.notExists(file) ? Bytes.EMPTY : Bytes.wrap(Files.readAllBytes(file));
    }

    /**
     * Saves the note, which marks a replica whose state has diverged. An empty note deletes the file, which also works
     * on a full disk.
     */
    void writeNote(Bytes note) throws IOException {
        if (note.isEmpty()) {
            DurableFiles.delete(directory.resolve(NOTE));
        } else {
            prepare();
            DurableFiles.write(directory.resolve(NOTE), note);
        }
    }

    CheckpointFile checkpoint() {
        return new CheckpointFile(directory, CHECKPOINT);
    }

    /** Locks the directory, which must exist. */
    DirectoryLock lock() throws IOException {
        return DirectoryLock.take(directory.resolve("snapshots.lock"));
    }

    /** The owner (group and node) in the newest snapshot whose header names an owner. */
    Optional<SnapshotHeader.Owner> owner() throws IOException {
        for (Path file : newestFirst()) {
            try (FileChannel channel = FileChannel.open(file, READ)) {
                SnapshotHeader.Owner owner = SnapshotHeader.read(channel, file).owner();
                if (owner != null) {
                    return Optional.of(owner);
                }
            } catch (DamagedSnapshotException e) {
                // Skip a file with a corrupt header: an older snapshot may still name the owner.
            }
        }
        return Optional.empty();
    }

    /** The exception for a directory that {@code other} must not use, because it belongs to {@code owner}. */
    StorageException belongTo(Object owner, Object other) {
        return new StorageException(
                "the snapshots in " + directory + " belong to " + owner + ": give " + other + " its own directory");
    }

    /** The file of the snapshot at {@code lastIncluded}. */
    Path of(LogId lastIncluded) {
        return directory.resolve(name(lastIncluded));
    }

    FileChannel openToRead(LogId lastIncluded) throws IOException {
        try {
            return FileChannel.open(of(lastIncluded), READ);
        } catch (NoSuchFileException e) {
            throw new IOException("the snapshot at " + lastIncluded + " is gone: there is no " + of(lastIncluded), e);
        }
    }

    /** The temporary file in which the snapshot at {@code lastIncluded} is written. */
    Path temporary(LogId lastIncluded, long number) {
        return directory.resolve(name(lastIncluded) + "." + number + ".tmp");
    }

    /** The file in which the snapshot at {@code lastIncluded} is received. */
    Path partial(LogId lastIncluded) {
        return directory.resolve(name(lastIncluded) + ".part");
    }

    /** The directory for the {@link LinkedFiles} of a snapshot file that is being written or received. */
    static Path draft(Path file) {
        return file.resolveSibling(file.getFileName() + FILES);
    }

    /** The directory for the {@link LinkedFiles} of a complete snapshot, beside {@code file}. */
    static Path linked(Path file, LogId lastIncluded, long id) {
        return file.resolveSibling(name(lastIncluded) + "." + HexFormat.of().toHexDigits(id) + FILES);
    }

    /** Deletes a directory of {@link LinkedFiles} with its content, if it exists. */
    static void deleteWithFiles(Path linked) throws IOException {
        if (Files.isDirectory(linked, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> entries = Files.list(linked)) {
                for (Path file : entries.toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (NoSuchFileException e) {
                return; // another thread has already deleted the directory
            }
            Files.deleteIfExists(linked);
        }
    }

    /** Maps each directory of {@link LinkedFiles} to its snapshot file, which may no longer exist. */
    Map<Path, Path> linked() throws IOException {
        Map<Path, Path> found = new LinkedHashMap<>();
        for (Path each : list(LINKED, Comparator.naturalOrder())) {
            String name = LINKED.matcher(each.getFileName().toString()).replaceFirst("$1$2");
            found.put(each, directory.resolve(name));
        }
        return found;
    }

    /** All files named like partly received snapshots. */
    List<Path> partial() throws IOException {
        return list(PARTIAL, Comparator.reverseOrder());
    }

    /** Pads the numbers with zeros, so that file names sort by index. */
    private static String name(LogId lastIncluded) {
        return String.format(Locale.ROOT, "snapshot-%020d-%020d.raft", lastIncluded.index(), lastIncluded.term());
    }

    /** All files named like complete snapshots, the newest first. */
    List<Path> newestFirst() throws IOException {
        return list(COMPLETE, Comparator.reverseOrder());
    }

    /** Deletes the temporary files of interrupted snapshots, except the files in {@code spare}. */
    void deleteTemporary(Set<Path> spare) throws IOException {
        for (Path file : list(TEMPORARY, Comparator.naturalOrder())) {
            if (!spare.contains(file)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** The free space beside a snapshot of this size. Throws if the file system does not report its space. */
    SnapshotRoom roomFor(long snapshotBytes) throws IOException {
        if (volume == null) {
            volume = Files.getFileStore(directory); // slow: it reads the table of mounts
        }
        if (volume.getTotalSpace() <= 0) {
            throw new IOException("the file system of " + directory + " reports no size");
        }
        return new SnapshotRoom(directory, snapshotBytes, Math.min(volume.getUsableSpace(), Long.MAX_VALUE / 2));
    }

    /** The size of the files that the next snapshot consists of or supersedes: unfinished ones, and the checkpoint. */
    long transientBytes() throws IOException {
        long bytes = sizeOf(checkpoint().path());
        for (Path file : list(UNFINISHED, Comparator.naturalOrder())) {
            bytes += sizeOf(file);
        }
        return bytes;
    }

    /** The size of a file; 0 if it does not exist. */
    private static long sizeOf(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private List<Path> list(Pattern names, Comparator<Path> order) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry ->
                            names.matcher(entry.getFileName().toString()).matches())
                    .sorted(order)
                    .toList();
        }
    }

    /**
     * Makes the names of all complete snapshots durable, even if an earlier sync of the directory failed. A later sync
     * does not write the renames that a failed sync dropped, so the files are renamed again. After a crash, the next
     * call continues.
     */
    void syncAgain() throws IOException {
        for (Path file : newestFirst()) {
            Files.move(file, file.resolveSibling(file.getFileName() + AGAIN), ATOMIC_MOVE);
        }
        sync();
        for (Path file : list(RENAMED, Comparator.naturalOrder())) {
            String name = file.getFileName().toString();
            Files.move(file, file.resolveSibling(name.substring(0, name.length() - AGAIN.length())), ATOMIC_MOVE);
        }
        sync();
    }

    /** Makes renames in the directory durable. */
    void sync() throws IOException {
        DurableFiles.syncDirectory(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
