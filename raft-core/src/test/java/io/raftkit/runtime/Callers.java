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

/** Offers load in virtual time, and watches whether the sessions that hold locks stay certain. */
final class Callers {
    private static final long SECOND = 1_000_000_000;

    final List<Session> lockHolders = new ArrayList<>();
    final Set<Session> lostLocks = new HashSet<>();
    final List<Throwable> failures = new ArrayList<>();
    int successes;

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

    /** Starts callers that each send the next request when the last one is answered, for so many seconds. */
    void keepPending(int callers, int seconds, IntFunction<CompletableFuture<?>> request) {
        for (int caller = 0; caller < callers; caller++) {
            repeat(caller, loop.nanoTime() + seconds * SECOND, request);
        }
    }

    private void repeat(int caller, long end, IntFunction<CompletableFuture<?>> request) {
        CompletableFuture<?> answer = request.apply(caller);
        record(answer);
        var unused = answer.thenRun(() -> {
            if (loop.nanoTime() < end) {
                loop.execute(() -> repeat(caller, end, request));
            }
        });
    }

    void record(CompletableFuture<?> answer) {
        var unused = answer.whenComplete((result, failure) -> {
            if (failure == null) {
                successes++;
            } else {
                failures.add(failure);
            }
        });
    }

    void pass(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            loop.pass(Duration.ofMillis(100));
            lockHolders.stream().filter(each -> each.remaining().isZero()).forEach(lostLocks::add);
        }
    }
}
