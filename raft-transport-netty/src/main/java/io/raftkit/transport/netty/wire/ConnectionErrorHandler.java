package io.raftkit.transport.netty.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftkit.codec.MalformedMessageException;
import io.raftkit.libraries.DirectMemory;
import io.raftkit.libraries.Library;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.NotYetConnectedException;
import org.jspecify.annotations.Nullable;

/**
 * The last handler of every pipeline: closes a connection when one of its handlers fails, and logs the first failure.
 */
// A failed close needs no handling: the close listener runs when the channel ends.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionErrorHandler extends ChannelInboundHandlerAdapter {
    private final TransportLog log;
    private boolean hasFailed;
    private boolean isHandshakeComplete;

    public ConnectionErrorHandler(TransportLog log) {
        this.log = log;
    }

    /** From now on, each protocol violation is logged; during the handshake, repeats from one host are suppressed. */
    public void handshakeComplete() {
        isHandshakeComplete = true;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!hasFailed) {
            hasFailed = true;
            log(ctx.channel().remoteAddress(), cause);
        }
        ctx.close();
    }

    private void log(@Nullable SocketAddress remote, Throwable cause) {
        if (Library.isLinkageError(cause) || DirectMemory.isExhausted(cause)) {
            log.error("connection with " + remote + " closed", cause);
        } else if (cause instanceof IOException || cause instanceof NotYetConnectedException) {
            // Native sockets throw NotYetConnectedException if a connection is reset before anything was read.
            log.debug("connection with " + remote + " lost: " + cause.getMessage());
        } else if (!(cause instanceof MalformedMessageException || cause instanceof ProtocolViolationException)) {
            log.error("connection with " + remote + " closed after a failure", cause);
        } else if (isHandshakeComplete) {
            log.warn("connection with " + remote + " closed: " + cause.getMessage());
        } else {
            // Once per host, because a port scanner may connect any number of times.
            log.warnOnce("connection with " + host(remote) + " closed", String.valueOf(cause.getMessage()));
        }
    }

    private static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress address ? address.getHostString() : String.valueOf(remote);
    }
}
