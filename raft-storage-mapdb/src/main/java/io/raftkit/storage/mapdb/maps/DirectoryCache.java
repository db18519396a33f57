package io.raftkit.storage.mapdb.maps;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.mapdb.HTreeMap;
import org.mapdb.IndexTreeLongLongMap;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * Keeps the upper directories of hash maps on the heap. A hash map is a trie of directories, each a {@code long[]} of at
 * most 2 KiB that MapDB copies before it changes it. MapDB otherwise decodes every directory from the root down, twice
 * for each new key.
 *
 * <p>New directories get neighbouring ids, and so share pages. Scattered among the values, they would make almost every
 * new key change a page of its own.
 *
 * <p>This is deliberately no {@code StoreBinary}, because lookups would then scan the stored bytes and bypass the cache.
 */
final class DirectoryCache extends RecordCache {
    /** Shorter directories are quick to decode, and so numerous that caching them would evict the long ones. */
    static final int MIN_LENGTH = 64;

    private final Store store;
    private final LongSupplier newIds;

    DirectoryCache(Store store, int directories, LongSupplier newIds) {
        super(store, directories);
        this.store = store;
        this.newIds = newIds;
    }

    /** Routes all access to the directories of a map through this cache. The map must not have been used yet. */
    void attachTo(HTreeMap<?, ?> map) {
        Object[] segments = Internals.tries(map);
        Arrays.setAll(segments, segment -> {
            IndexTreeLongLongMap trie = (IndexTreeLongLongMap) segments[segment];
            return new IndexTreeLongLongMap(
                    this, trie.getRootRecid(), trie.getDirShift(), trie.getLevels(), trie.getCollapseOnRemove());
        });
    }

    @Override
    public <R> @Nullable R get(long recid, Serializer<R> serializer) {
        R directory = cached(recid, serializer);
        if (directory == null) {
            long changesBefore = changes();
            directory = store.get(recid, serializer);
            keepIfLong(recid, serializer, directory, changesBefore);
        }
        return directory;
    }

    @Override
    public <R> long put(@Nullable R directory, Serializer<R> serializer) {
        long recid = newIds.getAsLong();
        update(recid, directory, serializer);
        return recid;
    }

    @Override
    public <R> void update(long recid, @Nullable R directory, Serializer<R> serializer) {
        super.update(recid, directory, serializer);
        keepIfLong(recid, serializer, directory, changes());
    }

    private void keepIfLong(long recid, Serializer<?> serializer, @Nullable Object directory, long changesBefore) {
        if (directory instanceof long[] slots && slots.length >= MIN_LENGTH) {
            keep(recid, serializer, directory, changesBefore);
        }
    }
}
