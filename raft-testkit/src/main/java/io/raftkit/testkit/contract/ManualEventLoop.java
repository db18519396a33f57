package io.raftkit.testkit.contract;

import io.raftkit.spi.EventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An event loop whose tasks and timers run only when the test runs them. Its clocks stay at 0. */
final class ManualEventLoop implements EventLoop {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        (delayNanos > 0 ? timers : tasks).add(task);
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public long currentTimeMillis() {
        return 0;
    }

    /** Runs the next task; returns false if there is none. */
    boolean runNext() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    /** Makes all timers due, then runs all tasks. */
    void passTime() {
        for (Runnable due = timers.poll(); due != null; due = timers.poll()) {
            tasks.add(due);
        }
        runAll();
    }

    /** Runs all tasks, including those that they add. */
    void runAll() {
        boolean ran = true;
        while (ran) {
            ran = runNext();
        }
    }
}
