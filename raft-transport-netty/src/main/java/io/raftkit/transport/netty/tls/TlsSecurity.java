package io.raftkit.transport.netty.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;

/** TLS on every connection, each with the newest certificate at that time. */
public final class TlsSecurity implements ConnectionSecurity {
    /** Limits the wait for TLS's close_notify to be sent: a peer that does not read would delay the close. */
    private static final long CLOSE_NOTIFY_MILLIS = 500;

    private final Supplier<TlsContexts> contexts;
    private final Duration handshakeTimeout;
    private final Runnable onClose;

    /** Asks {@code contexts} at each connection, and runs {@code onClose} when the transport closes. */
    public TlsSecurity(Supplier<TlsContexts> contexts, Duration handshakeTimeout, Runnable onClose) {
        this.contexts = contexts;
        this.handshakeTimeout = handshakeTimeout;
        this.onClose = onClose;
    }

    @Override
    public void requireAllowed(InetSocketAddress listening) {
        // Any address is allowed.
    }

    @Override
    public ChannelHandler accepting(ChannelHandler next) {
        return initializer(next, false);
    }

    @Override
    public ChannelHandler dialling(ChannelHandler next) {
        return initializer(next, true);
    }

    private ChannelHandler initializer(ChannelHandler next, boolean isDialler) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(next);
                // The acceptor closes a connection at once if there are too many.
                if (channel.isOpen()) {
                    TlsContexts newest = contexts.get();
                    SslContext context = isDialler ? newest.dialling() : newest.accepting();
                    SslHandler tls = context.newHandler(channel.alloc());
                    tls.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
                    tls.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
                    channel.pipeline().addFirst(tls, new TlsHandshakeHandler(isDialler));
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.fireExceptionCaught(cause); // the last handler reports it
                var unused = ctx.close();
            }
        };
    }

    @Override
    public void close() {
        onClose.run();
    }
}
