package io.raftkit.storage.mapdb.records;

import io.raftkit.error.StorageException;
import io.raftkit.storage.mapdb.pages.FrozenPages;
import io.raftkit.storage.mapdb.pages.PageSource;
import io.raftkit.storage.mapdb.pages.PageStore;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Records that take space only while they exist. Each is cut into fragments, which are the values of a {@link CellTree}
 * under the key (id, number of the fragment); only the last is not full. An id is never used again, and a null record
 * is not stored. Page 0 is the header.
 *
 * <p>{@link DirectRecords} are migrated in place, while they are read and changed:
 *
 * <pre>
 *   header │ old records          │ tree              1. records move to the tree, in the order of their ids
 *   header │ tree │ gap           │ tree              2. the last pages move to the gap
 *   header │ tree        │
 * </pre>
 */
public final class PackedRecords implements Records {
    private static final long MAGIC = 0x524b_5245_4353_3032L; // RKRECS02
    private static final int HEADER_BYTES = 48;
    private static final int FRAGMENT_BYTES = Cells.MAX_VALUE_BYTES;
    private static final int FRAGMENT_BITS = 20;
    private static final int MAX_RECORD_BYTES = 1_000_000_000;
    private static final long MAX_ID = -1L >>> FRAGMENT_BITS;

    /** How many ids {@link #allocateAdjacent} reserves at a time. Those left at a restart are never used. */
    private static final int RESERVED_IDS = 4096;

    private final PageSource pages;
    private final CellTree tree;
    private long nextId;
    private long nextReservedId;
    private int reservedIds;

    /** The last id migrated to the tree. Records with higher ids, up to {@link #lastOldId}, may be in {@link #old}. */
    private long migratedId;

    private final long lastOldId;
    private final @Nullable UnmigratedRecords old;

    private PackedRecords(PageSource pages, CellTree tree, long nextId, long migratedId, long lastOldId) {
        this.pages = pages;
        this.tree = tree;
        this.nextId = nextId;
        this.migratedId = migratedId;
        this.lastOldId = lastOldId;
        this.old = migratedId < lastOldId ? new UnmigratedRecords(pages) : null;
    }

    /** Creates an empty record store on unused pages. */
    public static PackedRecords create(PageSource pages) {
        return new PackedRecords(pages, new CellTree(pages, 1), 1, 0, 0);
    }

    /** Takes over the {@link DirectRecords} on these pages. */
    public static PackedRecords beginMigration(PageSource pages) {
        long lastId = UnmigratedRecords.lastId(pages);
        return new PackedRecords(pages, new CellTree(pages, UnmigratedRecords.end(pages)), lastId + 1, 0, lastId);
    }

    public static boolean areOn(PageSource pages) {
        return ByteBuffer.wrap(pages.read(0)).getLong() == MAGIC;
    }

    public static PackedRecords open(PageSource pages) {
        ByteBuffer header = ByteBuffer.wrap(pages.read(0)).position(Long.BYTES);
        return new PackedRecords(
                pages, new CellTree(pages, header), header.getLong(), header.getLong(), header.getLong());
    }

    /** Writes the header to page 0. Must be called before each commit. */
    public void save() {
        ByteBuffer header = ByteBuffer.wrap(pages.write(0)).putLong(MAGIC);
        tree.save(header);
        header.putLong(nextId).putLong(migratedId).putLong(lastOldId);
    }

    /** The first page number after the pages in use. */
    public long end() {
        return tree.end();
    }

    private static long key(long id, int fragment) {
        return (id << FRAGMENT_BITS | fragment) + Long.MIN_VALUE;
    }

    @Override
    public long allocate() {
        return allocate(1);
    }

    private long allocate(int count) {
        if (nextId + count - 1 > MAX_ID) {
            throw new StorageException(
                    "the state has used all " + MAX_ID + " record ids and cannot store another record");
        }
        nextId += count;
        return nextId - count;
    }

    /** A new id, usually next to that of the previous call. Records with neighbouring ids share a page. */
    public long allocateAdjacent() {
        if (reservedIds == 0) {
            nextReservedId = allocate(RESERVED_IDS);
            reservedIds = RESERVED_IDS;
        }
        reservedIds--;
        return nextReservedId++;
    }

