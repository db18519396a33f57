package io.raftkit.transport.netty.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.raftkit.error.TransportException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * Neither encryption nor authentication.
 *
 * @param isAllowedEverywhere whether the options allow this on a network; otherwise only loopback addresses are used
 */
public record PlainText(boolean isAllowedEverywhere) implements ConnectionSecurity {
    private static final String ADVICE = "; configure a certificate by the option tls(..), or plainText() if every"
            + " host of the network is trusted. On a command line, use --tls-cert and --tls-trust, or --plain-text";

    @Override
    public void requireAllowed(InetSocketAddress listening) {
        if (!isAllowed(listening)) {
            throw new TransportException(
                    "cannot listen on " + listening.getAddress().getHostAddress() + ":" + listening.getPort()
                            + " without TLS, because it is not a loopback address" + ADVICE);
        }
    }

    private boolean isAllowed(SocketAddress address) {
        InetAddress host = address instanceof InetSocketAddress socket ? socket.getAddress() : null;
        return isAllowedEverywhere || host == null || host.isLoopbackAddress();
    }

    @Override
    public ChannelHandler accepting(ChannelHandler next) {
        return next;
    }

    @Override
    public ChannelHandler dialling(ChannelHandler next) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(next);
                channel.pipeline().addFirst(new LoopbackCheck());
            }
        };
    }

    @Override
    public void close() {}

    /** Fails a connection to another host before it begins, unless that is allowed. */
    private final class LoopbackCheck extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext ctx, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (isAllowed(remote)) {
                var _ = ctx.connect(remote, local, promise);
            } else {
                promise.setFailure(new InsecureConnectionException(
                        "nothing is sent without TLS, because it is not a loopback address" + ADVICE));
            }
        }
    }
}
