package io.raftkit.storage.mapdb.maps;

import static java.util.Objects.requireNonNull;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.mapdb.Serializer;
import org.mapdb.serializer.SerializerBoolean;

/**
 * A map of MapDB, or a range of one, that obeys the JDK's contracts. It passes the calls for single keys to MapDB, and
 * builds its collections on the iterators of a subclass. MapDB's own collections and entries give wrong results.
 *
 * <p>Only one thread changes a state, so no method needs to retry.
 */
abstract class MapView<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {
    /** The serializer of the values of a view that stands for a set. */
    static final Serializer<Boolean> NO_VALUES = new SerializerBoolean();

    final ConcurrentMap<K, V> map;

    /** The application's serializer, without {@link ComputedValues}, which reads the stack for unequal values. */
    final Serializer<V> serializer;

    MapView(ConcurrentMap<K, V> map, Serializer<V> serializer) {
        this.map = map;
        this.serializer = serializer;
    }

    /** Whether a key is in the range of this view. */
    abstract boolean covers(Object key);

    abstract Iterator<K> keyIterator();

    abstract Iterator<V> valueIterator();

    /** Its entries are of the class {@link StoredEntry}. */
    abstract Iterator<Entry<K, V>> entryIterator();

    /** The characteristics of all spliterators. They are not {@code SIZED}, because {@link #size} reads all keys. */
    int characteristics() {
        return Spliterator.CONCURRENT | Spliterator.NONNULL;
    }

    private K covered(K key) {
        if (!covers(key)) {
            throw new IllegalArgumentException("the key is outside the range of this view: use the whole map");
        }
        return key;
    }

    @Override
    public @Nullable V get(Object key) {
        return covers(key) ? map.get(key) : null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public boolean containsValue(Object value) {
        return values().contains(requireNonNull(value));
    }

    @Override
    public @Nullable V put(K key, V value) {
        return map.put(covered(key), value);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        return map.putIfAbsent(covered(key), value);
    }

    @Override
    public @Nullable V replace(K key, V value) {
        return map.replace(covered(key), value);
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        return map.replace(covered(key), expected, value);
    }

    @Override
    public @Nullable V remove(Object key) {
        return covers(key) ? map.remove(key) : null;
    }

    @Override
    public boolean remove(Object key, Object expected) {
        return covers(key) && map.remove(key, expected);
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        V old = get(key);
        return change(key, old, function.apply(key, old));
    }

    private @Nullable V change(K key, @Nullable V old, @Nullable V value) {
        if (value != null) {
            put(key, value);
        } else if (old != null) {
            remove(key);
        }
        return value;
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        requireNonNull(function);
        V old = get(key);
        return old == null ? null : change(key, old, function.apply(key, old));
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        requireNonNull(value);
        requireNonNull(function);
        V old = get(key);
        return change(key, old, old == null ? value : function.apply(old, value));
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        requireNonNull(function);
        forEach((key, value) -> replace(key, function.apply(key, value)));
    }

    @Override
    public Set<K> keySet() {
        return new Keys<>(this);
    }

    @Override
    public Collection<V> values() {
        return new Values();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new Entries();
    }

    @SuppressWarnings("unchecked") // the serializer throws for another type
    private boolean matches(@Nullable V stored, @Nullable Object other) {
        try {
            return stored != null && other != null && serializer.equals(stored, (V) other);
        } catch (ClassCastException e) {
            return false;
        }
    }

    /** An entry of an iterator. Arrays are compared and hashed by their content, because each read makes a copy. */
    @SuppressWarnings("serial") // never serialized
    final class StoredEntry extends SimpleEntry<K, V> {
        StoredEntry(K key, V value) {
            super(key, value);
        }

        @Override
        public V setValue(V value) {
            map.put(getKey(), value);
            return super.setValue(value);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry<?, ?> entry
                    && Objects.deepEquals(getKey(), entry.getKey())
                    && matches(getValue(), entry.getValue());
        }

        @Override
        public int hashCode() {
            return hash(getKey()) ^ hash(getValue());
        }

        private static int hash(Object part) {
            return part.getClass().isArray() ? Arrays.deepHashCode(new Object[] {part}) : part.hashCode();
        }
    }

    static class Keys<K> extends ViewSet<K> {
        private final MapView<K, ?> view;

        Keys(MapView<K, ?> view) {
            super(view);
            this.view = view;
        }

        @Override
        public Iterator<K> iterator() {
            return view.keyIterator();
        }

        @Override
        public boolean contains(Object key) {
            return view.containsKey(key);
        }

        /** MapDB stores a set as a map without values, in which each key reads as {@code true}. */
        @Override
        @SuppressWarnings("unchecked")
        public boolean add(K key) {
            if (!view.serializer.equals(NO_VALUES)) {
                throw new UnsupportedOperationException("a key of a map needs a value: call put on the map");
            }
            return ((MapView<K, Object>) view).putIfAbsent(key, true) == null;
        }

        @Override
        public boolean remove(Object key) {
            return view.remove(key) != null;
        }
    }

    private final class Entries extends ViewSet<Entry<K, V>> {
        Entries() {
            super(MapView.this);
        }

        @Override
        public Iterator<Entry<K, V>> iterator() {
            return entryIterator();
        }

        @Override
        public boolean contains(Object element) {
            return element instanceof Entry<?, ?> entry && matches(get(entry.getKey()), entry.getValue());
        }

        @Override
        public boolean remove(Object element) {
            return element instanceof Entry<?, ?> entry && MapView.this.remove(entry.getKey(), entry.getValue());
        }
    }

    private final class Values extends AbstractCollection<V> {
        @Override
        public Iterator<V> iterator() {
            return valueIterator();
        }

        @Override
        public Spliterator<V> spliterator() {
            return Spliterators.spliteratorUnknownSize(iterator(), characteristics());
        }

        @Override
        public int size() {
            return MapView.this.size();
        }

        @Override
        public boolean isEmpty() {
            return MapView.this.isEmpty();
        }

        @Override
        public void clear() {
            MapView.this.clear();
        }

        @Override
        public boolean contains(Object value) {
            return advanceTo(value, iterator());
        }

        @Override
        public boolean remove(Object value) {
            Iterator<V> each = iterator();
            boolean isFound = advanceTo(value, each);
            if (isFound) {
                each.remove();
            }
            return isFound;
        }

        private boolean advanceTo(Object value, Iterator<V> each) {
            while (each.hasNext()) {
                if (matches(each.next(), value)) {
                    return true;
                }
            }
            return false;
        }
    }
}
