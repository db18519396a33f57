package io.raftkit.transport.netty.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.raftkit.codec.EncodedMessage;
import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages to a channel, each as a frame. Copies them once, into buffers that the socket sends from, and flushes
 * a full buffer when it begins the next: the start of a long message is sent while the rest is still being copied.
 */
// A failed write closes the connection, and the close listener handles that.
@SuppressWarnings("FutureReturnValueIgnored")
public final class FrameWriter {
    /** Bytes of the length that precedes the content. */
    public static final int LENGTH_BYTES = 4;

    /** The size of a buffer. It exceeds a usual batch from the send queue, so that only long messages are split. */
    static final int BUFFER_BYTES = 128 << 10;

    private static final ByteBuffer FULL = ByteBuffer.allocate(0);

    private final Channel channel;

    /** Bytes of the messages that no buffer has been allocated for. */
    private long remainingBytes;

    /** The buffer that is being filled, until it is handed to the channel. */
    private @Nullable ByteBuf buffer;

    /** The unused part of {@link #buffer}. */
    private ByteBuffer target = FULL;

    private FrameWriter(Channel channel, long bytes) {
        this.channel = channel;
        this.remainingBytes = bytes;
    }

    /** A frame with this content. */
    public static ByteBuf frame(ByteBufAllocator allocator, Bytes content) {
        ByteBuf frame = allocator.ioBuffer(LENGTH_BYTES + content.length());
        return frame.writeInt(content.length()).writeBytes(content.asByteBuffer());
    }

    /** An empty frame, which only tells the receiver that the connection is alive. */
    public static ByteBuf keepAlive(ByteBufAllocator allocator) {
        return frame(allocator, Bytes.EMPTY);
    }

    /**
     * Writes the messages; the caller flushes the last buffer. If this fails, it closes the channel, because part of a
     * frame may have been sent.
     *
     * @return the number of bytes written
     */
    public static long write(Channel channel, List<EncodedMessage> messages) {
        long bytes = 0;
        for (EncodedMessage message : messages) {
            bytes += LENGTH_BYTES + message.sizeBytes();
        }
        FrameWriter writer = new FrameWriter(channel, bytes);
        try {
            for (EncodedMessage message : messages) {
                writer.write(message);
            }
            writer.writeBuffer();
            return bytes;
        } catch (Throwable e) { // also an OutOfMemoryError: the connection must not go on after half a frame
            writer.abandon();
            throw e;
        }
    }

    private void write(EncodedMessage message) {
        int frameBytes = LENGTH_BYTES + message.sizeBytes();
        if (target.remaining() >= frameBytes || frameBytes <= BUFFER_BYTES) {
            ensureRoom(frameBytes);
            target.putInt(message.sizeBytes());
            message.writeTo(target);
            remainingBytes -= frameBytes;
        } else {
            writeInParts(message);
        }
    }

    private void writeInParts(EncodedMessage message) {
        int parts = message.parts();
        // The length and the first part are too small for a buffer of their own, so they share one with the second
        // part.
        ensureRoom(LENGTH_BYTES + message.partBytes(0) + (parts > 1 ? message.partBytes(1) : 0));
        target.putInt(message.sizeBytes());
        remainingBytes -= LENGTH_BYTES;
        for (int part = 0; part < parts && channel.isActive(); part++) {
            int partBytes = message.partBytes(part);
            ensureRoom(partBytes);
            message.writePart(part, target);
            remainingBytes -= partBytes;
        }
    }

    private void ensureRoom(int bytes) {
        if (target.remaining() < bytes) {
            if (buffer != null) {
                writeBuffer();
                channel.flush();
            }
            int capacity = (int) Math.max(bytes, Math.min(remainingBytes, BUFFER_BYTES));
            ByteBuf next = channel.alloc().ioBuffer(capacity, capacity);
            buffer = next;
            target = next.internalNioBuffer(0, capacity);
        }
    }

    private void writeBuffer() {
        ByteBuf full = buffer;
        if (full != null) {
            buffer = null;
            channel.write(full.writerIndex(full.capacity() - target.remaining()), channel.voidPromise());
            target = FULL;
        }
    }

    private void abandon() {
        if (buffer != null) {
            buffer.release();
        }
        channel.close();
    }
}
