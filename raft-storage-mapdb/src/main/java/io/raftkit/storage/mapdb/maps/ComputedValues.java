package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;

/**
 * A value serializer that prevents endless retry loops in {@code merge}, {@code compute}, {@code computeIfPresent},
 * {@code replaceAll}, {@code pollFirstEntry} and {@code pollLastEntry}. It does not change the serialized bytes.
 *
 * <p>MapDB's maps are final, and inherit these methods from {@link ConcurrentMap}. They read a value, call the
 * function, read the value again, and start over unless both copies are equal. The copies are never equal if the value
 * has no {@code equals}, or if the function changes it in place. Only one thread changes a state, so this comparison
 * can safely report equality. All other comparisons, such as that of {@code replace(key, expected, value)}, must keep
 * their result. Only the stack tells them apart; it is read only if the values differ. A {@link MapView} does not call
 * these methods, but the application may open the same map through the {@code DB}.
 */
class ComputedValues<V> implements Serializer<V> {
    private static final Set<String> OWN = Set.of(ComputedValues.class.getName());
    /** The methods of {@link ConcurrentMap} that retry. The loop of {@code replaceAll} is in a lambda. */
    private static final Pattern RETRYING =
            Pattern.compile("merge|compute|computeIfPresent|replaceAll|lambda\\$replaceAll\\$.*");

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
        return caller.getClassName().equals(ConcurrentMap.class.getName())
                ? RETRYING.matcher(caller.getMethodName()).matches()
                : CallStack.isOfMapDb(caller, POLLS);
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
