package io.raftkit.coordination;

import io.raftkit.error.OutcomeUnknownException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Waits for futures and unwraps their failures. */
final class Failures {
    private Failures() {}

    static Throwable cause(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapper && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Runs an action, and fails {@code answer} if it throws. */
    static void passOn(CompletableFuture<?> answer, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }

    /**
     * Waits for a result. If the thread is interrupted, its interrupt flag stays set and the future is cancelled. A
     * result that has arrived meanwhile is returned: it may be a lock, which only the caller can release.
     */
    static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            if (answer.isDone() && !answer.isCompletedExceptionally()) {
                return answer.join();
            }
            throw new OutcomeUnknownException("the thread was interrupted: the command may or may not be applied");
        } catch (ExecutionException e) {
            throw unchecked(e.getCause());
        }
    }

    /**
     * Returns a {@link RuntimeException} unchanged, so that callers can catch it by its type. Throws an {@link Error},
     * and wraps any other cause in a {@link CompletionException}.
     */
    static RuntimeException unchecked(@Nullable Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }
}
