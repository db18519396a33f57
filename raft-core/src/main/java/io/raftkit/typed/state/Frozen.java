package io.raftkit.typed.state;

import io.raftkit.model.Bytes;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** An unmodifiable collection of frozen (deeply immutable) values. It keeps its order and may contain null. */
sealed interface Frozen {
    /** The elements in their own order if they have one, and otherwise sorted: hash codes differ between JVMs. */
    @SuppressWarnings("unchecked") // all values of a simple type or an enum can be compared with each other
    static Collection<?> inOrder(Collection<?> elements, TypeAdapter adapter) {
        if (elements.size() < 2 || elements.spliterator().hasCharacteristics(Spliterator.ORDERED)) {
            return elements;
        }
        List<@Nullable Object> sorted = new ArrayList<>(elements);
        if (adapter instanceof TextAdapter text
                && Comparable.class.isAssignableFrom(text.type())
                && text.type() != BigDecimal.class) {
            sorted.sort(Comparator.comparing(
                    text::plain, Comparator.nullsFirst((one, other) -> ((Comparable<Object>) one).compareTo(other))));
        } else {
            IdentityHashMap<@Nullable Object, Bytes> written = new IdentityHashMap<>();
            sorted.sort(
                    Comparator.comparing(each -> written.computeIfAbsent(each, key -> JsonOutput.of(adapter, key))));
        }
        return sorted;
    }

    private static UnsupportedOperationException refusal() {
        return new UnsupportedOperationException(
                "a declared state is immutable: change a copy of this collection, and pass the new state to setState");
    }

    final class OfList extends AbstractList<@Nullable Object> implements Frozen, RandomAccess {
        private final @Nullable Object[] elements;

        OfList(List<?> elements) {
            this.elements = elements.toArray();
        }

        @Override
        public @Nullable Object get(int index) {
            return elements[index];
        }

        @Override
        public int size() {
            return elements.length;
        }

        @Override
        @SuppressWarnings("NullAway") // the JDK has no annotations
        public @Nullable Object[] toArray() {
            return elements.clone();
        }

        @Override
        public void add(int index, @Nullable Object element) {
            throw refusal();
        }

        @Override
        public Object set(int index, @Nullable Object element) {
            throw refusal();
        }

        @Override
        public Object remove(int index) {
            throw refusal();
        }
    }

    final class OfSet extends AbstractSet<@Nullable Object> implements Frozen, SequencedSet<@Nullable Object> {
        private final SequencedSet<@Nullable Object> elements;

        /** Takes ownership of a set. */
        OfSet(SequencedSet<?> elements) {
            this.elements = Collections.unmodifiableSequencedSet(elements);
        }

        @Override
        public OfSet reversed() {
            return new OfSet(elements.reversed());
        }

        @Override
        public Iterator<@Nullable Object> iterator() {
            return elements.iterator();
        }

        @Override
        public Spliterator<@Nullable Object> spliterator() {
            return elements.spliterator();
        }

        @Override
        public int size() {
            return elements.size();
        }

        @Override
        public boolean contains(@Nullable Object element) {
            return elements.contains(element);
        }

        @Override
        public boolean add(@Nullable Object element) {
            throw refusal();
        }

        @Override
        public boolean remove(@Nullable Object element) {
            throw refusal();
        }
    }

    final class OfMap extends AbstractMap<@Nullable Object, @Nullable Object>
            implements Frozen, SequencedMap<@Nullable Object, @Nullable Object> {
        private final SequencedMap<@Nullable Object, @Nullable Object> entries;

        /** Takes ownership of a map. */
        OfMap(SequencedMap<?, ?> entries) {
            this.entries = Collections.unmodifiableSequencedMap(entries);
        }

        @Override
        public OfMap reversed() {
            return new OfMap(entries.reversed());
        }

        @Override
        public Set<Map.Entry<@Nullable Object, @Nullable Object>> entrySet() {
            return entries.entrySet();
        }

        @Override
        public Set<@Nullable Object> keySet() {
            return entries.keySet();
        }

        @Override
        public Collection<@Nullable Object> values() {
            return entries.values();
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return entries.containsKey(key);
        }

        @Override
        public @Nullable Object get(@Nullable Object key) {
            return entries.get(key);
        }

        @Override
        public Object put(@Nullable Object key, @Nullable Object value) {
            throw refusal();
        }

        @Override
        public Object remove(@Nullable Object key) {
            throw refusal();
        }
    }
}