    @Override
    public byte @Nullable [] get(long id) {
        ByteBuffer fragment = tree.get(key(id, 0));
        if (fragment == null) {
            return old != null && mayBeOld(id) ? old.get(id) : null;
        }
        List<ByteBuffer> full = new ArrayList<>();
        while (fragment.remaining() == FRAGMENT_BYTES) {
            full.add(fragment);
            fragment = tree.get(key(id, full.size()));
            if (fragment == null) {
                throw new StorageException("the state is damaged: record " + id + " lacks its last fragment");
            }
        }
        ByteBuffer record = ByteBuffer.allocate(full.size() * FRAGMENT_BYTES + fragment.remaining());
        full.forEach(record::put);
        return record.put(fragment).array();
    }

    private boolean mayBeOld(long id) {
        return id > migratedId && id <= lastOldId;
    }

    @Override
    public void put(long id, byte @Nullable [] record) {
        store(id, record, id == nextId - 1);
        if (old != null && mayBeOld(id)) {
            old.forget(id);
        }
    }

    private void store(long id, byte @Nullable [] record, boolean isAscending) {
        if (record != null && record.length > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException("a value has " + record.length + " bytes, but the limit is 1 GB");
        }
        int fragment = 0;
        boolean mayHaveMore = true;
        for (int from = 0; record != null && from <= record.length; from += FRAGMENT_BYTES) {
            ByteBuffer value = ByteBuffer.wrap(record, from, Math.min(record.length - from, FRAGMENT_BYTES));
            mayHaveMore = tree.set(key(id, fragment++), value, isAscending);
        }
        while (mayHaveMore) {
            mayHaveMore = tree.set(key(id, fragment++), null, false);
        }
    }

    @Override
    public void delete(long id) {
        put(id, null);
    }

    /** Whether {@link #migrate} has work left. */
    public boolean isMigrating() {
        return tree.hasGap();
    }

    /**
     * Does about {@code bytes} of migration work: moves {@link DirectRecords} into the tree, and after the last of
     * them, moves tree pages into the space that they occupied.
     */
    public void migrate(long bytes) {
        long left = bytes;
        while (old != null && migratedId < lastOldId && left > 0) {
            byte[] record = old.get(++migratedId);
            left -= Long.BYTES;
            if (record != null) {
                store(migratedId, record, true);
                left -= record.length;
            }
        }
        if (migratedId == lastOldId) {
            tree.closeGap(left / PageStore.PAGE_BYTES);
        }
    }

    /**
     * Writes the header and the cells of each page. Must not be called while {@link #isMigrating}. Unlike
     * {@link #writeTo}, this reads the file from front to back.
     */
    public static void writePages(FrozenPages source, DataOutputStream target) throws IOException {
        long end = open(source).end();
        target.write(source.read(0), 0, HEADER_BYTES);
        for (long number = 1; number < end; number++) {
            source.releaseBefore(number);
            Cells.write(source.read(number), target);
        }
    }

    /** Stores the result of {@link #writePages} on pages that are not used yet. */
    public static void readPages(DataInputStream source, PageSource target) throws IOException {
        source.readFully(target.write(0), 0, HEADER_BYTES);
        long end = open(target).end();
        for (long number = 1; number < end; number++) {
            Cells.read(source, target.write(number));
        }
    }

    /** Writes the next id, then the id, length and bytes of each record that is no {@link Garbage}, then 0. */
    public void writeTo(DataOutputStream target) throws IOException {
        LongPredicate isGarbage = new Garbage(this).members();
        target.writeLong(nextId);
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        tree.forEach((key, fragment) -> {
            long id = (key - Long.MIN_VALUE) >>> FRAGMENT_BITS;
            if (isGarbage.test(id)) {
                return;
            }
            record.writeBytes(fragment);
            if (fragment.length < FRAGMENT_BYTES) {
                target.writeLong(id);
                target.writeInt(record.size());
                record.writeTo(target);
                record.reset();
            }
        });
        for (long id = migratedId + 1; old != null && id <= lastOldId; id++) {
            byte[] bytes = old.get(id);
            if (bytes != null && !isGarbage.test(id)) {
                target.writeLong(id);
                target.writeInt(bytes.length);
                target.write(bytes);
            }
        }
        target.writeLong(0);
    }

    /** Stores the records of {@link #writeTo} on pages that are not used yet. */
    public static void read(DataInputStream source, PageSource pages) throws IOException {
        PackedRecords records = create(pages);
        records.nextId = source.readLong();
        for (long id = source.readLong(); id != 0; id = source.readLong()) {
            int length = source.readInt();
            if (id < 0 || id > MAX_ID || length < 0 || length > MAX_RECORD_BYTES) {
                throw new IOException("the snapshot is damaged: record " + id + " has the length " + length);
            }
            byte[] record = new byte[length];
            source.readFully(record);
            records.store(id, record, true);
        }
        records.save();
    }
}
