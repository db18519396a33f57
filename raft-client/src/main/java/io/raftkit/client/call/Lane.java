package io.raftkit.client.call;

import io.raftkit.transport.netty.wire.TransportLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A serial executor for one client's tasks, which may block. A turn runs all tasks that are queued at its start. */
final class Lane {
    /**
     * If a batch of tasks took n times this long per task, the lane's next n batches (at most {@link #MAX_SLOW_TURNS})
     * run on a separate thread.
     */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long MAX_SLOW_TURNS = 100;

    private final Consumer<Lane> scheduler;
    private final TransportLog log;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    // Guarded by this object.
    private List<Runnable> tasks = new ArrayList<>();
    private boolean hasTurn;
    private long slowTurns;

    private volatile @Nullable Thread running;

    /** {@code scheduler} must arrange one call of {@link #takeTurn}, on a {@link SharedLoop} or {@link OwnThread}. */
    Lane(Consumer<Lane> scheduler, TransportLog log) {
        this.scheduler = scheduler;
        this.log = log;
    }

    void add(Runnable task) {
        synchronized (this) {
            tasks.add(task);
            if (hasTurn) {
                return;
            }
            hasTurn = true;
        }
        scheduler.accept(this);
    }

    boolean isCurrentThread() {
        return Thread.currentThread().equals(running);
    }

    synchronized boolean isSlow() {
        return slowTurns > 0;
    }

    /** Gives the current thread the context class loader of the thread that created the client. */
    void lendClassLoader() {
        Thread.currentThread().setContextClassLoader(loader);
    }

    /** Runs the tasks that are queued now. If more are added meanwhile, schedules another call of this method. */
    void takeTurn() {
        List<Runnable> batch = takeTasks();
        long start = System.nanoTime();
        lendClassLoader();
        running = Thread.currentThread();
        batch.forEach(log::guard);
        running = null;
        Thread.interrupted(); // an interrupt must not reach another client
        if (endTurn((System.nanoTime() - start) / batch.size())) {
            scheduler.accept(this);
        }
    }

    private synchronized List<Runnable> takeTasks() {
        List<Runnable> batch = tasks;
        tasks = new ArrayList<>();
        return batch;
    }

    /** Returns whether further tasks wait. */
    private synchronized boolean endTurn(long nanosPerTask) {
        slowTurns = Math.max(slowTurns - 1, Math.min(MAX_SLOW_TURNS, nanosPerTask / SLOW_NANOS));
        hasTurn = !tasks.isEmpty();
        return hasTurn;
    }
}
