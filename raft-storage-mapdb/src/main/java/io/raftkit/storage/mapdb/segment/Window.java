package io.raftkit.storage.mapdb.segment;

import io.raftkit.model.Bytes;
import org.jspecify.annotations.Nullable;
import org.mapdb.volume.Volume;

/** A buffered reader for a segment: reads the volume in large pieces. */
public final class Window {
    public static final int BYTES = 1 << 20;
    private static final Bytes ZEROS = Bytes.wrap(new byte[BYTES]);
    private static final long LOWEST_BITS = 0x0101010101010101L;

    private final Volume volume;
    private final long size;
    /**
     * The buffer of a {@link #passing} window; otherwise null. It is overwritten although {@link Bytes} are normally
     * immutable: callers keep nothing that they read.
     */
    private final byte @Nullable [] reused;

    private Bytes loaded = Bytes.EMPTY;
    private long start;
    private byte[] lastCopy = new byte[0];

    private Window(Volume volume, long size, byte @Nullable [] reused) {
        this.volume = volume;
        this.size = size;
        this.reused = reused;
    }

    /** Creates a window that allocates a buffer for each piece, so callers may keep the bytes that they read. */
    public static Window of(Volume volume, long size) {
        return new Window(volume, size, null);
    }

    /**
     * Creates a window that reuses one buffer, so the bytes that it returns are valid only until the next read. During
     * recovery, before the JIT has compiled much, allocating a buffer for each piece would take as long as verifying
     * it.
     */
    public static Window passing(Volume volume, long size) {
        return new Window(volume, size, new byte[(int) Math.min(BYTES, size)]);
    }

    /** The offset at which reads end. */
    public long size() {
        return size;
    }

    /** Copies bytes to the start of a mutable array. A {@link #passing} window reuses the array for the next copy. */
    public byte[] copy(Bytes bytes) {
        if (reused == null) {
            return bytes.toByteArray();
        }
        if (lastCopy.length < bytes.length()) {
            lastCopy = new byte[bytes.length()];
        }
        bytes.copyTo(lastCopy, 0);
        return lastCopy;
    }

    /** Drops the buffer: the next read goes to the volume. */
    public void forget() {
        loaded = Bytes.EMPTY;
    }

    /** Reads {@code length} bytes at {@code offset}, or fewer at the end of the segment. */
    public Bytes read(long offset, int length) {
        int count = (int) Math.max(0, Math.min(length, size - offset));
        if (offset < start || offset + count > start + loaded.length()) {
            load(offset, (int) Math.min(Math.max(BYTES, count), size - offset));
        }
        return loaded.slice((int) (offset - start), count);
    }

    private void load(long offset, int count) {
        loaded = Bytes.EMPTY;
        byte[] piece = reused != null && count <= reused.length ? reused : new byte[count];
        volume.getData(offset, piece, 0, count);
        loaded = Bytes.wrap(piece, 0, count);
        start = offset;
    }

    /** Offset of the first int in {@code [from, to)} whose three upper bytes are {@code prefix}, or -1. */
    long find(int prefix, long from, long to) {
        for (long at = from; at < to && at + Integer.BYTES <= size; ) {
            // Search the buffered bytes first. Otherwise a search with many close matches would reload for each one.
            long left = at < start ? 0 : start + loaded.length() - at;
            Bytes piece = read(at, (int) Math.min(left < Integer.BYTES ? BYTES : left, to - at + Integer.BYTES - 1));
            int found = find(prefix, piece);
            if (found >= 0) {
                return at + found;
            }
            at += piece.length() - Integer.BYTES + 1;
        }
        return -1;
    }

    private static int find(int prefix, Bytes piece) {
        long first = (prefix >>> (2 * Byte.SIZE)) * LOWEST_BITS;
        int i = 0;
        while (i + Integer.BYTES <= piece.length()) {
            if (i + Long.BYTES <= piece.length() && !hasZeroByte(piece.longAt(i) ^ first)) {
                i += Long.BYTES;
            } else if (piece.intAt(i) >>> Byte.SIZE == prefix) {
                return i;
            } else {
                i++;
            }
        }
        return -1;
    }

    private static boolean hasZeroByte(long bytes) {
        return ((bytes - LOWEST_BITS) & ~bytes & (LOWEST_BITS << (Byte.SIZE - 1))) != 0;
    }

    /** Offset of the last byte from {@code offset} on that is not zero, -1 if all are zero. */
    long lastNonZero(long offset) {
        long last = -1;
        for (long at = offset; at < size; at += BYTES) {
            Bytes piece = read(at, BYTES);
            if (!piece.equals(ZEROS.slice(0, piece.length()))) {
                last = at + lastNonZero(piece);
            }
        }
        return last;
    }

    private static int lastNonZero(Bytes piece) {
        int i = piece.length() - 1;
        while (piece.at(i) == 0) {
            i--;
        }
        return i;
    }
}
