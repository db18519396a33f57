package io.raftkit.runtime;

import io.raftkit.Session;
import io.raftkit.fixtures.VirtualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Offers load in virtual time, and watches whether the sessions that hold locks stay certain. */
final class Callers {
    private static final long SECOND = 1_000_000_000;

    final List<Session> lockHolders = new ArrayList<>();
    final Set<Session> lostLocks = new HashSet<>();
    final List<Throwable> failures = new ArrayList<>();
    int successes;

    /** The latencies of the successes. */
    final List<Long> millis = new ArrayList<>();

    private final VirtualLoop loop;
    private final SplittableRandom random = new SplittableRandom(1);

    Callers(VirtualLoop loop) {
        this.loop = loop;
    }

    /** Sends requests at random times, each with a random number. Returns the successes per second meanwhile. */
    double offer(int perSecond, int seconds, IntFunction<CompletableFuture<?>> request) {
        for (double at = 0; at < seconds; at += random.nextExponential() / perSecond) {
            loop.schedule((long) (at * SECOND), () -> record(request.apply(random.nextInt(300))));
        }
        int before = successes;
        pass(seconds);
        return (double) (successes - before) / seconds;
    }

    /** Sends a batch at regular times, for so many seconds, without letting time pass. */
    void batches(int count, int everyMillis, int seconds, IntFunction<CompletableFuture<?>> request) {
        for (long at = 0; at < seconds * SECOND; at += everyMillis * 1_000_000L) {
            loop.schedule(at, () -> IntStream.range(0, count).forEach(i -> record(request.apply(i))));
        }
    }

    /** Starts callers that each send the next request when the last one is answered, for so many seconds. */
    void keepPending(int callers, int seconds, IntFunction<CompletableFuture<?>> request) {
        for (int caller = 0; caller < callers; caller++) {
            repeat(caller, loop.nanoTime() + seconds * SECOND, request);
        }
    }

    private void repeat(int caller, long end, IntFunction<CompletableFuture<?>> request) {
        CompletableFuture<?> answer = request.apply(caller);
        record(answer);
        var _ = answer.thenRun(() -> {
            if (loop.nanoTime() < end) {
                loop.execute(() -> repeat(caller, end, request));
            }
        });
    }

    void record(CompletableFuture<?> answer) {
        long begun = loop.nanoTime();
        var _ = answer.whenComplete((result, failure) -> {
            if (failure == null) {
                successes++;
                millis.add((loop.nanoTime() - begun) / 1_000_000);
            } else {
                failures.add(failure);
            }
        });
    }

    long quantileMillis(double share) {
        return millis.stream().sorted().toList().get((int) (share * (millis.size() - 1)));
    }

    /** Looks at the locks on timers, because a slow state machine lets time pass within one task. */
    void pass(int seconds) {
        for (int i = 1; i <= 10 * seconds; i++) {
            loop.schedule(
                    i * SECOND / 10,
                    () -> lockHolders.stream()
                            .filter(each -> each.remaining().isZero())
                            .forEach(lostLocks::add));
        }
        loop.pass(Duration.ofSeconds(seconds));
    }
}
