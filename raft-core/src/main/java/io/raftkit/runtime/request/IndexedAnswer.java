package io.raftkit.runtime.request;

import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import java.util.concurrent.CompletableFuture;

/** The answer to a query, together with the index that the state had applied. */
public final class IndexedAnswer extends CompletableFuture<Bytes> {
    private long index;

    IndexedAnswer() {}

    void complete(long appliedIndex, Bytes result) {
        index = appliedIndex;
        complete(result);
    }

    /** The answer and its index. Only an answer of {@link ClientRequests} can succeed. */
    public static CompletableFuture<Applied> withIndex(CompletableFuture<Bytes> answer) {
        return answer.thenApply(result -> new Applied(((IndexedAnswer) answer).index, result));
    }
}
