package io.raftkit.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.transport.netty.tls.PlainText;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** n1 dials n2, whose name leads to another host. */
class PlainTextTest extends OnePeer {
    private static final InetSocketAddress ANOTHER_HOST = new InetSocketAddress("192.0.2.1", 7002);

    /** The addresses to which a connection was begun. */
    private final List<SocketAddress> called = new ArrayList<>();

    private boolean isAllowedEverywhere;

    @Override
    ChannelFuture dial(InetSocketAddress address, ChannelHandler first) {
        EmbeddedChannel channel = new EmbeddedChannel(new PlainText(isAllowedEverywhere).dialling(first));
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void connect(
                    ChannelHandlerContext ctx, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                called.add(remote);
                promise.setSuccess();
            }
        });
        dialled.add(channel);
        return channel.connect(ANOTHER_HOST);
    }

    @Test
    void noConnectionToAnotherHostBeginsAndTheLogSaysWhatToDo() {
        dial();
        assertThat(called).isEmpty();
        assertThat(last().isOpen()).isFalse();
        assertThat(warnings)
                .containsExactly("n1: cannot talk to n2 at 127.0.0.1:7002: nothing is sent without TLS, because it"
                        + " is not a loopback address; configure a certificate by the option tls(..), or"
                        + " plainText() if every host of the network is trusted. On a command line, use --tls-cert and"
                        + " --tls-trust, or --plain-text");
    }

    @Test
    void itBeginsIfPlainTextIsAllowed() {
        isAllowedEverywhere = true;
        dial();
        assertThat(called).containsExactly(ANOTHER_HOST);
        assertThat(last().isOpen()).isTrue();
        assertThat(warnings).isEmpty();
    }
}
