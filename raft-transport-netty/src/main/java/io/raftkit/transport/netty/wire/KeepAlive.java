package io.raftkit.transport.netty.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.raftkit.phrases.Durations;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends keep-alives on an idle connection, and closes a dead one: when nothing was received for the idle timeout, or
 * when the socket accepted nothing for as long, because the other side does not read.
 *
 * <p>TCP alone does not report a host that lost power, or a firewall that dropped the connection.
 */
// A failed write or close needs no handling: the close listener runs when the channel ends.
@SuppressWarnings("FutureReturnValueIgnored")
public final class KeepAlive extends IdleStateHandler {
    private static final int KEEP_ALIVES_PER_TIMEOUT = 3;

    private final Duration idleTimeout;
    private final TransportLog log;

    /** Consecutive times that a keep-alive was due and the socket had accepted no byte since the last. */
    private int blockedKeepAlives;

    public KeepAlive(Duration idleTimeout, TransportLog log) {
        super(true, idleTimeout.toNanos(), idleTimeout.toNanos() / KEEP_ALIVES_PER_TIMEOUT, 0, TimeUnit.NANOSECONDS);
        this.idleTimeout = idleTimeout;
        this.log = log;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext ctx, IdleStateEvent event) {
        if (event.state() == IdleState.READER_IDLE) {
            // While this side has stopped reading, the other side may well have sent something.
            if (ctx.channel().config().isAutoRead()) {
                close(ctx, "received nothing from");
            }
        } else if (ctx.channel().isWritable()) {
            blockedKeepAlives = 0;
            ctx.writeAndFlush(FrameWriter.keepAlive(ctx.alloc()));
        } else {
            blockedKeepAlives = event.isFirst() ? 1 : blockedKeepAlives + 1;
            if (blockedKeepAlives >= KEEP_ALIVES_PER_TIMEOUT) {
                close(ctx, "could send nothing to");
            }
        }
    }

    private void close(ChannelHandlerContext ctx, String reason) {
        log.info(reason + " " + ctx.channel().remoteAddress() + " for " + Durations.text(idleTimeout)
                + "; closing the connection");
        ctx.close();
    }
}
