package io.raftkit.storage.mapdb.pages;

import java.io.File;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;

/** Presents pages as a MapDB {@link Volume}. {@link PageStore} commits them, so {@link #sync} does nothing. */
public final class PagedVolume extends Volume {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int SHIFT = Integer.numberOfTrailingZeros(PageStore.PAGE_BYTES);
    private static final int MASK = PageStore.PAGE_BYTES - 1;

    private final PageSource pages;
    private final boolean isReadOnly;

    public PagedVolume(PageSource pages) {
        this.pages = pages;
        this.isReadOnly = pages instanceof FrozenPages;
    }

    private static boolean isWithinPage(long offset, int length) {
        return (offset & MASK) <= PageStore.PAGE_BYTES - length;
    }

    @Override
    public long getLong(long offset) {
        return isWithinPage(offset, Long.BYTES)
                ? (long) LONG.get(pages.read(offset >>> SHIFT), (int) (offset & MASK))
                : ByteBuffer.wrap(get(offset, Long.BYTES)).getLong();
    }

    @Override
    public int getInt(long offset) {
        return isWithinPage(offset, Integer.BYTES)
                ? (int) INT.get(pages.read(offset >>> SHIFT), (int) (offset & MASK))
                : ByteBuffer.wrap(get(offset, Integer.BYTES)).getInt();
    }

    @Override
    public byte getByte(long offset) {
        return pages.read(offset >>> SHIFT)[(int) (offset & MASK)];
    }

    @Override
    public void getData(long offset, byte[] target, int from, int size) {
        for (int done = 0; done < size; ) {
            int at = (int) ((offset + done) & MASK);
            int length = Math.min(size - done, PageStore.PAGE_BYTES - at);
            System.arraycopy(pages.read((offset + done) >>> SHIFT), at, target, from + done, length);
            done += length;
        }
    }

    private byte[] get(long offset, int size) {
        byte[] data = new byte[size];
        getData(offset, data, 0, size);
        return data;
    }

    @Override
    public DataInput2 getDataInput(long offset, int size) {
        return new DataInput2.ByteArray(get(offset, size));
    }

    /**
     * {@inheritDoc}
     *
     * <p>MapDB rewrites a record's position whenever the record changes. Writing an unchanged value is skipped, so that
     * the next commit need not write the page.
     */
    @Override
    public void putLong(long offset, long value) {
        if (getLong(offset) == value) {
            return;
        }
        if (isWithinPage(offset, Long.BYTES)) {
            LONG.set(pages.write(offset >>> SHIFT), (int) (offset & MASK), value);
        } else {
            putData(offset, ByteBuffer.allocate(Long.BYTES).putLong(0, value));
        }
    }

    @Override
    public void putInt(long offset, int value) {
        if (isWithinPage(offset, Integer.BYTES)) {
            INT.set(pages.write(offset >>> SHIFT), (int) (offset & MASK), value);
        } else {
            putData(offset, ByteBuffer.allocate(Integer.BYTES).putInt(0, value));
        }
    }

    @Override
    public void putByte(long offset, byte value) {
        pages.write(offset >>> SHIFT)[(int) (offset & MASK)] = value;
    }

    @Override
    public void putData(long offset, byte[] source, int from, int size) {
        putData(offset, ByteBuffer.wrap(source, from, size));
    }

    @Override
    public void putData(long offset, ByteBuffer source) {
        for (long to = offset; source.hasRemaining(); ) {
            int at = (int) (to & MASK);
            int length = Math.min(source.remaining(), PageStore.PAGE_BYTES - at);
            source.get(pages.write(to >>> SHIFT), at, length);
            to += length;
        }
    }

    @Override
    public void clear(long from, long to) {
        putData(from, new byte[(int) (to - from)], 0, (int) (to - from));
    }

    /** Does nothing: pages need no allocation. */
    @Override
    public void ensureAvailable(long offset) {}

    /** Always throws. The only caller is {@code StoreDirect.compact()}, which is not crash safe. */
    @Override
    public void truncate(long size) {
        throw new UnsupportedOperationException("this store cannot be compacted");
    }

    /** Does nothing: pages become durable when the {@link PageStore} commits them. */
    @Override
    public void sync() {}

    @Override
    public void close() {
        closed.set(true);
    }

    /** Returns a constant instead of the real length: MapDB calls this only to learn whether the volume is empty. */
    @Override
    public long length() {
        return Long.MAX_VALUE;
    }

    @Override
    public int sliceSize() {
        return -1;
    }

    @Override
    public boolean isSliced() {
        return false;
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public @Nullable File getFile() {
        return null;
    }

    /** False: the store locks the directory. */
    @Override
    public boolean getFileLocked() {
        return false;
    }
}
