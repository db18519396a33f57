package io.raftkit.transport.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageReader;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.transport.netty.wire.FrameDecoder;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Decodes the messages of one connection and delivers them. Their sender is the server that was identified in the
 * handshake; a message cannot claim another.
 *
 * <p>Applies back-pressure: while the node has too many unprocessed bytes, this stops reading from the socket. Messages
 * then wait in the sender's bounded queue, and none is dropped here.
 */
// A scheduled task is dropped only when the event loop shuts down, and then the connection is closed, too.
@SuppressWarnings("FutureReturnValueIgnored")
final class InboundMessageHandler extends ChannelInboundHandlerAdapter implements FrameDecoder.Sink {
    private static final long CHECK_INTERVAL_MICROS = 500;

    private final NodeId from;
    private final TransportContext context;
    private final IntConsumer onUnknownBytes;
    private final MessageReader reader = new MessageReader();
    private boolean isKeepAlive;

    InboundMessageHandler(NodeId from, TransportContext context) {
        this.from = from;
        this.context = context;
        this.onUnknownBytes = bytes -> context.unknownFields().count(from, bytes);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline().get(FrameDecoder.class).deliverTo(this, context.options().maxFrameBytes());
    }

    @Override
    public void begin(int length) {
        isKeepAlive = length == 0;
        reader.begin(length);
    }

    @Override
    public void take(ByteBuffer piece) throws MalformedMessageException {
        reader.take(piece);
    }

    @Override
    public void end(ChannelHandlerContext ctx) throws MalformedMessageException {
        if (!isKeepAlive) {
            reader.finish(onUnknownBytes).ifPresent(this::deliver);
        }
    }

    private void deliver(Envelope envelope) {
        context.receiver().receive(from, envelope);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (context.receiver().unprocessedBytes() > context.options().maxUnprocessedBytes()) {
            ctx.channel().config().setAutoRead(false);
            scheduleResume(ctx);
        }
        ctx.fireChannelReadComplete();
    }

    private void scheduleResume(ChannelHandlerContext ctx) {
        ctx.executor().schedule(() -> resumeReading(ctx), CHECK_INTERVAL_MICROS, TimeUnit.MICROSECONDS);
    }

    /** Reads again once at most half of the limit is unprocessed. */
    private void resumeReading(ChannelHandlerContext ctx) {
        if (context.receiver().unprocessedBytes() <= context.options().maxUnprocessedBytes() / 2) {
            ctx.channel().config().setAutoRead(true);
        } else if (ctx.channel().isOpen()) {
            scheduleResume(ctx);
        }
    }
}
