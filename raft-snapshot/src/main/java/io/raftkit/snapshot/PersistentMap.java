package io.raftkit.snapshot;

import java.util.AbstractMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map for state machines. A change creates a new map that shares most nodes with the old one: it
 * copies only the path to the change in a B+ tree. So a capture (the point-in-time view for a snapshot) is
 * a single reference, whatever the size of the state, and can be written while later commands are applied:
 *
 * <pre>{@code
 * private PersistentMap<String, Bytes> pairs = PersistentMap.empty();
 *
 * public Capture capture() {
 *     PersistentMap<String, Bytes> captured = pairs;
 *     return target -> write(captured, target);
 * }
 * }</pre>
 *
 * <p>Reads and changes take logarithmic time. Several threads may read a map.
 *
 * <p>A result of a command or query must not contain this map, because {@code JsonCodec} cannot encode it.
 *
 * @param <K> the keys, sorted by their natural order
 * @param <V> the values, which must not be modified either
 */
public final class PersistentMap<K extends Comparable<? super K>, V> implements Iterable<Map.Entry<K, V>> {
    // Add no bean getter such as isEmpty: an application's ObjectMapper would write it instead of the entries.

    private final MapNode<K, V> root;

    /** Whether this map is part of a {@code DeclaredStateMachine}'s state, or was derived from such a map. */
    private final boolean isDeclared;

    private PersistentMap(MapNode<K, V> root, boolean isDeclared) {
        this.isDeclared = isDeclared;
        this.root = root;
    }

    /** An empty map. */
    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(MapNode.<K, V>empty(), false);
    }

    /** A map of strictly ascending keys and their values, built in linear time. */
    static <K extends Comparable<? super K>, V> PersistentMap<K, V> ofSorted(List<K> keys, List<V> values) {
        MapNode<K, V> all = MapNode.leaf(keys.toArray(), values.toArray());
        return new PersistentMap<>(all.asRoot(), false);
    }

    /** The number of keys. */
    public int size() {
        return root.size();
    }

    /** The value of {@code key}, or null. */
    public @Nullable V get(K key) {
        MapNode<K, V> leaf = root.leafOf(key);
        int slot = leaf.search(key);
        return slot < 0 ? null : leaf.value(slot);
    }

    /** The value of {@code key}, or {@code fallback} if it has none. */
    public V getOrDefault(K key, V fallback) {
        V value = get(key);
        return value == null ? fallback : value;
    }

    /** Whether the map has an entry for {@code key}. */
    public boolean containsKey(K key) {
        return root.leafOf(key).search(key) >= 0;
    }

    /**
     * The entry with the lowest key. If the map may be empty, use {@code stream().findFirst()}.
     *
     * @throws NoSuchElementException if the map is empty
     */
    public Map.Entry<K, V> first() {
        // No Optional: in Kotlin, this method hides Iterable.first(), which existing programs call.
        return iterator().next();
    }

    /** The entries, sorted by key. The stream visits only as many as it needs. */
    public Stream<Map.Entry<K, V>> stream() {
        return StreamSupport.stream(Spliterators.spliterator(iterator(), size(), Spliterator.ORDERED), false);
    }

    /** The entries from {@code first} on, sorted by key. Finds the first one without visiting those before it. */
    public Iterable<Map.Entry<K, V>> from(K first) {
        return () -> new InOrder<>(root, first);
    }

    /** Returns a map in which {@code key} has {@code value}. */
    public PersistentMap<K, V> with(K key, V value) {
        return new PersistentMap<>(root.with(key, value).asRoot(), isDeclared);
    }

    /** Returns a map without {@code key}, or this map if the key is absent. */
    public PersistentMap<K, V> without(K key) {
        return containsKey(key) ? new PersistentMap<>(root.without(key).asRoot(), isDeclared) : this;
    }

    /** The entries, sorted by key. */
    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return new InOrder<>(root);
    }

    /**
     * Compares entries if both maps are part of a {@code DeclaredStateMachine}'s state, or were derived from such a
     * map. Any other map is equal only to itself, as in earlier releases, so that old logs replay with the same
     * results.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof PersistentMap<?, ?> map) || !isDeclared || !map.isDeclared || map.size() != size()) {
            return this == other;
        }
        if (map.root == root) {
            return true;
        }
        Iterator<?> others = map.iterator();
        for (Map.Entry<K, V> entry : this) {
            if (!entry.equals(others.next())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        if (!isDeclared) {
            return System.identityHashCode(this);
        }
        int sum = 0;
        for (Map.Entry<K, V> entry : this) {
            sum += entry.hashCode();
        }
        return sum;
    }

    @Override
    public String toString() {
        if (!isDeclared) {
            return super.toString();
        }
        StringJoiner text = new StringJoiner(", ", "{", "}");
        forEach(entry -> text.add(entry.toString()));
        return text.toString();
    }

    /** Visits the entries that were added or changed since {@code earlier}. Skips subtrees that both maps share. */
    void forEachChange(PersistentMap<K, V> earlier, BiConsumer<K, V> visitor) {
        root.forEachChange(earlier.root, visitor);
    }

    /** Replaces keys and values by their immutable equivalents. Visits only what has changed since the last call. */
    PersistentMap<K, V> frozen(UnaryOperator<K> keys, UnaryOperator<V> values) {
        MapNode<K, V> frozen = root.frozen(keys, values);
        return frozen == root && isDeclared ? this : new PersistentMap<>(frozen, true);
    }

    /** The height of the tree, for tests of its balance. */
    int height() {
        return size() == 0 ? 0 : root.height();
    }

    /** A position in a node, and the position at which to continue after that node. */
    private static final class Cursor<K extends Comparable<? super K>, V> {
        final MapNode<K, V> node;
        final @Nullable Cursor<K, V> parent;
        int slot;

        Cursor(MapNode<K, V> node, @Nullable Cursor<K, V> parent) {
            this.node = node;
            this.parent = parent;
        }

        Cursor<K, V> enterChild() {
            return new Cursor<>(node.child(slot++), this);
        }
    }

    private static final class InOrder<K extends Comparable<? super K>, V> implements Iterator<Map.Entry<K, V>> {
        private Cursor<K, V> at;

        InOrder(MapNode<K, V> root) {
            at = new Cursor<>(root, null);
        }

        InOrder(MapNode<K, V> root, K first) {
            this(root);
            while (!at.node.isLeaf()) {
                at.slot = at.node.route(first);
                at = at.enterChild();
            }
            int slot = at.node.search(first);
            at.slot = slot < 0 ? ~slot : slot;
        }

        @Override
        public boolean hasNext() {
            while (at.slot == at.node.width() && at.parent != null) {
                at = at.parent;
            }
            return at.slot < at.node.width();
        }

        @Override
        public Map.Entry<K, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            while (!at.node.isLeaf()) {
                at = at.enterChild();
            }
            int slot = at.slot++;
            return new AbstractMap.SimpleImmutableEntry<>(at.node.key(slot), at.node.value(slot));
        }
    }
}
