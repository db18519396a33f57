package io.raftkit.transport.netty.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.raftkit.libraries.Library;
import io.raftkit.transport.netty.wire.CertificateNames;
import java.nio.channels.ClosedChannelException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Comes after the {@link SslHandler} in the pipeline, and delays {@code channelActive} until the TLS handshake is
 * complete: for the handlers after it, the connection opens when both sides have presented certificates. Reports the
 * first failure of TLS as an {@link InsecureConnectionException}, and ignores later ones.
 *
 * <p>Closes the connection when a certificate of the other side expires. TLS itself checks certificates only when a
 * session begins, but not when a later connection resumes it.
 */
final class TlsHandshakeHandler extends ChannelInboundHandlerAdapter {
    private final boolean isDialler;
    private boolean failed;
    private @Nullable Future<?> expiry;

    TlsHandshakeHandler(boolean isDialler) {
        this.isDialler = isDialler;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // Not passed on now: this handler fires the event when the TLS handshake is complete.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws SSLPeerUnverifiedException {
        if (!(event instanceof SslHandshakeCompletionEvent completion)) {
            ctx.fireUserEventTriggered(event);
        } else if (completion.isSuccess()) {
            Certificate[] presented =
                    ctx.pipeline().get(SslHandler.class).engine().getSession().getPeerCertificates();
            CertificateNames.remember(ctx.channel(), presented[0]);
            activateUntilExpiry(ctx, presented);
        } else if (!(completion.cause() instanceof ClosedChannelException)) {
            fail(ctx, completion.cause());
        } else if (isDialler) {
            fail(ctx, "it has closed the connection before TLS began: does it use TLS, too?");
        }
    }

    private void activateUntilExpiry(ChannelHandlerContext ctx, Certificate[] presented) {
        Instant validUntil = validUntil(presented);
        long millis = Duration.between(Instant.now(), validUntil).toMillis();
        String expired = "validity check failed (NotAfter: " + validUntil + ")";
        if (millis < 0) {
            fail(ctx, expired);
        } else {
            expiry = ctx.executor().schedule(() -> fail(ctx, expired), millis + 1, TimeUnit.MILLISECONDS);
            ctx.fireChannelActive();
        }
    }

    /** The earliest expiry among the certificates. */
    private static Instant validUntil(Certificate[] chain) {
        return Stream.of(chain)
                .map(each -> ((X509Certificate) each).getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (expiry != null) {
            expiry.cancel(false);
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (reason instanceof SSLException) {
            fail(ctx, reason);
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        if (Library.isLinkageError(cause)) {
            ctx.fireExceptionCaught(cause);
            return;
        }
        Throwable root = cause;
        while (root.getCause() != null && !root.getCause().equals(root)) {
            root = root.getCause();
        }
        String message = String.valueOf(cause.getMessage());
        String rootMessage = String.valueOf(root.getMessage());
        fail(
                ctx,
                (message.contains(rootMessage) ? message : message + " (" + rootMessage + ")").replaceAll("\\s+", " "));
    }

    private void fail(ChannelHandlerContext ctx, String reason) {
        if (!failed) {
            failed = true;
            ctx.fireExceptionCaught(new InsecureConnectionException("TLS: " + reason));
        }
    }
}
