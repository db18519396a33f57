package io.raftkit.runtime.request;

import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.spi.RequestFuture;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The answer to a query, together with the index that the state had applied. */
public class IndexedAnswer extends RequestFuture<Bytes> {
    private long index;

    IndexedAnswer(BooleanSupplier isOwnThread) {
        super(isOwnThread);
    }

    final void complete(long appliedIndex, Bytes result) {
        index = appliedIndex;
        complete(result);
    }

    /**
     * Adds the applied index to a query's result. {@code answer} must be a query future from {@link ClientRequests}, or
     * one that fails.
     */
    public static CompletableFuture<Applied> withIndex(CompletableFuture<Bytes> answer) {
        return map(answer, result -> new Applied(((IndexedAnswer) answer).index, result));
    }

    /** Whether the state machine has begun the query of this answer, and its caller still waits. From any thread. */
    public static boolean isExecuting(CompletableFuture<Bytes> answer) {
        return answer instanceof Read read && read.isBegun() && !read.isDone();
    }
}
