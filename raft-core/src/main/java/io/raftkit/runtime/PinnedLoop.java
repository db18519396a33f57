package io.raftkit.runtime;

import io.raftkit.model.ClockReading;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the tasks of a custom event loop on one thread of its own, for transactions that belong to a thread. The custom
 * loop may change threads, or share its thread with other groups. It still orders the tasks and keeps the time, and
 * waits for each task.
 */
final class PinnedLoop implements EventLoop {
    private final EventLoop custom;
    private final ThreadLoop thread;
    private volatile CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile boolean isDetached;

    PinnedLoop(EventLoop custom, String name) {
        this.custom = custom;
        this.thread = new ThreadLoop("raftkit-" + name);
    }

    ThreadLoop thread() {
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        custom.execute(() -> run(task));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        custom.schedule(delayNanos, () -> run(task));
    }

    private void run(Runnable task) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(task, thread::execute);
        running = done; // before isDetached is read: see detach
        if (!isDetached) {
            done.join();
        }
    }

    /** Lets the custom loop go on without waiting for tasks, so that one of them can close it. */
    void detach() {
        isDetached = true;
        running.complete(null);
    }

    /** Runs the queued tasks, and ignores later ones. Waits no longer than {@code most}. */
    void close(Duration most) {
        thread.close();
        if (thread.awaitEnd(System.nanoTime() + most.toNanos())) {
            Thread.currentThread().interrupt();
        }
        detach();
    }

    @Override
    public long nanoTime() {
        return custom.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return custom.currentTimeMillis();
    }

    @Override
    public ClockReading clocks() {
        return custom.clocks();
    }

    @Override
    public boolean isCurrentThread() {
        return thread.isCurrentThread() || custom.isCurrentThread();
    }

    @Override
    public void executeApart(Runnable task) {
        custom.executeApart(task);
    }
}
