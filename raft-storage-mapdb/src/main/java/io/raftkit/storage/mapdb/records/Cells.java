package io.raftkit.storage.mapdb.records;

import static io.raftkit.storage.mapdb.pages.PageStore.PAGE_BYTES;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The layout of a page of a {@link CellTree}: keys in ascending order, each with a value. There are no gaps between the
 * values, and the end of each is counted from the end of the page.
 *
 * <pre>
 *   count, level │ key 0, end 0 │ key 1, end 1 │ ...  free  ... │ value 1 │ value 0
 * </pre>
 */
final class Cells {
    private static final int HEADER_BYTES = 2 * Short.BYTES;

    /** The size of a cell (a key and its value) without the value: the key and the value's end offset. */
    static final int ENTRY_BYTES = Long.BYTES + Short.BYTES;

    /** The space for cells in a page. */
    static final int CAPACITY = PAGE_BYTES - HEADER_BYTES;

    /** The size limit of a value, chosen so that four cells always fit into a page. */
    static final int MAX_VALUE_BYTES = CAPACITY / 4 - ENTRY_BYTES;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private Cells() {}

    private static int getShort(byte[] page, int at) {
        return (page[at] & 0xFF) << Byte.SIZE | (page[at + 1] & 0xFF);
    }

    private static void setShort(byte[] page, int at, int value) {
        page[at] = (byte) (value >>> Byte.SIZE);
        page[at + 1] = (byte) value;
    }

    static void clear(byte[] page, int level) {
        setShort(page, 0, 0);
        setShort(page, Short.BYTES, level);
    }

    static int count(byte[] page) {
        return getShort(page, 0);
    }

    /** The height of a page in the tree; 0 for a leaf. In an inner page, each value is the page number of a child. */
    static int level(byte[] page) {
        return getShort(page, Short.BYTES);
    }

    private static int entry(int index) {
        return HEADER_BYTES + index * ENTRY_BYTES;
    }

    private static int end(byte[] page, int index) {
        return index < 0 ? 0 : getShort(page, entry(index) + Long.BYTES);
    }

    static int usedBytes(byte[] page) {
        return count(page) * ENTRY_BYTES + end(page, count(page) - 1);
    }

    static long key(byte[] page, int index) {
        return (long) LONG.get(page, entry(index));
    }

    static void setKey(byte[] page, int index, long key) {
        LONG.set(page, entry(index), key);
    }

    static byte[] value(byte[] page, int index) {
        return Arrays.copyOfRange(page, PAGE_BYTES - end(page, index), PAGE_BYTES - end(page, index - 1));
    }

    /** The value without a copy. */
    static ByteBuffer view(byte[] page, int index) {
        return ByteBuffer.wrap(page, PAGE_BYTES - end(page, index), end(page, index) - end(page, index - 1));
    }

    static int child(byte[] page, int index) {
        return (int) INT.get(page, PAGE_BYTES - end(page, index));
    }

    static void setChild(byte[] page, int index, int child) {
        INT.set(page, PAGE_BYTES - end(page, index), child);
    }

    /** Encodes a child's page number as the value of a cell in an inner page. */
    static byte[] childValue(int child) {
        byte[] value = new byte[Integer.BYTES];
        INT.set(value, 0, child);
        return value;
    }

    /** The index of the last cell whose key is not higher than this one; -1 if there is none. */
    static int floor(byte[] page, long key) {
        int low = 0;
        int high = count(page) - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (key(page, middle) <= key) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Inserts a cell, which must fit. */
    static void insert(byte[] page, int index, long key, byte[] value) {
        int count = count(page);
        int before = end(page, index - 1);
        int all = end(page, count - 1);
        System.arraycopy(page, PAGE_BYTES - all, page, PAGE_BYTES - all - value.length, all - before);
        System.arraycopy(value, 0, page, PAGE_BYTES - before - value.length, value.length);
        System.arraycopy(page, entry(index), page, entry(index + 1), (count - index) * ENTRY_BYTES);
        setKey(page, index, key);
        setShort(page, entry(index) + Long.BYTES, before);
        setShort(page, 0, count + 1);
        shiftEnds(page, index, value.length);
    }

    static void remove(byte[] page, int index) {
        int count = count(page);
        int through = end(page, index);
        int length = through - end(page, index - 1);
        int all = end(page, count - 1);
        System.arraycopy(page, PAGE_BYTES - all, page, PAGE_BYTES - all + length, all - through);
        System.arraycopy(page, entry(index + 1), page, entry(index), (count - index - 1) * ENTRY_BYTES);
        setShort(page, 0, count - 1);
        shiftEnds(page, index, -length);
    }

    /** Writes a page to a stream. Omits its free space, which still contains bytes of removed cells. */
    static void write(byte[] page, DataOutput target) throws IOException {
        int values = end(page, count(page) - 1);
        target.write(page, 0, entry(count(page)));
        target.write(page, PAGE_BYTES - values, values);
    }

    static void read(DataInput source, byte[] page) throws IOException {
        source.readFully(page, 0, HEADER_BYTES);
        if (entry(count(page)) <= PAGE_BYTES) {
            source.readFully(page, HEADER_BYTES, count(page) * ENTRY_BYTES);
        }
        if (entry(count(page)) > PAGE_BYTES || usedBytes(page) > CAPACITY) {
            throw new IOException("the snapshot is damaged: the cells of a page do not fit into it");
        }
        int values = end(page, count(page) - 1);
        source.readFully(page, PAGE_BYTES - values, values);
    }

    private static void shiftEnds(byte[] page, int from, int distance) {
        for (int index = count(page) - 1; index >= from; index--) {
            setShort(page, entry(index) + Long.BYTES, end(page, index) + distance);
        }
    }
}
