package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the collections of {@code Map.of} and {@code Set.of}, which each JVM iterates in a different order. Replicas
 * compare the bytes of results and events, so the order must not change between releases.
 *
 * <p>An application encodes an event like any other value, so all values except commands are sorted. The views {@code
 * keySet()} and {@code values()} are not: they have the same classes as the views of maps whose order matters.
 */
final class FixedOrder {
    private static final List<Class<?>> RANDOMLY_ORDERED = List.of(
            Set.of(1, 2).getClass(),
            Set.of(1, 2, 3).getClass(),
            Map.of(1, 1, 2, 2).getClass(),
            Map.of(1, 1, 2, 2).entrySet().getClass());

    private static final Class<?> SINGLE_ENTRY = Map.of(1, 1).getClass();

    private record Keyed(String key, Object element) {}

    private FixedOrder() {}

    /** Whether a value of this type can have a random order. */
    static boolean mayApplyTo(Class<?> type) {
        return RANDOMLY_ORDERED.stream().anyMatch(type::isAssignableFrom);
    }

    /** Whether the value comes from a method such as {@code Set.copyOf}, whatever its size. */
    static boolean isRandom(Object value) {
        return RANDOMLY_ORDERED.contains(value.getClass()) || value.getClass() == SINGLE_ENTRY;
    }

    /** A sorted copy of a randomly ordered map or set; any other value itself. */
    static Object of(Object value) {
        if (!RANDOMLY_ORDERED.contains(value.getClass()) || EncodingMode.COMMAND.isCurrent()) {
            return value;
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            sorted(map.keySet()).forEach(key -> copy.put(key, map.get(key)));
            return copy;
        }
        Set<?> set = (Set<?>) value;
        return set.size() < 2 ? set : new LinkedHashSet<>(sorted(set));
    }

    private static List<Object> sorted(Set<?> elements) {
        return elements.stream()
                .map(element -> new Keyed(sortKey(element), element))
                .sorted(Comparator.comparing(Keyed::key))
                .map(Keyed::element)
                .toList();
    }

    /** Unlike {@code toString()}, does not depend on the order of nested sets and maps. */
    private static String sortKey(@Nullable Object value) {
        if (value == null || value instanceof String) {
            return String.valueOf(value);
        } else if (value instanceof Collection<?> elements) {
            Stream<String> keys = elements.stream().map(FixedOrder::sortKey);
            return (value instanceof Set ? keys.sorted() : keys).collect(Collectors.joining("\0", "[", "]"));
        } else if (value instanceof Map<?, ?> map) {
            return sortKey(map.entrySet());
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return sortKey(entry.getKey()) + '\0' + sortKey(entry.getValue());
        } else if (value instanceof Optional<?> optional) {
            return sortKey(optional.stream().toList());
        } else if (value instanceof Bytes bytes) {
            return HexFormat.of().formatHex(bytes.toByteArray());
        } else if (value.getClass().isArray()) {
            return Arrays.deepToString(new Object[] {value});
        }
        return content(value) + '\0' + value.getClass().getSimpleName();
    }

    private static String content(Object value) {
        if (!value.getClass().isRecord()) {
            return value instanceof Enum<?> constant ? constant.name() : value.toString();
        }
        StringBuilder key = new StringBuilder();
        try {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                var _ = accessor.trySetAccessible();
                key.append(sortKey(accessor.invoke(value))).append('\0');
            }
            return key.toString();
        } catch (ReflectiveOperationException e) { // its package may be open only to Jackson
            return value.toString();
        }
    }
}
