package io.raftkit.bench.scenario;

import io.raftkit.error.OverloadedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests at a fixed rate. Unlike a {@code LoadGenerator}, it counts failures as results, and does not limit the
 * requests in flight.
 */
final class Flood {
    final LongAdder answered = new LongAdder();
    final LongAdder failed = new LongAdder();

    /** For each request refused with an {@link OverloadedException}, the milliseconds from sending to refusal. */
    final Histogram refusals = new ConcurrentHistogram(TimeUnit.HOURS.toMillis(1), 2);

    private long sent;

    /** Sends requests for the given time, and returns how many it actually sent per second. */
    double run(Supplier<CompletableFuture<?>> request, double perSecond, int seconds) {
        long begun = System.nanoTime();
        for (long now = begun; now - begun < TimeUnit.SECONDS.toNanos(seconds); now = System.nanoTime()) {
            if (sent > (now - begun) * perSecond / 1e9) {
                LockSupport.parkNanos(100_000);
            } else {
                long sentAt = now;
                sent++;
                var _ = request.get().handle((result, failure) -> ended(sentAt, failure));
            }
        }
        return (double) sent / seconds;
    }

    private boolean ended(long sentAt, @Nullable Throwable failure) {
        if (failure == null) {
            answered.increment();
        } else if (failure instanceof OverloadedException || failure.getCause() instanceof OverloadedException) {
            refusals.recordValue(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentAt));
        } else {
            failed.increment();
        }
        return true;
    }

    boolean isOver() {
        return answered.sum() + failed.sum() + refusals.getTotalCount() == sent;
    }
}
