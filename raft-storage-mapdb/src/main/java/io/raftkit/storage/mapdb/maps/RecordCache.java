package io.raftkit.storage.mapdb.maps;

import java.util.concurrent.atomic.AtomicReferenceArray;
import kotlin.collections.LongIterator;
import org.jspecify.annotations.Nullable;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * A MapDB store that keeps decoded records of another store on the heap, until they change. Subclasses choose the
 * records, which nobody may modify afterwards.
 */
abstract class RecordCache implements Store {
    /** The multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9e37_79b9_7f4a_7c15L;

    private record Cached(long recid, Serializer<?> serializer, Object record) {}

    private final Store store;

    /** Each record has one possible slot. Written under the lock of this object. */
    private final AtomicReferenceArray<@Nullable Cached> slots;

    /** Counts changes, so that a reader does not keep a record that was replaced while it was decoded. */
    private volatile long changes;

    /** Keeps up to {@code records} records of {@code store}. */
    RecordCache(Store store, int records) {
        this.store = store;
        this.slots = new AtomicReferenceArray<>(records);
    }

    /** The slot of a record. Ids are hashed first, because those of one tree level are often evenly spaced. */
    private int slot(long recid) {
        return (int) ((recid * GOLDEN_RATIO) >>> (Integer.SIZE + 1)) % slots.length();
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // this very serializer has decoded the record
    final <R> @Nullable R cached(long recid, Serializer<R> serializer) {
        Cached cached = slots.get(slot(recid));
        return cached != null && cached.recid == recid && cached.serializer == serializer && !store.isClosed()
                ? (R) cached.record
                : null;
    }

    final long changes() {
        return changes;
    }

    /** Keeps a record, unless the store has changed since {@link #changes} returned {@code changesBefore}. */
    final synchronized void keep(long recid, Serializer<?> serializer, Object record, long changesBefore) {
        if (changes == changesBefore) {
            slots.set(slot(recid), new Cached(recid, serializer, record));
        }
    }

    /** Called after the store has changed, so that no reader can put the old record back. */
    private synchronized void changed(long recid) {
        changes = changes + 1;
        Cached cached = slots.get(slot(recid));
        if (cached != null && cached.recid == recid) {
            slots.set(slot(recid), null);
        }
    }

    @Override
    public <R> void update(long recid, @Nullable R record, Serializer<R> serializer) {
        try {
            store.update(recid, record, serializer);
        } finally {
            changed(recid);
        }
    }

    @Override
    public <R> boolean compareAndSwap(long recid, @Nullable R expected, @Nullable R record, Serializer<R> serializer) {
        try {
            return store.compareAndSwap(recid, expected, record, serializer);
        } finally {
            changed(recid);
        }
    }

    @Override
    public <R> void delete(long recid, Serializer<R> serializer) {
        try {
            store.delete(recid, serializer);
        } finally {
            changed(recid);
        }
    }

    @Override
    public <R> long put(@Nullable R record, Serializer<R> serializer) {
        return store.put(record, serializer);
    }

    @Override
    public long preallocate() {
        return store.preallocate();
    }

    @Override
    public LongIterator getAllRecids() {
        return store.getAllRecids();
    }

    @Override
    public Iterable<String> getAllFiles() {
        return store.getAllFiles();
    }

    @Override
    public void commit() {
        store.commit();
    }

    @Override
    public void compact() {
        store.compact();
    }

    @Override
    public void verify() {
        store.verify();
    }

    @Override
    public boolean fileLoad() {
        return store.fileLoad();
    }

    @Override
    public boolean isReadOnly() {
        return store.isReadOnly();
    }

    @Override
    public boolean isThreadSafe() {
        return store.isThreadSafe();
    }

    @Override
    public void checkThreadSafe() {
        store.checkThreadSafe();
    }

    @Override
    public boolean isClosed() {
        return store.isClosed();
    }

    @Override
    public void close() {
        store.close();
    }
}
