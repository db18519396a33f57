package io.raftkit.system.seeds;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.testkit.simulation.SimulationReport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs new seeds until one fails or the time is up. It runs only if it is named:
 *
 * <pre>
 * mvn -pl raft-system-tests -am test -Dtest=Soak -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.soak=10m
 * </pre>
 *
 * <p>The duration has the form {@code 90s}, {@code 10m} or {@code 8h}. {@code -Draftkit.from=SEED} sets the first seed,
 * which is random by default.
 */
class Soak {
    private static final int THREADS = Runtime.getRuntime().availableProcessors();
    private static final long LINE_EVERY_MILLIS = 60_000;

    private final AtomicLong next = new AtomicLong();
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong simulatedNanos = new AtomicLong();
    private volatile boolean over;

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS)
    void newSeedsFindNothing() throws InterruptedException {
        Duration time = Duration.parse("PT" + System.getProperty("raftkit.soak", "1m"));
        long from = Long.getLong("raftkit.from", new SecureRandom().nextLong() >>> 16);
        System.out.println("soak from seed " + from + " for " + time + " on " + THREADS + " threads");
        next.set(from);
        long end = System.nanoTime() + time.toNanos();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            Future<?>[] runs = new Future<?>[THREADS];
            for (int i = 0; i < THREADS; i++) {
                runs[i] = threads.submit(() -> soak(end));
            }
            watch(runs);
        } finally {
            over = true;
            threads.shutdown();
        }
        report();
    }

    private void soak(long end) {
        while (!over && System.nanoTime() < end) {
            try {
                long seed = next.getAndIncrement();
                SimulationReport report = SimulationTest.run(seed, new Coverage());
                simulatedNanos.addAndGet(report.simulated().toNanos());
                done.incrementAndGet();
            } catch (RuntimeException | Error failure) {
                over = true;
                throw failure;
            }
        }
    }

    private void watch(Future<?>... runs) throws InterruptedException {
        for (Future<?> run : runs) {
            while (!isDone(run)) {
                report();
            }
        }
    }

    private static boolean isDone(Future<?> run) throws InterruptedException {
        try {
            run.get(LINE_EVERY_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof AssertionError violation) {
                throw violation;
            }
            throw new AssertionError(failed.getCause());
        }
    }

    private void report() {
        System.out.println(String.format(
                Locale.ROOT,
                "soak: %d seeds, %.1f simulated hours, up to seed %d",
                done.get(),
                simulatedNanos.get() / 3600e9,
                next.get() - 1));
    }
}
