package io.raftkit.transport.netty.tls;

import io.raftkit.transport.netty.wire.CertificateNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * A server's certificate and key, and the authorities that it trusts. They are checked when they are read, so that an
 * error shows at start and not when the first peer connects.
 *
 * @param chain the server's certificate, then the intermediate ones
 * @param key the private key of the first certificate
 * @param trust decides whose certificates are accepted
 * @param authorities the certificates that {@code trust} had when it was read, to notice a change
 * @param ofClients further authorities, which are trusted only for the certificates of connecting clients
 */
public record Credentials(
        List<X509Certificate> chain,
        PrivateKey key,
        TrustManagerFactory trust,
        Set<X509Certificate> authorities,
        List<X509Certificate> ofClients) {
    /** The signature parameters for RSASSA-PSS keys that do not specify their own. */
    private static final PSSParameterSpec PSS =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, PSSParameterSpec.TRAILER_FIELD_BC);

    private static final byte[] SAMPLE = "signed with the private key".getBytes(StandardCharsets.US_ASCII);

    /**
     * Checks that the parts fit together.
     *
     * @throws GeneralSecurityException if the key is not that of the first certificate
     */
    static Credentials of(List<X509Certificate> chain, PrivateKey key, TrustManagerFactory trust)
            throws GeneralSecurityException {
        if (!isKeyOf(chain.getFirst().getPublicKey(), key)) {
            throw new GeneralSecurityException("the key does not belong to the certificate");
        }
        return new Credentials(List.copyOf(chain), key, trust, authoritiesOf(trust), List.of());
    }

    /** The certificates that a factory's manager trusts at present. */
    public static Set<X509Certificate> authoritiesOf(TrustManagerFactory trust) throws GeneralSecurityException {
        X509Certificate[] authorities = manager(trust).getAcceptedIssuers();
        return authorities == null ? Set.of() : Set.copyOf(List.of(authorities));
    }

    /**
     * Throws an explanation if the order of the chain may have caused {@code failure}. The order is not checked in
     * advance, because some key stores and TLS providers accept any.
     */
    static void blameOrder(List<X509Certificate> chain, Exception failure) throws CertificateException {
        for (int i = 1; i < chain.size(); i++) {
            X500Principal issuer = chain.get(i - 1).getIssuerX500Principal();
            X500Principal next = chain.get(i).getSubjectX500Principal();
            if (!issuer.equals(next)) {
                throw new CertificateException(
                        "the certificate chain is in the wrong order: certificate " + i + " is issued by " + issuer
                                + ", but certificate " + (i + 1) + " is " + next + ". Put the key's own certificate"
                                + " first, and each issuer directly after the certificate that it has signed",
                        failure);
            }
        }
    }

    static TrustManagerFactory trusting(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate each : authorities) {
            store.setCertificateEntry(Integer.toString(store.size()), each);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory;
    }

    static X509TrustManager manager(TrustManagerFactory trust) throws GeneralSecurityException {
        return first(X509TrustManager.class, trust.getTrustManagers());
    }

    /** Returns the first of a factory's managers that has this type, which is the one that TLS uses. */
    static <T> T first(Class<T> type, Object[] managers) throws GeneralSecurityException {
        return Stream.of(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("the factory has no " + type.getSimpleName()));
    }

    boolean hasSameCertificates(Credentials other) {
        return chain.equals(other.chain) && authorities.equals(other.authorities) && ofClients.equals(other.ofClients);
    }

    /** The reason why a peer with the same trust store would reject this certificate; empty if it would accept it. */
    Optional<String> objection(boolean asClient) {
        X509Certificate[] presented = chain.toArray(X509Certificate[]::new);
        try {
            X509TrustManager manager = manager(trust);
            if (asClient) {
                manager.checkClientTrusted(presented, key.getAlgorithm());
            } else {
                // "UNKNOWN" is the JDK's name for the key exchange of TLS 1.3.
                manager.checkServerTrusted(presented, "UNKNOWN");
            }
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            return Optional.of(String.valueOf(root.getMessage()));
        }
    }

    /**
     * Checks that the certificate is valid at {@code now}, and for the node id {@code node}.
     *
     * @throws CertificateException if it is not, with the reason
     */
    void require(String node, Instant now) throws CertificateException {
        Set<String> names = CertificateNames.of(own());
        if (!names.contains(node)) {
            throw new CertificateException("the certificate names " + names + ", not " + node
                    + ": it needs the node id as a DNS name in its subjectAltName");
        }
        if (now.isBefore(validFrom()) || now.isAfter(validUntil())) {
            throw new CertificateException(
                    "expired or not yet valid: the certificate is valid from " + validFrom() + " to " + validUntil());
        }
    }

    X509Certificate own() {
        return chain.getFirst();
    }

    Instant validFrom() {
        return own().getNotBefore().toInstant();
    }

    /** The earliest expiry in the chain, at which the other side closes its connections. */
    Instant validUntil() {
        return chain.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * When the trusted authority of this chain expires, if it is known. The JDK never checks that date, but curl and
     * browsers do. Of several certificates of one authority, the latest counts.
     */
    Optional<Instant> authorityValidUntil() {
        X500Principal issuer = chain.getLast().getIssuerX500Principal();
        return authorities.stream()
                .filter(each -> each.getSubjectX500Principal().equals(issuer))
                .map(each -> each.getNotAfter().toInstant())
                .max(Comparator.naturalOrder());
    }

    private static boolean isKeyOf(PublicKey certified, PrivateKey key) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(signatureOf(certified.getAlgorithm()));
        if (signature.getAlgorithm().equals("RSASSA-PSS")) {
            AlgorithmParameterSpec required = certified instanceof RSAKey rsa ? rsa.getParams() : null;
            signature.setParameter(required == null ? PSS : required);
        }
        signature.initSign(key);
        signature.update(SAMPLE);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(SAMPLE);
        return signature.verify(signed);
    }

    private static String signatureOf(String algorithm) {
        return switch (algorithm) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> algorithm;
        };
    }

    @Override
    public String toString() {
        return "credentials of " + own().getSubjectX500Principal();
    }
}
