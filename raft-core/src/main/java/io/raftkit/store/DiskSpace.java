package io.raftkit.store;

import io.raftkit.model.LogId;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.NoSpaceException;

/**
 * Tracks whether the disk of the log is full, tells the {@link DiskListener}, and schedules the next attempt to write.
 *
 * <p>Thread-safe. Its monitor guards what the listener was told, and whether a timer is set.
 */
public final class DiskSpace {
    /** With less free space, a state on disk applies only durable entries: see {@code StateCommitter.applyLimit}. */
    public static final long AMPLE_BYTES = 512L << 20;

    private static final Log LOG = Log.of(DiskSpace.class);
    private static final long RETRY_NANOS = 1_000_000_000;

    private final DeferredCallbacks callbacks;
    private final Runnable retry;
    private boolean isFull;
    private boolean isShort;
    private boolean isRetryScheduled;

    /** Queues listener calls in {@code callbacks}, and runs {@code retry} on the disk loop. */
    DiskSpace(DeferredCallbacks callbacks, Runnable retry) {
        this.callbacks = callbacks;
        this.retry = retry;
    }

    /** Reports a write or allocation that found no space, and tries again later. */
    synchronized void missing(Context context, NoSpaceException why) {
        if (!isFull) {
            isFull = true;
            LOG.warn("{}/{}: the log cannot grow: {}", context.group(), context.self(), why.getMessage());
        }
        callbacks.add(context.listener()::full);
        retryLater(context);
    }

    /**
     * Records that no write waits for space and preallocation is complete. Tells the listener if the disk was full, or
     * has just become short of space.
     *
     * @param runsShort whether a further allocation would find no space
     */
    synchronized void available(Context context, boolean runsShort) {
        if (runsShort && !isShort) {
            callbacks.add(context.listener()::runsShort);
        }
        isShort = runsShort;
        if (isFull) {
            isFull = false;
            LOG.info("{}/{}: the disk of the log has space again", context.group(), context.self());
            callbacks.add(context.listener()::hasRoom);
        }
    }

    /** Reports the free space. */
    void measured(Context context, long usableBytes) {
        callbacks.add(() -> context.listener().usable(usableBytes));
    }

    /** Retries at once if the disk was full, because a deletion may have freed space. */
    synchronized void freed(Context context) {
        if (isFull) {
            context.disk().execute(retry);
        }
    }

    /** Schedules {@code retry} in a second, unless it is scheduled already. */
    private synchronized void retryLater(Context context) {
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            context.disk().schedule(RETRY_NANOS, this::retryNow);
        }
    }

    /**
     * Schedules an {@link IdleMark} on the retry timer. Ignores a scheduling failure, which must not fail durable
     * writes.
     */
    void markLater(Context context) {
        try {
            retryLater(context);
        } catch (RuntimeException e) {
            LOG.debug(
                    "{}/{}: cannot schedule the record that marks the last write as durable; it is written on close",
                    context.group(),
                    context.self(),
                    e);
        }
    }

    /** Tries again later, because an allocation has failed for another reason than space. */
    void postponed(Context context, Exception why) {
        LOG.warn(
                "{}/{}: preallocating the log failed, but not for lack of space. It is retried in a second: {}",
                context.group(),
                context.self(),
                explain(why));
        retryLater(context);
    }

    /**
     * Logs a compaction that found no space. The log goes on as it is: a later compaction removes these entries too.
     */
    void notCompacted(Context context, LogId upTo, NoSpaceException why) {
        LOG.warn(
                "{}/{}: there is no space to compact the log up to {}, so its old entries stay for now: {}",
                context.group(),
                context.self(),
                upTo,
                why.getMessage());
    }

    private void retryNow() {
        synchronized (this) {
            isRetryScheduled = false;
        }
        retry.run();
    }

    /** The failure and its root cause, such as "No space left on device". */
    static String explain(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.equals(failure) ? failure.toString() : failure + " (" + root.getMessage() + ")";
    }
}
