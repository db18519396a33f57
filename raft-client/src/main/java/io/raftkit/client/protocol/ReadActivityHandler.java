package io.raftkit.client.protocol;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** Notices bytes before they form a frame: on a slow link, a long frame must not look like silence. */
public final class ReadActivityHandler extends ChannelInboundHandlerAdapter {
    private final Runnable onBytes;

    public ReadActivityHandler(Runnable onBytes) {
        this.onBytes = onBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        onBytes.run();
        ctx.fireChannelRead(bytes);
    }
}
