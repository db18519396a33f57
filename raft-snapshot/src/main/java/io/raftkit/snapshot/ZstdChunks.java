package io.raftkit.snapshot;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Calls the zstd library, which is an optional dependency. Only this class refers to it, so the others load without it.
 */
final class ZstdChunks {
    /** Higher levels save too little space for their processor time (ADR 0016). */
    private static final int LEVEL = 1;

    private ZstdChunks() {}

    /** Throws a {@link LinkageError} if the library is missing or does not work on this machine. */
    static void load() {
        Zstd.compressBound(1);
    }

    static ByteBuffer compress(byte[] state, int from, int length) {
        byte[] target = new byte[(int) Zstd.compressBound(length)];
        long size = Zstd.compressByteArray(target, 0, target.length, state, from, length, LEVEL);
        return ByteBuffer.wrap(target, 0, (int) size);
    }

    static ByteBuffer decompress(ByteBuffer stored, int stateLength) throws IOException {
        byte[] frame = new byte[stored.remaining()];
        stored.duplicate().get(frame);
        byte[] state = new byte[stateLength];
        try {
            long size = Zstd.decompressByteArray(state, 0, stateLength, frame, 0, frame.length);
            if (size == stateLength) {
                return ByteBuffer.wrap(state);
            }
            throw new IOException("expected " + stateLength + " bytes in a zstd frame, found " + size);
        } catch (ZstdException e) {
            throw new IOException("a zstd frame cannot be read: " + e.getMessage(), e);
        }
    }
}
