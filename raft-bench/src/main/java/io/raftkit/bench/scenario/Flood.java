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

/** Requests at a fixed rate. Unlike a {@code LoadGenerator}, it counts failures as results, and never holds back. */
final class Flood {
    final LongAdder answered = new LongAdder();
    final LongAdder failed = new LongAdder();

    /** The milliseconds until each refusal. */
    final Histogram refusals = new ConcurrentHistogram(TimeUnit.HOURS.toMillis(1), 2);

    private long sent;

    /** Returns the rate that this thread has reached. */
    double run(Supplier<CompletableFuture<?>> request, double perSecond, int seconds) {
        long begun = System.nanoTime();
        for (long now = begun; now - begun < TimeUnit.SECONDS.toNanos(seconds); now = System.nanoTime()) {
            if (sent > (now - begun) * perSecond / 1e9) {
                LockSupport.parkNanos(100_000);
            } else {
                long sentAt = now;
                sent++;
                var unused = request.get().handle((result, failure) -> ended(sentAt, failure));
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
