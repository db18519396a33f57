package io.raftkit.storage.mapdb.maps;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;

/** The keys or the entries of a {@link MapView}. */
abstract class ViewSet<E> extends AbstractSet<E> {
    private final MapView<?, ?> view;

    ViewSet(MapView<?, ?> view) {
        this.view = view;
    }

    @Override
    public int size() {
        return view.size();
    }

    @Override
    public boolean isEmpty() {
        return view.isEmpty();
    }

    @Override
    public void clear() {
        view.clear();
    }

    /**
     * Like the JDK's maps, lets a set that is at least as large as this one decide what is equal. Otherwise, and for
     * arrays, compares as the map does. The inherited method would count the whole map.
     */
    @Override
    public boolean removeAll(Collection<?> elements) {
        if (elements instanceof Set
                && stream().limit(elements.size() + 1L).count() <= elements.size()
                && elements.stream().noneMatch(ViewSet::hasArray)) {
            return removeIf(elements::contains);
        }
        boolean hasChanged = false;
        for (Object element : elements) {
            hasChanged |= element != null && remove(element);
        }
        return hasChanged;
    }

    private static boolean hasArray(@Nullable Object element) {
        return element instanceof Map.Entry<?, ?> entry
                ? hasArray(entry.getKey()) || hasArray(entry.getValue())
                : element != null && element.getClass().isArray();
    }

    @Override
    public Spliterator<E> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), view.characteristics() | Spliterator.DISTINCT);
    }
}
