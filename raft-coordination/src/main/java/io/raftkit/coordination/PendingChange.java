package io.raftkit.coordination;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.RequestFuture;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of a command that may have to wait for a session. As with a session's own futures, {@code cancel} returns
 * true only if it has withdrawn the command.
 */
final class PendingChange<T> extends RequestFuture<T> {
    private final Function<Bytes, T> decoder;

    // Guarded by this object.
    private boolean isGivenUp;
    private boolean isSent;

    /** The future that the session returned for the command; null until the command is proposed. */
    private @Nullable CompletableFuture<Bytes> sent;

    PendingChange(BooleanSupplier isOwnThread, Function<Bytes, T> decoder) {
        super(isOwnThread);
        this.decoder = decoder;
    }

    /**
     * Sends a command. If {@code next} returns a second command for its result, sends that too, and completes this
     * future with the second result instead.
     */
    void send(Connection open, Bytes command, Function<Bytes, Optional<Bytes>> next) {
        synchronized (this) {
            if (isGivenUp) {
                return;
            }
            isSent = true;
        }
        CompletableFuture<Bytes> proposed = open.propose(command, false);
        synchronized (this) {
            sent = proposed;
        }
        var _ = proposed.whenComplete((result, failure) -> {
            if (failure == null) {
                Failures.passOn(this, () -> answered(open, result, next));
            } else if (!isGivenUp()) {
                completeExceptionally(Causes.of(failure));
            }
        });
    }

    private void answered(Connection open, Bytes result, Function<Bytes, Optional<Bytes>> next) {
        next.apply(result)
                .ifPresentOrElse(
                        command -> send(open, command, last -> Optional.empty()),
                        () -> complete(decoder.apply(result)));
    }

    private synchronized boolean isGivenUp() {
        return isGivenUp;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        CompletableFuture<Bytes> proposed;
        boolean isWithdrawn;
        synchronized (this) {
            proposed = sent;
            isWithdrawn = !isSent;
            isGivenUp |= isWithdrawn;
        }
        if (isWithdrawn || (proposed != null && proposed.cancel(mayInterrupt))) {
            return super.cancel(mayInterrupt);
        }
        if (!isDone()) {
            completeExceptionally(new OutcomeUnknownException("cancel() came too late: the change may take effect"));
        }
        return isCancelled();
    }

    /** Lets the session withdraw the command, if it still can. */
    @Override
    protected void release() {
        CompletableFuture<Bytes> proposed;
        synchronized (this) {
            isGivenUp = true;
            proposed = sent;
        }
        if (proposed != null && !proposed.isDone()) {
            proposed.completeExceptionally(new CancellationException());
        }
    }
}
