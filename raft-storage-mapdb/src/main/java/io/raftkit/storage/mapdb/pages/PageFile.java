package io.raftkit.storage.mapdb.pages;

import io.raftkit.damage.StateDamage;
import io.raftkit.error.StorageException;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The last commit: pages in one file, and their checksums in another, which are also kept on the heap (4 bytes a page).
 * A page with the checksum 0 was never written, and is zero.
 *
 * <pre>
 *   checksums   header │ checksums of pages 0 to 1022, checksum of this block │ 1023 to 2045, ... │
 *   header      magic, number of blocks, 1 while pages are being replaced
 * </pre>
 */
final class PageFile implements Closeable {
    static final int PAGE_BYTES = 4096;
    private static final String PAGES = "pages";
    private static final String CHECKSUMS = "checksums";

    /** The names of both files. The checksum file is listed first: without it, the page file counts as empty. */
    static final List<String> NAMES = List.of(CHECKSUMS, PAGES);

    private static final int PER_BLOCK = PAGE_BYTES / Integer.BYTES - 1;
    private static final int BLOCK_CHECKSUM_AT = PAGE_BYTES - Integer.BYTES;
    private static final long MAGIC = 0x524b_5041_4745_5331L; // RKPAGES1
    private static final int BLOCK_COUNT_AT = 8;
    private static final int REPLACING_AT = 12;

    private final DataFile pages;
    private final DataFile checksums;
    private final StateDamage reports;

    /** The page checksums, in blocks. The array is copied when it grows, because other threads read it. */
    private volatile int[][] blocks = {};

    private int blocksOnDisk;
    private volatile @Nullable StorageException damage;

