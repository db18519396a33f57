package io.raftkit.runtime;

import io.raftkit.spi.EventLoops;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Event loops of the testkit, which moves the time of the log ahead. Their clocks cannot do that: the log does not
 * follow a jump of the wall clock (ADR 0021), and one of the monotonic clock would end sessions and leaderships.
 */
public interface SkippingLoops extends EventLoops {
    /**
     * Called when the node starts.
     *
     * @param skipTo takes the sum of all skipped milliseconds; its result completes when new commands have that time
     */
    void connect(LongFunction<CompletableFuture<?>> skipTo);

    /** Whether the node is being closed to imitate a crash, so that it must not save its state. */
    default boolean isCrashing() {
        return false;
    }

    /** Divides the thresholds that have no setting and that a short run would never reach, such as an hour. */
    default int thresholdDivisor() {
        return 1;
    }

    /** The {@link #thresholdDivisor} of any loops, which is 1 outside a simulation. */
    static int thresholdDivisorOf(EventLoops loops) {
        return loops instanceof SkippingLoops skipping ? skipping.thresholdDivisor() : 1;
    }
}
