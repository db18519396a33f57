package io.raftkit.transport.netty;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.Hello;
import io.raftkit.codec.HelloResponse;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.model.Bytes;
import io.raftkit.transport.netty.wire.CertificateNames;
import io.raftkit.transport.netty.wire.FrameWriter;

/** The handshake on an accepted connection: reads the hello, and welcomes or refuses the other server. */
// A failed write closes the connection, and the close listener handles that.
@SuppressWarnings("FutureReturnValueIgnored")
final class AcceptorHandshake extends Handshake {
    private final Acceptor acceptor;

    AcceptorHandshake(TransportContext context, Acceptor acceptor) {
        super(context);
        this.acceptor = acceptor;
    }

    @Override
    void received(ChannelHandlerContext ctx, Bytes frame) throws MalformedMessageException {
        Hello hello = HandshakeCodec.decodeHello(frame);
        HelloResponse response = CertificateNames.objection(
                        ctx.channel(), hello.from().id())
                .<HelloResponse>map(HelloResponse.Refused::new)
                .orElseGet(() -> acceptor.respond(hello));
        if (response instanceof HelloResponse.Refused refused) {
            context.log().warnOnce("refused a connection from " + hello.from().id(), refused.reason());
            send(ctx, response).addListener(ChannelFutureListener.CLOSE);
        } else {
            send(ctx, response);
            finish(ctx, new InboundMessageHandler(hello.from().id(), context));
            acceptor.welcomed(hello, ctx.channel());
        }
    }

    private static ChannelFuture send(ChannelHandlerContext ctx, HelloResponse response) {
        return ctx.writeAndFlush(FrameWriter.frame(ctx.alloc(), HandshakeCodec.encode(response)));
    }
}
