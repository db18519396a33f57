package io.raftkit.runtime.request;

import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.spi.RequestFuture;
import java.util.function.BooleanSupplier;

/**
 * The future of a command or of a change of members or leader, which cannot be withdrawn: {@code cancel} only ends the
 * wait.
 */
class EffectFuture<T> extends RequestFuture<T> {
    EffectFuture(BooleanSupplier isOwnThread) {
        super(isOwnThread);
    }

    @Override
    public final boolean cancel(boolean mayInterruptIfRunning) {
        if (!isDone()) {
            completeExceptionally(
                    new OutcomeUnknownException("cancel() cannot withdraw the request: it may or may not take effect"));
        }
        return false;
    }
}
