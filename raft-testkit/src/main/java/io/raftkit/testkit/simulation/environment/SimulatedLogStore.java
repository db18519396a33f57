package io.raftkit.testkit.simulation.environment;

import io.raftkit.error.StorageException;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A log store in memory. Writes are readable at once, and become durable in order after the latency of the disk.
 *
 * <p>A sync that fails and, unless the log is shared, a full disk are permanent failures: the store reports neither
 * that write nor any later one as durable. Some of these writes may still be on the disk when the log is opened again.
 *
 * <p>A crash keeps a random prefix of the unsynced writes, which may end within a write. These are exactly the outcomes
 * that {@link LogWrite} allows.
 */
public final class SimulatedLogStore implements CrashableLogStore {
    private record Change(
            @Nullable LogWrite write,
            @Nullable LogId reset,
            long resetHash,
            long compactTo,
            CompletableFuture<Void> durable) {
        void apply(LogImage image) {
            if (write != null) {
                image.apply(write, write.entries().size());
            } else if (reset != null) {
                image.reset(reset, resetHash);
            } else {
                image.compact(compactTo);
            }
        }
    }

    private static final long FULL_RETRY_NANOS = 50_000_000;

    private final DiskContents disk;
    private final NodeView view;
    private final Supplier<DiskConditions> conditions;
    private final MachineFaults faults;
    private final RandomGenerator random;
    private final Observer observer;
    private final PrefixHashes hashes;
    private final Deque<Change> pending = new ArrayDeque<>();
    private @Nullable EventLoop loop;
    private DiskListener listener = DiskListener.NONE;

    /** Fails the shared log with all its replicas, including this one; null for the log of a standalone node. */
    private @Nullable Consumer<StorageException> sharedFailure;

    private boolean waitsForSpace;
    private long lastDurableAt = Long.MIN_VALUE;
    private boolean detached;
    private @Nullable StorageException failure;

    /** Opens the log on the disk of {@code context}, until the node crashes or stops. */
    public SimulatedLogStore(StoreContext context) {
        this.disk = context.view().disk();
        this.view = context.view();
        this.conditions = context.conditions();
        this.faults = context.faults();
        this.random = context.random();
        this.observer = context.observers();
        this.hashes = context.hashes();
    }

    /**
     * Makes this a replica of a shared log. It writes on the disk loop of that log, and on a full disk its writes wait
     * instead of failing.
     */
    void share(EventLoop shared, Consumer<StorageException> onFailure) {
        loop = shared;
        sharedFailure = onFailure;
    }

    /** Whether the store has crashed or is closed. */
    boolean isDetached() {
        return detached;
    }

    @Override
    public RecoveredLog recover(Context context) {
        if (faults.corruption() == MachineFaults.Corruption.LOG) {
            throw MachineFaults.storageFailure("a record in the middle of the log is corrupt");
        }
        loop = loop == null ? context.disk() : loop;
        listener = context.listener();
        if (faults.droppedWrites().contains(disk.incarnation())) {
            listener.droppedCorruptWrite(() -> faults.droppedWrites().remove(disk.incarnation()));
        }
        long usable = Draw.one(random, 0L, 1L << 20, 1L << 40, 1L << 40);
        if (usable > 0) { // the default schedule of snapshots depends on the free space, and on whether it is known
            listener.usable(usable);
        }
        return view.log().recovered(disk.incarnation());
    }

    @Override
    public CompletionStage<Void> write(LogWrite write) {
        if (!detached) {
            observer.writing(view, write);
        }
        view.log().apply(write, write.entries().size());
        CompletableFuture<Void> durable = enqueue(new Change(write, null, 0, 0, new CompletableFuture<>()));
        if (!detached && !write.entries().isEmpty()) {
            observer.written(view, write.entries().getFirst().index());
        }
        return durable;
    }

    @Override
    public CompletionStage<Void> reset(LogId lastIncluded) {
        if (!detached) {
            observer.reset(view, lastIncluded);
        }
        long hash = hashes.at(lastIncluded);
        view.log().reset(lastIncluded, hash);
        return enqueue(new Change(null, lastIncluded, hash, 0, new CompletableFuture<>()));
    }

    @Override
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        return view.log().read(after, upTo, maxBytes);
    }

    @Override
    public void compact(LogId upTo) {
        if (!Draw.chance(random, conditions.get().lazyCompaction())) {
            view.log().compact(upTo.index());
            var _ = enqueue(new Change(null, null, 0, upTo.index(), new CompletableFuture<>()));
        }
    }

    private CompletableFuture<Void> enqueue(Change change) {
        boolean needsSpace = change.write != null || change.reset != null;
        if (!detached && needsSpace && faults.isFull() && sharedFailure == null) {
            fail("no space left on device");
        }
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (!detached) {
            EventLoop disk = Objects.requireNonNull(loop, "write() was called before recover()");
            pending.add(change);
            lastDurableAt =
                    Math.max(lastDurableAt, disk.nanoTime() + conditions.get().latency(random));
            disk.schedule(lastDurableAt - disk.nanoTime(), this::completeNext);
        }
        return change.durable;
    }

    private void completeNext() {
        long wait = faults.remainingHang();
        if (!pending.isEmpty() && faults.consumeSyncFailure()) {
            fail("the sync failed");
        }
        if (failure != null) {
            return;
        }
        if (wait > 0) {
            Objects.requireNonNull(loop).schedule(wait, this::completeNext);
        } else if (sharedFailure != null && faults.isFull() && !pending.isEmpty()) {
            waitsForSpace = true;
            listener.full();
            Objects.requireNonNull(loop).schedule(FULL_RETRY_NANOS, this::completeNext);
        } else {
            completeFirst();
        }
    }

    private void fail(String what) {
        StorageException cause = MachineFaults.storageFailure(what);
        if (sharedFailure == null) {
            fail(cause);
        } else {
            sharedFailure.accept(cause);
        }
    }

    /** Fails all pending and later writes. Pending ones remain in the queue, so that a crash can keep some of them. */
    void fail(StorageException cause) {
        if (failure == null) {
            failure = cause;
            List.copyOf(pending).forEach(change -> change.durable.completeExceptionally(cause));
        }
    }

    @Override
    public void flushSoon() {
        EventLoop disk = loop;
        if (disk != null && !detached && failure == null) {
            lastDurableAt = disk.nanoTime();
            pending.forEach(change -> disk.execute(this::completeFirst));
        }
    }

    private void completeFirst() {
        Change change = failure == null ? pending.poll() : null;
        if (change != null) {
            change.apply(disk.log());
            observer.persisted(view);
            change.durable.complete(null);
            if (waitsForSpace) {
                waitsForSpace = false;
                listener.hasRoom();
            }
        }
    }

    /** Keeps a random prefix of the unsynced writes and drops the rest. */
    @Override
    public void crash() {
        detached = true;
        int kept = random.nextInt(pending.size() + 1);
        for (int i = 0; i < kept; i++) {
            pending.remove().apply(disk.log());
        }
        Change torn = pending.poll();
        if (torn != null && torn.write != null && random.nextBoolean()) {
            tear(torn.write);
        }
        pending.clear();
    }

    private void tear(LogWrite write) {
        if (random.nextInt(4) == 0) {
            disk.log().apply(new LogWrite(write.hardState(), LogWrite.NO_TRUNCATION, List.of()), 0);
        } else {
            disk.log().apply(write, random.nextInt(write.entries().size() + 1));
        }
    }

    @Override
    public void close() {
        if (failure != null) {
            crash();
        }
        while (!pending.isEmpty()) {
            completeFirst();
        }
        detached = true;
    }
}
