package io.raftkit.storage.mapdb.maps;

import static java.util.Objects.requireNonNull;

import io.raftkit.storage.mapdb.SortedStateMap;
import io.raftkit.storage.mapdb.maps.Cursor.Bound;
import java.lang.reflect.Array;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;

/**
 * A range of a sorted map of MapDB, in one direction. The whole map is the ascending range without bounds. Each search
 * is the first step of a {@link Cursor}, and a backward search is a forward search in the {@link #descendingMap}.
 */
final class SortedView<K, V> extends MapView<K, V> implements SortedStateMap<K, V> {
    private final SortedTree tree;

    /** 1 if this view ascends, -1 if it descends. */
    private final int step;

    // In the order of this view; null at an end of the map.
    private final @Nullable Bound first;
    private final @Nullable Bound last;

    SortedView(SortedTree tree, Serializer<V> serializer) {
        this(tree, serializer, 1, null, null);
    }

    @SuppressWarnings("unchecked") // the tree has keys of K and values of V
    private SortedView(
            SortedTree tree, Serializer<V> serializer, int step, @Nullable Bound first, @Nullable Bound last) {
        super((ConcurrentMap<K, V>) tree.map(), serializer);
        this.tree = tree;
        this.step = step;
        this.first = first;
        this.last = last;
    }

    private boolean isBeforeFirst(Object key) {
        return first != null && first.excludes(key, tree.order(), -step);
    }

    @Override
    boolean covers(Object key) {
        return !isBeforeFirst(requireNonNull(key)) && (last == null || !last.excludes(key, tree.order(), step));
    }

    @Override
    public Comparator<? super K> comparator() {
        return step > 0 ? tree.order() : Collections.reverseOrder(tree.order());
    }

    private Cursor<K, V> cursor() {
        return new Cursor<>(tree, step, first, last);
    }

    private Cursor<K, V> cursor(K from, boolean inclusive) {
        return isBeforeFirst(requireNonNull(from))
                ? cursor()
                : new Cursor<>(tree, step, new Bound(from, inclusive), last);
    }

    @Override
    Iterator<K> keyIterator() {
        return cursor().iterator(Cursor::key);
    }

    @Override
    Iterator<V> valueIterator() {
        return cursor().iterator(Cursor::value);
    }

    @Override
    Iterator<Entry<K, V>> entryIterator() {
        return cursor().iterator(at -> new StoredEntry(at.key(), at.value()));
    }

    @Override
    int characteristics() {
        return super.characteristics() | Spliterator.ORDERED;
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        requireNonNull(action);
        if (step > 0 && first == null && last == null) {
            map.forEach(action); // a third faster
        } else {
            for (Cursor<K, V> each = cursor(); each.advance(); ) {
                action.accept(each.key(), each.value());
            }
        }
    }

    @Override
    public int size() {
        if (first == null && last == null) {
            return map.size(); // it may have a counter
        }
        int count = 0;
        for (Cursor<K, V> each = cursor(); count < Integer.MAX_VALUE && each.advance(); ) {
            count++;
        }
        return count;
    }

    @Override
    public boolean isEmpty() {
        return !cursor().advance();
    }

    @Override
    public void clear() {
        for (Cursor<K, V> each = cursor(); each.advance(); ) {
            map.remove(each.key());
        }
    }

    private @Nullable Entry<K, V> nextEntry(Cursor<K, V> cursor) {
        return cursor.advance() ? new SimpleImmutableEntry<>(cursor.key(), cursor.value()) : null;
    }

    private @Nullable K nextKey(Cursor<K, V> cursor) {
        return cursor.advance() ? cursor.key() : null;
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return nextEntry(cursor());
    }

    @Override
    public K firstKey() {
        K key = nextKey(cursor());
        if (key == null) {
            throw new NoSuchElementException("the map or its range is empty");
        }
        return key;
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        Entry<K, V> entry = firstEntry();
        if (entry != null) {
            map.remove(entry.getKey());
        }
        return entry;
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return nextEntry(cursor(key, true));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return nextKey(cursor(key, true));
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return nextEntry(cursor(key, false));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return nextKey(cursor(key, false));
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return descendingMap().firstEntry();
    }

    @Override
    public K lastKey() {
        return descendingMap().firstKey();
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return descendingMap().pollFirstEntry();
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return descendingMap().ceilingEntry(key);
    }

    @Override
    public @Nullable K floorKey(K key) {
        return descendingMap().ceilingKey(key);
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return descendingMap().higherEntry(key);
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return descendingMap().higherKey(key);
    }

    @Override
    public SortedView<K, V> descendingMap() {
        return new SortedView<>(tree, serializer, -step, /* first= */ last, /* last= */ first);
    }

    /** Checks a new bound against the present one on the same side, as {@code ConcurrentSkipListMap} does. */
    private Bound narrow(@Nullable Bound present, K key, boolean inclusive, int side) {
        Bound bound = new Bound(requireNonNull(key), inclusive);
        if (present != null
                && new Bound(present.key(), present.isInclusive() || !inclusive).excludes(key, tree.order(), side)) {
            throw new IllegalArgumentException("the bound is outside the range of this view: use the whole map");
        }
        return bound;
    }

    private SortedView<K, V> between(@Nullable Bound from, @Nullable Bound to) {
        if (from != null && to != null && new Bound(to.key(), true).excludes(from.key(), tree.order(), step)) {
            throw new IllegalArgumentException("the range would end before it begins, in the order of this view");
        }
        return new SortedView<>(tree, serializer, step, from, to);
    }

    @Override
    public SortedView<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return between(narrow(first, from, fromInclusive, -step), narrow(last, to, toInclusive, step));
    }

    @Override
    public SortedView<K, V> headMap(K to, boolean inclusive) {
        return between(first, narrow(last, to, inclusive, step));
    }

    @Override
    public SortedView<K, V> tailMap(K from, boolean inclusive) {
        return between(narrow(first, from, inclusive, -step), last);
    }

    @Override
    public SortedView<K, V> subMap(K from, K to) {
        return subMap(from, true, to, false);
    }

    @Override
    public SortedView<K, V> headMap(K to) {
        return headMap(to, false);
    }

    @Override
    public SortedView<K, V> tailMap(K from) {
        return tailMap(from, true);
    }

    /** Applications can call this only on the whole map: its views have the type of the JDK. */
    @Override
    public SortedView<K, V> prefixSubMap(K prefix, boolean inclusive) {
        Object end = above(prefix, tree.map().getKeySerializer());
        return between(new Bound(prefix, inclusive), end == null ? null : new Bound(end, false));
    }

    /** The lowest key above all that begin with {@code prefix}; null if there is none. */
    private static @Nullable Object above(Object prefix, GroupSerializer<Object> keys) {
        Class<?> element = prefix.getClass().getComponentType();
        if (element == null || !element.isPrimitive()) {
            return keys.nextValue(prefix);
        }
        // MapDB counts on, from {1, 255} to {2, 0}, which lets {2} in. So cut off all after the first difference.
        int length = Array.getLength(prefix);
        Object next = length == 0 ? null : keys.nextValue(prefix);
        for (int i = 0; next != null && i < Math.min(length, Array.getLength(next)); i++) {
            if (!Array.get(next, i).equals(Array.get(prefix, i))) {
                Object shorter = Array.newInstance(element, i + 1);
                System.arraycopy(next, 0, shorter, 0, i + 1);
                return shorter;
            }
        }
        return next;
    }

    @Override
    public NavigableSet<K> keySet() {
        return new SortedKeys<>(this);
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return keySet();
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().keySet();
    }
}
