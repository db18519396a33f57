package io.raftkit.snapshot;

import java.util.Arrays;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable node of the B+ tree in a {@link PersistentMap}. It has a row of slots, each with a key and an item. In a
 * leaf, the item is the key's value. In a branch, the item is a child, and the key is that child's first key:
 *
 * <pre>
 *   branch            [ a | k | t ]
 *                      /    |    \
 *   leaves   [ a c f ]  [ k m p ]  [ t x ]
 * </pre>
 *
 * <p>All leaves have the same depth. Each node but the root has {@link #MIN_WIDTH} to {@link #MAX_WIDTH} slots. A
 * change may return a node outside these bounds, which its parent or {@link #asRoot} repairs. Arrays have no spare room
 * and never change, so versions of a node share them: a new value copies only the items on its path.
 */
@SuppressWarnings({"unchecked", "ReferenceEquality"}) // the arrays are untyped; only identity tells what is shared
final class MapNode<K extends Comparable<? super K>, V> {
    /** Wider nodes take less heap for each entry, but each change copies more. */
    private static final int MAX_WIDTH = 24;

    /**
     * Less than half, so that alternating insertions and removals do not split and merge each time. A merge has fewer
     * than {@code MIN_WIDTH + MAX_WIDTH} slots, which must fit into {@link #frozenSlots}.
     */
    private static final int MIN_WIDTH = MAX_WIDTH / 3;

    private static final MapNode<?, ?> EMPTY = leaf(new Object[0], new Object[0]);

    private final int height;
    private final int size;
    private final Object[] keys;
    private final Object[] items;

    /** See {@link KeyHeads}. Only {@link #split} creates them, so a small map has none. */
    private final byte @Nullable [] heads;

    /** A bit for each slot that {@link #frozen} has passed. Not volatile: a stale read only repeats the freezing. */
    private int frozenSlots;

    private MapNode(int height, int size, Object[] keys, byte @Nullable [] heads, Object[] items, int frozenSlots) {
        this.height = height;
        this.size = size;
        this.keys = keys;
        this.heads = heads;
        this.items = items;
        this.frozenSlots = frozenSlots;
    }

    static <K extends Comparable<? super K>, V> MapNode<K, V> empty() {
        return (MapNode<K, V>) EMPTY;
    }

    /** A leaf of any width, whose keys strictly ascend. */
    static <K extends Comparable<? super K>, V> MapNode<K, V> leaf(Object[] keys, Object[] values) {
        return new MapNode<>(1, keys.length, keys, null, values, 0);
    }

    /** The number of levels; 1 for a leaf. */
    int height() {
        return height;
    }

    boolean isLeaf() {
        return height == 1;
    }

    /** The number of entries in this subtree. */
    int size() {
        return size;
    }

    /** The number of slots. */
    int width() {
        return items.length; // a search by the heads does not read the keys
    }

    K key(int slot) {
        return (K) keys[slot];
    }

    V value(int slot) {
        return (V) items[slot];
    }

    MapNode<K, V> child(int slot) {
        return (MapNode<K, V>) items[slot];
    }

    /** The slot of {@code key}, or else the complement of the slot at which it would be inserted. */
    int search(K key) {
        return heads != null && KeyHeads.covers(heads, key)
                ? KeyHeads.search(heads, keys, width(), key)
                : search(keys, 0, keys.length, key);
    }

    /** A binary search in the slots from {@code from} until before {@code to}. */
    static <K extends Comparable<? super K>> int search(Object[] keys, int from, int to, K key) {
        int low = from;
        int high = to - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = key.compareTo((K) keys[middle]);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return ~low;
    }

    /** The slot of the child to which {@code key} belongs. */
    int route(K key) {
        int slot = search(key);
        return slot >= 0 ? slot : Math.max(0, ~slot - 1);
    }

    MapNode<K, V> leafOf(K key) {
        return descend(key, 1);
    }

    private MapNode<K, V> descend(K key, int toHeight) {
        MapNode<K, V> node = this;
        while (node.height > toHeight) {
            node = node.child(node.route(key));
        }
        return node;
    }

    /** Adds or replaces an entry. The result may be too wide. */
    MapNode<K, V> with(K key, V value) {
        if (isLeaf()) {
            int slot = search(key);
            if (slot < 0) {
                return spliced(~slot, ~slot, leaf(new Object[] {key}, new Object[] {value}));
            }
            return isInterchangeable(key) ? withItem(slot, value, size) : withSlot(slot, key, value, size);
        }
        int slot = route(key);
        MapNode<K, V> child = child(slot).with(key, value);
        return child.width() > MAX_WIDTH
                ? spliced(slot, slot + 1, child.split(child.route(key)))
                : withChild(slot, child);
    }

    /**
     * Whether the stored key can stay in place of this one, which saves copying the keys. Keys of other types may
     * differ although they compare as equal, such as the decimals 1.0 and 1.00.
     */
    private static boolean isInterchangeable(Object key) {
        return key instanceof String || key instanceof Long || key instanceof Integer || key instanceof UUID;
    }

    /** Removes a key, which must be present. The result may be too narrow. */
    MapNode<K, V> without(K key) {
        int slot = route(key);
        if (isLeaf()) {
            return spliced(slot, slot + 1, empty());
        }
        MapNode<K, V> child = child(slot).without(key);
        if (child.width() >= MIN_WIDTH) {
            return withChild(slot, child);
        }
        // Merge the child with a neighbour. If they do not fit into one node, the split evens them out.
        return slot == 0
                ? spliced(0, 2, child.followedBy(child(1)).split())
                : spliced(slot - 1, slot + 1, child(slot - 1).followedBy(child).split());
    }

    /** Adds levels above a node that is too wide, or drops a branch that has only one child. */
    MapNode<K, V> asRoot() {
        if (width() > MAX_WIDTH) {
            return split().asRoot();
        }
        return width() == 1 && !isLeaf() ? child(0) : this;
    }

    /** Visits the entries that the tree {@code earlier} does not have, in order. Skips shared subtrees. */
    void forEachChange(MapNode<K, V> earlier, BiConsumer<K, V> visitor) {
        // The earlier version of this node has most of the unchanged slots, which saves a search for each.
        MapNode<K, V> former = size == 0 ? this : earlier.descend(key(0), height);
        if (former == this) {
            return;
        }
        for (int slot = 0; slot < width(); slot++) {
            if (former.hasSlot(keys[slot], items[slot])) {
                continue;
            }
            if (!isLeaf()) {
                child(slot).forEachChange(earlier, visitor);
            } else if (!earlier.leafOf(key(slot)).hasSlot(keys[slot], items[slot])) {
                visitor.accept(key(slot), value(slot));
            }
        }
    }

    private boolean hasSlot(Object key, Object item) {
        for (int slot = 0; slot < width(); slot++) {
            if (keys[slot] == key) {
                return items[slot] == item;
            }
        }
        return false;
    }

    /** Passes each entry that is not frozen yet through the functions. Returns this node if they replace nothing. */
    MapNode<K, V> frozen(UnaryOperator<K> ofKey, UnaryOperator<V> ofValue) {
        MapNode<K, V> result = this;
        var ofAnyKey = (UnaryOperator<Object>) (Object) ofKey; // casting a key would read it, which is a cache miss
        for (int pending = ~frozenSlots & below(width()); pending != 0; pending &= pending - 1) {
            int slot = Integer.numberOfTrailingZeros(pending);
            result = isLeaf()
                    ? result.withFrozen(slot, ofAnyKey.apply(keys[slot]), ofValue.apply(value(slot)))
                    : result.withFrozen(slot, child(slot).frozen(ofKey, ofValue));
        }
        result.frozenSlots = below(width());
        return result;
    }

    private MapNode<K, V> withFrozen(int slot, Object key, V value) {
        return key == keys[slot] && value == items[slot] ? this : withSlot(slot, key, value, size);
    }

    private MapNode<K, V> withFrozen(int slot, MapNode<K, V> child) {
        return child == items[slot] ? this : withChild(slot, child);
    }

    private MapNode<K, V> withChild(int slot, MapNode<K, V> child) {
        int newSize = size - child(slot).size + child.size;
        return child.keys == child(slot).keys
                ? withItem(slot, child, newSize)
                : withSlot(slot, child.keys[0], child, newSize);
    }

    private MapNode<K, V> withItem(int slot, Object item, int newSize) {
        return new MapNode<>(height, newSize, keys, heads, replace(items, slot, item), frozenSlots & ~(1 << slot));
    }

    private MapNode<K, V> withSlot(int slot, Object key, Object item, int newSize) {
        if (key == keys[slot]) {
            return withItem(slot, item, newSize);
        }
        return new MapNode<>(
                height,
                newSize,
                replace(keys, slot, key),
                KeyHeads.spliced(heads, slot, slot + 1, key),
                replace(items, slot, item),
                frozenSlots & ~(1 << slot));
    }

    private MapNode<K, V> followedBy(MapNode<K, V> next) {
        return spliced(width(), width(), next);
    }

    /** Replaces the slots from {@code from} until before {@code to} by those of a node of the same height. */
    private MapNode<K, V> spliced(int from, int to, MapNode<K, V> added) {
        return new MapNode<>(
                height,
                size - sizeOf(from, to) + added.size,
                splice(keys, from, to, added.keys),
                KeyHeads.spliced(heads, from, to, added.keys),
                splice(items, from, to, added.items),
                (frozenSlots & below(from))
                        | (added.frozenSlots << from)
                        | ((frozenSlots >>> to) << (from + added.width())));
    }

    private MapNode<K, V> split() {
        return split(-1);
    }

    /**
     * Spreads the slots evenly over as few nodes as possible, and returns a parent of those.
     *
     * @param grown the slot that has grown, or -1. If it is the first or last, keys probably arrive in order. Its part
     *     then gets no heads: they would slow down the insertions, and its next split creates them anyway
     */
    private MapNode<K, V> split(int grown) {
        int count = (width() - 1) / MAX_WIDTH + 1;
        Object[] firstKeys = new Object[count];
        Object[] parts = new Object[count];
        int from = 0;
        for (int part = 0; part < count; part++) {
            int to = from + (width() - from) / (count - part);
            Object[] ofPart = Arrays.copyOfRange(keys, from, to);
            boolean isGrowing = (grown == 0 && from == 0) || (grown == width() - 1 && to == width());
            firstKeys[part] = ofPart[0];
            parts[part] = new MapNode<K, V>(
                    height,
                    sizeOf(from, to),
                    ofPart,
                    isGrowing ? null : KeyHeads.of(ofPart),
                    Arrays.copyOfRange(items, from, to),
                    (frozenSlots >>> from) & below(to - from));
            from = to;
        }
        return new MapNode<>(height + 1, size, firstKeys, null, parts, 0);
    }

    private int sizeOf(int from, int to) {
        if (isLeaf()) {
            return to - from;
        }
        int entries = 0;
        for (int slot = from; slot < to; slot++) {
            entries += child(slot).size;
        }
        return entries;
    }

    /** The bits of all slots before {@code slot}. */
    private static int below(int slot) {
        return (1 << slot) - 1;
    }

    private static Object[] replace(Object[] array, int index, Object element) {
        if (array[index] == element) {
            return array;
        }
        Object[] copy = new Object[array.length];
        System.arraycopy(array, 0, copy, 0, array.length);
        copy[index] = element;
        return copy;
    }

    private static Object[] splice(Object[] array, int from, int to, Object[] added) {
        Object[] copy = new Object[array.length - (to - from) + added.length];
        System.arraycopy(array, 0, copy, 0, from);
        for (int i = 0; i < added.length; i++) { // mostly one, for which arraycopy is slower
            copy[from + i] = added[i];
        }
        System.arraycopy(array, to, copy, from + added.length, array.length - to);
        return copy;
    }
}
