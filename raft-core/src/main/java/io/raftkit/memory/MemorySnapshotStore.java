package io.raftkit.memory;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The last two snapshots in memory, for tests and first steps.
 *
 * <p>You can restart a server on the same instance: {@link #close} discards a snapshot that is being written, and keeps
 * those that are committed or partly received.
 *
 * <p>Unless it is {@link #treatedAsDurable}, the store is not {@linkplain #isDurable durable}: a node with a durable
 * log does not compact the log after a snapshot.
 */
public final class MemorySnapshotStore implements SnapshotStore, CheckpointStore {
    private static final int MAX_SNAPSHOTS = 2;

    private final boolean isDurable;

    /** Oldest first. */
    private final List<Held> committed = new ArrayList<>();

    /** Counts the calls of {@link #close}: a writer from before the last one can no longer commit. */
    private long generation;

    /** The partly received snapshot. */
    private @Nullable Received received;

    /** The node that has last claimed the store, as named in errors; null if none has. */
    private @Nullable String owner;

    private Incarnation incarnation = Incarnation.UNKNOWN;

    private volatile Bytes note = Bytes.EMPTY;
    private volatile @Nullable Bytes checkpoint;

    private record Received(Snapshot announced, ByteArrayOutputStream state) {}

    private record Held(Snapshot snapshot, Bytes state, Incarnation incarnation) {
        LogId lastIncluded() {
            return snapshot.lastIncluded();
        }
    }

    /** Creates an empty store. */
    public MemorySnapshotStore() {
        this(false);
    }

    private MemorySnapshotStore(boolean isDurable) {
        this.isDurable = isDurable;
    }

    /**
     * Creates an empty store that claims to be durable, for tests that keep it as long as the files of the log. The
     * node compacts a durable log behind its snapshots, and cannot start without this instance from then on.
     */
    public static MemorySnapshotStore treatedAsDurable() {
        return new MemorySnapshotStore(true);
    }

    @Override
    public boolean isDurable() {
        return isDurable;
    }

    /** Refuses another node or group once the store holds a snapshot. */
    @Override
    public synchronized void claim(GroupId group, NodeId node) {
        String next = node + " in group " + group;
        if (owner != null && !owner.equals(next) && !committed.isEmpty()) {
            throw new StorageException(
                    "these snapshots belong to " + owner + ", not to " + next + ": give each node its own store");
        }
        owner = next;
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
    public synchronized Writer begin(SnapshotMetadata metadata) {
        return new MemoryWriter(metadata, generation);
    }

    @Override
    public synchronized Optional<Snapshot> latest() {
        return committed.isEmpty()
                ? Optional.empty()
                : Optional.of(committed.getLast().snapshot());
    }

    @Override
    public synchronized InputStream open(Snapshot snapshot) throws IOException {
        return find(snapshot).state().asInputStream();
    }

    private Held find(Snapshot snapshot) throws IOException {
        return committed.stream()
                .filter(held -> held.snapshot().equals(snapshot))
                .findFirst()
                .orElseThrow(() -> new IOException("the snapshot at " + snapshot.lastIncluded() + " was deleted"));
    }

    @Override
    public synchronized List<Snapshot> list() {
        List<Snapshot> newestFirst = new ArrayList<>();
        committed.forEach(held -> newestFirst.add(0, held.snapshot()));
        return newestFirst;
    }

    @Override
    public synchronized void deleteBefore(long index) {
        committed.removeIf(held -> held.snapshot().index() < index);
    }

    @Override
    public synchronized Partial receive(Snapshot announced) {
        Received goingOn = received;
        if (goingOn == null || !goingOn.announced().equals(announced)) {
            goingOn = new Received(announced, new ByteArrayOutputStream());
            received = goingOn;
        }
        return new MemoryPartial(goingOn, generation);
    }

    @Override
    public synchronized Optional<Snapshot> incomplete() {
        return Optional.ofNullable(received).map(Received::announced);
    }

    @Override
    public Bytes note() {
        return note;
    }

    @Override
    public void saveNote(Bytes note) {
        this.note = note;
    }

    @Override
    public void saveCheckpoint(Capture content) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        content.writeTo(target);
        checkpoint = Bytes.wrap(target.toByteArray());
    }

    @Override
    public Optional<InputStream> openCheckpoint() {
        return Optional.ofNullable(checkpoint).map(Bytes::asInputStream);
    }

    @Override
    public void deleteCheckpoint() {
        checkpoint = null;
    }

    @Override
    public synchronized void close() {
        generation++;
    }

    private synchronized void keep(Snapshot fresh, Bytes state, long createdIn) throws IOException {
        if (createdIn != generation) {
            throw new IOException("the snapshot at " + fresh.lastIncluded() + " was discarded: its store was closed");
        }
        committed.removeIf(held -> held.lastIncluded().equals(fresh.lastIncluded()));
        committed.add(new Held(fresh, state, incarnation));
        committed.sort(Comparator.comparing(Held::lastIncluded));
        if (committed.size() > MAX_SNAPSHOTS) {
            committed.remove(0);
        }
    }

    private synchronized Snapshot commit(Received complete, long createdIn) throws IOException {
        if (!complete.equals(received)) {
            throw new IOException("the received part of the snapshot at "
                    + complete.announced().lastIncluded() + " was replaced by another one");
        }
        received = null;
        Bytes state = Bytes.wrap(complete.state().toByteArray());
        Snapshot snapshot = describe(complete.announced().metadata(), state);
        if (!snapshot.equals(complete.announced())) {
            throw new IOException(
                    "length or checksum of the received snapshot at " + snapshot.lastIncluded() + " are wrong");
        }
        keep(snapshot, state, createdIn);
        return snapshot;
    }

    private static Snapshot describe(SnapshotMetadata metadata, Bytes state) {
        CRC32C crc = new CRC32C();
        state.update(crc);
        return new Snapshot(metadata, state.length(), (int) crc.getValue());
    }

    private final class MemoryPartial implements Partial {
        private final Received received;
        private final long createdIn;

        MemoryPartial(Received received, long createdIn) {
            this.received = received;
            this.createdIn = createdIn;
        }

        @Override
        public Snapshot announced() {
            return received.announced();
        }

        @Override
        public long received() {
            return received.state().size();
        }

        @Override
        public void append(Bytes state) throws IOException {
            state.writeTo(received.state());
        }

        @Override
        public Snapshot commit() throws IOException {
            return MemorySnapshotStore.this.commit(received, createdIn);
        }

        @Override
        public void close() {}
    }

    private final class MemoryWriter implements Writer {
        private final SnapshotMetadata metadata;
        private final long createdIn;
        private final ByteArrayOutputStream output = new ByteArrayOutputStream();
        private boolean ended;

        MemoryWriter(SnapshotMetadata metadata, long createdIn) {
            this.metadata = metadata;
            this.createdIn = createdIn;
        }

        @Override
        public OutputStream output() {
            return output;
        }

        @Override
        public Snapshot commit() throws IOException {
            if (ended) {
                throw new IllegalStateException(
                        "the snapshot at " + metadata.lastIncluded() + " was committed or discarded before");
            }
            ended = true;
            Bytes state = Bytes.wrap(output.toByteArray());
            Snapshot snapshot = describe(metadata, state);
            keep(snapshot, state, createdIn);
            return snapshot;
        }

        @Override
        public void close() {
            ended = true;
        }
    }
}
