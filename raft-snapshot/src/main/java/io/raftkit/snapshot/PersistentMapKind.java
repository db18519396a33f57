package io.raftkit.snapshot;

import io.raftkit.typed.state.MapKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets the state of a {@code DeclaredStateMachine} contain a {@link PersistentMap}. raft-core finds this class by its
 * name.
 */
@SuppressWarnings({"unchecked", "NullAway"}) // forwards the application's keys and values unchanged
record PersistentMapKind() implements MapKind {
    @Override
    public MapKind.Builder builder() {
        return new SortedBuilder();
    }

    /**
     * Collects entries in lists while their keys ascend, as in a snapshot of a {@code PersistentMap}, and builds the
     * tree once, because each insertion would copy a path of the tree. A snapshot of another type of map may have any
     * order.
     */
    private static final class SortedBuilder implements MapKind.Builder {
        private final List<Comparable<Object>> keys = new ArrayList<>();
        private final List<Object> values = new ArrayList<>();

        /** Null while the keys ascend. */
        private @Nullable PersistentMap<Comparable<Object>, Object> map;

        @Override
        public boolean put(@Nullable Object key, @Nullable Object value) {
            Comparable<Object> next = (Comparable<Object>) key;
            if (map == null && (keys.isEmpty() || next.compareTo(keys.getLast()) > 0)) {
                keys.add(next);
                values.add(value);
                return true;
            }
            PersistentMap<Comparable<Object>, Object> before = current();
            map = before.with(next, value);
            return map.size() > before.size();
        }

        private PersistentMap<Comparable<Object>, Object> current() {
            return map == null ? PersistentMap.ofSorted(keys, values) : map;
        }

        @Override
        public Object build() {
            return current().frozen(key -> key, value -> value);
        }
    }

    @Override
    public PersistentMap<Comparable<Object>, Object> entries(Object map) {
        return (PersistentMap<Comparable<Object>, Object>) map;
    }

    @Override
    public boolean hasNullKey(Object map) {
        // A null key cannot be compared, so it can only be the map's sole key.
        return entries(map).size() == 1 && entries(map).iterator().next().getKey() == null;
    }

    @Override
    public Object freeze(Object map, UnaryOperator<@Nullable Object> keys, UnaryOperator<@Nullable Object> values) {
        return entries(map).frozen((UnaryOperator<Comparable<Object>>) (UnaryOperator<?>) keys, values);
    }

    @Override
    public List<Changed> changes(Object map, Object previous) {
        PersistentMap<Comparable<Object>, Object> before =
                hasNullKey(map) || hasNullKey(previous) ? PersistentMap.empty() : entries(previous);
        List<Changed> changes = new ArrayList<>();
        entries(map).forEachChange(before, (key, value) -> changes.add(new Changed(key, value, before.get(key))));
        return changes;
    }
}
