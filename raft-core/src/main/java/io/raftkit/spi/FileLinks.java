package io.raftkit.spi;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Support for snapshot stores that keep the files of {@link StateFiles} as hard links. This is optional: the state is
 * the same sequence of bytes with and without links.
 *
 * <p>In those bytes, files that may be linked follow an <em>index</em>, which lists them. An index is {@link
 * #INDEX_BYTES} long, and normally begins at a multiple of that length. So a store that receives a snapshot can
 * recognize the index, and write the listed files separately.
 *
 * <pre>
 *   magic (long)  count (int)  for each file: length (long), CRC32C (int)  zeros  CRC32C of all before (int)
 * </pre>
 */
public final class FileLinks {
    /** The size of an index block, and also the minimum size of a linked file. */
    public static final int INDEX_BYTES = 1 << 16;

    static final int FILES_PER_INDEX = 4096;

    private static final long MAGIC = 0xe3_5b_91_0c_7a_d2_46_f8L;
    private static final int CRC_AT = INDEX_BYTES - Integer.BYTES;

    private FileLinks() {}

    /** The length of a file in bytes, and the checksum of its content. */
    public record Content(long length, int crc32c) {}

    /** Implemented by the stream of {@link SnapshotStore.Writer#output} if it can link files. */
    public interface Output {
        /** The number of bytes so far, written or linked. */
        long position();

        /**
         * Appends an immutable file as a hard link, without reading it. The caller may delete {@code file} afterwards.
         *
         * @return false if the file cannot be linked; the caller then writes the file's bytes
         */
        boolean link(Path file, Content content) throws IOException;
    }

    /** Implemented by the stream of {@link SnapshotStore#open} if it can link files. */
    public interface Input {
        /**
         * Creates {@code target} as a verified, durable link to the stored file that holds the stream's next bytes, and
         * skips those bytes.
         *
         * @return false if the next bytes are not a stored file with this {@code content}, or linking is not possible;
         *     the caller then reads the bytes
         * @throws IOException if the file is corrupt
         */
        boolean link(Path target, Content content) throws IOException;
    }

    /**
     * The files that {@code block} lists, if its remaining bytes are an index block (see {@link FileLinks}); otherwise
     * none. Any state may contain bytes that look like an index, so use the result only to decide where to store the
     * next bytes.
     */
    public static List<Content> listedIn(ByteBuffer block) {
        ByteBuffer index = block.slice();
        if (index.remaining() != INDEX_BYTES || index.getLong() != MAGIC || index.getInt(CRC_AT) != checksum(index)) {
            return List.of();
        }
        List<Content> files = new ArrayList<>();
        for (int left = Math.min(index.getInt(), FILES_PER_INDEX); left > 0; left--) {
            files.add(new Content(index.getLong(), index.getInt()));
        }
        return files.stream().allMatch(file -> file.length() >= INDEX_BYTES) ? files : List.of();
    }

    static byte[] index(List<Content> files) {
        ByteBuffer index = ByteBuffer.allocate(INDEX_BYTES).putLong(MAGIC).putInt(files.size());
        files.forEach(file -> index.putLong(file.length()).putInt(file.crc32c()));
        return index.putInt(CRC_AT, checksum(index)).array();
    }

    private static int checksum(ByteBuffer index) {
        CRC32C crc = new CRC32C();
        crc.update(index.slice(0, CRC_AT));
        return (int) crc.getValue();
    }
}
