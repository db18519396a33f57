package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import kotlin.collections.LongIterator;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMapJava;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.StoreBinary;
import org.mapdb.StoreBinaryGetLong;

/**
 * A MapDB store that keeps the inner nodes of sorted maps on the heap. MapDB otherwise decodes every node from the root
 * down for each change, which takes most of the time of a {@code put}. {@code BTreeMap.get} decodes no nodes, and
 * bypasses this cache.
 *
 * <p>MapDB never changes a node object. Leaves are not kept, because the application gets their keys and values, and
 * could change those.
 */
final class NodeCache implements StoreBinary {
    /** Larger nodes are not kept. */
    static final int MAX_NODE_BYTES = 2048;

    /** The bit that marks an inner node, in the packed number that begins each node. */
    private static final int INNER = 1 << 4;

    /** The multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9e37_79b9_7f4a_7c15L;

    private record Cached(long recid, Serializer<?> serializer, Object node) {}

    private final StoreBinary store;

    /** Each record has one possible slot. Written under the lock of this object. */
    private final AtomicReferenceArray<@Nullable Cached> slots;

    /** Counts changes, so that a reader does not keep a node that was replaced while it was decoded. */
    private volatile long changes;

    /** Keeps up to {@code nodes} nodes of {@code store}. */
    NodeCache(StoreBinary store, int nodes) {
        this.store = store;
        this.slots = new AtomicReferenceArray<>(nodes);
    }

    /** Record ids of one level are often evenly spaced, so they are mixed first. */
    private int slot(long recid) {
        return (int) ((recid * GOLDEN_RATIO) >>> (Integer.SIZE + 1)) % slots.length();
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // this very serializer has decoded the node
    public <R> @Nullable R get(long recid, Serializer<R> serializer) {
        Cached cached = slots.get(slot(recid));
        if (cached != null && cached.recid == recid && cached.serializer == serializer && !store.isClosed()) {
            return (R) cached.node;
        }
        long changesBefore = changes;
        RecordReader<R> reader = new RecordReader<>(serializer);
        R record = store.get(recid, reader);
        if (record != null && reader.isSmallInnerNode) {
            keep(new Cached(recid, serializer, record), changesBefore);
        }
        return record;
    }

    /** Unwraps the serializer that {@link #get} passes to the underlying store. */
    static <R> Serializer<R> original(Serializer<R> serializer) {
        return serializer instanceof RecordReader<R> reader ? reader.serializer : serializer;
    }

    /** Decodes a record, and detects inner nodes from the bytes, because MapDB's node class hides its flags. */
    private static final class RecordReader<R> implements Serializer<R> {
        private final Serializer<R> serializer;
        private boolean isSmallInnerNode;

        RecordReader(Serializer<R> serializer) {
            this.serializer = serializer;
        }

        @Override
        public R deserialize(DataInput2 input, int bytes) throws IOException {
            int start = input.getPos();
            R record = serializer.deserialize(input, bytes);
            if (record instanceof BTreeMapJava.Node && bytes <= MAX_NODE_BYTES) {
                int end = input.getPos();
                input.setPos(start);
                isSmallInnerNode = (input.unpackInt() & INNER) != 0;
                input.setPos(end);
            }
            return record;
        }

        @Override
        public void serialize(DataOutput2 output, R record) throws IOException {
            serializer.serialize(output, record);
        }

        @Override
        public boolean isTrusted() {
            return serializer.isTrusted();
        }
    }

    private synchronized void keep(Cached node, long changesBefore) {
        if (changes == changesBefore) {
            slots.set(slot(node.recid), node);
        }
    }

    /** Called after the store has changed, so that no reader can put the old node back. */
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
    public long getBinaryLong(long recid, StoreBinaryGetLong reader) {
        return store.getBinaryLong(recid, reader);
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
