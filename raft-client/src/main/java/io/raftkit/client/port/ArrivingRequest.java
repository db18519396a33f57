package io.raftkit.client.port;

import io.netty.channel.ChannelHandlerContext;
import io.raftkit.error.OverloadedException;
import io.raftkit.model.Bytes;
import io.raftkit.transport.netty.wire.FrameDecoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects the requests of one connection, and hands each to the next handler as {@link Bytes}. A long request is
 * checked by its head and its announced length. If it is refused, only its head is kept and handed on. The same
 * happens if it finds no {@link RequestMemory}. Runs on the connection's event loop.
 */
final class ArrivingRequest implements FrameDecoder.Sink {
    /** A longer request is <i>long</i>. */
    static final int HEAD_BYTES = 64 << 10;

    private static final byte[] NOTHING = {};

    /** The connection on which the requests arrive. */
    interface Connection {
        /** Why the request is refused whatever its {@code missing} bytes are; null if it is not. */
        @Nullable
        RuntimeException refusal(Bytes head, int missing);
    }

    private final RequestMemory.Share memory;
    private final Connection connection;
    private byte[] content = NOTHING;
    private int length;
    private int received;
    private @Nullable RuntimeException refusal;

    ArrivingRequest(RequestMemory.Share memory, Connection connection) {
        this.memory = memory;
        this.connection = connection;
    }

    @Override
    public void begin(int announced) {
        content = new byte[Math.min(announced, HEAD_BYTES)];
        length = announced;
        received = 0;
    }

    @Override
    public void take(ByteBuffer piece) {
        keep(piece);
        if (piece.hasRemaining() && received == HEAD_BYTES && refusal == null) {
            refusal = connection.refusal(Bytes.wrap(content), length - received);
        }
        if (piece.hasRemaining() && refusal == null) {
            grow(Math.min(length, Math.max(received + piece.remaining(), 2 * received)));
            keep(piece);
        }
        piece.position(piece.limit());
    }

    /** Waiting for memory would hold up the connection's other requests, such as the renewals of its sessions. */
    private void grow(int size) {
        if (memory.growTo(size)) {
            content = Arrays.copyOf(content, size);
        } else {
            content = Arrays.copyOf(content, HEAD_BYTES);
            received = HEAD_BYTES;
            refusal = new OverloadedException("the server has no memory for a request of " + length
                    + " bytes until other long requests have arrived");
        }
    }

    private void keep(ByteBuffer piece) {
        int count = Math.min(piece.remaining(), content.length - received);
        piece.get(content, received, count);
        received += count;
    }

    @Override
    public void end(ChannelHandlerContext ctx) {
        ctx.fireChannelRead(Bytes.wrap(content));
        refusal = null;
        if (length > HEAD_BYTES) {
            release();
        }
        content = NOTHING;
    }

    /** Throws the refusal if only the head of the current request was handed on. */
    void requireWhole() {
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Frees the memory of the current request. */
    void release() {
        content = NOTHING;
        memory.release();
    }
}
