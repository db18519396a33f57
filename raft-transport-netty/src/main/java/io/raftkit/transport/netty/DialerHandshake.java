package io.raftkit.transport.netty;

import io.netty.channel.ChannelHandlerContext;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.HelloResponse;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.transport.netty.tls.InsecureConnectionException;
import io.raftkit.transport.netty.wire.CertificateNames;
import io.raftkit.transport.netty.wire.FrameWriter;
import java.util.Optional;

/** The handshake on a connection that this server opened: sends the hello, and checks the response. */
// A failed write or close needs no handling: the close listener runs when the channel ends.
@SuppressWarnings("FutureReturnValueIgnored")
final class DialerHandshake extends Handshake {
    private final PeerConnection connection;

    DialerHandshake(TransportContext context, PeerConnection connection) {
        super(context);
        this.connection = connection;
    }

    @Override
    void begin(ChannelHandlerContext ctx) {
        Optional<String> objection = CertificateNames.objection(ctx.channel(), connection.id());
        if (objection.isPresent()) {
            fail(ctx, objection.get());
        } else {
            ctx.writeAndFlush(FrameWriter.frame(ctx.alloc(), HandshakeCodec.encode(connection.hello())));
        }
    }

    @Override
    void received(ChannelHandlerContext ctx, Bytes frame) throws MalformedMessageException {
        HelloResponse response = HandshakeCodec.decodeResponse(frame);
        if (response instanceof HelloResponse.Refused refused) {
            Membership.clusterIn(refused).ifPresent(this::report);
            fail(ctx, "it refuses the connection: " + refused.reason());
        } else if (response instanceof Welcome welcome) {
            Optional<String> objection = connection.objection(welcome);
            if (objection.isPresent()) {
                fail(ctx, "its response is wrong: " + objection.get());
            } else {
                finish(ctx, connection.new OutboundHandler());
                connection.welcomed(ctx.channel(), welcome);
            }
        }
    }

    private void report(ClusterId theirs) {
        if (connection.dialsGivenAddress()) {
            context.receiver().metAtItsAddress(connection.id(), theirs);
        } else {
            context.receiver().met(connection.id(), theirs);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof InsecureConnectionException) {
            fail(ctx, String.valueOf(cause.getMessage()));
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    private void fail(ChannelHandlerContext ctx, String reason) {
        connection.logFailure(reason);
        ctx.close();
    }
}
