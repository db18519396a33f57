package io.raftkit.spi;

import io.raftkit.model.ClockReading;

/**
 * Runs tasks one at a time, in the order in which they were added. Event loops are the node's only source of time and
 * concurrency.
 *
 * <p>In production, each loop is a thread; in the simulation, one virtual loop runs the tasks of all loops.
 */
public interface EventLoop {
    /** Runs {@code task} after those added before. From any thread; ignored once the loop is closed. */
    void execute(Runnable task);

    /** Runs {@code task} after {@code delayNanos} nanoseconds, or at once if that is not positive. */
    void schedule(long delayNanos, Runnable task);

    /** Monotonic time in nanoseconds, with an arbitrary origin. */
    long nanoTime();

    /**
     * Wall-clock time in milliseconds since 1970. It may jump. Used for the timestamps of commands, and to notice that
     * the machine was suspended while {@link #nanoTime} stood still.
     */
    long currentTimeMillis();

    /** Reads both clocks. */
    default ClockReading clocks() {
        return ClockReading.read(this::nanoTime, this::currentTimeMillis);
    }

    /**
     * Whether the caller is running on this loop, and therefore must not wait for the loop's tasks. False by default,
     * as in a simulation.
     */
    default boolean isCurrentThread() {
        return false;
    }

    /**
     * Runs a task that calls the application and may block for any time. It should hold up neither this loop nor other
     * such tasks, as with {@link CallbackThreads}. By default, calls {@link #execute}.
     */
    default void executeApart(Runnable task) {
        execute(task);
    }
}
