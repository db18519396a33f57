package io.raftkit.storage.mapdb.files;

import io.raftkit.libraries.DirectMemory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes with direct I/O ({@code O_DIRECT}). The page cache would only copy a log that is rarely read, and take memory
 * from other files.
 *
 * <p>Direct I/O writes whole blocks of the file system. If a write begins or ends within a block, the rest of the block
 * is filled with its current content: the last block written is kept in memory, and blocks not written to yet are zero.
 * The final block of the file is kept too: it holds the {@code DurableMark} and the {@code Seal}, which are written
 * between the appends.
 *
 * <pre>
 *   blocks    |---------------|---------------|---------------|
 *   written    1111111111111112222222
 *   to write                         33333333333
 *   on disk                   2222222333333333330000
 * </pre>
 *
 * <p>This overwrites durable bytes with the same content. If a crash interrupts the write, they are intact whichever
 * sectors of the block were written. Not thread-safe.
 */
public final class DirectWriter implements Closeable {
    /** The size of the largest direct buffer that a log cannot do without. */
    public static final int LARGEST_STAGE = DirectMemory.isLow() ? 1 << 18 : 1 << 20;

    public static final int LARGEST_BLOCK = 1 << 14;

    private static final @Nullable OpenOption DIRECT = directOption();
    private static final int SMALLEST_STAGE = DirectMemory.isLow() ? LARGEST_STAGE : 1 << 16;
    private static final long NOTHING = -1;

    /**
     * The staging buffer belongs to the thread, so that a log needs no more direct memory for a further segment. It
     * holds no data between two writes.
     */
    private static final ThreadLocal<@Nullable ByteBuffer> STAGE = new ThreadLocal<>();

    /** Reads the file. */
    @FunctionalInterface
    public interface Source {
        /** Fills {@code target} from {@code offset} on, as far as the file goes. */
        void read(long offset, ByteBuffer target);
    }

    private final FileChannel channel;
    private final int blockBytes;
    private final Source source;
    private final ByteBuffer lastBlock;
    private long lastBlockAt = NOTHING;
    private final long finalBlockAt;
    /** The cached content of the file's final block; null if it is not cached. */
    private @Nullable ByteBuffer finalBlock;

    /**
     * From this offset up to the final block, the file is treated as zero; {@code Long.MAX_VALUE} if that is not known.
     */
    private long zeroFrom = Long.MAX_VALUE;

    private DirectWriter(FileChannel channel, int blockBytes, long size, Source source) {
        this.finalBlockAt = size - blockBytes;
        this.channel = channel;
        this.blockBytes = blockBytes;
        this.source = source;
        this.lastBlock = ByteBuffer.allocate(blockBytes);
    }

    /**
     * Opens a writer for a file of {@code size} bytes. Returns null if direct I/O is not possible: on other systems
     * than Linux, if the file system does not support it, or if the file does not consist of whole blocks.
     */
    public static @Nullable DirectWriter open(Path path, long size, Source source) {
        if (DIRECT == null) {
            return null;
        }
        try {
            long block = Files.getFileStore(path).getBlockSize();
            boolean isUsable = Long.bitCount(block) == 1 && block <= LARGEST_BLOCK && size > 0 && size % block == 0;
            return isUsable
                    ? new DirectWriter(
                            FileChannel.open(path, StandardOpenOption.WRITE, DIRECT), (int) block, size, source)
                    : null;
        } catch (IOException | UnsupportedOperationException e) {
            return null; // the file system does not support it
        }
    }

