package io.raftkit.storage.mapdb.records;

import io.raftkit.storage.mapdb.pages.PageSource;
import io.raftkit.storage.mapdb.pages.PagedVolume;
import java.io.DataInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.mapdb.CC;
import org.mapdb.DataInput2;
import org.mapdb.Serializer;
import org.mapdb.StoreDirect;
import org.mapdb.serializer.SerializerByteArrayNoSize;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/**
 * Records in MapDB's {@link StoreDirect}, which releases before feature level 2 can read. It loses space with each
 * change, so it is used only until the cluster has that level.
 */
public final class DirectRecords implements Records {
    private static final int CONCURRENCY_SHIFT = 3;

    /** Returns the store's read buffer without copying it, because a leaf with large values can take megabytes. */
    private static final Serializer<byte[]> UNCOPIED = new SerializerByteArrayNoSize() {
        @Override
        public byte[] deserialize(DataInput2 input, int bytes) throws IOException {
            byte[] whole = input.internalByteArray();
            if (whole == null || whole.length != bytes) {
                return super.deserialize(input, bytes);
            }
            input.setPos(bytes);
            return whole;
        }
    };

    private final StoreDirect store;

    private DirectRecords(PageSource pages, boolean exists) {
        Volume volume = new PagedVolume(pages);
        this.store = StoreDirect.Companion.make(
                null,
                VolumeFactory.wrap(volume, exists),
                0,
                volume.isReadOnly(),
                true,
                CONCURRENCY_SHIFT,
                CC.PAGE_SIZE,
                0,
                false,
                false,
                false,
                false,
                false);
    }

    static DirectRecords open(PageSource pages) {
        return new DirectRecords(pages, true);
    }

    /** Reads the output of {@link PackedRecords#writeTo} into a new store on empty pages, keeping the record ids. */
    public static DirectRecords read(DataInputStream source, PageSource pages) throws IOException {
        DirectRecords records = new DirectRecords(pages, false);
        long nextId = source.readLong();
        for (long id = 1; id < nextId; id++) {
            records.allocate();
        }
        PackedRecords.readEach(source, records::put);
        return records;
    }

    @Override
    public long allocate() {
        return store.put(null, Serializer.BYTE_ARRAY_NOSIZE);
    }

    @Override
    public byte @Nullable [] get(long id) {
        return store.get(id, UNCOPIED);
    }

    @Override
    public void put(long id, byte @Nullable [] record) {
        store.update(id, record, Serializer.BYTE_ARRAY_NOSIZE);
    }

    @Override
    public void delete(long id) {
        store.delete(id, Serializer.BYTE_ARRAY_NOSIZE);
    }
}
