package io.raftkit.storage.mapdb.pages;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches pages on the heap: all dirty pages, and a limited number of clean pages. Clean pages are evicted with the
 * clock (second chance) algorithm.
 */
final class PageCache {
    private static final int PAGES_PER_CHUNK = 1024;

    private final int limit;

    /** All pages, by their number. */
    private @Nullable Page[][] chunks = {};

    /** The clean pages, which may be evicted. */
    private final List<Page> droppable = new ArrayList<>();

    private int hand;

    /** @param limit the maximum number of clean pages to cache */
    PageCache(int limit) {
        this.limit = limit;
    }

    /** Returns a page, reading it from {@code file} if it is not cached. */
    Page get(long number, PageFile file) throws IOException {
        int chunk = (int) (number / PAGES_PER_CHUNK);
        @Nullable Page[] pages = chunk < chunks.length ? chunks[chunk] : null;
        Page page = pages == null ? null : pages[(int) (number % PAGES_PER_CHUNK)];
        if (page == null) {
            page = new Page(number, file.read(number));
            put(page);
            mayDrop(page);
        }
        page.isUsed = true;
        return page;
    }

    /** Whether the cache holds this very {@link Page} object, rather than another version of the page or none. */
    boolean has(Page page) {
        return chunks[(int) (page.number / PAGES_PER_CHUNK)][(int) (page.number % PAGES_PER_CHUNK)] == page;
    }

    /** Adds a page, or replaces the one with the same number, and pins it. */
    void put(Page page) {
        int chunk = (int) (page.number / PAGES_PER_CHUNK);
        if (chunk >= chunks.length) {
            chunks = Arrays.copyOf(chunks, Math.max(chunk + 1, chunks.length * 2));
        }
        if (chunks[chunk] == null) {
            chunks[chunk] = new @Nullable Page[PAGES_PER_CHUNK];
        }
        chunks[chunk][(int) (page.number % PAGES_PER_CHUNK)] = page;
    }

    /** Removes a pinned page. */
    void drop(Page page) {
        chunks[(int) (page.number / PAGES_PER_CHUNK)][(int) (page.number % PAGES_PER_CHUNK)] = null;
    }

    /** Makes a page evictable, and evicts other pages if the cache is full. */
    void mayDrop(Page page) {
        while (droppable.size() >= limit) {
            hand = hand + 1 < droppable.size() ? hand + 1 : 0;
            Page candidate = droppable.get(hand);
            if (candidate.isUsed) {
                candidate.isUsed = false;
            } else {
                keep(candidate);
                drop(candidate);
            }
        }
        page.slot = droppable.size();
        droppable.add(page);
    }

    /** Pins a page until {@link #mayDrop}. */
    void keep(Page page) {
        Page last = droppable.removeLast();
        if (last != page) {
            last.slot = page.slot;
            droppable.set(last.slot, last);
        }
        page.slot = -1;
    }
}
