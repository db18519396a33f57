package io.raftkit.runtime.request;

import io.raftkit.error.OverloadedException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.QueryCapture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * Answers queries from their {@link QueryCapture}, on a few event loops that are opened when they are needed. A waiting
 * query keeps its view of the state alive, so it waits for a short time only. Thread-safe; the application is never
 * called under the lock.
 */
final class QueryPool {
    private static final Log LOG = Log.of(QueryPool.class);
    private static final int MAX_RUNNING = 4;
    private static final int MAX_WAITING = 16_384;

    private record Job(
            Read read, ReadBatch batch, int position, QueryCapture<Bytes> capture, long index, long capturedAt) {}

    private final NodeSettings settings;
    private final NodeLoops loops;
    private final EventLoop apply;
    private final Lifecycle lifecycle;
    private final Runnable noteProgress;
    private final long timeoutNanos;

    /** New queries are refused while one has waited for so long. */
    private final long fullNanos;

    /** A query that has waited for so long is refused. */
    private final long maxWaitNanos;

    private final Deque<Job> waiting = new ArrayDeque<>(0);
    private final Deque<EventLoop> idle = new ArrayDeque<>(0);
    private final List<Job> running = new ArrayList<>();
    private boolean isSweepScheduled;

    QueryPool(NodeSettings settings, NodeLoops loops, Lifecycle lifecycle, Runnable noteProgress) {
        this.noteProgress = noteProgress;
        this.settings = settings;
        this.loops = loops;
        this.apply = loops.apply();
        this.lifecycle = lifecycle;
        this.timeoutNanos = settings.config().requestTimeout().toNanos();
        this.fullNanos = timeoutNanos / 10;
        this.maxWaitNanos = timeoutNanos / 4;
    }

    /**
     * Completes the read at {@code position} from a capture of the state at {@code index}, or refuses the read if the
     * pool is overloaded. Closes the capture either way.
     */
    void add(ReadBatch batch, int position, QueryCapture<Bytes> capture, long index) {
        Read read = batch.reads.get(position);
        Job job = new Job(read, batch, position, capture, index, apply.nanoTime());
        read.markBegun(false);
        if (!batch.retain()) {
            close(job); // the batch of this read has timed out
        } else if (!offer(job)) {
            refuse(job);
        }
    }

    private synchronized boolean offer(Job job) {
        if (!lifecycle.isRunning() || waiting.size() >= MAX_WAITING || hasWaited(fullNanos)) {
            return false;
        }
        if (running.size() < MAX_RUNNING) {
            start(job, idle.isEmpty() ? loops.openForQueries(running.size() + 1) : idle.pop(), false);
        } else {
            waiting.add(job);
            sweepLater();
        }
        return true;
    }

    private boolean hasWaited(long nanos) {
        return !waiting.isEmpty() && apply.nanoTime() - waiting.getFirst().capturedAt() >= nanos;
    }

    private void start(Job job, EventLoop loop, boolean hasWaited) {
        running.add(job);
        loop.execute(() -> {
            try {
                // On a host, this task may have waited long for one of the shared threads.
                boolean isLate = apply.nanoTime() - job.capturedAt() >= maxWaitNanos;
                if (isLate || job.read().isDone() || (hasWaited && job.read().hasCallerLeft())) {
                    refuse(job);
                } else {
                    compute(job);
                }
            } finally {
                ended(job, loop);
            }
        });
    }

    private void compute(Job job) {
        job.read().markBegun(true);
        try {
            Bytes answer;
            try {
                answer = job.capture().answer();
            } finally {
                close(job);
            }
            Objects.requireNonNull(answer, "QueryCapture.answer returned null");
            job.batch().answer(job.position(), job.index(), answer);
        } catch (Throwable e) {
            job.read().completeExceptionally(e);
        }
        job.batch().release();
    }

    private synchronized void ended(Job job, EventLoop loop) {
        running.remove(job);
        if (waiting.isEmpty()) {
            idle.push(loop);
        } else {
            start(waiting.remove(), loop, true);
        }
    }

    private void sweepLater() {
        if (!isSweepScheduled && !waiting.isEmpty()) {
            isSweepScheduled = true;
            apply.schedule(
                    waiting.getFirst().capturedAt() + maxWaitNanos - apply.nanoTime(), lifecycle.guard(this::sweep));
        }
    }

    private void sweep() {
        for (Job job : removeAfter(maxWaitNanos)) {
            noteProgress.run(); // refusing thousands takes time, but the apply loop is not hung
            refuse(job);
        }
    }

    private synchronized List<Job> removeAfter(long nanos) {
        List<Job> removed = new ArrayList<>();
        while (hasWaited(nanos)) {
            removed.add(waiting.remove());
        }
        isSweepScheduled = false;
        sweepLater();
        return removed;
    }

    private void refuse(Job job) {
        close(job);
        String reason = settings + " has no free thread for queries: send fewer slow queries";
        job.read()
                .completeExceptionally(
                        lifecycle.isRunning() ? new OverloadedException(reason, true) : lifecycle.stopped());
        job.batch().release();
    }

    private void close(Job job) {
        try {
            job.capture().close();
        } catch (Throwable e) {
            LOG.warn("{}: QueryCapture.close threw an exception", settings, e);
        }
    }

    /** Refuses the waiting queries after the node has stopped. Running queries are awaited when its loops close. */
    void close() {
        removeAfter(Long.MIN_VALUE).forEach(this::refuse);
    }

    synchronized List<Risk> risks() {
        long late = running.stream()
                .filter(job -> apply.nanoTime() - job.capturedAt() > timeoutNanos)
                .count();
        return late == 0
                ? List.of()
                : List.of(new Risk(
                        Risk.Kind.OTHER,
                        settings + ": " + late + " of its " + MAX_RUNNING
                                + " threads for queries are still running a query after"
                                + " requestTimeout. Take a thread dump; restart the node if they never end"));
    }
}
