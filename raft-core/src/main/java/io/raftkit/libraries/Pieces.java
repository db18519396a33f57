package io.raftkit.libraries;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Reads and writes files in pieces. The JDK copies a heap buffer through a direct buffer of the same size, and keeps
 * that buffer for the thread, so one large call can exhaust the {@link DirectMemory}. Like the methods of a channel,
 * {@code read} and {@code write} may move fewer bytes than the buffer has.
 */
public final class Pieces {
    private static final int BYTES = 128 << 10;

    /** Keeps the stores working while Netty holds all other direct memory. Guarded by itself. */
    private static final ByteBuffer RESERVE = DirectMemory.directIfPossible(BYTES);

    private interface Call {
        int with(ByteBuffer buffer) throws IOException;
    }

    private Pieces() {}

    /** Like {@link FileChannel#read(ByteBuffer, long)}. */
    public static int read(FileChannel channel, ByteBuffer target, long at) throws IOException {
        return target.isDirect() ? channel.read(target, at) : move(target, true, piece -> channel.read(piece, at));
    }

    /** Like {@link FileChannel#write(ByteBuffer, long)}. */
    public static int write(FileChannel channel, ByteBuffer source, long at) throws IOException {
        return source.isDirect() ? channel.write(source, at) : move(source, false, piece -> channel.write(piece, at));
    }

    /** Like {@link FileChannel#write(ByteBuffer)}. */
    public static int write(FileChannel channel, ByteBuffer source) throws IOException {
        return source.isDirect() ? channel.write(source) : move(source, false, channel::write);
    }

    private static int move(ByteBuffer heap, boolean isRead, Call call) throws IOException {
        ByteBuffer piece = heap.slice(heap.position(), Math.min(heap.remaining(), BYTES));
        int count;
        try {
            count = call.with(piece);
        } catch (OutOfMemoryError exhausted) { // the JDK allocates before it moves a byte
            count = moveThroughReserve(piece.clear(), isRead, call);
        }
        heap.position(heap.position() + Math.max(0, count));
        return count;
    }

    private static int moveThroughReserve(ByteBuffer piece, boolean isRead, Call call) throws IOException {
        synchronized (RESERVE) {
            RESERVE.clear();
            if (!isRead) {
                return call.with(RESERVE.put(piece).flip());
            }
            int count = call.with(RESERVE.limit(piece.remaining()));
            piece.put(RESERVE.flip());
            return count;
        }
    }

    /** Limits each read from the stream of a file. */
    public static InputStream of(InputStream file) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                return in.read(target, from, Math.min(length, BYTES));
            }
        };
    }

    /** Splits each write to the stream of a file. */
    public static OutputStream of(OutputStream file) {
        return new FilterOutputStream(file) {
            @Override
            public void write(byte[] source, int from, int length) throws IOException {
                for (int left = length; left > 0; left -= BYTES) {
                    out.write(source, from + length - left, Math.min(left, BYTES));
                }
            }
        };
    }
}
