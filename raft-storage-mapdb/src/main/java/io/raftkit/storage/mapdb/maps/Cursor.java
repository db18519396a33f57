package io.raftkit.storage.mapdb.maps;

import static io.raftkit.storage.mapdb.maps.TreeNode.LEFT_EDGE;
import static io.raftkit.storage.mapdb.maps.TreeNode.RIGHT_EDGE;

import io.raftkit.storage.mapdb.maps.EmptyLeaves.Gap;
import io.raftkit.storage.mapdb.maps.SortedTree.Place;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.mapdb.serializer.GroupSerializer;

/**
 * Reads a range of a sorted map in either direction, from copies of its leaves. MapDB's descending iterator fails
 * once a leaf ahead of it has split twice; this one then searches from the root.
 */
@SuppressWarnings("unchecked") // the tree has keys of K and values of V
final class Cursor<K, V> {
    /** An end of a range. */
    record Bound(Object key, boolean isInclusive) {
        /** Whether a key is outside the range, if this is its upper end ({@code side} 1) or lower end (-1). */
        boolean excludes(Object other, Comparator<Object> order, int side) {
            int beyond = Integer.signum(order.compare(other, key)) * side;
            return beyond > 0 || (beyond == 0 && !isInclusive);
        }
    }

    private final SortedTree tree;
    private final GroupSerializer<Object> keys;
    private final GroupSerializer<Object> values;
    private final boolean hasInlineValues;

    /** 1 to ascend, -1 to descend. */
    private final int step;

    private final @Nullable Bound last;

    private Place place;

    // The parts of the current leaf that each step needs.
    private Object leafKeys;
    private Object leafValues;
    private int firstKey;
    private int size;

    private int index;

    /** The key at {@link #index}; null until {@link #advance} has found an entry, and at the end. */
    private @Nullable K key;

    /** Starts before {@code first}, in the direction of {@code step}. A null bound is an end of the map. */
    Cursor(SortedTree tree, int step, @Nullable Bound first, @Nullable Bound last) {
        this.tree = tree;
        this.keys = tree.map().getKeySerializer();
        this.values = tree.values();
        this.hasInlineValues = tree.map().getValueInline();
        this.step = step;
        this.last = last;
        enter(first != null ? tree.find(first.key) : step > 0 ? new Place(tree.firstLeaf()) : tree.find(null), first);
        index -= step;
    }

    private void enter(Place next, @Nullable Bound from) {
        TreeNode leaf = next.leaf();
        place = next;
        leafKeys = leaf.keys();
        leafValues = leaf.values();
        firstKey = leaf.is(LEFT_EDGE) ? 0 : 1;
        size = values.valueArraySize(leafValues);
        if (step > 0) {
            index = from == null ? 0 : countUpTo(from.key, !from.isInclusive);
        } else {
            index = (from == null ? size : countUpTo(from.key, from.isInclusive)) - 1;
        }
    }

    /** The number of the leaf's entries below a key, plus the entry of that key if {@code inclusive} is true. */
    private int countUpTo(Object bound, boolean inclusive) {
        int position = keys.valueArraySearch(leafKeys, bound, tree.order());
        int count = position < 0 ? -position - 1 : inclusive ? position + 1 : position;
        return Math.max(0, Math.min(size, count - firstKey));
    }

    /** Moves to the next entry. Returns false if there is none, and must not be called again then. */
    boolean advance() {
        index += step;
        while (index < 0 || index >= size) {
            if (!(step > 0 ? enterNextLeaf() : enterPrecedingLeaf())) {
                key = null;
                return false;
            }
        }
        Object next = keys.valueArrayGet(leafKeys, firstKey + index);
        key = last == null || !last.excludes(next, tree.order(), step) ? (K) next : null;
        return key != null;
    }

    private boolean enterNextLeaf() {
        TreeNode leaf = place.leaf();
        Gap gap = size == 0 ? tree.emptyLeaves().gapWith(leaf) : null;
        Object end = gap == null ? null : gap.upTo();
        if (leaf.is(RIGHT_EDGE) || (gap != null && end == null)) {
            return false;
        } else if (end == null || tree.order().compare(end, tree.lastKey(leaf)) == 0) {
            enter(new Place(tree.read(leaf.link())), null);
        } else {
            enter(tree.find(end), new Bound(end, false));
        }
        return true;
    }

    private boolean enterPrecedingLeaf() {
        Gap gap = size == 0 ? tree.emptyLeaves().gapWith(place.leaf()) : null;
        Place sibling = gap == null ? tree.before(place) : null;
        if (sibling != null) {
            enter(sibling, null);
            return true;
        }
        Object bound = gap == null ? tree.lowerBound(place.leaf()) : gap.after();
        if (bound != null) {
            enter(tree.find(bound), new Bound(bound, true));
        }
        return bound != null;
    }

    K key() {
        return Objects.requireNonNull(key);
    }

    V value() {
        Object value = values.valueArrayGet(leafValues, index);
        return (V) (hasInlineValues ? value : outside((Long) value));
    }

    private Object outside(long id) {
        return Objects.requireNonNull(tree.map().getStore().get(id, tree.map().getValueSerializer()));
    }

    /** Iterates over a part of each remaining entry. */
    <T> Iterator<T> iterator(Function<Cursor<K, V>, T> part) {
        return new Iterator<>() {
            private boolean hasAdvanced;
            private @Nullable K returned;

            @Override
            public boolean hasNext() {
                if (!hasAdvanced) {
                    advance();
                    hasAdvanced = true;
                }
                return key != null;
            }

            @Override
            public T next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                hasAdvanced = false;
                returned = key;
                return part.apply(Cursor.this);
            }

            @Override
            public void remove() {
                if (returned == null) {
                    throw new IllegalStateException("remove() needs a call of next() before it");
                }
                tree.map().remove(returned);
                returned = null;
            }
        };
    }
}
