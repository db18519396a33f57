package io.raftkit.storage.rocksdb;

import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.WriteGuard;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.Verifier;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes changes from the heap to the disk, one commit after the other.
 *
 * <pre>
 *   applying thread   changes ── commit ── changes ─────────────── commit ── ...
 *                                  │                                 │
 *   finish                         └ one WriteBatch, one flush       └ requested checkpoints, then the same
 * </pre>
 *
 * <p>RocksDB gets only whole {@link Transaction}s, each with its log position, and only once the node's log has their
 * commands. So every flush leaves a consistent state on disk. A transaction stays on the heap, where reads find it,
 * until it is durable.
 *
 * <p>The methods that wait for the disk are {@code synchronized}. The applying thread calls none of them, except to
 * replace the state.
 */
final class Store implements ColumnFamily.Source, Closeable {
    private static final String OWN_FAMILY = "raftkit.node";
    private static final Bytes POSITION = Bytes.utf8("position");

    private final StoreDirectory files;
    private final Tuning tuning;
    private final long commitBytes;
    private final WriteGuard guard = new WriteGuard();

    /** The view that reads use. Its first transaction is {@link #open}, which collects the current changes. */
    private final AtomicReference<View> view;

    /** Requested checkpoints that are not taken yet, oldest first. */
    private final Queue<PendingCheckpoint> requested = new ConcurrentLinkedQueue<>();

    private volatile Bytes position;
    private volatile long sizeBytes;
    private volatile boolean isClosed;

    /** The size of the transactions that could not be written. */
    private volatile long failedBytes;

    // Used only by the applying thread. Reset when the state is replaced.
    private Transaction open = new Transaction(1);
    private boolean isCommitted;
    private boolean isChanged;
    private boolean isCleared;

    // Guarded by this. Three transaction numbers: the last one written to the memtables, the last one flushed to table
    // files, and the last one dropped because the state was replaced.
    private long written;
    private long flushed;
    private long dropped;

    /** Guarded by this. */
    private long finishedCommits;

    /** Databases replaced by a restore. Deleted at the first commit when no frozen view uses them. Guarded by this. */
    private final List<Database> replaced = new ArrayList<>();

    /** Fills an empty directory with the files of a database, and syncs them. */
    interface Content {
        void writeTo(Path directory) throws IOException;
    }

    private Store(StoreDirectory files, Tuning tuning, Database database, long commitBytes) {
        this.files = files;
        this.tuning = tuning;
        this.commitBytes = commitBytes;
        this.view = new AtomicReference<>(new View(List.of(open), database, null));
        this.position = positionIn(database);
        this.sizeBytes = database.sizeBytes();
    }

    static Store open(Path directory, RocksDbOptions options) throws IOException {
        return open(directory, options, RocksDbMemory.ownedBy(options));
    }

    static Store open(Path directory, RocksDbOptions options, RocksDbMemory memory) throws IOException {
        StateDamage damage = new StateDamage(directory);
        try {
            return open(StoreDirectory.open(directory, damage), options, memory);
        } catch (DamagedStateException e) {
            throw damage.found(e);
        }
    }

    /** See {@link RocksDbState#verify}. */
    static Bytes verify(Path directory) throws IOException {
        DirectoryLock lock = StoreDirectory.lock(directory);
        try (lock;
                Tuning tuning =
                        new Tuning(RocksDbOptions.defaults(), RocksDbMemory.ownedBy(RocksDbOptions.defaults()))) {
            Optional<Path> current = StoreDirectory.currentIn(directory);
            if (current.isEmpty()) {
                return Bytes.EMPTY;
            }
            try (Database database = Database.openToRead(current.get(), tuning)) {
                TableVerification.verifyTables(database);
                return positionIn(database);
            }
        }
    }

    private static Bytes positionIn(Database database) {
        return Objects.requireNonNullElse(database.get(OWN_FAMILY, POSITION.toByteArray(), null), Bytes.EMPTY);
    }

    private static Store open(StoreDirectory files, RocksDbOptions options, RocksDbMemory memory) throws IOException {
        StateDamage damage = files.damage();
        Tuning tuning = new Tuning(options, memory);
        Database database = null;
        try {
            Path current = files.current().orElse(null);
            if (current != null) {
                files.keepUnlistedTables(current, tuning);
            }
            database = current == null ? Database.create(files.newDatabase(), tuning) : Database.open(current, tuning);
            if (damage.damage().isEmpty()) { // otherwise this is an empty placeholder for a corrupt database
                files.publish(database.directory());
            }
            database.reportTo(damage);
            Store store = new Store(files, tuning, database, options.commitBytes());
            damage.opened(() -> new TableVerification(store.view().database()), store);
            return store;
        } catch (IOException | RuntimeException e) {
            if (database != null) {
                database.close();
            }
            tuning.close();
            files.close();
            throw e;
        }
    }

