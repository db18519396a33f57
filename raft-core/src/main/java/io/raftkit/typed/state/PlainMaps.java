package io.raftkit.typed.state;

import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The {@link MapKind} for values that are declared as {@code Map} or {@code SequencedMap}. */
record PlainMaps(TypeAdapter key, boolean isSequenced) implements MapKind {
    @Override
    public MapKind.Builder builder() {
        SequencedMap<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        return new MapKind.Builder() {
            @Override
            public boolean put(@Nullable Object key, @Nullable Object value) {
                int before = entries.size();
                entries.put(key, value);
                return entries.size() > before;
            }

            @Override
            public Object build() {
                return new Frozen.OfMap(entries);
            }
        };
    }

    @Override
    public Iterable<? extends Map.Entry<?, ?>> entries(Object value) {
        Map<?, ?> map = (Map<?, ?>) value;
        return !isSequenced && Frozen.inOrder(map.keySet(), key) instanceof List<?> sorted
                ? sorted.stream()
                        .map(each -> new AbstractMap.SimpleEntry<>(each, map.get(each)))
                        .toList()
                : map.entrySet();
    }

    @Override
    public boolean hasNullKey(Object map) {
        return ((Map<?, ?>) map).keySet().stream().anyMatch(Objects::isNull); // containsKey(null) may throw
    }

    @Override
    public Object freeze(Object map, UnaryOperator<@Nullable Object> keys, UnaryOperator<@Nullable Object> values) {
        if (map instanceof Frozen) {
            return map;
        }
        MapKind.Builder frozen = builder();
        entries(map).forEach(entry -> frozen.put(keys.apply(entry.getKey()), values.apply(entry.getValue())));
        return frozen.build();
    }

    @Override
    public List<Changed> changes(Object map, Object previous) {
        Map<?, ?> before = (Map<?, ?>) previous;
        return ((Map<?, ?>) map)
                .entrySet().stream()
                        .map(entry -> new Changed(entry.getKey(), entry.getValue(), before.get(entry.getKey())))
                        .toList();
    }
}
