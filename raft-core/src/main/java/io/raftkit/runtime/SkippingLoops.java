package io.raftkit.runtime;

import io.raftkit.model.Levels;
import io.raftkit.spi.EventLoops;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Event loops that let the testkit advance the timestamps of log entries. Moving a clock would not work: timestamps
 * ignore jumps of the wall clock (ADR 0021), and a jump of the monotonic clock would expire sessions and cause
 * elections.
 */
public interface SkippingLoops extends EventLoops {
    /**
     * Called when the node starts.
     *
     * @param skipTo takes the sum of all skipped milliseconds; its future completes when the timestamps of new commands
     *     include that sum
     */
    void connect(LongFunction<CompletableFuture<?>> skipTo);

    /** Whether the node is being closed to imitate a crash, so that it must not save its state. */
    default boolean isCrashing() {
        return false;
    }

    /** The divisor for fixed thresholds, such as an hour, that a short simulation would otherwise never reach. */
    default int thresholdDivisor() {
        return 1;
    }

    /** Limits the node's feature level, so that a simulation can raise a cluster from the levels of stored data. */
    default int newestFeatures() {
        return Levels.NEWEST;
    }

    /** The {@link #thresholdDivisor} of {@code loops}; 1 if they are not {@code SkippingLoops}. */
    static int thresholdDivisorOf(EventLoops loops) {
        return loops instanceof SkippingLoops skipping ? skipping.thresholdDivisor() : 1;
    }
}
