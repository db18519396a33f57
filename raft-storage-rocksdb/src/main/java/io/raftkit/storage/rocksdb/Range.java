package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a {@link ColumnFamily}, in the order of their keys. An iterator reads a few entries ahead and holds no
 * native resources, so there is nothing to close.
 *
 * <p>You may change the family during an iteration. The iterator may miss changes of keys that it has not reached, but
 * it misses the same ones on every server.
 */
public final class Range implements Iterable<Map.Entry<Bytes, Bytes>> {
    private static final int MAX_PAGE_ENTRIES = 1024;

    private final String family;
    private final ColumnFamily.Source source;
    private final Span span;

    Range(String family, ColumnFamily.Source source, Span span) {
        this.family = family;
        this.source = source;
        this.span = span;
    }

    /** The same entries, from the greatest key to the least. */
    public Range descending() {
        return new Range(family, source, new Span(span.first(), span.end(), true));
    }

    /** The first entry in this direction; empty if there is none. */
    public Optional<Map.Entry<Bytes, Bytes>> first() {
        return source.view().page(family, span, 1).entries().stream().findFirst();
    }

    @Override
    public Iterator<Map.Entry<Bytes, Bytes>> iterator() {
        return new Pages();
    }

    /**
     * Reads several entries (a page) at a time. Page boundaries do not depend on commit timing, so iteration is the
     * same on every server.
     */
    private final class Pages implements Iterator<Map.Entry<Bytes, Bytes>> {
        private Iterator<Map.Entry<Bytes, Bytes>> page = Collections.emptyIterator();
        private @Nullable Span rest = span;
        private int entries = 4;

        @Override
        public boolean hasNext() {
            if (!page.hasNext() && rest != null) {
                View.Page next = source.view().page(family, rest, entries);
                page = next.entries().iterator();
                rest = next.rest();
                entries = Math.min(4 * entries, MAX_PAGE_ENTRIES);
            }
            return page.hasNext();
        }

        @Override
        public Map.Entry<Bytes, Bytes> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.next();
        }
    }
}
