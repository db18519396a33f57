package io.raftkit.storage.mapdb.pages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A version of a page. Its content is on the heap, or waits in a file until it is committed. */
final class Page {
    final long number;

    /** The index in the cache's list of evictable pages; -1 if the page is pinned. */
    int slot = -1;

    /** The number of the commit that will contain the last change to this page; 0 if the page is clean. */
    long commit;

    /** Whether the page is dirty: changed, and not yet written to the {@link PageFile}. */
    boolean isChanged;

    /** Whether it was used since the cache last looked for a page to drop. */
    boolean isUsed = true;

    /** Null while the content is only in {@link #file}. */
    private byte @Nullable [] data;

    private @Nullable DataFile file;
    private long position;
    private int checksum;

    Page(long number, byte[] data) {
        this.number = number;
        this.data = data;
    }

    boolean isOnHeap() {
        return data != null;
    }

    /** The content. If it is not on the heap, this is a copy. */
    byte[] data() throws IOException {
        byte[] content = data;
        if (content == null) {
            DataFile source = Objects.requireNonNull(file);
            content = new byte[PageFile.PAGE_BYTES];
            source.read(position, ByteBuffer.wrap(content));
            if (checksum(content) != checksum) {
                throw source.damaged("page " + number, position, content.length);
            }
        }
        return content;
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    /** The offset at which this page was last unloaded to the file {@code other}; -1 if it was not unloaded there. */
    @SuppressWarnings("ReferenceEquality")
    long positionIn(DataFile other) {
        return file == other ? position : -1;
    }

    /** Drops the content from the heap, because a file has it. */
    void unload(DataFile holder, long at) {
        checksum = checksum(Objects.requireNonNull(data));
        file = holder;
        position = at;
        data = null;
    }

    /** Brings the content back to the heap. */
    void load() throws IOException {
        data = data();
    }
}
