package io.raftkit.server.engine;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.transport.netty.tls.TlsSecurity;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Starts TLS on a connection. A client that speaks plain HTTP gets only a readable error response. */
final class HttpsDetector extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 22;
    private static final String REASON = OtherServers.NEEDS_HTTPS;
    private static final String REFUSAL =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n" + "Content-Length: "
                    + REASON.length() + "\r\n\r\n" + REASON;

    private final TlsSecurity tls;
    private boolean isRefused;

    HttpsDetector(TlsSecurity tls) {
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> decoded) {
        if (!isRefused && received.getByte(received.readerIndex()) == HANDSHAKE_RECORD) {
            ctx.pipeline().replace(this, null, tls.acceptingHttps(ctx.channel()));
            return;
        }
        received.skipBytes(received.readableBytes());
        // Send the refusal only once. The connection stays open until the client or the idle timeout closes it.
        if (!isRefused) {
            isRefused = true;
            var _ = ctx.writeAndFlush(Unpooled.copiedBuffer(REFUSAL, StandardCharsets.US_ASCII));
        }
    }
}
