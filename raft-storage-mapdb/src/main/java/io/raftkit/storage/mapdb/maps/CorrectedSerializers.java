package io.raftkit.storage.mapdb.maps;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerArray;
import org.mapdb.serializer.SerializerArrayDelta;
import org.mapdb.serializer.SerializerArrayTuple;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;
import org.mapdb.serializer.SerializerCompressionWrapper;
import org.mapdb.serializer.SerializerDoubleArray;
import org.mapdb.serializer.SerializerFloatArray;
import org.mapdb.serializer.SerializerStringAscii;
import org.mapdb.serializer.SerializerStringDelta2;

/**
 * Replacements that work around bugs in MapDB's serializers. They can read all data that the originals wrote.
 */
@SuppressWarnings("unchecked") // a replacement has the type of its original
final class CorrectedSerializers {
    private static final NarrowStrings NARROW = new NarrowStrings();

    /** Serializers of immutable values with {@code equals} and a hash code that is the same in every process. */
    static final List<Serializer<?>> OF_PLAIN_VALUES = List.of(
            Serializer.STRING,
            Serializer.STRING_ORIGHASH,
            Serializer.STRING_DELTA,
            Serializer.STRING_DELTA2,
            Serializer.STRING_INTERN,
            Serializer.STRING_ASCII,
            NARROW,
            Serializer.STRING_NOSIZE,
            Serializer.LONG,
            Serializer.LONG_PACKED,
            Serializer.LONG_DELTA,
            Serializer.INTEGER,
            Serializer.INTEGER_PACKED,
            Serializer.INTEGER_DELTA,
            Serializer.SHORT,
            Serializer.BYTE,
            Serializer.CHAR,
            Serializer.BOOLEAN,
            Serializer.FLOAT,
            Serializer.DOUBLE,
            Serializer.UUID,
            Serializer.BIG_INTEGER,
            Serializer.BIG_DECIMAL);

    private static final Map<Class<?>, GroupSerializer<?>> OF_SORTED_KEYS = Map.of(
            SerializerStringDelta2.class, new DeltaStrings(),
            SerializerDoubleArray.class, new OrderedDoubles(),
            SerializerFloatArray.class, new OrderedFloats());

    private static final Set<Class<?>> WRAPPERS = Set.of(
            SerializerArray.class,
            SerializerArrayDelta.class,
            SerializerCompressionWrapper.class,
            SerializerCompressionDeflateWrapper.class);

    private CorrectedSerializers() {}

    static boolean isPlain(Serializer<?> serializer) {
        return OF_PLAIN_VALUES.contains(serializer);
    }

    static <K> GroupSerializer<K> ofSortedKeys(GroupSerializer<K> keys) {
        return Serializer.STRING.equals(keys) ? (GroupSerializer<K>) new PrefixStrings() : ofSortedElements(keys);
    }

    /** The corrected serializer for the elements of a sorted set, which needs no support for {@code prefixSubMap}. */
    static <K> GroupSerializer<K> ofSortedElements(GroupSerializer<K> keys) {
        if (keys instanceof SerializerCompressionWrapper) {
            return new SerializerCompressionWrapper<>(ofSortedElements(Internals.wrappedBy(keys)));
        }
        return (GroupSerializer<K>) OF_SORTED_KEYS.getOrDefault(keys.getClass(), (GroupSerializer<K>) ofObjects(keys));
    }

    static <V> GroupSerializer<V> ofSortedValues(GroupSerializer<V> values, StateStore store) {
        return values instanceof LeafValues || (isPlain(values) && values.fixedSize() >= 0)
                ? values
                : new LeafValues<>((GroupSerializer<V>) ofObjects(values), store);
    }

    static <V> Serializer<V> ofHashedValues(Serializer<V> values) {
        return values instanceof ComputedValues || isPlain(values)
                ? ofObjects(values)
                : new ComputedValues<>(ofObjects(values));
    }

    /** A serializer that reads back what it writes, in any place of a map. Returns its argument if that does. */
    static <T> Serializer<T> ofObjects(Serializer<T> serializer) {
        Serializer<T> narrowed = (Serializer<T>) narrowed(serializer);
        return narrowed instanceof SerializerCompressionDeflateWrapper<T> wrapper ? new Deflated<>(wrapper) : narrowed;
    }

    /** The serializers inside one of MapDB's serializers for compression, arrays and tuples; none for any other. */
    static List<Serializer<?>> partsOf(Serializer<?> serializer) {
        Class<?> type = serializer.getClass();
        if (type == SerializerArrayTuple.class) {
            return List.of((Serializer<?>[]) Internals.get(type, serializer, "ser"));
        }
        Class<?> owner = type == SerializerArrayDelta.class ? SerializerArray.class : type;
        return WRAPPERS.contains(type)
                ? List.of((Serializer<?>) Internals.get(owner, serializer, "serializer"))
                : List.of();
    }

    /** Replaces {@code STRING_ASCII}, also among the {@linkplain #partsOf parts} of a serializer. */
    private static Serializer<?> narrowed(Serializer<?> serializer) {
        Class<?> type = serializer.getClass();
        List<Serializer<?>> parts = partsOf(serializer);
        Serializer<?>[] usedParts =
                parts.stream().map(CorrectedSerializers::narrowed).toArray(Serializer<?>[]::new);
        if (parts.equals(List.of(usedParts))) {
            return type == SerializerStringAscii.class ? NARROW : serializer;
        }
        Serializer<Object> used = (Serializer<Object>) usedParts[0];
        if (type == SerializerArrayTuple.class) {
            return new SerializerArrayTuple(usedParts, (Comparator<?>[]) Internals.get(type, serializer, "comp"));
        } else if (type == SerializerArray.class) {
            return new SerializerArray<>(used, (Class<Object>) Internals.get(type, serializer, "componentType"));
        } else if (type == SerializerArrayDelta.class) {
            return new SerializerArrayDelta<>(used);
        } else if (serializer instanceof SerializerCompressionDeflateWrapper<?> deflate) {
            int level = (int) Internals.get(type, serializer, "compressLevel");
            return new SerializerCompressionDeflateWrapper<>(
                    (GroupSerializer<Object>) used, level, Internals.dictionary(deflate));
        }
        return new SerializerCompressionWrapper<>((GroupSerializer<Object>) used);
    }

    /** Orders NaN last; MapDB treats NaN as both less and greater than any number. 0.0 and -0.0 stay equal. */
    private static int compareNumbers(double first, double second) {
        return first == second ? 0 : Double.compare(first, second);
    }

    private static final class OrderedDoubles extends SerializerDoubleArray {
        @Override
        public int compare(double[] first, double[] second) {
            int order = 0;
            for (int i = 0; order == 0 && i < Math.min(first.length, second.length); i++) {
                order = compareNumbers(first[i], second[i]);
            }
            return order == 0 ? Integer.compare(first.length, second.length) : order;
        }
    }

    private static final class OrderedFloats extends SerializerFloatArray {
        @Override
        public int compare(float[] first, float[] second) {
            int order = 0;
            for (int i = 0; order == 0 && i < Math.min(first.length, second.length); i++) {
                order = compareNumbers(first[i], second[i]);
            }
            return order == 0 ? Integer.compare(first.length, second.length) : order;
        }
    }
}
