package io.raftkit.storage.mapdb.maps;

import java.util.List;
import java.util.Map;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;
import org.mapdb.serializer.SerializerCompressionWrapper;
import org.mapdb.serializer.SerializerDoubleArray;
import org.mapdb.serializer.SerializerFloatArray;
import org.mapdb.serializer.SerializerStringAscii;
import org.mapdb.serializer.SerializerStringDelta2;

/**
 * Replacements that work around bugs in MapDB's serializers. They can read all data that the originals wrote.
 *
 * <p>A correction changes only calls that never returned, or that damaged the map. Other results stay even if they are
 * wrong: commands in existing logs depend on them, and all members must apply a command alike.
 */
@SuppressWarnings("unchecked") // a replacement has the type of its original
final class CorrectedSerializers {
    /** Serializers of immutable values with {@code equals} and a hash code that is the same in every process. */
    private static final List<Serializer<?>> OF_PLAIN_VALUES = List.of(
            Serializer.STRING,
            Serializer.STRING_ORIGHASH,
            Serializer.STRING_DELTA,
            Serializer.STRING_DELTA2,
            Serializer.STRING_INTERN,
            Serializer.STRING_ASCII,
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
            SerializerStringAscii.class, new NarrowStrings(),
            SerializerDoubleArray.class, new OrderedDoubles(),
            SerializerFloatArray.class, new OrderedFloats());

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
        return (GroupSerializer<K>) OF_SORTED_KEYS.getOrDefault(keys.getClass(), (GroupSerializer<K>) readable(keys));
    }

    static <V> GroupSerializer<V> ofSortedValues(GroupSerializer<V> values, StateStore store) {
        return values instanceof LeafValues || (isPlain(values) && values.fixedSize() >= 0)
                ? values
                : new LeafValues<>((GroupSerializer<V>) readable(values), store);
    }

    static <V> Serializer<V> ofHashedValues(Serializer<V> values) {
        return values instanceof ComputedValues || isPlain(values) ? values : new ComputedValues<>(readable(values));
    }

    static <T> Serializer<T> readable(Serializer<T> serializer) {
        return serializer instanceof SerializerCompressionDeflateWrapper<T> wrapper
                ? new Deflated<>(wrapper)
                : serializer;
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
