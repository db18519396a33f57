package io.raftkit.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftkit.model.Endpoint;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.concurrent.TimeUnit;

/**
 * Reports two running servers with one id. A refused connection alone is no evidence: after a power failure, a member
 * may restart elsewhere while its dead connection is still open. This handler is added to the older connection, and
 * reports a risk only if that connection still delivers data well after the other server has appeared.
 */
final class DuplicateWatch extends ChannelInboundHandlerAdapter {

    private final TransportLog log;
    private final Endpoint connected;
    private final Endpoint refused;
    private boolean isGraceOver;

    private DuplicateWatch(TransportLog log, Endpoint connected, Endpoint refused) {
        this.log = log;
        this.connected = connected;
        this.refused = refused;
    }

    /** Watches the channel of {@code connected}, unless it is watched already. Call it on the event loop. */
    static void start(TransportContext context, Channel channel, Endpoint connected, Endpoint refused) {
        if (channel.pipeline().get(DuplicateWatch.class) == null) {
            DuplicateWatch watch = new DuplicateWatch(context.log(), connected, refused);
            channel.pipeline().addFirst(watch);
            long graceNanos = context.options().idleTimeout().toNanos() / 3; // the interval of keep-alives
            var _ = channel.eventLoop().schedule(watch::endGrace, graceNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void endGrace() {
        isGraceOver = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object data) {
        if (isGraceOver) {
            log.recurringRisk(
                    "two servers run as " + connected.id(),
                    "one listens at " + connected.address() + ", and one at " + refused.address()
                            + " is refused until the first disconnects. Stop the copy, and delete its data");
            ctx.pipeline().remove(this);
        }
        ctx.fireChannelRead(data);
    }
}
