package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** The time that the log of a cluster has skipped, which nodes that start later skip too. Thread-safe. */
public final class SkippedTime {
    /** Nodes count nanoseconds since 1970 in a long. */
    private static final Duration MOST = Duration.ofDays(36_525);

    private final Map<NodeId, LongFunction<CompletableFuture<?>>> nodes = new LinkedHashMap<>();
    private Duration sum = Duration.ZERO;

    /** Returns its argument if it can be skipped. */
    public static Duration checked(Duration time) {
        if (time.isNegative() || time.compareTo(MOST) > 0) {
            throw new IllegalArgumentException("the time that passes must be 0 to 100 years in all, not " + time);
        }
        return time;
    }

    /** See {@code SkippingLoops.connect}. */
    public synchronized void connect(NodeId id, LongFunction<CompletableFuture<?>> skipTo) {
        nodes.put(id, skipTo);
        if (!sum.isZero()) {
            var unused = skipTo.apply(sum.toMillis());
        }
    }

    /** Returns the confirmation of each node; one that has stopped gives none. */
    public synchronized Map<NodeId, CompletableFuture<?>> skip(Duration time) {
        sum = checked(sum.plus(checked(time)));
        Map<NodeId, CompletableFuture<?>> confirmations = new LinkedHashMap<>();
        nodes.forEach((id, skipTo) -> confirmations.put(id, skipTo.apply(sum.toMillis())));
        return confirmations;
    }
}
