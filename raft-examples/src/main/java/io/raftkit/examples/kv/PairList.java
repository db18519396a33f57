package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * A consistent list of all pairs, read in parts. A part ends with the pair that takes it over 64 KiB. Request a part
 * only after the previous one has arrived.
 */
public final class PairList implements AutoCloseable {
    private final long number = ThreadLocalRandom.current().nextLong();
    private final Function<Bytes, CompletableFuture<Bytes>> first;
    private final Function<Bytes, CompletableFuture<Bytes>> others;
    private boolean isBegun;
    private boolean isComplete;

    /**
     * A list that is read by queries.
     *
     * @param first runs the first query, with the consistency that the list needs
     * @param others runs the later queries on the local state of the same node
     */
    public PairList(Function<Bytes, CompletableFuture<Bytes>> first, Function<Bytes, CompletableFuture<Bytes>> others) {
        this.first = first;
        this.others = others;
    }

    /** The next pairs, sorted by key. Fails if the state machine has ended the list: see {@link ListedPairs}. */
    public CompletableFuture<List<Pair>> next() {
        CompletableFuture<Bytes> answer =
                isBegun ? others.apply(Queries.nextOfList(number)) : first.apply(Queries.beginList(number));
        isBegun = true;
        return answer.thenApply(part -> {
            isComplete = Queries.isLastPart(part);
            return Queries.pairs(part);
        });
    }

    /** Whether the last part was read, or the list was closed. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Ends the listing if it is not complete, so that the node stops saving overwritten values for it. */
    @Override
    public void close() {
        if (!isComplete) {
            isComplete = true;
            var _ = others.apply(Queries.endList(number));
        }
    }
}
