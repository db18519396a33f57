package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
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
final class NodeCache extends RecordCache implements StoreBinary {
    /** Larger nodes are not kept. */
    static final int MAX_NODE_BYTES = 2048;

    /** The bit that marks an inner node, in the packed number that begins each node. */
    private static final int INNER = 1 << 4;

    private final StoreBinary store;

    /** Keeps up to {@code nodes} nodes of {@code store}. */
    NodeCache(StoreBinary store, int nodes) {
        super(store, nodes);
        this.store = store;
    }

    @Override
    public <R> @Nullable R get(long recid, Serializer<R> serializer) {
        R cached = cached(recid, serializer);
        if (cached != null) {
            return cached;
        }
        long changesBefore = changes();
        RecordReader<R> reader = new RecordReader<>(serializer);
        R record = store.get(recid, reader);
        if (record != null && reader.isSmallInnerNode) {
            keep(recid, serializer, record, changesBefore);
        }
        return record;
    }

    @Override
    public long getBinaryLong(long recid, StoreBinaryGetLong reader) {
        return store.getBinaryLong(recid, reader);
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
}
