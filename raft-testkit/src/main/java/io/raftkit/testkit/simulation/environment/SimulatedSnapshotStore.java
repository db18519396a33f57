package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.Bytes;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.simulation.observation.DiskContents;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A snapshot store in memory that keeps the newest snapshots. A snapshot becomes visible as a whole. Reads and writes
 * may fail, and a stored snapshot may be corrupt; its stream then fails before the last byte.
 */
public final class SimulatedSnapshotStore implements SnapshotStore {
    private final Deque<DiskContents.StoredSnapshot> stored;
    private final DiskContents.Incoming incoming;
    private final int kept;
    private final MachineFaults faults;
    private final Runnable onResumed;
    private Incarnation incarnation = Incarnation.UNKNOWN;
    private boolean detached;

    /**
     * Opens the snapshots on {@code disk}, until the node crashes or stops.
     *
     * @param kept number of snapshots to keep
     * @param onResumed called when a received snapshot is complete whose transfer was interrupted and resumed
     */
    public SimulatedSnapshotStore(DiskContents disk, int kept, MachineFaults faults, Runnable onResumed) {
        this.stored = disk.snapshots();
        this.incoming = disk.incoming();
        this.kept = kept;
        this.faults = faults;
        this.onResumed = onResumed;
    }

    @Override
    public void recordIncarnation(Incarnation incarnation) {
        this.incarnation = incarnation;
    }

    @Override
    public Incarnation incarnationOf(Snapshot snapshot) {
        return stored.stream()
                .filter(each -> each.snapshot().equals(snapshot))
                .map(DiskContents.StoredSnapshot::incarnation)
                .findFirst()
                .orElse(Incarnation.UNKNOWN);
    }

    @Override
    public Writer begin(SnapshotMetadata metadata) throws IOException {
        if (faults.isFull()) {
            throw MachineFaults.injectedError("no space left on device");
        }
        maybeFail("cannot start to write a snapshot");
        return new MemoryWriter(metadata);
    }

    @Override
    public Optional<Snapshot> latest() throws IOException {
        maybeFail("cannot list the snapshots");
        Iterator<DiskContents.StoredSnapshot> newestFirst = stored.descendingIterator();
        if (newestFirst.hasNext() && faults.corruption() == MachineFaults.Corruption.SNAPSHOT_UNREADABLE) {
            newestFirst.next();
        }
        return newestFirst.hasNext() ? Optional.of(newestFirst.next().snapshot()) : Optional.empty();
    }

    @Override
    public List<Snapshot> list() throws IOException {
        maybeFail("cannot list the snapshots");
        List<Snapshot> newestFirst = new ArrayList<>();
        stored.descendingIterator().forEachRemaining(each -> newestFirst.add(each.snapshot()));
        return newestFirst;
    }

    @Override
    public Partial receive(Snapshot announced) throws IOException {
        maybeFail("cannot start to receive a snapshot");
        if (!announced.equals(incoming.announced)) {
            incoming.announced = announced;
            incoming.state = Bytes.EMPTY;
        }
        return new MemoryPartial(announced);
    }

    @Override
    public Optional<Snapshot> incomplete() throws IOException {
        maybeFail("cannot read the partially received snapshot");
        return Optional.ofNullable(incoming.announced);
    }

    @Override
    public InputStream open(Snapshot snapshot) throws IOException {
        maybeFail("cannot read a snapshot");
        for (DiskContents.StoredSnapshot candidate : stored) {
            if (candidate.snapshot().equals(snapshot)) {
                return candidate.equals(stored.peekLast()) && faults.corruption() == MachineFaults.Corruption.SNAPSHOT
                        ? new CorruptStream(candidate.state())
                        : candidate.state().asInputStream();
            }
        }
        throw new IOException("the snapshot at " + snapshot.lastIncluded() + " no longer exists");
    }

    private void maybeFail(String what) throws IOException {
        if (faults.snapshotFails()) {
            throw MachineFaults.injectedError(what);
        }
    }

