package io.raftkit.storage.mapdb.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.damage.InitFile;
import io.raftkit.error.StorageException;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The layout of a data directory. All files in it are renamed and deleted here.
 *
 * <pre>
 *   raft.lock                  locked while a store is open
 *   identity                   the owner of the log
 *   00000000000000000001.seg   segments, numbered without a gap
 *   damaged-*                  directories with damaged logs that were set aside
 *   note-*, disputed-*         the node's, if its snapshot store is a custom one
 *   dropped-write              the groups that may lack a write which recovery has dropped as corrupt
 *   corrupt-*                  the bytes of such a write
 *   setting-aside              the owner of a log that is being set aside
 *   *.tmp                      unfinished files and spare segments; ignored after a crash
 * </pre>
 */
public record StoreDirectory(Path path) {
    private static final String ASIDE = "damaged-";
    private static final String CORRUPT = "corrupt-";
    private static final String SPARE = "spare-";

    /** Copy-on-write file systems, which never overwrite data in place. */
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs");

    /** The content of a segment that is being deleted again, see {@link #deleteAgain}. */
    private static final byte[] DELETED = "deleted\n".getBytes(StandardCharsets.US_ASCII);

    private static final int SEGMENT_DIGITS = 20;
    private static final Pattern SEGMENT = Pattern.compile("[0-9]{" + SEGMENT_DIGITS + "}\\.seg");

    public Path lock() {
        return path.resolve("raft.lock");
    }

    public Path identity() {
        return path.resolve("identity");
    }

    public Path droppedWrite() {
        return path.resolve("dropped-write");
    }

    /** The copy of a corrupt write. The checksum keeps a later write at the same place from replacing it. */
    public Path corruptWrite(Path segment, long offset, int checksum) {
        return path.resolve(CORRUPT + segment.getFileName() + "-" + offset + "-" + Integer.toHexString(checksum));
    }

    public Path newIdentity() {
        return path.resolve("identity.tmp");
    }

    public Path segment(long number) {
        // Avoids String.format, whose first call takes longer than opening a small log.
        String digits = Long.toString(number);
        return path.resolve("0".repeat(SEGMENT_DIGITS - digits.length()) + digits + ".seg");
    }

    public Path newSegment() {
        return path.resolve("segment.tmp");
    }

    /** The file of the compacted segment {@code number}, while it waits to be reused. */
    public Path spare(long number) {
        return path.resolve(SPARE + number + ".tmp");
    }

    /**
     * Deletes the segment files that an earlier process kept for reuse. They cannot be reused safely, because their
     * renaming may not be durable.
     */
    public void deleteSpares() throws IOException {
        for (String name : names()) {
            if (name.startsWith(SPARE) && name.endsWith(".tmp")) {
                delete(path.resolve(name));
            }
        }
    }

    /** Refuses a path that exists and is not a directory. */
    public void check() {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new StorageException(path + " is not a directory: name a directory for the log");
        }
    }

    /** Creates the directory and its parents durably, if they do not exist. */
    public void create() throws IOException {
        check();
        DurableFiles.createDirectories(path);
    }

    /** The directory to which a damaged log is moved. */
    public Path aside(Incarnation incarnation) {
        return path.resolve(ASIDE + incarnation);
    }

    /**
     * The file that names the log's owner while a damaged log is moved to {@link #aside}. It exists from before the
     * first move until the next log is complete.
     */
    public Path settingAside() {
        return path.resolve("setting-aside");
    }

    private Path newSettingAside() {
        return path.resolve("setting-aside.tmp");
    }

    /**
     * Moves a log to {@link #aside}, durably. The file {@code identity} goes first: after a crash, the remaining
     * segments must not be taken for a complete log.
     */
    public void setAside(Identity owner) throws IOException {
        delete(newIdentity());
        delete(newSettingAside());
        owner.write(newSettingAside());
        publish(newSettingAside(), settingAside());
        finishSettingAside(owner);
    }

    /** Moves the identity file and the segments that are still here to {@link #aside}. Resumes after a crash. */
    public void finishSettingAside(Identity owner) throws IOException {
        Path aside = PrivateFiles.createDirectories(aside(owner.incarnation()));
        sync();
        if (Files.exists(identity())) {
            move(identity(), aside);
        }
        for (long number : segmentNumbers()) {
            move(segment(number), aside);
        }
    }

    /** Deletes the {@link #settingAside} file, once the next log is complete or if a crash came before any move. */
    public void endSettingAside() throws IOException {
        delete(newSettingAside());
        delete(settingAside());
    }

    private void move(Path file, Path target) throws IOException {
        Path moved = target.resolve(file.getFileName());
        if (Files.exists(moved)) {
            throw new IOException(moved + " exists already: moving " + file + " would overwrite it");
        }
        DurableFiles.rename(file, moved);
    }

    /** Free space of the file system, in bytes. */
    public long usableBytes() {
        try {
            return Files.getFileStore(path).getUsableSpace();
        } catch (IOException e) { // Java finds no mount point, for example in a chroot
            return path.toFile().getUsableSpace();
        }
    }

    /** The file system if it is copy-on-write, so that even overwriting a file needs free space; otherwise empty. */
    public Optional<FileStore> copyOnWrite() {
        try {
            return Optional.of(Files.getFileStore(path)).filter(store -> COPY_ON_WRITE.contains(store.type()));
        } catch (IOException e) { // Java finds no mount point, for example in a chroot
            return Optional.empty();
        }
    }

    /** Names of all files, except {@code lost+found} and those that outlast a log: damaged data and the node's. */
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals("lost+found") && !name.startsWith(ASIDE))
                    .filter(name -> !name.startsWith("note-") && !name.startsWith("disputed-"))
                    .filter(name -> !name.startsWith(InitFile.NAME) && !name.startsWith(CORRUPT))
                    .sorted()
                    .toList();
        }
    }

    /** Numbers of the segments, ascending. */
    public List<Long> segmentNumbers() throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String name : names()) {
            if (SEGMENT.matcher(name).matches() && !isDeleted(path.resolve(name))) {
                numbers.add(Long.valueOf(name.substring(0, name.indexOf('.'))));
            }
        }
        return numbers;
    }

    private static boolean isDeleted(Path segment) throws IOException {
        try {
            return Files.size(segment) == DELETED.length && Arrays.equals(Files.readAllBytes(segment), DELETED);
        } catch (NoSuchFileException e) {
            if (Files.isSymbolicLink(segment)) {
                throw e;
            }
            return false; // a running node has compacted it since the listing: an inspection notices that later
        }
    }

    /**
     * Makes the deletion of a segment durable. If the sync after the deletion failed, a later sync does not persist it;
     * only another deletion does. Otherwise the segment could reappear after a power failure, when the later segments
     * are gone. Does nothing if the disk is full.
     */
    public void deleteAgain(long number) throws IOException {
        try {
            Files.write(newSegment(), DELETED, CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
        } catch (IOException e) {
            delete(newSegment());
            return;
        }
        publish(newSegment(), segment(number));
        delete(segment(number));
    }

    /** Renames a file, and syncs the directory. The content of the file must be durable. */
    public void publish(Path temporary, Path target) throws IOException {
        DurableFiles.rename(temporary, target);
    }

    /** Deletes a file if it exists, and syncs the directory. */
    public void delete(Path file) throws IOException {
        DurableFiles.delete(file);
    }

    /** Makes new, renamed and deleted files durable. */
    public void sync() throws IOException {
        DurableFiles.syncDirectory(path);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