    /**
     * Returns the open option for direct I/O. Null on systems other than Linux, where it behaves differently, and on
     * JDKs that lack this non-standard option.
     */
    @SuppressWarnings("unchecked")
    private static @Nullable OpenOption directOption() {
        if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux")) {
            return null;
        }
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) Enum.valueOf(options.asSubclass(Enum.class), "DIRECT");
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Lets writes pad with zeros from {@code offset} up to the final block, instead of reading the file. */
    public void assumeZeroFrom(long offset) {
        zeroFrom = offset;
    }

    /** Writes the remaining {@code bytes} at {@code offset}. */
    public void write(long offset, ByteBuffer bytes) throws IOException {
        if (isWholeBlocks(offset, bytes)) {
            int count = bytes.remaining();
            writeFully(offset, bytes);
            wrote(offset, count);
            return;
        }
        if (bytes.remaining() > SMALLEST_STAGE && isAlignedLike(offset, bytes)) {
            writeInPlace(offset, bytes);
            return;
        }
        long at = offset;
        // Once for all pieces: a failed attempt to enlarge it takes half a second.
        ByteBuffer stage = stage((int) (at & (blockBytes - 1)) + bytes.remaining());
        while (bytes.hasRemaining()) {
            at += writePiece(at, bytes, stage);
        }
    }

    /** Whether the bytes can be written without a copy. */
    private boolean isWholeBlocks(long offset, ByteBuffer bytes) {
        return ((offset | bytes.remaining()) & (blockBytes - 1)) == 0 && isAlignedLike(offset, bytes);
    }

    private boolean isAlignedLike(long offset, ByteBuffer bytes) {
        return bytes.isDirect() && bytes.alignmentOffset(bytes.position(), blockBytes) == offset % blockBytes;
    }

    /** Copies only the first and the last block to the staging buffer, and writes all three parts with one call. */
    private void writeInPlace(long offset, ByteBuffer bytes) throws IOException {
        int lead = (int) (offset & (blockBytes - 1));
        int head = blockBytes - lead;
        int middle = (bytes.remaining() - head - 1) & -blockBytes;
        int tail = bytes.remaining() - head - middle;
        long begin = offset - lead;
        ByteBuffer stage = stage(2 * blockBytes).clear();
        load(begin, stage, 0);
        load(begin + blockBytes + middle, stage, blockBytes);
        stage.put(lead, bytes, bytes.position(), head).put(blockBytes, bytes, bytes.limit() - tail, tail);
        ByteBuffer last = stage.slice(blockBytes, blockBytes);
        ByteBuffer[] parts = {stage.slice(0, blockBytes), bytes.slice(bytes.position() + head, middle), last};
        channel.position(begin);
        while (last.hasRemaining()) {
            channel.write(parts);
        }
        wrote(begin, lead + bytes.remaining());
        remember(begin + middle, stage, 2 * blockBytes);
        bytes.position(bytes.limit());
    }

    /**
     * Discards the cached blocks that a write has overwritten, and moves {@link #zeroFrom} past the write unless it
     * began at the final block.
     */
    private void wrote(long offset, int count) {
        if (lastBlockAt >= offset && lastBlockAt < offset + count) {
            lastBlockAt = NOTHING;
        }
        if (offset + count > finalBlockAt) {
            finalBlock = null;
        }
        if (offset != finalBlockAt) {
            zeroFrom = Math.max(zeroFrom, offset + count);
        }
    }

    private int writePiece(long offset, ByteBuffer bytes, ByteBuffer stage) throws IOException {
        int lead = (int) (offset & (blockBytes - 1));
        long begin = offset - lead;
        int count = Math.min(bytes.remaining(), stage.capacity() - lead);
        int end = lead + count;
        int padded = (end + blockBytes - 1) & -blockBytes;
        stage.clear();
        if (lead > 0) {
            load(begin, stage, 0);
        }
        if (padded > end && (lead == 0 || padded > blockBytes)) {
            load(begin + padded - blockBytes, stage, padded - blockBytes);
        }
        stage.put(lead, bytes, bytes.position(), count);
        bytes.position(bytes.position() + count);
        writeFully(begin, stage.position(0).limit(padded));
        wrote(begin, end);
        remember(begin, stage, padded);
        return count;
    }

    /** Copies the block at {@code offset} of the file to the staging buffer. */
    private void load(long offset, ByteBuffer stage, int at) {
        if (offset == lastBlockAt) {
            stage.put(at, lastBlock, 0, blockBytes);
            return;
        }
        if (offset == finalBlockAt && finalBlock != null) {
            stage.put(at, finalBlock, 0, blockBytes);
            return;
        }
        for (int i = at; i < at + blockBytes; i += Long.BYTES) {
            stage.putLong(i, 0);
        }
        if (offset < zeroFrom || offset == finalBlockAt) {
            source.read(offset, stage.slice(at, blockBytes));
        }
    }

    private void remember(long begin, ByteBuffer stage, int padded) {
        long at = begin + padded - blockBytes;
        if (at == finalBlockAt) {
            finalBlock = ByteBuffer.allocate(blockBytes).put(0, stage, padded - blockBytes, blockBytes);
        } else {
            lastBlockAt = at;
            lastBlock.put(0, stage, padded - blockBytes, blockBytes);
        }
    }

    private void writeFully(long offset, ByteBuffer bytes) throws IOException {
        long at = offset;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    /** This thread's staging buffer, enlarged for {@code bytes} as far as possible. */
    private static ByteBuffer stage(int bytes) {
        ByteBuffer stage = STAGE.get();
        if (stage == null) {
            stage = allocate(SMALLEST_STAGE);
            STAGE.set(stage);
        }
        int wanted = Math.min(LARGEST_STAGE, Integer.highestOneBit(Math.max(1, bytes - 1)) << 1);
        if (wanted > stage.capacity()) {
            try {
                stage = allocate(wanted);
                STAGE.set(stage);
            } catch (OutOfMemoryError exhausted) {
                // The write takes more pieces.
            }
        }
        return stage;
    }

    /** A buffer that is aligned for direct I/O; {@code bytes} is a power of two, and at least a block. */
    public static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + LARGEST_BLOCK)
                .alignedSlice(LARGEST_BLOCK)
                .slice(0, bytes);
    }
}
