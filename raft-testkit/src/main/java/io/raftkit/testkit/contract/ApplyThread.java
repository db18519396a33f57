package io.raftkit.testkit.contract;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The single thread that calls a state machine, like the apply loop of a node. Captures are written by other threads.
 */
final class ApplyThread implements AutoCloseable {
    private final Guarantee guarantee;
    private final Duration timeout;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("apply").daemon().factory());

    /** Reports {@code guarantee} as violated when a call takes longer than {@code timeout}. */
    ApplyThread(Guarantee guarantee, Duration timeout) {
        this.guarantee = guarantee;
        this.timeout = timeout;
    }

    /** Runs {@code task} on the thread and waits for its result. */
    <T> T call(Callable<T> task) {
        Future<T> done = thread.submit(task);
        try {
            return done.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw guarantee.violated("The state machine has not returned after " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AssertionError failure) {
                throw failure;
            }
            throw guarantee.violated("The state machine throws", Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw guarantee.violated("The test was interrupted", e);
        }
    }

    /** Interrupts the running task and drops those that wait. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
