package io.raftkit.examples.kv;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.RaftException.Retry;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an operation while it fails without effect, until it succeeds, its outcome is unknown, or the time limit
 * ends.
 *
 * <p>At the time limit, the state of the last attempt decides the error of a write: if that attempt was refused, the
 * write had no effect; if it is still in progress, the outcome is unknown. No attempt begins in the last tenth of the
 * time, so that an attempt that would be refused at once is not reported as unknown.
 */
final class Attempts {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final Supplier<CompletableFuture<Bytes>> operation;
    private final Executor delayed;
    private final CompletableFuture<Bytes> outcome = new CompletableFuture<>();

    private volatile boolean isLastAttempt;
    private volatile @Nullable CompletableFuture<Bytes> latest;

    /**
     * The retryable failure of the last attempt; null while an attempt is in progress. The thread that sets it to null
     * either begins the next attempt or completes the outcome with it, so no attempt begins after the client was told
     * of a failure.
     */
    private final AtomicReference<@Nullable RaftException> refusal = new AtomicReference<>();

    Attempts(Supplier<CompletableFuture<Bytes>> operation, Executor delayed) {
        this.operation = operation;
        this.delayed = delayed;
    }

    /** Repeats a write; {@link OutcomeUnknownException} if an attempt is still in progress after {@code limit}. */
    static CompletableFuture<Bytes> write(Supplier<CompletableFuture<Bytes>> operation, Duration limit) {
        return until(limit, operation, OutcomeUnknownException::new);
    }

    /** Repeats a read; {@link ReadTimeoutException} if an attempt is still in progress after {@code limit}. */
    static CompletableFuture<Bytes> read(Supplier<CompletableFuture<Bytes>> operation, Duration limit) {
        return until(limit, operation, ReadTimeoutException::new);
    }

    private static CompletableFuture<Bytes> until(
            Duration limit, Supplier<CompletableFuture<Bytes>> operation, Function<String, RaftException> expired) {
        Executor delay = CompletableFuture.delayedExecutor(RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        Attempts attempts = new Attempts(operation, delay);
        long tenth = limit.toNanos() / 10;
        // The timer is set on the result of handle(), which never fails. So any outcome cancels the timer, which would
        // otherwise keep these objects in memory.
        var _ = attempts.outcome
                .handle((result, failure) -> true)
                .completeOnTimeout(false, 9 * tenth, TimeUnit.NANOSECONDS)
                .thenRun(() -> {
                    attempts.beginNoMore();
                    attempts.outcome.orTimeout(tenth, TimeUnit.NANOSECONDS); // sets no timer if there is an outcome
                });
        return attempts.run(() -> expired.apply("no answer within " + limit.toMillis() + " ms"));
    }

    /** Makes the first attempt, and returns the outcome of the whole operation. */
    CompletableFuture<Bytes> run(Supplier<RaftException> expired) {
        attempt();
        return outcome.exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(failure instanceof TimeoutException ? onExpiry(expired) : failure));
    }

    /** Begins no further attempt. If the last attempt fails or has failed, its failure is the outcome. */
    void beginNoMore() {
        isLastAttempt = true;
        RaftException refused = refusal.getAndSet(null);
        if (refused != null) {
            outcome.completeExceptionally(refused);
        }
    }

    /** Ends the operation at its time limit. */
    void expire() {
        outcome.completeExceptionally(new TimeoutException());
    }

    private RaftException onExpiry(Supplier<RaftException> expired) {
        CompletableFuture<Bytes> attempt = latest;
        if (attempt != null) {
            attempt.cancel(false); // keeps a query that is still queued from running
        }
        RaftException refused = refusal.getAndSet(null);
        return refused != null ? refused : expired.get();
    }

    private void attemptAgain() {
        if (!outcome.isDone() && refusal.getAndSet(null) != null) {
            attempt();
        }
    }

    private void attempt() {
        CompletableFuture<Bytes> attempt;
        try {
            attempt = operation.get();
        } catch (RuntimeException e) {
            attempt = CompletableFuture.failedFuture(e);
        }
        latest = attempt;
        var _ = attempt.whenComplete(this::settle);
    }

    private void settle(@Nullable Bytes result, @Nullable Throwable failure) {
        if (result != null) {
            outcome.complete(result);
            return;
        }
        Throwable cause = failure instanceof CompletionException e && e.getCause() != null ? e.getCause() : failure;
        if (cause instanceof RaftException e && mayRepeat(e)) {
            refusal.set(e);
            if (isLastAttempt) {
                beginNoMore();
            } else {
                delayed.execute(this::attemptAgain);
            }
        } else if (cause != null) {
            outcome.completeExceptionally(cause);
        }
    }

    /**
     * Whether another attempt is safe and useful. It is not if the node has stopped, or if the failure shows that the
     * node or its state machine is busy, because a retry would add to the load.
     */
    private static boolean mayRepeat(RaftException failure) {
        return failure.retry() == Retry.SAFE
                && !(failure instanceof NodeStoppedException)
                && !(failure instanceof OverloadedException overload && overload.isBacklog())
                && !(failure instanceof ReadTimeoutException timeout && timeout.wasBegun());
    }
}
