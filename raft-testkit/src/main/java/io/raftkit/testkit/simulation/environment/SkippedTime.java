package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The total time by which a test has advanced the timestamps of a cluster's log. A node that starts later skips the
 * same total at its start. Thread-safe.
 */
public final class SkippedTime {
    /** The limit of 100 years keeps the time in range: nodes count nanoseconds since 1970 in a long. */
    private static final Duration MOST = Duration.ofDays(36_525);

    private final Map<NodeId, LongFunction<CompletableFuture<?>>> nodes = new LinkedHashMap<>();
    private Duration sum = Duration.ZERO;

    /** Returns {@code time}; throws {@link IllegalArgumentException} unless it is from 0 to 100 years. */
    public static Duration checked(Duration time) {
        if (time.isNegative() || time.compareTo(MOST) > 0) {
            throw new IllegalArgumentException(
                    "the time to skip must be 0 to 100 years in total, but is " + time.toSeconds() + " s");
        }
        return time;
    }

    /**
     * Registers a node that starts, and advances its clock for log timestamps by the total skipped so far.
     *
     * @param skipTo takes the total of skipped milliseconds; its result completes when new commands have that time
     */
    public synchronized void connect(NodeId id, LongFunction<CompletableFuture<?>> skipTo) {
        nodes.put(id, skipTo);
        if (!sum.isZero()) {
            var _ = skipTo.apply(sum.toMillis());
        }
    }

    /**
     * Advances the clock that each node uses for log timestamps by {@code time}. Returns a future for each node, which
     * completes when that node has skipped it. A node that has stopped never confirms.
     */
    public synchronized Map<NodeId, CompletableFuture<?>> skip(Duration time) {
        sum = checked(sum.plus(checked(time)));
        Map<NodeId, CompletableFuture<?>> confirmations = new LinkedHashMap<>();
        nodes.forEach((id, skipTo) -> confirmations.put(id, skipTo.apply(sum.toMillis())));
        return confirmations;
    }
}
