package io.raftkit.store;

import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.SharedLog;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Passes reports about a shared disk to the host, and to the replicas that need them. All replicas are notified when
 * the state of the disk changes. Reports that recur cost nothing for each idle replica: the free space goes to a
 * replica with its next sync, and the disk-full report is repeated to a few replicas at a time.
 *
 * <p>Thread-safe. Its monitor is not held while a listener runs.
 */
final class SharedReports implements DiskListener {
    private static final int REMINDERS = 128;
    private static final long REMINDER_NANOS = 500_000_000;

    /** Between two measurements, the reported free space falls in these steps, so that few writes cause a report. */
    private static final long STEP_BYTES = 16 << 20;

    private final SharedLog.Context host;
    private final DeferredCallbacks callbacks;

    /** The recovered replicas, in the order in which they receive repeated disk-full reports. */
    private final Set<SharedView> views = new LinkedHashSet<>();

    private boolean isFull;
    private long remindedAt;
    private volatile long usableBytes;

    /** The bytes that all replicas have written since the last measurement. */
    private final AtomicLong writtenBytes = new AtomicLong();

    /** Begins with this free space; -1 if it is unknown. */
    SharedReports(SharedLog.Context host, DeferredCallbacks callbacks, long usableBytes) {
        this.usableBytes = usableBytes;
        this.host = host;
        this.callbacks = callbacks;
    }

    /** Reports low free space to a replica before its first write, which may already find none. */
    void opened(SharedView view) {
        long bytes = usableBytes;
        if (bytes >= 0 && bytes < DiskSpace.AMPLE_BYTES) {
            view.listener().usable(bytes);
        }
    }

    /** Adds a replica. If the disk is full, queues a disk-full report for the replica and returns true. */
    synchronized boolean add(SharedView view) {
        views.add(view);
        if (isFull) {
            callbacks.add(view.listener()::full);
        }
        return isFull;
    }

    synchronized void remove(SharedView view) {
        views.remove(view);
    }

    /**
     * Reports the free space to a replica that has just written, unless that value was already reported to it. The
     * caller holds the store's disk lock.
     */
    void wrote(SharedView view) {
        long written = writtenBytes.addAndGet(view.batch.bytes()) / STEP_BYTES * STEP_BYTES;
        long bytes = usableBytes < 0 ? usableBytes : Math.max(0, usableBytes - written);
        if (view.reportedUsable != bytes) {
            view.reportedUsable = bytes;
            callbacks.add(() -> view.listener().usable(bytes));
        }
    }

    @Override
    public void synced(long nanos) {
        host.listener().synced(nanos);
    }

    @Override
    public void usable(long bytes) {
        usableBytes = bytes;
        writtenBytes.set(0);
        host.listener().usable(bytes);
    }

    @Override
    public synchronized void runsShort() {
        tell(views, DiskListener::runsShort);
    }

    @Override
    public synchronized void full() {
        long now = host.disk().nanoTime();
        if (!isFull) {
            isFull = true;
            remindedAt = now;
            tell(views, DiskListener::full);
        } else if (now - remindedAt >= REMINDER_NANOS) {
            remindedAt = now;
            List<SharedView> next = views.stream().limit(REMINDERS).toList();
            next.forEach(views::remove);
            views.addAll(next);
            tell(next, DiskListener::full);
        }
    }

    @Override
    public synchronized void hasRoom() {
        isFull = false;
        tell(views, DiskListener::hasRoom);
    }

    /**
     * Queues a report for the host and the receivers. The caller is itself a deferred callback, so the queue is already
     * being run.
     */
    private void tell(Collection<SharedView> receivers, Consumer<DiskListener> report) {
        callbacks.add(() -> report.accept(host.listener()));
        receivers.forEach(view -> callbacks.add(() -> report.accept(view.listener())));
    }
}
