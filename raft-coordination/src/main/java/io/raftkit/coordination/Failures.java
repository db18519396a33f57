package io.raftkit.coordination;

import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.UndecidedException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Waits for futures and unwraps their failures. */
final class Failures {
    /** The JDK's exceptions with which requests fail, and which consist of only a message and a cause. */
    private static final Set<Class<?>> PLAIN =
            Set.of(IllegalArgumentException.class, IllegalStateException.class, TimeoutException.class);

    private Failures() {}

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
     * Returns a {@link RuntimeException} {@link #withCaller with the caller's stack}. Throws an {@link Error}, and
     * wraps any other cause in a {@link CompletionException}.
     */
    static RuntimeException unchecked(@Nullable Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException known ? withCaller(known) : new CompletionException(cause);
    }

    /**
     * Returns a copy of a failure whose stack trace continues with the frames of this thread. The original is not
     * changed, because one instance may fail many requests. A class with unknown fields, such as a codec's own
     * exception, cannot be copied, so the original is returned.
     */
    @SuppressWarnings("unchecked") // the copy has the same class
    static <E extends Exception> E withCaller(E failure) {
        Exception copy = copy(failure);
        if (copy == null) {
            return failure;
        }
        copy.setStackTrace(Stream.of(failure, new Exception())
                .flatMap(each -> Stream.of(each.getStackTrace()))
                .toArray(StackTraceElement[]::new));
        Stream.of(failure.getSuppressed()).forEach(copy::addSuppressed);
        return (E) copy;
    }

    private static @Nullable Exception copy(Exception failure) {
        Class<? extends Exception> type = failure.getClass();
        String message = failure.getMessage();
        Throwable cause = failure.getCause();
        if (message == null) {
            return null; // not from RaftKit
        } else if (failure instanceof NotLeaderException e) {
            return new NotLeaderException(message, e.leader().orElse(null));
        } else if (failure instanceof OverloadedException e) {
            return new OverloadedException(message, e.isBacklog());
        } else if (failure instanceof ReadTimeoutException e) {
            return new ReadTimeoutException(message, e.wasBegun());
        } else if (failure instanceof ResultTooLongException e) {
            return new ResultTooLongException(message, e.index());
        } else if (failure instanceof UndecidedException e) {
            return new UndecidedException(message, e::handle);
        } else if (!PLAIN.contains(type) && !type.getPackageName().equals(RaftException.class.getPackageName())) {
            return null;
        }
        try {
            return cause == null
                    ? type.getConstructor(String.class).newInstance(message)
                    : type.getConstructor(String.class, Throwable.class).newInstance(message, cause);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