    PageFile(Path directory, StateDamage reports) throws IOException {
        this.reports = reports;
        checksums = new DataFile(directory.resolve(CHECKSUMS));
        try {
            pages = new DataFile(directory.resolve(PAGES));
        } catch (IOException | RuntimeException e) {
            checksums.close();
            throw e;
        }
    }

    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(CHECKSUMS));
        Files.deleteIfExists(directory.resolve(PAGES));
    }

    /**
     * Reads the checksums.
     *
     * @param last the last commit, which a crash may have left half written in these files; null if the journal holds
     *     none
     */
    void load(@Nullable Journal last) throws IOException {
        int count = last == null ? blockCount() : last.blocksAfter();
        BitSet rewritten = new BitSet();
        if (last != null) {
            rewritten.set(last.blocksBefore(), count);
            last.pages().forEach(page -> rewritten.set((int) (page.number / PER_BLOCK)));
        }
        int[][] read = new int[count][PER_BLOCK];
        for (int index = 0; index < count; index++) {
            ByteBuffer block = block(index + 1);
            if (!isIntact(index + 1, block) && !rewritten.get(index)) {
                long first = (long) index * PER_BLOCK;
                throw damaged(
                        checksums, index + 1, "the checksums of pages " + first + " to " + (first + PER_BLOCK - 1));
            }
            block.asIntBuffer().get(read[index]);
        }
        blocks = read;
        blocksOnDisk = last == null ? count : last.blocksBefore();
    }

    /** Reads the number of checksum blocks from the header; 0 if there was no commit yet. */
    private int blockCount() throws IOException {
        ByteBuffer header = block(0);
        if (isHeader(header)) {
            return header.getInt(BLOCK_COUNT_AT);
        }
        ByteBuffer zeros = ByteBuffer.allocate(PAGE_BYTES);
        boolean hasLostCommit = pages.size() > 0 && reports.lastCommit().isPresent();
        if (header.equals(zeros) && block(1).equals(zeros) && !hasLostCommit) {
            return 0;
        }
        throw damaged(checksums, 0, "the header");
    }

    private static boolean isHeader(ByteBuffer block) {
        return block.getLong(0) == MAGIC && isIntact(0, block);
    }

    /** Whether a crash has interrupted the replacing of pages, so that they may belong to two commits. */
    boolean isHalfReplaced() throws IOException {
        ByteBuffer header = block(0);
        return isHeader(header) && header.getInt(REPLACING_AT) != 0;
    }

    /** Reads a block of the checksum file, where block 0 is the header. Bytes beyond the file's end are zero. */
    private ByteBuffer block(int index) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(PAGE_BYTES);
        long left = checksums.size() - (long) index * PAGE_BYTES;
        if (left > 0) {
            block.limit((int) Math.min(left, PAGE_BYTES));
            checksums.read((long) index * PAGE_BYTES, block);
        }
        return block.clear();
    }

    private static boolean isIntact(int index, ByteBuffer block) {
        return block.getInt(BLOCK_CHECKSUM_AT) == checksum(index, block, BLOCK_CHECKSUM_AT);
    }

    private StorageException damaged(DataFile file, long index, String what) {
        return reports.found(file.damaged(what, index * PAGE_BYTES, PAGE_BYTES));
    }

    /** Whether a page matches its checksum. Reports nothing, because a commit may be replacing both. */
    boolean seemsIntact(long number, ByteBuffer buffer) {
        int checksum = checksumOf(number);
        try {
            pages.read(number * PAGE_BYTES, buffer.clear());
        } catch (IOException e) {
            return false;
        }
        return checksum(number, buffer, PAGE_BYTES) == checksum;
    }

    /** Like {@link #seemsIntact}, for a block of the checksums on disk; 0 is their header. */
    boolean blockSeemsIntact(int index) {
        try {
            return isIntact(index, block(index));
        } catch (IOException e) {
            return false;
        }
    }

    /** Throws if a block of the checksums is damaged. Must not be called during a commit. */
    void verifyBlock(int index) throws IOException {
        if (!isIntact(index, block(index))) {
            throw damaged(checksums, index, "block " + index + " of the checksums");
        }
    }

    /** The checksum of a page or block. It covers {@code number}, so that data in the wrong place counts as damaged. */
    private static int checksum(long number, ByteBuffer data, int length) {
        CRC32C crc = new CRC32C();
        crc.update(data.duplicate().clear().limit(length));
        int checksum = (int) crc.getValue() ^ Long.hashCode(number * 0x9E37_79B9_7F4A_7C15L);
        return checksum == 0 ? 1 : checksum;
    }

    /** The checksum of a page; 0 if it was never written. */
    int checksumOf(long number) {
        int[][] known = blocks;
        int block = (int) (number / PER_BLOCK);
        return block < known.length ? known[block][(int) (number % PER_BLOCK)] : 0;
    }

    /** An exclusive upper bound for the numbers of all pages that were ever written. */
    long end() {
        return (long) blocks.length * PER_BLOCK;
    }

    /**
     * Reads a page.
     *
     * @throws StorageException if it is damaged
     */
    byte[] read(long number) throws IOException {
        byte[] data = new byte[PAGE_BYTES];
        int checksum = checksumOf(number);
        if (checksum != 0) {
            readRaw(number, data);
            verify(number, data, checksum);
        }
        return data;
    }

    /** Like {@link #read}, but remembers damage: later snapshots would fail too, and no follower could catch up. */
    byte[] readForSnapshot(long number) throws IOException {
        try {
            return read(number);
        } catch (StorageException e) {
            damage = reports.isWatched() ? null : e; // a monitoring node repairs the state and keeps serving
            throw e;
        }
    }

    /** The damage that {@link #readForSnapshot} has found; null if there is none. */
    @Nullable
    StorageException damage() {
        return damage;
    }

    /** Reads a page that was written, without verifying it. */
    void readRaw(long number, byte[] target) throws IOException {
        try {
            pages.read(number * PAGE_BYTES, ByteBuffer.wrap(target));
        } catch (EOFException e) {
            throw damaged(pages, number, "page " + number + " is missing");
        }
    }

    void verify(long number, byte[] data, int checksum) {
        if (checksum(number, ByteBuffer.wrap(data), PAGE_BYTES) != checksum) {
            throw damaged(pages, number, "page " + number);
        }
    }

    /**
     * Allocates disk space for a commit by writing its new pages. They still read as zero until {@link #write} sets
     * their checksums. On most file systems, the rest of the commit then needs no more space.
     */
    void reserve(Collection<Page> changed) throws IOException {
        for (Page page : changed) {
            if (checksumOf(page.number) == 0) {
                pages.write(page.number * PAGE_BYTES, ByteBuffer.wrap(page.data()));
            }
        }
        long end = (1L + blocksWith(changed)) * PAGE_BYTES;
        for (long at = checksums.size(); at < end; at = checksums.size()) {
            checksums.write(at, ByteBuffer.allocate((int) Math.min(end - at, PAGE_BYTES)));
        }
    }

    /** The total number of checksum blocks on disk, as of the last sync. */
    int blocksOnDisk() {
        return blocksOnDisk;
    }

    int blocksWith(Collection<Page> changed) {
        long end = changed.stream().mapToLong(page -> page.number).max().orElse(0) + 1;
        return (int) Math.max(blocks.length, (end + PER_BLOCK - 1) / PER_BLOCK);
    }

    /** Replaces the old pages after {@link #reserve}, durably. Until that is done, {@link #isHalfReplaced} is true. */
    void replace(Collection<Page> changed) throws IOException {
        writeHeader(true);
        write(changed);
        sync(changed);
        writeHeader(false);
    }

    private void writeHeader(boolean isReplacing) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(PAGE_BYTES)
                .putLong(0, MAGIC)
                .putInt(BLOCK_COUNT_AT, blocksOnDisk)
                .putInt(REPLACING_AT, isReplacing ? 1 : 0);
        writeBlock(0, header);
        checksums.sync();
    }

    /** Writes pages over the old ones after {@link #reserve}. They need not be durable yet. */
    void write(Collection<Page> changed) throws IOException {
        int count = blocksWith(changed);
        int[][] grown = Arrays.copyOf(blocks, count);
        for (int index = blocks.length; index < count; index++) {
            grown[index] = new int[PER_BLOCK];
        }
        blocks = grown;
        for (Page page : changed) {
            ByteBuffer data = ByteBuffer.wrap(page.data());
            if (checksumOf(page.number) != 0) {
                pages.write(page.number * PAGE_BYTES, data);
            }
            grown[(int) (page.number / PER_BLOCK)][(int) (page.number % PER_BLOCK)] =
                    checksum(page.number, data, PAGE_BYTES);
        }
    }

    /**
     * Treats the pages from this one on as never written. The last commit must not use them. Their checksums may stay
     * on disk, so this must be repeated after each {@link #load}.
     */
    void forgetFrom(long end) {
        int[][] known = blocks;
        for (long block = end / PER_BLOCK; block < known.length; block++) {
            Arrays.fill(known[(int) block], (int) Math.max(0, end - block * PER_BLOCK), PER_BLOCK, 0);
        }
    }

    /** Truncates the page file to {@code end} pages, after {@link #forgetFrom}. */
    void truncate(long end) throws IOException {
        pages.truncate(end * PAGE_BYTES);
    }

    /** Makes the written pages durable, without their checksums. */
    void syncPages() throws IOException {
        pages.sync();
    }

    /** Writes the checksums of {@code changed} pages, and makes all that was written durable. */
    private void sync(Collection<Page> changed) throws IOException {
        BitSet touched = new BitSet();
        touched.set(blocksOnDisk, blocks.length);
        changed.forEach(page -> touched.set((int) (page.number / PER_BLOCK)));
        for (int index = touched.nextSetBit(0); index >= 0; index = touched.nextSetBit(index + 1)) {
            ByteBuffer block = ByteBuffer.allocate(PAGE_BYTES);
            block.asIntBuffer().put(blocks[index]);
            writeBlock(index + 1, block);
        }
        pages.sync();
        checksums.sync();
        blocksOnDisk = blocks.length;
    }

    private void writeBlock(int index, ByteBuffer block) throws IOException {
        block.putInt(BLOCK_CHECKSUM_AT, checksum(index, block, BLOCK_CHECKSUM_AT));
        checksums.write((long) index * PAGE_BYTES, block.clear());
    }

    @Override
    public void close() throws IOException {
        try (checksums) {
            pages.close();
        }
    }
}
