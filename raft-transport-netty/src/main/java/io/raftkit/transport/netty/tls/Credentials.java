package io.raftkit.transport.netty.tls;

import io.raftkit.model.Bytes;
import io.raftkit.transport.netty.wire.CertificateNames;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's certificate and key, and the authorities that it trusts. They are checked when they are read, so that an
 * error shows at start and not when the first peer connects.
 *
 * @param chain the server's certificate, then the intermediate ones
 * @param key the private key of the first certificate
 * @param trusted certificates of the authorities that may sign certificates of servers
 */
record Credentials(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> trusted) {
    /** For keys that allow any parameters. */
    private static final PSSParameterSpec PSS =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, PSSParameterSpec.TRAILER_FIELD_BC);

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final byte[] SAMPLE = "signed with the private key".getBytes(StandardCharsets.US_ASCII);

    Credentials {
        chain = List.copyOf(chain);
        trusted = List.copyOf(trusted);
    }

    /**
     * Parses the content of PEM files.
     *
     * @throws GeneralSecurityException if one is invalid; the message names it and the reason
     */
    static Credentials parse(PemFiles.Content content) throws GeneralSecurityException {
        List<X509Certificate> chain = certificates("the certificate", content.certificates());
        PublicKey certified = chain.get(0).getPublicKey();
        PrivateKey key = key(content.key(), certified.getAlgorithm());
        Credentials credentials = new Credentials(chain, key, certificates("the trust", content.trust()));
        if (!isKeyOf(certified, key)) {
            throw new GeneralSecurityException("the key does not belong to the certificate");
        }
        return credentials;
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
            throw new CertificateException("the certificate is valid from " + validFrom() + " to " + validUntil());
        }
    }

    X509Certificate own() {
        return chain.get(0);
    }

    Instant validFrom() {
        return own().getNotBefore().toInstant();
    }

    Instant validUntil() {
        return own().getNotAfter().toInstant();
    }

    private static List<X509Certificate> certificates(String file, Bytes pem) throws CertificateException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory format = CertificateFactory.getInstance("X.509");
            for (Certificate each : format.generateCertificates(new ByteArrayInputStream(pem.toByteArray()))) {
                found.add((X509Certificate) each);
            }
        } catch (CertificateException e) {
            throw new CertificateException(file + " file is not PEM: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new CertificateException(file + " file holds no certificate");
        }
        return found;
    }

    private static PrivateKey key(Bytes pem, String algorithm) throws GeneralSecurityException {
        Matcher block = KEY.matcher(new String(pem.toByteArray(), StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new GeneralSecurityException("the key file holds no unencrypted PKCS #8 key, which begins with"
                    + " -----BEGIN PRIVATE KEY-----; 'openssl pkcs8 -topk8 -nocrypt' converts other formats");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(block.group(1));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // Without the cause, whose message might quote the key.
            throw new GeneralSecurityException("the key is no " + algorithm + " key, but the certificate has one");
        }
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
