package io.raftkit.examples.kv;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A key-value store for clients. Operations fail with {@link io.raftkit.error.RaftException}, and throw
 * {@link IllegalArgumentException} for a key that is empty or longer than {@link Commands#MAX_KEY_BYTES}.
 */
public interface KeyValues {
    /** Sets or deletes a key; completes when that is committed and applied. */
    CompletableFuture<Written> write(Write write);

    /** The pair with {@code key}; empty if the key does not exist. */
    CompletableFuture<Optional<Pair>> pair(String key);

    /**
     * Up to {@code limit} pairs whose keys begin with {@code prefix} and follow {@code after}, sorted by key; see
     * {@link Queries#page}.
     */
    CompletableFuture<List<Pair>> page(String prefix, String after, int limit);

    /** All pairs, sorted by key. Close the result if you do not read it to its end. */
    PairList list();
}
