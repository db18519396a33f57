package io.raftkit.transport.netty.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Accepts client certificates signed by a separate client CA, as well as those that the members trust. */
final class ClientTrust extends X509ExtendedTrustManager {
    private final X509TrustManager members;
    private final X509TrustManager clients;

    ClientTrust(X509TrustManager members, X509TrustManager clients) {
        this.members = members;
        this.clients = clients;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        try {
            clients.checkClientTrusted(chain, type);
        } catch (CertificateException asClient) {
            try {
                members.checkClientTrusted(chain, type);
            } catch (CertificateException asMember) {
                asClient.addSuppressed(asMember);
                throw asClient;
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
        // A JDK may share session ticket keys between ports. Prevent a client from resuming on the members' port.
        engine.getHandshakeSession().invalidate();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("this trust manager checks only clients, not servers");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.of(members, clients)
                .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
                .toArray(X509Certificate[]::new);
    }
}
