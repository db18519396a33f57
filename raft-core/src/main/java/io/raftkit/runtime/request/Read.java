package io.raftkit.runtime.request;

import io.raftkit.model.Bytes;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A query and its future. Without a query, the read only waits until its batch's index is applied. */
final class Read extends IndexedAnswer {
    /** Heap bytes per read, besides the query: its future and its place in the batch. */
    private static final long OVERHEAD_BYTES = 128;

    private static final AtomicIntegerFieldUpdater<Read> BEGUN =
            AtomicIntegerFieldUpdater.newUpdater(Read.class, "begun");

    final @Nullable Bytes query;
    private final @Nullable CancellationScope caller = CancellationScope.current();

    /** The batch that contains this read. Set before the future is returned to the caller. */
    @Nullable
    ReadBatch batch;

    private volatile int begun;

    Read(@Nullable Bytes query, BooleanSupplier isOwnThread) {
        super(isOwnThread);
        this.query = query;
    }

    long bytes() {
        return (query == null ? 0 : query.length()) + OVERHEAD_BYTES;
    }

    void markBegun(boolean isBegun) {
        BEGUN.lazySet(this, isBegun ? 1 : 0);
    }

    boolean isBegun() {
        return begun != 0;
    }

    boolean hasCallerLeft() {
        return caller != null && caller.hasLeft();
    }

    @Override
    protected void release() {
        if (batch != null) {
            batch.giveUp(this);
        }
    }
}
