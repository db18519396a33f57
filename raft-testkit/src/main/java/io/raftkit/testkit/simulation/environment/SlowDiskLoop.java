package io.raftkit.testkit.simulation.environment;

import io.raftkit.spi.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The disk loop of a node whose log store is under test. Each task has the latency of the disk, and waits while the
 * disk hangs.
 */
final class SlowDiskLoop implements EventLoop {
    private final EventLoop loop;
    private final LongSupplier latency;
    private final LongSupplier hang;
    private final Consumer<Runnable> disk;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long lastDoneAt = Long.MIN_VALUE;

    /**
     * Runs tasks on {@code loop}.
     *
     * @param latency returns the latency of the next task in nanoseconds
     * @param hang returns for how many more nanoseconds the disk hangs
     * @param disk runs a task under the current faults of the disk
     */
    SlowDiskLoop(EventLoop loop, LongSupplier latency, LongSupplier hang, Consumer<Runnable> disk) {
        this.loop = loop;
        this.latency = latency;
        this.hang = hang;
        this.disk = disk;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        lastDoneAt = Math.max(lastDoneAt, loop.nanoTime() + latency.getAsLong());
        loop.schedule(lastDoneAt - loop.nanoTime(), this::runOrWait);
    }

    private void runOrWait() {
        long wait = hang.getAsLong();
        if (wait > 0) {
            loop.schedule(wait, this::runOrWait);
        } else {
            runNext();
        }
    }

    /** Runs the first waiting task, if there is one. */
    void runNext() {
        Runnable task = tasks.poll();
        if (task != null) {
            disk.accept(task);
        }
    }

    /** Schedules all waiting tasks to run without the disk's latency. */
    void flushSoon() {
        lastDoneAt = loop.nanoTime();
        tasks.forEach(task -> loop.execute(this::runNext));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        loop.schedule(delayNanos, () -> execute(task));
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return loop.currentTimeMillis();
    }
}
