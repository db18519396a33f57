package io.raftkit.transport.netty.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.codec.EncodedMessage;
import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.SnapshotId;
import io.raftkit.transport.netty.LeakRecorder;
import io.raftkit.transport.netty.Messages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class FrameWriterTest {
    private static final int BUFFER_BYTES = FrameWriter.BUFFER_BYTES;
    private static final int SMALL_BYTES = 1000;

    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    /** The buffers that were flushed since the last call. */
    private List<Bytes> flushed() {
        List<Bytes> pieces = new ArrayList<>();
        for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
            pieces.add(Bytes.copyOf(piece.nioBuffer()));
            piece.release();
        }
        return pieces;
    }

    private static Bytes frames(List<EncodedMessage> messages) {
        List<Bytes> all = new ArrayList<>();
        for (EncodedMessage message : messages) {
            byte[] length = new byte[FrameWriter.LENGTH_BYTES];
            ByteBuffer.wrap(length).putInt(message.sizeBytes());
            all.add(Bytes.wrap(length));
            all.add(message.toBytes());
        }
        return joined(all);
    }

    private static Bytes joined(List<Bytes> parts) {
        byte[] all = new byte[parts.stream().mapToInt(Bytes::length).sum()];
        int at = 0;
        for (Bytes part : parts) {
            part.copyTo(all, at);
            at += part.length();
        }
        return Bytes.wrap(all);
    }

    @Test
    void shortMessagesShareABufferUntilTheCallerFlushes() {
        List<EncodedMessage> messages = List.of(
                MessageCodec.encode(Messages.numbered(1)),
                MessageCodec.encode(Messages.large(2, 1000)),
                MessageCodec.encode(Messages.numbered(3)));
        FrameWriter.write(channel, messages);
        assertThat(flushed()).isEmpty();
        channel.flush();
        assertThat(flushed()).containsExactly(frames(messages));
    }

    @Test
    void aLongMessageIsFlushedInPartsWhileItIsCopied() {
        EncodedMessage longOne = MessageCodec.encode(Messages.entries(1000, 300));
        List<EncodedMessage> messages = List.of(MessageCodec.encode(Messages.numbered(1)), longOne);
        FrameWriter.write(channel, messages);
        List<Bytes> early = flushed();
        assertThat(early).hasSizeGreaterThan(1).allMatch(piece -> piece.length() <= BUFFER_BYTES);
        channel.flush();
        List<Bytes> last = flushed();
        assertThat(last).hasSize(1);
        early.addAll(last);
        assertThat(joined(early)).isEqualTo(frames(messages));
    }

    @Test
    void anEntryLongerThanABufferGetsOneOfItsOwnWithTheHead() {
        EncodedMessage longOne = MessageCodec.encode(Messages.large(2, 3 * BUFFER_BYTES));
        List<EncodedMessage> messages =
                List.of(MessageCodec.encode(Messages.numbered(1)), longOne, MessageCodec.encode(Messages.numbered(3)));
        FrameWriter.write(channel, messages);
        channel.flush();
        List<Bytes> pieces = flushed();
        assertThat(joined(pieces)).isEqualTo(frames(messages));
        assertThat(pieces.get(0).length()).isLessThan(SMALL_BYTES);
        assertThat(pieces.get(1).length()).isEqualTo(FrameWriter.LENGTH_BYTES + longOne.sizeBytes());
    }

    @Test
    void theHeadOfASnapshotPieceGetsNoBufferOfItsOwn() {
        SnapshotId id = new SnapshotId(new LogId(3, 7), 256 << 10, 0);
        SnapshotChunk chunk = new SnapshotChunk(id, 0, Bytes.wrap(new byte[256 << 10]));
        List<EncodedMessage> messages =
                List.of(MessageCodec.encode(Messages.envelope(new Message.SnapshotPiece(chunk))));
        FrameWriter.write(channel, messages);
        channel.flush();
        List<Bytes> pieces = flushed();
        assertThat(joined(pieces)).isEqualTo(frames(messages));
        assertThat(pieces).hasSizeGreaterThan(1).allMatch(piece -> piece.length() > SMALL_BYTES);
    }

    /** The other side would read the next frame as the rest of this one. */
    @Test
    void theConnectionIsClosedIfThereIsNoMemoryForTheRestOfAMessage() {
        channel.config().setAllocator(new RoomForOneBuffer());
        List<EncodedMessage> messages = List.of(MessageCodec.encode(Messages.entries(1000, 300)));
        assertThatThrownBy(() -> FrameWriter.write(channel, messages)).isInstanceOf(OutOfMemoryError.class);
        assertThat(channel.isOpen()).isFalse();
        assertThat(flushed()).hasSize(1);
    }

    @Test
    void nothingIsCopiedAfterTheConnectionHasClosed() {
        int[] flushes = new int[1];
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                flushes[0]++;
                ctx.channel().close().syncUninterruptibly();
            }
        });
        FrameWriter.write(channel, List.of(MessageCodec.encode(Messages.entries(10_000, 300))));
        assertThat(flushes[0]).isEqualTo(1);
    }

    private static final class RoomForOneBuffer extends AbstractByteBufAllocator {
        private int buffers;

        RoomForOneBuffer() {
            super(true);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            if (++buffers > 1) {
                throw new OutOfMemoryError("no room");
            }
            return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
