package io.raftkit.transport.netty.tls;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.CertificateNames;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Checks the certificates of HTTPS servers. Where a node is {@linkplain #expect expected}, the certificate must name
 * its id, as for the transport. Elsewhere it must name the machine, as for a browser.
 */
public final class HttpsTrust extends X509ExtendedTrustManager {
    private final Supplier<X509TrustManager> authorities;
    private final Map<String, NodeId> expected = new ConcurrentHashMap<>();

    HttpsTrust(Supplier<X509TrustManager> authorities) {
        this.authorities = authorities;
    }

    /** Trusts the authorities in a PEM file. */
    public static HttpsTrust of(Path file) throws IOException {
        try {
            X509TrustManager trust =
                    Credentials.manager(Credentials.trusting(Pem.certificates("the trust", Pem.read(file))));
            return new HttpsTrust(() -> trust);
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    public void expect(String host, int port, NodeId node) {
        expected.put(key(host, port), node);
    }

    private static String key(String host, int port) {
        return host.replaceAll("[\\[\\]]|\\.$", "").toLowerCase(Locale.ROOT) + " " + port;
    }

    /** Creates a TLS context with this trust manager, for the JDK's HTTP client. */
    public SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {this}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context for HTTPS requests", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (!isExpectedNode(chain, type, engine.getHandshakeSession())) {
            checkingNames().checkServerTrusted(chain, type, engine);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        if (!isExpectedNode(chain, type, ((SSLSocket) socket).getHandshakeSession())) {
            checkingNames().checkServerTrusted(chain, type, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("cannot check the server's certificate, because its address is unknown");
    }

    /** Verifies the certificate of the node expected at this address. Returns false if no node is expected. */
    private boolean isExpectedNode(X509Certificate[] chain, String type, SSLSession session)
            throws CertificateException {
        NodeId node = expected.get(key(session.getPeerHost(), session.getPeerPort()));
        if (node == null) {
            return false;
        }
        authorities.get().checkServerTrusted(chain, type);
        Set<String> names = CertificateNames.of(chain[0]);
        if (!names.contains(node.value())) {
            throw new CertificateException("the certificate names " + names + ", not " + node);
        }
        return true;
    }

    private X509ExtendedTrustManager checkingNames() throws CertificateException {
        if (authorities.get() instanceof X509ExtendedTrustManager extended) {
            return extended;
        }
        throw new CertificateException("cannot check the host name: the trust manager is no X509ExtendedTrustManager");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("this trust manager checks only servers, not clients");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
