package io.raftkit.transport.netty.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftkit.error.TransportException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Netty's TLS settings for both ends of connections.
 *
 * @param accepting for connections that this server accepts
 * @param dialling for connections that it opens
 * @param trust decides whether a server's certificate is trusted
 */
public record TlsContexts(SslContext accepting, SslContext dialling, X509TrustManager trust) {
    private static final String[] VERSIONS = {"TLSv1.3"};

    static TlsContexts of(boolean openSsl, Credentials credentials) throws IOException, GeneralSecurityException {
        TrustManagerFactory trust = credentials.trust();
        SslContextBuilder server = SslContextBuilder.forServer(credentials.key(), credentials.chain());
        if (credentials.ofClients().isEmpty()) {
            server.trustManager(trust);
        } else {
            server.trustManager(new ClientTrust(
                    Credentials.manager(trust), Credentials.manager(Credentials.trusting(credentials.ofClients()))));
        }
        SslContextBuilder client = SslContextBuilder.forClient().keyManager(credentials.key(), credentials.chain());
        try {
            return build(openSsl, server, client, trust);
        } catch (TransportException e) {
            Credentials.blameOrder(credentials.chain(), e);
            throw e;
        }
    }

    /**
     * Contexts whose keys and trusted certificates come from the application.
     *
     * @throws TransportException if TLS cannot use them
     */
    public static TlsContexts of(boolean openSsl, KeyManagerFactory keys, TrustManagerFactory trust) {
        return build(
                openSsl,
                SslContextBuilder.forServer(keys).trustManager(trust),
                SslContextBuilder.forClient().keyManager(keys),
                trust);
    }

    private static TlsContexts build(
            boolean openSsl, SslContextBuilder server, SslContextBuilder client, TrustManagerFactory trust) {
        SslProvider provider = openSsl ? SslProvider.OPENSSL : SslProvider.JDK;
        try {
            return new TlsContexts(
                    server.sslProvider(provider)
                            .protocols(VERSIONS)
                            .clientAuth(ClientAuth.REQUIRE)
                            .build(),
                    withoutHostCheck(client.sslProvider(provider)
                                    .protocols(VERSIONS)
                                    .trustManager(trust))
                            .build(),
                    Credentials.manager(trust));
        } catch (SSLException | GeneralSecurityException | IllegalArgumentException e) {
            throw new TransportException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    /** Certificates name node ids, not hosts: {@code CertificateNames} checks them after the handshake. */
    private static SslContextBuilder withoutHostCheck(SslContextBuilder client) {
        try {
            return client.endpointIdentificationAlgorithm(null);
        } catch (NoSuchMethodError e) {
            return client; // older versions of Netty 4.1 never check the host
        }
    }
}
