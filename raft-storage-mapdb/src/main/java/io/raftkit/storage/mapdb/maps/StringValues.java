package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerString;

/**
 * Serializes the string values of a sorted map to the same bytes as MapDB, but wraps the array of each node in an
 * object.
 *
 * <p>This avoids a crash of the JVM (JDK 21.0.10 and 25.0.3, not 17). MapDB keeps strings in a {@code char[][]}, bytes
 * in a {@code byte[][]} and the children of inner nodes in a {@code long[]}, all in one field. The C2 compiler fails on
 * the cast to {@code long[]} once it has seen both other types there.
 */
final class StringValues implements GroupSerializer<String> {
    private record Wrapped(Object array) {}

    private final SerializerString strings;

    private StringValues(SerializerString strings) {
        this.strings = strings;
    }

    /** Wraps a {@link SerializerString}, and returns any other serializer unchanged. */
    @SuppressWarnings("unchecked") // V is String
    static <V> GroupSerializer<V> insteadOf(GroupSerializer<V> values) {
        return values instanceof SerializerString strings ? (GroupSerializer<V>) new StringValues(strings) : values;
    }

    private static Object array(Object values) {
        return ((Wrapped) values).array;
    }

    @Override
    public Object valueArrayEmpty() {
        return new Wrapped(strings.valueArrayEmpty());
    }

    @Override
    public Object valueArrayFromArray(Object[] values) {
        return new Wrapped(strings.valueArrayFromArray(values));
    }

    @Override
    public Object valueArrayPut(Object values, int position, String value) {
        return new Wrapped(strings.valueArrayPut(array(values), position, value));
    }

    @Override
    public Object valueArrayUpdateVal(Object values, int position, String value) {
        return new Wrapped(strings.valueArrayUpdateVal(array(values), position, value));
    }

    @Override
    public Object valueArrayDeleteValue(Object values, int position) {
        return new Wrapped(strings.valueArrayDeleteValue(array(values), position));
    }

    @Override
    public Object valueArrayCopyOfRange(Object values, int from, int to) {
        return new Wrapped(strings.valueArrayCopyOfRange(array(values), from, to));
    }

    @Override
    public Object valueArrayDeserialize(DataInput2 input, int size) throws IOException {
        return new Wrapped(strings.valueArrayDeserialize(input, size));
    }

    @Override
    public void valueArraySerialize(DataOutput2 output, Object values) throws IOException {
        strings.valueArraySerialize(output, array(values));
    }

    @Override
    public String valueArrayGet(Object values, int position) {
        return strings.valueArrayGet(array(values), position);
    }

    @Override
    public int valueArraySize(Object values) {
        return strings.valueArraySize(array(values));
    }

    @Override
    public int valueArraySearch(Object values, String value) {
        return strings.valueArraySearch(array(values), value);
    }

    @Override
    @SuppressWarnings("rawtypes") // as in MapDB
    public int valueArraySearch(Object values, String value, Comparator comparator) {
        return strings.valueArraySearch(array(values), value, comparator);
    }

    @Override
    public void serialize(DataOutput2 output, String value) throws IOException {
        strings.serialize(output, value);
    }

    @Override
    public String deserialize(DataInput2 input, int bytes) throws IOException {
        return strings.deserialize(input, bytes);
    }

    @Override
    public boolean equals(String first, String second) {
        return strings.equals(first, second);
    }

    @Override
    public int hashCode(String value, int seed) {
        return strings.hashCode(value, seed);
    }

    @Override
    public boolean isTrusted() {
        return strings.isTrusted();
    }
}
