package io.raftkit.transport.netty.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.raftkit.model.Risk;
import io.raftkit.spi.RiskSource;
import io.raftkit.transport.netty.wire.CertificateNames;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** TLS on every connection, each with the newest certificate at that time. */
public final class TlsSecurity implements ConnectionSecurity, RiskSource {
    /** Limits the wait for TLS's close_notify to be sent: a peer that does not read would delay the close. */
    private static final long CLOSE_NOTIFY_MILLIS = 500;

    private final Supplier<TlsContexts> contexts;
    private final Duration handshakeTimeout;
    private final @Nullable ReloadingCertificates certificates;

    /** Uses the same contexts for all connections. */
    public TlsSecurity(TlsContexts contexts, Duration handshakeTimeout) {
        this.contexts = () -> contexts;
        this.handshakeTimeout = handshakeTimeout;
        this.certificates = null;
    }

    /**
     * Takes the current contexts from {@code certificates} for each connection. Closing this object also closes
     * {@code certificates}.
     */
    public TlsSecurity(ReloadingCertificates certificates, Duration handshakeTimeout) {
        this.contexts = certificates::contexts;
        this.handshakeTimeout = handshakeTimeout;
        this.certificates = certificates;
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.ofNullable(certificates).map(ReloadingCertificates::expiry);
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

    /** TLS for an accepted HTTP connection. Browsers and probes have no certificate, so it asks for none. */
    public ChannelHandler acceptingHttps(Channel channel) {
        SslHandler tls = handler(contexts.get().accepting(), channel);
        tls.engine().setNeedClientAuth(false);
        return tls;
    }

    /** A trust manager for HTTPS requests to other members. It always uses the currently trusted authorities. */
    public HttpsTrust httpsTrust() {
        return new HttpsTrust(() -> contexts.get().trust());
    }

    /**
     * Checks that the peer is a server and not another client, for a client that expects no particular node id. Returns
     * the reason if that is in doubt. A trusted certificate is enough only if this client's own certificate would be
     * rejected as a server's. Otherwise the peer's certificate must name the host.
     */
    public Optional<String> objectionToUnnamedServer(Channel channel, InetSocketAddress dialled) {
        SSLSession session = channel.pipeline().get(SslHandler.class).engine().getSession();
        try {
            if (tellsServersFromClients(session)
                    || CertificateNames.namesHost((X509Certificate) session.getPeerCertificates()[0], dialled)) {
                return Optional.empty();
            }
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return Optional.of("TLS: " + e.getMessage());
        }
        return Optional.of("its certificate could be a client's: add " + dialled.getHostString()
                + " to the names in the servers' certificates, or give the clients an authority of their own, or only"
                + " the use clientAuth (docs/operations/SECURITY.md)");
    }

    /**
     * Whether the trust manager accepts the peer as a server, but not this client. Both are tested, because a custom
     * trust manager may reject every certificate outside a handshake.
     */
    private boolean tellsServersFromClients(SSLSession session)
            throws SSLPeerUnverifiedException, CertificateException {
        Certificate[] own = session.getLocalCertificates(); // null if the other side has asked for none
        return own != null && !passesAsServer(own) && passesAsServer(session.getPeerCertificates());
    }

    private boolean passesAsServer(Certificate[] certificates) throws CertificateException {
        X509Certificate[] chain = Arrays.copyOf(certificates, certificates.length, X509Certificate[].class);
        chain[0].checkValidity();
        try {
            contexts.get().trust().checkServerTrusted(chain, "UNKNOWN"); // the type of all key exchanges in TLS 1.3
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private SslHandler handler(SslContext context, Channel channel) {
        SslHandler tls = context.newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
        tls.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        return tls;
    }

    private ChannelHandler initializer(ChannelHandler next, boolean isDialler) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(next);
                // The acceptor closes a connection at once if there are too many.
                if (channel.isOpen()) {
                    TlsContexts newest = contexts.get();
                    SslHandler tls = handler(isDialler ? newest.dialling() : newest.accepting(), channel);
                    channel.pipeline().addFirst(tls, new TlsHandshakeHandler(isDialler));
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.fireExceptionCaught(cause); // the last handler reports it
                var _ = ctx.close();
            }
        };
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(certificates);
    }

    @Override
    public void close() {
        if (certificates != null) {
            certificates.close();
        }
    }
}
