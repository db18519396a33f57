package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializer;

/** {@link ComputedValues} for a sorted map, which serializes the values of a node together. */
final class ComputedValueGroups<V> extends ComputedValues<V> implements GroupSerializer<V> {
    private final GroupSerializer<V> groups;

    ComputedValueGroups(GroupSerializer<V> groups) {
        super(groups);
        this.groups = groups;
    }

    @Override
    public Object valueArrayEmpty() {
        return groups.valueArrayEmpty();
    }

    @Override
    public Object valueArrayFromArray(Object[] values) {
        return groups.valueArrayFromArray(values);
    }

    @Override
    public Object[] valueArrayToArray(Object values) {
        return groups.valueArrayToArray(values);
    }

    @Override
    public Object valueArrayPut(Object values, int position, V value) {
        return groups.valueArrayPut(values, position, value);
    }

    @Override
    public Object valueArrayUpdateVal(Object values, int position, V value) {
        return groups.valueArrayUpdateVal(values, position, value);
    }

    @Override
    public Object valueArrayDeleteValue(Object values, int position) {
        return groups.valueArrayDeleteValue(values, position);
    }

    @Override
    public Object valueArrayCopyOfRange(Object values, int from, int to) {
        return groups.valueArrayCopyOfRange(values, from, to);
    }

    @Override
    public Object valueArrayDeserialize(DataInput2 input, int size) throws IOException {
        return groups.valueArrayDeserialize(input, size);
    }

    @Override
    public void valueArraySerialize(DataOutput2 output, Object values) throws IOException {
        groups.valueArraySerialize(output, values);
    }

    @Override
    public V valueArrayGet(Object values, int position) {
        return groups.valueArrayGet(values, position);
    }

    @Override
    public V valueArrayBinaryGet(DataInput2 input, int size, int position) throws IOException {
        return groups.valueArrayBinaryGet(input, size, position);
    }

    @Override
    public int valueArraySize(Object values) {
        return groups.valueArraySize(values);
    }

    @Override
    public int valueArraySearch(Object values, V value) {
        return groups.valueArraySearch(values, value);
    }

    @Override
    @SuppressWarnings("rawtypes") // as in MapDB
    public int valueArraySearch(Object values, V value, Comparator comparator) {
        return groups.valueArraySearch(values, value, comparator);
    }
}
