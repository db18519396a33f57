package io.raftkit.typed.state;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one map implementation. The one for {@code PersistentMap} is in raft-snapshot, on which this module
 * cannot depend.
 */
public interface MapKind {
    /** Builds a map from keys and values that are frozen (deeply immutable). */
    interface Builder {
        /** Adds an entry, and returns whether its key is new. */
        boolean put(@Nullable Object key, @Nullable Object value);

        Object build();
    }

    /** An entry, with the value that its key had before, if any. */
    record Changed(
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object previous) {}

    Builder builder();

    /** Lists the entries that were added or changed since {@code previous}. May also include unchanged entries. */
    List<Changed> changes(Object map, Object previous);

    /** The entries, in an order that is the same on all nodes. */
    Iterable<? extends Map.Entry<?, ?>> entries(Object map);

    boolean hasNullKey(Object map);

    /** Returns an immutable map, applying the functions to each key and value unless it is known to be immutable. */
    Object freeze(Object map, UnaryOperator<@Nullable Object> keys, UnaryOperator<@Nullable Object> values);
}
