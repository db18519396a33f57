package io.raftkit.snapshot;

import io.raftkit.typed.state.MapKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Makes {@link PersistentMap} a type of declared states. raft-core finds this class by its name. */
@SuppressWarnings({"unchecked", "NullAway"}) // forwards the application's keys and values unchanged
record PersistentMapKind() implements MapKind {
    @Override
    public MapKind.Builder builder() {
        return new MapKind.Builder() {
            private PersistentMap<Comparable<Object>, Object> map = PersistentMap.empty();

            @Override
            public boolean put(@Nullable Object key, @Nullable Object value) {
                int before = map.size();
                map = map.with((Comparable<Object>) key, value);
                return map.size() > before;
            }

            @Override
            public Object build() {
                return map.frozen(key -> key, value -> value);
            }
        };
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
        return entries(map).frozen(key -> (Comparable<Object>) keys.apply(key), values);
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
