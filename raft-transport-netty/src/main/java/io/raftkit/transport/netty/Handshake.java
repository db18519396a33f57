package io.raftkit.transport.netty;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.Future;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Durations;
import io.raftkit.transport.netty.wire.ConnectionErrorHandler;
import io.raftkit.transport.netty.wire.FrameDecoder;
import io.raftkit.transport.netty.wire.KeepAlive;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The first exchange on a connection. When it succeeds, this handler replaces itself by the one for messages. When it
 * fails or takes longer than {@link NettyOptions#handshakeTimeout()}, it closes the connection.
 *
 * <pre>
 *   FrameDecoder ─▶ Handshake ─▶ ConnectionErrorHandler                       during the handshake
 *   KeepAlive ─▶ FrameDecoder ─▶ next handler ─▶ ConnectionErrorHandler       after it
 * </pre>
 */
abstract class Handshake extends ChannelInboundHandlerAdapter {
    final TransportContext context;
    private @Nullable Future<?> deadline;
    private boolean hasReceived;

    Handshake(TransportContext context) {
        this.context = context;
    }

    /** Adds the handlers that a new connection starts with. */
    static void install(ChannelPipeline pipeline, Handshake handshake) {
        pipeline.addLast(new FrameDecoder(), handshake, new ConnectionErrorHandler(handshake.context.log()));
    }

    /** Called when the connection is open: the side that opened it sends its hello. */
    void begin(ChannelHandlerContext ctx) {}

    /** Handles the other side's hello, or its response. */
    abstract void received(ChannelHandlerContext ctx, Bytes frame) throws MalformedMessageException;

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        long nanos = context.options().handshakeTimeout().toNanos();
        deadline = ctx.executor().schedule(() -> expire(ctx), nanos, TimeUnit.NANOSECONDS);
        begin(ctx);
    }

    /** Ignores all frames but the first: a connection that is refused stays open until the refusal is sent. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) throws MalformedMessageException {
        if (!hasReceived) {
            hasReceived = true;
            received(ctx, (Bytes) frame);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelDeadline();
        ctx.fireChannelInactive();
    }

    /** Ends a successful handshake: {@code next} handles everything that the other side sends from now on. */
    void finish(ChannelHandlerContext ctx, ChannelHandler next) {
        cancelDeadline();
        ChannelPipeline pipeline = ctx.pipeline();
        pipeline.get(ConnectionErrorHandler.class).handshakeComplete();
        // After the TLS handlers, if there are any, so that keep-alives are encrypted, too.
        pipeline.addBefore(
                pipeline.context(FrameDecoder.class).name(),
                null,
                new KeepAlive(context.options().idleTimeout(), context.log()));
        pipeline.replace(this, null, next);
    }

    private void expire(ChannelHandlerContext ctx) {
        ctx.fireExceptionCaught(new ProtocolViolationException("the handshake was not complete after "
                + Durations.text(context.options().handshakeTimeout())));
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
