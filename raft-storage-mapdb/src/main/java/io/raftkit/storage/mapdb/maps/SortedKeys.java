package io.raftkit.storage.mapdb.maps;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The keys of a {@link SortedView}. */
final class SortedKeys<K> extends MapView.Keys<K> implements NavigableSet<K> {
    private final SortedView<K, ?> view;

    SortedKeys(SortedView<K, ?> view) {
        super(view);
        this.view = view;
    }

    private @Nullable K keyOf(Map.@Nullable Entry<K, ?> entry) {
        return entry == null ? null : entry.getKey();
    }

    @Override
    public Comparator<? super K> comparator() {
        return view.comparator();
    }

    @Override
    public K first() {
        return view.firstKey();
    }

    @Override
    public K last() {
        return view.lastKey();
    }

    @Override
    public @Nullable K lower(K key) {
        return view.lowerKey(key);
    }

    @Override
    public @Nullable K floor(K key) {
        return view.floorKey(key);
    }

    @Override
    public @Nullable K ceiling(K key) {
        return view.ceilingKey(key);
    }

    @Override
    public @Nullable K higher(K key) {
        return view.higherKey(key);
    }

    @Override
    public @Nullable K pollFirst() {
        return keyOf(view.pollFirstEntry());
    }

    @Override
    public @Nullable K pollLast() {
        return keyOf(view.pollLastEntry());
    }

    @Override
    public NavigableSet<K> descendingSet() {
        return view.descendingKeySet();
    }

    @Override
    public Iterator<K> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public NavigableSet<K> subSet(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return view.subMap(from, fromInclusive, to, toInclusive).keySet();
    }

    @Override
    public NavigableSet<K> headSet(K to, boolean inclusive) {
        return view.headMap(to, inclusive).keySet();
    }

    @Override
    public NavigableSet<K> tailSet(K from, boolean inclusive) {
        return view.tailMap(from, inclusive).keySet();
    }

    @Override
    public NavigableSet<K> subSet(K from, K to) {
        return view.subMap(from, to).keySet();
    }

    @Override
    public NavigableSet<K> headSet(K to) {
        return view.headMap(to).keySet();
    }

    @Override
    public NavigableSet<K> tailSet(K from) {
        return view.tailMap(from).keySet();
    }

    @Override
    public Spliterator<K> spliterator() {
        Spliterator<K> keys = super.spliterator();
        return new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, keys.characteristics() | Spliterator.SORTED) {
            @Override
            public boolean tryAdvance(Consumer<? super K> action) {
                return keys.tryAdvance(action);
            }

            @Override
            public Comparator<? super K> getComparator() {
                return comparator();
            }
        };
    }
}
