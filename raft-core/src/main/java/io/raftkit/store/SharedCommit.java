package io.raftkit.store;

import io.raftkit.model.LogId;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NoSpaceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Makes the queued writes of many replicas durable with one sync. Replicas are served round-robin, each up to a limit
 * of bytes. A replica whose write finds no space is parked, so that the other replicas can still write terms and votes.
 *
 * <p>The caller holds the {@code lock} of the {@link SharedStore}, except for {@link #offer} and {@link #hasWork}.
 */
final class SharedCommit {
    /**
     * The maximum bytes per replica in a batch while several replicas write. A sole writer may fill the whole batch.
     */
    private static final long TURN_BYTES = 1 << 20;

    private static final long ALONE_NANOS = 1_000_000_000;

    private final SharedDisk disk;
    private final SharedReports reports;
    private final DeferredCallbacks callbacks;
    private final EventLoop clock;
    private final long batchBytes;

    /** The replicas with work, each at most once. */
    private final Queue<SharedView> ready = new ConcurrentLinkedQueue<>();

    private final List<SharedView> inBatch = new ArrayList<>();
    private final Set<SharedView> waiting = new LinkedHashSet<>();
    private @Nullable NoSpaceException shortage;
    private @Nullable SharedView lastWriter;
    private long sharedAt;

    SharedCommit(SharedDisk disk, SharedReports reports, DeferredCallbacks callbacks, EventLoop clock) {
        this.disk = disk;
        this.reports = reports;
        this.callbacks = callbacks;
        this.clock = clock;
        this.batchBytes = Math.min(WriteBatch.MAX_BYTES, disk.batchBytes());
        this.sharedAt = clock.nanoTime() - ALONE_NANOS;
    }

    /** Queues a replica for a batch if it has work and is not queued yet. Returns whether it was queued. */
    boolean offer(SharedView view) {
        return view.queue.claimDrain(false) && ready.add(view);
    }

    boolean hasWork() {
        return !ready.isEmpty();
    }

    /** Commits the next batch. Returns whether a replica has dropped entries, so that space may be freed. */
    boolean commitNext() throws IOException {
        long now = clock.nanoTime();
        long bytes = 0;
        while (bytes < batchBytes && !ready.isEmpty()) {
            SharedView view = ready.remove();
            if (!view.equals(lastWriter) && (lastWriter != null || !ready.isEmpty())) {
                sharedAt = now;
            }
            if (lastWriter != null && !view.equals(lastWriter)) {
                lastWriter.queue.overlay().trim();
            }
            lastWriter = view;
            boolean isAlone = ready.isEmpty() && now - sharedAt >= ALONE_NANOS;
            take(view, Math.min(batchBytes - bytes, isAlone ? batchBytes : TURN_BYTES));
            bytes += view.batch.bytes();
        }
        return finish();
    }

    /** Commits all queued writes of closed replicas. Fails those for which there is no space. */
    boolean commitRest(Collection<SharedView> views) throws IOException {
        boolean hasDropped = false;
        List<SharedView> left = new ArrayList<>(views);
        left.forEach(view -> view.queue.stopWaitingForSpace());
        while (!left.isEmpty()) {
            long bytes = 0;
            for (int i = 0; i < left.size() && bytes < batchBytes; i++) {
                take(left.get(i), batchBytes - bytes);
                bytes += left.get(i).batch.bytes();
            }
            hasDropped |= finish();
            for (SharedView view : left) {
                NoSpaceException missing = view.queue.shortage();
                if (missing != null) {
                    view.queue.fail(missing, List.of());
                    waiting.remove(view);
                }
            }
            left.removeIf(view -> view.queue.isEmpty());
        }
        views.forEach(waiting::remove);
        return hasDropped;
    }

    private void take(SharedView view, long maxBytes) throws IOException {
        inBatch.add(view);
        view.queue.fill(view.batch, maxBytes);
        NoSpaceException missing = view.log.apply(view.batch);
        if (missing != null) {
            boolean isStuck = view.batch.applied() == 0;
            view.queue.putBack(view.batch, isStuck ? missing : null);
            if (isStuck) {
                waiting.add(view);
                shortage = missing;
            }
        }
    }

    private boolean finish() throws IOException {
        long begin = clock.nanoTime();
        disk.sync();
        long nanos = clock.nanoTime() - begin;
        boolean hasWritten = false;
        boolean hasDropped = false;
        for (SharedView view : inBatch) {
            if (view.batch.applied() > 0) {
                hasWritten = true;
                hasDropped |= view.batch.hasReset();
                view.queue.durable(view.batch);
                reports.wrote(view);
                view.batch.complete(callbacks, view.listener(), nanos);
            }
            view.batch.clear();
            // Do not trim the last writer's overlay: if it writes alone, its arrays would regrow for each batch.
            if (!view.equals(lastWriter)) {
                view.queue.overlay().trim();
            }
            hasDropped |= compact(view, view.queue.takeCompaction(view.batch));
            hasDropped |= compact(view, view.log.takePartialCompaction());
            view.queue.endDrain();
            offer(view);
        }
        inBatch.clear();
        if (hasWritten) {
            callbacks.add(() -> reports.synced(nanos));
        }
        return hasDropped;
    }

    private static boolean compact(SharedView view, @Nullable LogId upTo) throws IOException {
        if (upTo != null) {
            view.log.compact(upTo);
        }
        return upTo != null;
    }

    /** The out-of-space error on which replicas are waiting; null if none is waiting. */
    @Nullable
    NoSpaceException shortage() {
        return waiting.isEmpty() ? null : shortage;
    }

    /** Lets the replicas that wait for space try again. */
    void stopWaitingForSpace() {
        for (SharedView view : waiting) {
            view.queue.stopWaitingForSpace();
            offer(view);
        }
        waiting.clear();
    }

    /** Forgets all work, after the log has failed. */
    void clear() {
        ready.clear();
        inBatch.clear();
        waiting.clear();
    }
}
