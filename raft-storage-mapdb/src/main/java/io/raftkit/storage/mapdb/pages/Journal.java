package io.raftkit.storage.mapdb.pages;

import io.raftkit.damage.StateDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The pages of the last commit, until they have replaced the old ones in the {@link PageFile}. The file holds one
 * commit, which the next one overwrites:
 *
 * <pre>
 *   magic, blocks of checksums before and after, number of pages │ number, page │ number, page │ ... │ checksum of all
 * </pre>
 *
 * @param blocksBefore the number of checksum blocks in the {@link PageFile} before this commit
 * @param blocksAfter that number after this commit
 * @param pages the changed pages
 */
record Journal(int blocksBefore, int blocksAfter, Collection<Page> pages) {
    static final String NAME = "journal";
    private static final int MAGIC = 0x524b_4a31; // RKJ1
    private static final int HEADER_BYTES = 16;
    private static final int ENTRY_BYTES = Long.BYTES + PageFile.PAGE_BYTES;
    private static final int BUFFER_BYTES = 1 << 17;

    /** Reads the commit in {@code file}; null if there is none, or it is incomplete or damaged. */
    static @Nullable Journal read(DataFile file) throws IOException {
        long size = file.size();
        if (size < HEADER_BYTES) {
            return null;
        }
        CRC32C crc = new CRC32C();
        ByteBuffer header = read(file, 0, HEADER_BYTES, crc);
        int count = header.getInt(12);
        long end = HEADER_BYTES + (long) count * ENTRY_BYTES;
        if (header.getInt(0) != MAGIC || count < 0 || size < end + Integer.BYTES) {
            return null;
        }
        List<Page> pages = new ArrayList<>();
        for (long at = HEADER_BYTES; at < end; at += ENTRY_BYTES) {
            ByteBuffer entry = read(file, at, ENTRY_BYTES, crc);
            byte[] data = new byte[PageFile.PAGE_BYTES];
            long number = entry.getLong();
            entry.get(data);
            Page page = new Page(number, data);
            page.unload(file, at + Long.BYTES); // a commit may be larger than the heap
            pages.add(page);
        }
        ByteBuffer checksum = ByteBuffer.allocate(Integer.BYTES);
        file.read(end, checksum);
        return checksum.getInt(0) == (int) crc.getValue()
                ? new Journal(header.getInt(4), header.getInt(8), pages)
                : null;
    }

    private static ByteBuffer read(DataFile file, long from, int length, CRC32C crc) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(length);
        file.read(from, target);
        crc.update(target.array());
        return target.rewind();
    }

    /**
     * Loads the page checksums of {@code file}, and repeats the commit in {@code journal} if a crash has interrupted
     * it.
     */
    static void recover(DataFile journal, PageFile file, StateDamage damage) throws IOException {
        Journal last = read(journal);
        if (last == null && file.isHalfReplaced()) {
            // Pages are replaced only after the journal is durable. So the unreadable journal is corrupt, not torn.
            throw damage.found(journal.damaged("the last commit", 0, Math.max(1, journal.size())));
        }
        file.load(last);
        if (last != null) {
            last.write(journal); // a killed process may not have synced it
            file.reserve(last.pages);
            file.replace(last.pages);
            clear(journal);
        }
    }

    /** Writes the commit and makes it durable. */
    void write(DataFile file) throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES)
                .putInt(MAGIC)
                .putInt(blocksBefore)
                .putInt(blocksAfter)
                .putInt(pages.size());
        long at = 0;
        for (Page page : pages) {
            if (buffer.remaining() < ENTRY_BYTES) {
                at += flush(file, at, buffer, crc);
            }
            buffer.putLong(page.number).put(page.data());
        }
        at += flush(file, at, buffer, crc);
        file.write(at, buffer.putInt((int) crc.getValue()).flip());
        file.sync();
    }

    private static int flush(DataFile file, long at, ByteBuffer buffer, CRC32C crc) throws IOException {
        int length = buffer.flip().limit();
        crc.update(buffer.duplicate());
        file.write(at, buffer);
        buffer.clear();
        return length;
    }

    /** Shortens a cleared journal that is much longer than commits of this many pages need. */
    static void shorten(DataFile file, long pages) throws IOException {
        long length = 2 * pages * ENTRY_BYTES;
        if (file.size() > length + DataFile.MOST_UNSYNCED_BYTES) {
            file.truncate(length);
        }
    }

    /** Marks the journal as applied. No sync is needed: replaying the journal after a crash is harmless. */
    static void clear(DataFile file) throws IOException {
        file.write(0, ByteBuffer.allocate(Integer.BYTES));
    }
}