    @Override
    public View view() {
        requireOpen();
        return Objects.requireNonNull(view.get());
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the RocksDbState is closed");
        }
    }

    private void requireWritable() {
        requireOpen();
        guard.require("a change of the RocksDbState");
    }

    @Override
    public void change(String family, Bytes key, @Nullable Bytes value) {
        requireWritable();
        open.change(family, key, value);
        isChanged = true;
        if (isCleared && open.bytes() >= allowedBytes()) {
            try {
                writeUpTo(endTransaction()); // not a commit: the file "current" still names the old database
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    Bytes position() {
        requireOpen();
        guard.joinStartingNode();
        return position;
    }

    Verifier verifier() {
        return files.damage();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** The size of the changes on the heap, without those of a commit that is expected to succeed. */
    long backlogBytes() {
        return open.bytes() + failedBytes;
    }

    /** The size that the changes on the heap may reach before they must be written to disk. */
    long allowedBytes() {
        recount();
        return Math.min(commitBytes, tuning.share().allowance());
    }

    private void recount() {
        tuning.share().recount(() -> {
            long bytes = 0;
            for (Transaction each : Objects.requireNonNull(view.get()).transactions()) {
                bytes += each.bytes();
            }
            return bytes;
        });
    }

    Commit commit(Bytes next) {
        requireWritable();
        open.change(OWN_FAMILY, POSITION, next);
        position = next;
        isCommitted = true;
        isCleared = false;
        long number = endTransaction();
        return () -> finish(number);
    }

    private long endTransaction() {
        Transaction next = new Transaction(open.number() + 1);
        open = next;
        changeTransactions(all -> all.add(0, next));
        return next.number() - 1;
    }

    private void changeTransactions(Consumer<List<Transaction>> change) {
        view.updateAndGet(old -> {
            List<Transaction> all = new ArrayList<>(old.transactions());
            change.accept(all);
            return new View(all, old.database(), null);
        });
        recount();
    }

    private synchronized void finish(long number) throws IOException {
        if (number <= dropped) {
            throw new IOException("the state was replaced before this commit was written");
        }
        takeCheckpointsBefore(number);
        writeUpTo(number);
        Database database = view().database();
        files.committed(database.directory());
        deleteReplaced();
        if (finishedCommits++ % SmallTables.COMMITS_PER_MERGE == 0) {
            database.mergeSmallTables();
        }
    }

    /** Makes all transactions up to {@code number} durable, if they are not yet. */
    private synchronized void writeUpTo(long number) throws IOException {
        Database database = view().database();
        if (number <= flushed) {
            return;
        }
        files.renewLock();
        Transaction unwritten = written < number ? mergeUnwritten(number) : null;
        try {
            flush(database); // retry a failed flush before adding more to the memtables
            if (unwritten != null) {
                database.write(unwritten);
                written = number;
                flush(database);
            }
            failedBytes = 0;
        } catch (IOException e) {
            failedBytes = ended(flushed, number).stream()
                    .mapToLong(Transaction::bytes)
                    .sum();
            throw e;
        }
        sizeBytes = database.sizeBytes();
    }

    private void flush(Database database) throws IOException {
        long last = written;
        if (flushed < last) {
            database.flush();
            flushed = last;
            changeTransactions(all -> all.removeIf(each -> each.number() <= last));
        }
    }

    /**
     * Merges the unwritten transactions up to {@code number}. Failed commits leave several, and are merged so that
     * reads do not get slower with each attempt.
     */
    private Transaction mergeUnwritten(long number) {
        List<Transaction> parts = ended(written, number);
        Transaction merged = Transaction.merge(parts);
        changeTransactions(all -> {
            int place = all.indexOf(parts.getLast());
            all.removeAll(parts);
            all.add(place, merged);
        });
        return merged;
    }

    /** The transactions after one number and up to another, oldest first. */
    private List<Transaction> ended(long after, long last) {
        return view().transactions().stream()
                .filter(each -> each.number() > after && each.number() <= last)
                .sorted(Comparator.comparingLong(Transaction::number))
                .toList();
    }

    /**
     * Requests a RocksDB checkpoint of the last commit. It is taken when needed, or before the next commit is written.
     */
    PendingCheckpoint checkpoint() {
        requireCommitted();
        PendingCheckpoint checkpoint = new PendingCheckpoint(this, open.number() - 1);
        requested.add(checkpoint);
        return checkpoint;
    }

    /**
     * Takes the requested RocksDB checkpoints of transactions before {@code number}. A failed checkpoint does not fail
     * the commit.
     */
    synchronized void takeCheckpointsBefore(long number) {
        for (PendingCheckpoint next = requested.peek();
                next != null && next.number() < number;
                next = requested.peek()) {
            requested.remove();
            if (next.isReleased()) {
                continue;
            }
            Path target = files.newCheckpoint();
            try {
                writeUpTo(next.number());
                next.taken(target, view().database().checkpoint(target));
            } catch (IOException | RuntimeException e) {
                next.failed(e);
            }
        }
    }

    /**
     * Deletes a RocksDB checkpoint. Does nothing once this store is closed, because another store may own the
     * directory.
     */
    void discard(Path checkpoint) {
        if (!isClosed) {
            StoreDirectory.discard(checkpoint);
        }
    }

    FrozenState freeze() {
        requireCommitted();
        return freezeBelow(new Transaction(open.number()));
    }

    /** Like {@link #freeze}, but the view also includes the changes since the last commit. */
    FrozenState freezePresent() {
        return freezeBelow(open.copy());
    }

    /** Freezes the current view, with {@code newest} in place of the open transaction. */
    private FrozenState freezeBelow(Transaction newest) {
        // No newer commit can reach the database during this method, because only this thread starts commits.
        View present = view();
        Database database = present.database();
        Database.Version version = database.keep();
        List<Transaction> frozen = new ArrayList<>(present.transactions());
        frozen.set(0, newest);
        return new FrozenState(new View(frozen, database, version), () -> database.release(version));
    }

    /**
     * Fails if the state has changed, but has had no commit since it was opened or replaced: the node probably does not
     * know that the state machine is durable.
     */
    private void requireCommitted() {
        requireOpen();
        if (isChanged && !isCommitted) {
            throw new IllegalStateException("the RocksDbState was never committed, so a snapshot would lack its"
                    + " changes. A node commits only a durable state machine: extend RocksDbStateMachine or"
                    + " RocksDbTypedStateMachine, and let any wrapper implement DurableStateMachine");
        }
    }

    /**
     * Switches to a database restored from a snapshot. Its files contain the log position of the node that took the
     * snapshot, so it becomes the current database on disk only with the next commit.
     */
    synchronized void replace(Content content) throws IOException {
        requireWritable();
        Path directory = newDatabase();
        try {
            content.writeTo(directory);
            DurableFiles.syncDirectory(directory);
            continueWith(Database.open(directory, tuning));
        } catch (IOException | RuntimeException e) {
            StoreDirectory.discard(directory);
            throw e;
        }
    }

    /** Switches to an empty database, which becomes the current database on disk only with the next commit. */
    synchronized void clear() throws IOException {
        requireWritable();
        continueWith(Database.create(newDatabase(), tuning));
        isCleared = true;
    }

    private Path newDatabase() throws IOException {
        requireOpen();
        files.renewLock();
        takeCheckpointsBefore(open.number());
        return files.newDatabase();
    }

    private void continueWith(Database next) {
        view().database().reportTo(null);
        next.reportTo(files.damage());
        dropped = open.number();
        written = dropped;
        flushed = dropped;
        open = new Transaction(dropped + 1);
        replaced.add(view.getAndSet(new View(List.of(open), next, null)).database());
        recount();
        position = Bytes.EMPTY;
        sizeBytes = next.sizeBytes();
        failedBytes = 0;
        isCommitted = false;
        isChanged = false;
        isCleared = false;
    }

    private void deleteReplaced() {
        for (Database each : List.copyOf(replaced)) {
            if (!each.keepsVersions()) {
                each.close();
                StoreDirectory.discard(each.directory());
                replaced.remove(each);
            }
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        Objects.requireNonNull(view.get()).database().stopWriting();
        synchronized (this) {
            Objects.requireNonNull(view.get()).database().close();
            replaced.forEach(Database::close);
            files.discardIfStandIn(Objects.requireNonNull(view.get()).database().directory());
            tuning.close();
            files.close();
        }
    }
}
