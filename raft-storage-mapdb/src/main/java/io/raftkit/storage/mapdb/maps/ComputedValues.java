package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;

/**
 * Serializes the values of a map unchanged, and lets {@code merge}, {@code compute}, {@code computeIfPresent} and
 * {@code replaceAll} call their function once. Lets {@code pollFirstEntry} and {@code pollLastEntry} return, which
 * loop in the same way.
 *
 * <p>MapDB's maps are final, and inherit these methods from {@link ConcurrentMap}. They read a value, call the
 * function, read the value again, and start over unless both copies are equal. The copies never are if the value has no
 * {@code equals}, or if the function changes it in place. Only one thread changes a state, so this comparison may
 * always succeed. All others, such as that of {@code replace(key, expected, value)}, must keep their result, because
 * commands in existing logs depend on it. Only the stack tells them apart; it is read only if the values differ.
 */
class ComputedValues<V> implements Serializer<V> {
    private static final Set<String> OWN = Set.of(ComputedValues.class.getName());
    private static final Set<String> POLLS = Set.of("pollFirstEntry", "pollLastEntry");

    private final Serializer<V> values;

    ComputedValues(Serializer<V> values) {
        this.values = values;
    }

    @Override
    public boolean equals(V first, V second) {
        return values.equals(first, second) || CallStack.below(OWN).stream().anyMatch(ComputedValues::repeats);
    }

    private static boolean repeats(StackWalker.StackFrame caller) {
        return caller.getClassName().equals(ConcurrentMap.class.getName()) || CallStack.isOfMapDb(caller, POLLS);
    }

    @Override
    public void serialize(DataOutput2 output, V value) throws IOException {
        values.serialize(output, value);
    }

    @Override
    public V deserialize(DataInput2 input, int bytes) throws IOException {
        return values.deserialize(input, bytes);
    }

    @Override
    public int hashCode(V value, int seed) {
        return values.hashCode(value, seed);
    }

    @Override
    public int compare(V first, V second) {
        return values.compare(first, second);
    }

    @Override
    public int fixedSize() {
        return values.fixedSize();
    }

    @Override
    public boolean needsAvailableSizeHint() {
        return values.needsAvailableSizeHint();
    }

    @Override
    public boolean isTrusted() {
        return values.isTrusted();
    }
}
