package io.raftkit.coordination;

import io.raftkit.spi.CallbackThreads;
import io.raftkit.spi.RequestFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future of {@link Held#lost}. It belongs to one caller, or is shared; a shared one cannot be cancelled or completed.
 *
 * <p>It is done as soon as the loss is announced. Its callbacks run on threads that do nothing else: no busy
 * pool delays them, and one that blocks holds up neither the node nor the holders of other locks.
 */
final class Loss extends RequestFuture<Void> {
    private static final Executor CALLBACKS = new CallbackThreads("raftkit-lost-lock");

    private final boolean isShared;
    private volatile boolean isAnnounced;
    private volatile boolean hasPendingCallbacks;
    private volatile @Nullable Thread callbackThread;

    Loss(BooleanSupplier isOwnThread, boolean isShared) {
        super(isOwnThread);
        this.isShared = isShared;
    }

    void announce() {
        hasPendingCallbacks = getNumberOfDependents() > 0;
        isAnnounced = true;
        CALLBACKS.execute(() -> {
            callbackThread = Thread.currentThread();
            super.complete(null);
            hasPendingCallbacks = false;
        });
    }

    /** Whether callbacks that were added before the announcement have not returned yet, on another thread. */
    boolean hasPendingCallbacks() {
        return hasPendingCallbacks && !Thread.currentThread().equals(callbackThread);
    }

    @Override
    public boolean isDone() {
        return isAnnounced || super.isDone();
    }

    @Override
    public boolean complete(@Nullable Void value) {
        return !isShared && super.complete(null);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return !isShared && super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return !isShared && super.cancel(mayInterrupt);
    }

    @Override
    public CompletableFuture<Void> orTimeout(long timeout, TimeUnit unit) {
        return copy().orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<Void> completeOnTimeout(@Nullable Void value, long timeout, TimeUnit unit) {
        return copy().completeOnTimeout(null, timeout, unit);
    }

    @Override
    public CompletableFuture<Void> completeAsync(Supplier<? extends Void> value, Executor executor) {
        return copy().completeAsync(value, executor);
    }

    /**
     * Returns a copy that is unlinked from this future when the copy completes, so that timed-out copies do not leak.
     */
    @Override
    public CompletableFuture<Void> copy() {
        CompletableFuture<Void> copy = newIncompleteFuture();
        var _ = anyOf(this, copy)
                .handle((done, failure) -> failure == null ? copy.complete(null) : copy.completeExceptionally(failure));
        return copy;
    }
}
