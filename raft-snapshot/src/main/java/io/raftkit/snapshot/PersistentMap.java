package io.raftkit.snapshot;

import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map for state machines. A change creates a new map that shares most nodes with the old one: it
 * copies only the path to the change in a balanced (AVL) tree. So a capture (the point-in-time view for a snapshot) is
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
 * @param <K> the keys, sorted by their natural order
 * @param <V> the values, which must not be modified either
 */
public final class PersistentMap<K extends Comparable<? super K>, V> implements Iterable<Map.Entry<K, V>> {
    private final @Nullable Node<K, V> root;

    /** Whether this map is part of a {@code DeclaredStateMachine}'s state, or was derived from such a map. */
    private final boolean isDeclared;

    private PersistentMap(@Nullable Node<K, V> root, boolean isDeclared) {
        this.isDeclared = isDeclared;
        this.root = root;
    }

    /** An empty map. */
    public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(null, false);
    }

    /** A map of strictly ascending keys and their values, built in linear time. */
    static <K extends Comparable<? super K>, V> PersistentMap<K, V> ofSorted(List<K> keys, List<V> values) {
        return new PersistentMap<>(tree(keys, values, 0, keys.size()), false);
    }

    private static <K, V> @Nullable Node<K, V> tree(List<K> keys, List<V> values, int from, int to) {
        if (from == to) {
            return null;
        }
        int middle = (from + to) >>> 1;
        return new Node<>(
                keys.get(middle),
                values.get(middle),
                tree(keys, values, from, middle),
                tree(keys, values, middle + 1, to));
    }

    /** The number of keys. */
    public int size() {
        return size(root);
    }

    /** The value of {@code key}, or null. */
    public @Nullable V get(K key) {
        Node<K, V> node = find(key);
        return node == null ? null : node.value;
    }

    private @Nullable Node<K, V> find(K key) {
        Node<K, V> node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** The value of {@code key}, or {@code fallback} if it has none. */
    public V getOrDefault(K key, V fallback) {
        V value = get(key);
        return value == null ? fallback : value;
    }

    /** The entries from {@code first} on, sorted by key. Finds the first one without visiting those before it. */
    public Iterable<Map.Entry<K, V>> from(K first) {
        return () -> {
            InOrder<K, V> entries = new InOrder<>(null);
            for (Node<K, V> node = root; node != null; ) {
                boolean isIncluded = node.key.compareTo(first) >= 0;
                if (isIncluded) {
                    entries.path.push(node);
                }
                node = isIncluded ? node.left : node.right;
            }
            return entries;
        };
    }

    /** Returns a map in which {@code key} has {@code value}. */
    public PersistentMap<K, V> with(K key, V value) {
        return new PersistentMap<>(with(root, key, value), isDeclared);
    }

    /** Returns a map without {@code key}, or this map if it does not contain the key. */
    public PersistentMap<K, V> without(K key) {
        return get(key) == null ? this : new PersistentMap<>(without(root, key), isDeclared);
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
        earlier.visitUnshared(root, visitor);
    }

    @SuppressWarnings("ReferenceEquality") // equals would traverse the whole value
    private void visitUnshared(@Nullable Node<K, V> other, BiConsumer<K, V> visitor) {
        Node<K, V> own = other == null ? null : find(other.key);
        if (other != null && other != own) {
            visitUnshared(other.left, visitor);
            if (own == null || own.key != other.key || own.value != other.value) {
                visitor.accept(other.key, other.value);
            }
            visitUnshared(other.right, visitor);
        }
    }

    /** Replaces keys and values by their immutable equivalents. Visits only what has changed since the last call. */
    PersistentMap<K, V> frozen(UnaryOperator<K> keys, UnaryOperator<V> values) {
        Node<K, V> frozen = frozen(root, keys, values);
        return frozen == root && isDeclared ? this : new PersistentMap<>(frozen, true);
    }

    @SuppressWarnings("ReferenceEquality") // only identity tells a frozen copy from its original
    private static <K, V> @Nullable Node<K, V> frozen(
            @Nullable Node<K, V> node, UnaryOperator<K> keys, UnaryOperator<V> values) {
        if (node == null || node.isTreeFrozen) {
            return node;
        }
        K key = node.isEntryFrozen ? node.key : keys.apply(node.key);
        V value = node.isEntryFrozen ? node.value : values.apply(node.value);
        Node<K, V> left = frozen(node.left, keys, values);
        Node<K, V> right = frozen(node.right, keys, values);
        boolean isSame = key == node.key && value == node.value && left == node.left && right == node.right;
        Node<K, V> result = isSame ? node : new Node<>(key, value, left, right);
        result.isEntryFrozen = true;
        result.isTreeFrozen = true;
        return result;
    }

    private static <K extends Comparable<? super K>, V> Node<K, V> with(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return new Node<>(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return new Node<>(key, value, node.left, node.right);
        }
        return order < 0
                ? balanced(node, with(node.left, key, value), node.right)
                : balanced(node, node.left, with(node.right, key, value));
    }

    private static <K extends Comparable<? super K>, V> @Nullable Node<K, V> without(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order < 0) {
            return balanced(node, without(node.left, key), node.right);
        }
        if (order > 0) {
            return balanced(node, node.left, without(node.right, key));
        }
        return joined(node.left, node.right);
    }

    private static <K extends Comparable<? super K>, V> @Nullable Node<K, V> joined(
            @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (right == null) {
            return left;
        }
        Node<K, V> next = right;
        while (next.left != null) {
            next = next.left;
        }
        return balanced(next, left, without(right, next.key));
    }

    /** Builds a balanced tree from the entry of {@code at} and two subtrees whose heights differ by at most two. */
    private static <K extends Comparable<? super K>, V> Node<K, V> balanced(
            Node<K, V> at, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (left != null && left.height > height(right) + 1) {
            return rotatedRight(at, left, right);
        }
        if (right != null && right.height > height(left) + 1) {
            return rotatedLeft(at, left, right);
        }
        return at.over(left, right);
    }

    private static <K extends Comparable<? super K>, V> Node<K, V> rotatedRight(
            Node<K, V> at, Node<K, V> left, @Nullable Node<K, V> right) {
        Node<K, V> inner = left.right;
        if (inner != null && inner.height > height(left.left)) {
            return inner.over(left.over(left.left, inner.left), at.over(inner.right, right));
        }
        return left.over(left.left, at.over(inner, right));
    }

    private static <K extends Comparable<? super K>, V> Node<K, V> rotatedLeft(
            Node<K, V> at, @Nullable Node<K, V> left, Node<K, V> right) {
        Node<K, V> inner = right.left;
        if (inner != null && inner.height > height(right.right)) {
            return inner.over(at.over(left, inner.left), right.over(inner.right, right.right));
        }
        return right.over(at.over(left, inner), right.right);
    }

    /** The height of the tree, for tests of its balance. */
    int height() {
        return height(root);
    }

    private static int height(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }

    private static int size(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    private static final class Node<K, V> {
        final K key;
        final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int height;
        final int size;

        // These flags fit into the object's padding. They are not volatile: a stale read only repeats the freezing.
        boolean isEntryFrozen;
        boolean isTreeFrozen;

        Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.height = 1 + Math.max(PersistentMap.height(left), PersistentMap.height(right));
            this.size = 1 + PersistentMap.size(left) + PersistentMap.size(right);
        }

        /** The same entry with other subtrees. */
        Node<K, V> over(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            Node<K, V> moved = new Node<>(key, value, newLeft, newRight);
            moved.isEntryFrozen = isEntryFrozen;
            return moved;
        }
    }

    private static final class InOrder<K, V> implements Iterator<Map.Entry<K, V>> {
        private final Deque<Node<K, V>> path = new ArrayDeque<>();

        InOrder(@Nullable Node<K, V> root) {
            descend(root);
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Map.Entry<K, V> next() {
            if (path.isEmpty()) {
                throw new NoSuchElementException();
            }
            Node<K, V> node = path.pop();
            descend(node.right);
            return new AbstractMap.SimpleImmutableEntry<>(node.key, node.value);
        }

        private void descend(@Nullable Node<K, V> from) {
            for (Node<K, V> node = from; node != null; node = node.left) {
                path.push(node);
            }
        }
    }
}
