package io.raftkit.typed.state;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A class of maps. {@code PersistentMap} implements this in raft-snapshot, on which this module cannot depend. */
public interface MapKind {
    /** Collects frozen keys and values. */
    interface Builder {
        /** Returns whether the key is new. */
        boolean put(@Nullable Object key, @Nullable Object value);

        Object build();
    }

    /** An entry, with the value that its key had before, if any. */
    record Changed(
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object previous) {}

    Builder builder();

    /** At least the entries that a frozen map does not share with a previous one. */
    List<Changed> changes(Object map, Object previous);

    /** The entries, in an order that is the same on all nodes. */
    Iterable<? extends Map.Entry<?, ?>> entries(Object map);

    boolean hasNullKey(Object map);

    /** An immutable map whose keys and values have passed the functions, now or in an earlier call. */
    Object freeze(Object map, UnaryOperator<@Nullable Object> keys, UnaryOperator<@Nullable Object> values);
}
