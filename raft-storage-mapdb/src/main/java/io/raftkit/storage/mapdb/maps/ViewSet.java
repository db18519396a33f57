package io.raftkit.storage.mapdb.maps;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Spliterator;
import java.util.Spliterators;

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

    /** Always compares as the map does. The inherited method counts the map to choose between two comparisons. */
    @Override
    public boolean removeAll(Collection<?> elements) {
        boolean hasChanged = false;
        for (Object element : elements) {
            hasChanged |= element != null && remove(element);
        }
        return hasChanged;
    }

    @Override
    public Spliterator<E> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), view.characteristics() | Spliterator.DISTINCT);
    }
}