    private void store(DiskContents.StoredSnapshot fresh) {
        List<DiskContents.StoredSnapshot> all = new ArrayList<>(stored);
        all.removeIf(each -> each.snapshot().index() == fresh.snapshot().index());
        all.add(fresh);
        all.sort(Comparator.comparingLong(each -> each.snapshot().index()));
        stored.clear();
        stored.addAll(all.subList(Math.max(0, all.size() - kept), all.size()));
        if (fresh.equals(stored.peekLast())) {
            faults.snapshotReplaced();
        }
    }

    /** Drops uncommitted snapshots, and a random part of the end of a partially received one. */
    public void crash() {
        if (!detached && incoming.state.length() > 0) {
            incoming.state = incoming.state.slice(0, faults.survivingBytes(incoming.state.length()));
        }
        detached = true;
    }

    @Override
    public void close() {
        detached = true;
    }

    private final class MemoryPartial implements Partial {
        private final Snapshot announced;
        private final boolean isResumed = incoming.state.length() > 0;

        private MemoryPartial(Snapshot announced) {
            this.announced = announced;
        }

        @Override
        public Snapshot announced() {
            return announced;
        }

        @Override
        public long received() {
            return incoming.state.length();
        }

        @Override
        public void append(Bytes state) throws IOException {
            if (faults.isFull()) {
                throw MachineFaults.injectedError("no space left on device");
            }
            maybeFail("cannot write a chunk of a snapshot");
            if (!detached) {
                byte[] joined = Arrays.copyOf(incoming.state.toByteArray(), incoming.state.length() + state.length());
                state.copyTo(joined, incoming.state.length());
                incoming.state = Bytes.wrap(joined);
            }
        }

        @Override
        public Snapshot commit() throws IOException {
            Bytes state = incoming.state;
            incoming.announced = null;
            incoming.state = Bytes.EMPTY;
            if (state.length() != announced.sizeBytes() || crc32c(state) != announced.crc32c()) {
                throw new IOException(
                        "the received bytes do not match the announced snapshot at " + announced.lastIncluded());
            }
            Snapshot received = SimulatedSnapshotStore.this.commit(announced.metadata(), state);
            if (isResumed) {
                onResumed.run();
            }
            return received;
        }

        @Override
        public void close() {}
    }

    private Snapshot commit(SnapshotMetadata metadata, Bytes state) throws IOException {
        boolean fails = faults.isFull() || faults.snapshotFails();
        if (fails && faults.coinFlip()) {
            throw MachineFaults.injectedError("cannot write a snapshot");
        }
        Snapshot snapshot = new Snapshot(metadata, state.length(), crc32c(state));
        if (!detached) {
            store(new DiskContents.StoredSnapshot(snapshot, state, incarnation));
        }
        if (fails) {
            throw MachineFaults.injectedError("the snapshot was written, but syncing its directory failed");
        }
        return snapshot;
    }

    private static int crc32c(Bytes state) {
        CRC32C crc = new CRC32C();
        state.update(crc);
        return (int) crc.getValue();
    }

    private final class MemoryWriter implements Writer {
        private final SnapshotMetadata metadata;
        private final ByteArrayOutputStream state = new ByteArrayOutputStream();

        private MemoryWriter(SnapshotMetadata metadata) {
            this.metadata = metadata;
        }

        @Override
        public OutputStream output() {
            return state;
        }

        @Override
        public Snapshot commit() throws IOException {
            return SimulatedSnapshotStore.this.commit(metadata, Bytes.wrap(state.toByteArray()));
        }

        @Override
        public void close() {}
    }

    /** Returns all bytes except the last one, then fails. */
    private static final class CorruptStream extends InputStream {
        private final InputStream good;

        private CorruptStream(Bytes state) {
            this.good = state.slice(0, Math.max(0, state.length() - 1)).asInputStream();
        }

        @Override
        public int read() throws IOException {
            int next = good.read();
            if (next < 0) {
                throw MachineFaults.injectedError("the snapshot is corrupt");
            }
            return next;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int count = good.read(target, from, length);
            if (count < 0) {
                throw MachineFaults.injectedError("the snapshot is corrupt");
            }
            return count;
        }
    }
}
