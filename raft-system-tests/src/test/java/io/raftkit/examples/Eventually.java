package io.raftkit.examples;

import io.raftkit.error.RaftException;
import io.raftkit.error.RaftException.Retry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for conditions in tests that run in real time. The limit only ends a test that hangs: it is far longer than any
 * wait takes while processes are paused for seconds and other work keeps all processors busy.
 */
public final class Eventually {
    private static final long LIMIT_SECONDS = 180;
    private static final long POLL_MILLIS = 10;

    private Eventually() {}

    /** A condition; a failed request or connection means that it does not hold yet. */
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

    /** Repeats a request until it succeeds. It must be one that may take effect more than once. */
    public static <T> T succeeds(String what, Supplier<CompletableFuture<T>> request) {
        return returns(what, () -> {
            try {
                return Optional.of(request.get().get(LIMIT_SECONDS, TimeUnit.SECONDS));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RaftException failure && failure.retry() != Retry.NEVER) {
                    return Optional.empty();
                }
                throw new AssertionError(what, e.getCause());
            }
        });
    }

    /** Repeats an action until it returns a value. A failed request or connection means that there is none yet. */
    public static <T> T returns(String what, Callable<Optional<T>> action) {
        long start = System.nanoTime();
        @Nullable Exception last = null;
        try {
            while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
                try {
                    Optional<T> value = action.call();
                    if (value.isPresent()) {
                        return value.get();
                    }
                } catch (IOException | UncheckedIOException | ExecutionException | CompletionException e) {
                    last = e;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for " + what, last);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(what, e);
        }
        throw new AssertionError("not within " + LIMIT_SECONDS + " s: " + what, last);
    }
}
