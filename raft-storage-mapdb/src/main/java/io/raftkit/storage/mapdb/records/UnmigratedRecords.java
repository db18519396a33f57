package io.raftkit.storage.mapdb.records;

import io.raftkit.storage.mapdb.pages.PageSource;
import io.raftkit.storage.mapdb.pages.PageStore;
import io.raftkit.storage.mapdb.pages.PagedVolume;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.mapdb.CC;
import org.mapdb.volume.Volume;

/**
 * The {@link DirectRecords} that are still to be migrated. MapDB cannot open them, because {@link PackedRecords} have
 * replaced their header. They are found through its index: a chain of blocks with one entry for each id.
 *
 * <pre>
 *   entry    length (16 bits) │ position, or the record itself if it has up to 5 bytes │ flags (4 bits)
 * </pre>
 */
final class UnmigratedRecords {
    private static final int LAST_ID_AT = 32;
    private static final int END_AT = 40;

    /** The first block of the index begins after the free lists. */
    private static final long FIRST_BLOCK_AT = 32_864;

    private static final int BLOCK_HEADER_BYTES = 16;
    private static final long FIRST_BLOCK_IDS = (CC.PAGE_SIZE - FIRST_BLOCK_AT - BLOCK_HEADER_BYTES) / Long.BYTES;
    private static final long BLOCK_IDS = (CC.PAGE_SIZE - BLOCK_HEADER_BYTES) / Long.BYTES;
    private static final long BLOCK_POSITION = ~0xFFFFL;

    private static final int LENGTH_SHIFT = 48;
    private static final long POSITION = 0x0000_FFFF_FFFF_FFF0L;

    /** Flag in an index entry: another part of the record follows, and this part begins with the next one's entry. */
    private static final long IS_LINKED = 8;

    /** Higher lengths mark null and deleted records. */
    private static final int MAX_LENGTH = 0xFFF0;

    private static final int MAX_LENGTH_IN_ENTRY = 5;

    private final Volume volume;

    /** The byte positions of the blocks of MapDB's index, except the first block. */
    private final List<Long> blocks = new ArrayList<>();

    UnmigratedRecords(PageSource pages) {
        this.volume = new PagedVolume(pages);
        long block = volume.getLong(FIRST_BLOCK_AT) & BLOCK_POSITION;
        while (block != 0) {
            blocks.add(block);
            block = volume.getLong(block + Long.BYTES) & BLOCK_POSITION;
        }
    }

    /** The highest id, from the header. */
    static long lastId(PageSource pages) {
        return ByteBuffer.wrap(pages.read(0)).getLong(LAST_ID_AT) >>> 3;
    }

    /** The first page that is not used, from the header. */
    static int end(PageSource pages) {
        return Math.toIntExact(
                (ByteBuffer.wrap(pages.read(0)).getLong(END_AT) & BLOCK_POSITION) / PageStore.PAGE_BYTES);
    }

    private long entryAt(long id) {
        long after = id - 1 - FIRST_BLOCK_IDS;
        return after < 0
                ? FIRST_BLOCK_AT + BLOCK_HEADER_BYTES + (id - 1) * Long.BYTES
                : blocks.get((int) (after / BLOCK_IDS)) + BLOCK_HEADER_BYTES + after % BLOCK_IDS * Long.BYTES;
    }

    /** The bytes of a record; null if it is a null record, was deleted, or has an empty index entry. */
    byte @Nullable [] get(long id) {
        long entry = volume.getLong(entryAt(id));
        int length = (int) (entry >>> LENGTH_SHIFT);
        if (entry == 0 || length > MAX_LENGTH) {
            return null;
        }
        if (length <= MAX_LENGTH_IN_ENTRY) {
            byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(entry).array();
            return Arrays.copyOfRange(bytes, Long.BYTES - 1 - length, Long.BYTES - 1);
        }
        ByteArrayOutputStream record = new ByteArrayOutputStream(length);
        while ((entry & IS_LINKED) != 0) {
            record.writeBytes(part(entry, Long.BYTES));
            entry = volume.getLong(entry & POSITION);
        }
        record.writeBytes(part(entry, 0));
        return record.toByteArray();
    }

    private byte[] part(long entry, int skipped) {
        byte[] part = new byte[(int) (entry >>> LENGTH_SHIFT) - skipped];
        volume.getData((entry & POSITION) + skipped, part, 0, part.length);
        return part;
    }

    void forget(long id) {
        volume.putLong(entryAt(id), 0);
    }
}
