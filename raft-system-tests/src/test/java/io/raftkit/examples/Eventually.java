package io.raftkit.examples;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Waits for conditions in tests that run in real time. The limit only ends a test that hangs: it is far longer than any
 * wait takes while processes are paused for seconds and other work keeps all processors busy.
 *
 * <p>A condition only observes, and an exception in it fails the test. To repeat an operation, see {@link Repeated}.
 */
public final class Eventually {
    private static final long LIMIT_SECONDS = 180;
    private static final long POLL_MILLIS = 10;

    private Eventually() {}

    /** A condition that may read files. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /**
     * Returns as soon as the condition holds.
     *
     * @param what the condition in words, for the message if it never holds
     */
    public static void holds(String what, Condition condition) {
        boolean unused = returns(what, () -> condition.holds() ? Optional.of(true) : Optional.empty());
    }

    /** Returns the first value that the observation has. */
    public static <T> T returns(String what, Callable<Optional<T>> observation) {
        long start = System.nanoTime();
        try {
            while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
                Optional<T> value = observation.call();
                if (value.isPresent()) {
                    return value.get();
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + what, e);
        } catch (Exception e) {
            throw new AssertionError("failed while waiting for " + what, e);
        }
        throw new AssertionError("not within " + LIMIT_SECONDS + " s: " + what);
    }
}
