package io.raftkit.examples.filelog;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An example of a snapshot store. It keeps the last two snapshots, each in two files:
 *
 * <pre>
 *   N.state      the state
 *   N.snapshot   {@link Snapshot#encode} and the node's incarnation, written when the state is durable:
 *                this commits the snapshot
 * </pre>
 *
 * <p>Each attempt has a new number N, so a file that is being read is never replaced. An interrupted transfer from
 * another node starts again from zero. The checkpoint is one more file, which a rename replaces.
 */
public final class FileSnapshots implements SnapshotStore, CheckpointStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshots.class);
    private static final int KEPT = 2;
    private static final int INCARNATION_BYTES = 16;

    private final Path directory;
    private final Path checkpoint;
    private final Path unfinishedCheckpoint;

    /** The committed snapshots, the highest index first. */
    private final List<Stored> committed = new ArrayList<>();

    private final Set<Attempt> attempts = new HashSet<>();
    private @Nullable DirectoryLock lock;
    private Incarnation incarnation = Incarnation.UNKNOWN;
    private long lastNumber;

    private record Stored(long number, Snapshot snapshot, Incarnation incarnation) {
        Bytes encode() {
            Bytes described = snapshot.encode();
            return Bytes.wrap(ByteBuffer.allocate(described.length() + INCARNATION_BYTES)
                    .put(described.toByteArray())
                    .putLong(incarnation.value().getMostSignificantBits())
                    .putLong(incarnation.value().getLeastSignificantBits())
                    .array());
        }

        static Stored decode(long number, Bytes encoded) throws CorruptRecordException {
            int described = Math.max(0, encoded.length() - INCARNATION_BYTES);
            Snapshot snapshot = Snapshot.decode(encoded.slice(0, described));
            ByteBuffer rest = ByteBuffer.wrap(encoded.toByteArray()).position(described);
            return new Stored(number, snapshot, new Incarnation(new UUID(rest.getLong(), rest.getLong())));
        }
    }

    /** A store in {@code directory}, which is created if necessary. */
    public FileSnapshots(Path directory) {
        this.directory = directory;
        this.checkpoint = directory.resolve("checkpoint");
        this.unfinishedCheckpoint = directory.resolve("checkpoint.tmp");
    }

    @Override
    public synchronized void claim(GroupId group, NodeId node) throws IOException {
        DurableFiles.createDirectories(directory);
        lock = DirectoryLock.take(directory.resolve("lock"));
        Path owner = directory.resolve("owner");
        Bytes self = Bytes.utf8(group + "/" + node);
        if (Files.exists(owner) && !read(owner).equals(self)) {
            throw new StorageException(directory + " belongs to " + read(owner).toUtf8() + ": give " + self.toUtf8()
                    + " its own directory");
        }
        DurableFiles.write(owner, self);
        Files.deleteIfExists(unfinishedCheckpoint);
        for (long number : numbers()) {
            lastNumber = number;
            if (Files.exists(description(number))) {
                recover(number);
            }
        }
    }

    /**
     * Loads a snapshot's {@code N.snapshot} file, and writes the file again, because the previous process may have
     * ended before it was durable.
     */
    private void recover(long number) throws IOException {
        try {
            store(Stored.decode(number, read(description(number))));
        } catch (CorruptRecordException e) {
            LOG.warn("ignoring the snapshot of the corrupt file {}: {}", description(number), e.getMessage());
        }
    }

    private void store(Stored fresh) throws IOException {
        DurableFiles.write(description(fresh.number()), fresh.encode());
        committed.removeIf(each -> each.snapshot().index() == fresh.snapshot().index());
        committed.add(fresh);
        committed.sort((a, b) -> Long.compare(b.snapshot().index(), a.snapshot().index()));
        committed.subList(Math.min(KEPT, committed.size()), committed.size()).clear();
    }

    @Override
    public synchronized void recordIncarnation(Incarnation incarnation) {
        this.incarnation = incarnation;
    }

    @Override
    public synchronized Incarnation incarnationOf(Snapshot snapshot) throws IOException {
        return find(snapshot).incarnation();
    }

    @Override
    public synchronized Writer begin(SnapshotMetadata metadata) throws IOException {
        deleteUnused();
        Attempt attempt = new Attempt(++lastNumber, metadata);
        attempts.add(attempt);
        return attempt;
    }

    @Override
    public synchronized Optional<Snapshot> latest() {
        return list().stream().findFirst();
    }

    @Override
    public synchronized List<Snapshot> list() {
        return committed.stream().map(Stored::snapshot).toList();
    }

    @Override
    public synchronized InputStream open(Snapshot snapshot) throws IOException {
        Path file = state(find(snapshot).number());
        return SnapshotStore.verified(snapshot, new BufferedInputStream(Files.newInputStream(file)));
    }

    @Override
    public synchronized void deleteBefore(long index) throws IOException {
        requireLock();
        committed.removeIf(each -> each.snapshot().index() < index);
        deleteUnused();
    }

    @Override
    public synchronized Bytes note() throws IOException {
        Path file = directory.resolve("note");
        return Files.exists(file) ? read(file) : Bytes.EMPTY;
    }

    @Override
    public synchronized void saveNote(Bytes note) throws IOException {
        requireLock();
        DurableFiles.write(directory.resolve("note"), note);
    }

    /** Not synchronized, so that a node that gives up on a slow checkpoint can close the store. */
    @Override
    public void saveCheckpoint(Capture content) throws IOException {
        try {
            try (FileChannel channel = PrivateFiles.open(unfinishedCheckpoint, CREATE_NEW, WRITE)) {
                content.writeTo(Channels.newOutputStream(channel));
                channel.force(true);
            }
            requireLock();
            DurableFiles.rename(unfinishedCheckpoint, checkpoint);
        } finally {
            Files.deleteIfExists(unfinishedCheckpoint);
        }
    }

    @Override
    public Optional<InputStream> openCheckpoint() throws IOException {
        return Files.notExists(checkpoint) ? Optional.empty() : Optional.of(Files.newInputStream(checkpoint));
    }

    @Override
    public void deleteCheckpoint() throws IOException {
        DurableFiles.delete(checkpoint);
    }

    private synchronized void requireLock() throws IOException {
        if (lock == null) {
            throw new IOException("the store in " + directory + " is not open");
        }
        lock.renew();
    }

    private Stored find(Snapshot snapshot) throws IOException {
        return committed.stream()
                .filter(each -> each.snapshot().equals(snapshot))
                .findFirst()
                .orElseThrow(() -> new IOException("the snapshot at " + snapshot.lastIncluded() + " was deleted"));
    }

    @Override
    public synchronized void close() {
        List.copyOf(attempts).forEach(Attempt::close);
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            LOG.warn("{} could not be unlocked: {}", directory, e.toString());
        }
    }

    /** Deletes old snapshots, and the remains of attempts that failed or were interrupted by a crash. */
    private void deleteUnused() throws IOException {
        Set<Long> unused = new TreeSet<>(numbers());
        committed.forEach(each -> unused.remove(each.number()));
        attempts.forEach(each -> unused.remove(each.number));
        for (long number : unused) {
            try {
                // Delete N.snapshot first, so that a crash cannot leave it without its N.state file.
                DurableFiles.delete(description(number));
                Files.deleteIfExists(directory.resolve(number + ".snapshot.tmp"));
                Files.deleteIfExists(state(number));
            } catch (IOException e) { // Windows may keep a file while it is read
                LOG.info("{} will be deleted with the next snapshot: {}", state(number), e.toString());
            }
        }
    }

    /** The distinct numbers N of all {@code N.state} and {@code N.snapshot} files, ascending. */
    private List<Long> numbers() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("\\d{1,18}\\.(state|snapshot)"))
                    .map(name -> Long.valueOf(name.substring(0, name.indexOf('.'))))
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    private Path state(long number) {
        return directory.resolve(number + ".state");
    }

    private Path description(long number) {
        return directory.resolve(number + ".snapshot");
    }

    private static Bytes read(Path file) throws IOException {
        return Bytes.wrap(Files.readAllBytes(file));
    }

    private final class Attempt implements Writer {
        private final long number;
        private final SnapshotMetadata metadata;
        private final FileChannel channel;
        private final CRC32C crc = new CRC32C();
        private final OutputStream output;

        Attempt(long number, SnapshotMetadata metadata) throws IOException {
            this.number = number;
            this.metadata = metadata;
            this.channel = PrivateFiles.open(state(number), CREATE_NEW, WRITE);
            this.output = new BufferedOutputStream(new CheckedOutputStream(Channels.newOutputStream(channel), crc)) {
                @Override
                public void close() {} // commit() needs the channel
            };
        }

        @Override
        public OutputStream output() {
            return output;
        }

        @Override
        public Snapshot commit() throws IOException {
            try (channel) {
                output.flush();
                channel.force(true); // fails if this writer was closed
                DurableFiles.syncDirectory(directory);
                Snapshot snapshot = new Snapshot(metadata, channel.size(), (int) crc.getValue());
                publish(snapshot);
                return snapshot;
            } finally {
                close();
            }
        }

        private void publish(Snapshot snapshot) throws IOException {
            synchronized (FileSnapshots.this) {
                if (!attempts.contains(this)) {
                    throw new IOException("the store in " + directory + " is not open");
                }
                requireLock();
                store(new Stored(number, snapshot, incarnation));
            }
        }

        @Override
        public void close() {
            synchronized (FileSnapshots.this) {
                try {
                    channel.close();
                    if (attempts.remove(this)) {
                        deleteUnused();
                    }
                } catch (IOException e) {
                    LOG.warn("unused snapshot files in {} could not be deleted: {}", directory, e.toString());
                }
            }
        }
    }
}
