package io.raftkit.storage.mapdb.maps;

import java.util.Iterator;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.mapdb.Serializer;

/** A hash map of MapDB as a {@link MapView}. */
final class HashView<K, V> extends MapView<K, V> {
    private final Consumer<Runnable> keepingDeleted;

    HashView(ConcurrentMap<K, V> map, Serializer<V> serializer, Consumer<Runnable> keepingDeleted) {
        super(map, serializer);
        this.keepingDeleted = keepingDeleted;
    }

    /** MapDB's traversal is almost twice as fast as its iterator, but follows ids that the action may have deleted. */
    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        keepingDeleted.accept(() -> map.forEach(action));
    }

    @Override
    boolean covers(Object key) {
        return true;
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    Iterator<K> keyIterator() {
        return map.keySet().iterator();
    }

    @Override
    Iterator<V> valueIterator() {
        return map.values().iterator();
    }

    @Override
    Iterator<Entry<K, V>> entryIterator() {
        Iterator<Entry<K, V>> entries = map.entrySet().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public Entry<K, V> next() {
                Entry<K, V> entry = entries.next();
                return new StoredEntry(entry.getKey(), entry.getValue());
            }

            @Override
            public void remove() {
                entries.remove();
            }
        };
    }
}
