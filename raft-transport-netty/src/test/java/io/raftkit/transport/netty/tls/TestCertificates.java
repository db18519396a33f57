package io.raftkit.transport.netty.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.TrustManagerFactory;

/** A certificate authority for tests. */
public final class TestCertificates {
    private static final Duration DAY = Duration.ofDays(1);

    private final X509Bundle authority;

    public TestCertificates(String name) {
        try {
            authority = new CertificateBuilder()
                    .ecp256()
                    .subject("CN=" + name)
                    .notBefore(Instant.now().minus(DAY.multipliedBy(30)))
                    .notAfter(Instant.now().plus(DAY.multipliedBy(30)))
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    public String pem() {
        return authority.getCertificatePEM();
    }

    public TrustManagerFactory trust() {
        return authority.toTrustManagerFactory();
    }

    /** A valid certificate for the node. */
    public X509Bundle of(String node) {
        return signed(node, Instant.now().minus(DAY), Instant.now().plus(DAY.multipliedBy(10)));
    }

    /** A valid certificate for the node, whose path leads through an intermediate authority. */
    X509Bundle throughIntermediate(String node, CertificateBuilder.Algorithm ofIntermediate) throws Exception {
        X509Bundle intermediate = new CertificateBuilder()
                .algorithm(ofIntermediate)
                .subject("CN=intermediate")
                .setIsCertificateAuthority(true)
                .buildIssuedBy(authority);
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=node")
                .addSanDnsName(node)
                .buildIssuedBy(intermediate);
    }

    /** A valid certificate for the node and a given key. */
    X509Bundle of(String node, PublicKey key) {
        try {
            return new CertificateBuilder()
                    .subject("CN=node")
                    .addSanDnsName(node)
                    .publicKey(key)
                    .buildIssuedBy(authority);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** A valid certificate for the node that a TLS client cannot use. */
    X509Bundle onlyForServers(String node) {
        try {
            return new CertificateBuilder()
                    .subject("CN=node")
                    .addSanDnsName(node)
                    .addExtendedKeyUsageServerAuth()
                    .buildIssuedBy(authority);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** A certificate for the node that expired yesterday. */
    public X509Bundle expired(String node) {
        return signed(
                node, Instant.now().minus(DAY.multipliedBy(2)), Instant.now().minus(DAY));
    }

    /** A certificate for the node of whose validity less than a tenth is left. */
    public X509Bundle expiringSoon(String node) {
        return signed(
                node, Instant.now().minus(DAY.multipliedBy(20)), Instant.now().plus(DAY));
    }

    /** A certificate for the node that is valid until then. */
    public X509Bundle until(String node, Instant end) {
        return signed(node, Instant.now().minus(DAY), end);
    }

    private X509Bundle signed(String node, Instant from, Instant until) {
        try {
            return new CertificateBuilder()
                    .ecp256()
                    .subject("CN=node")
                    .addSanDnsName(node)
                    .notBefore(from)
                    .notAfter(until)
                    .buildIssuedBy(authority);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Writes the files for a node that has this certificate and trusts this authority. */
    public TlsOptions options(Path directory, X509Bundle own) {
        return write(directory, own, pem());
    }

    /** Writes the three PEM files, and returns options that use them. */
    public static TlsOptions write(Path directory, X509Bundle own, String trust) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("node.pem"), own.getCertificatePathPEM());
            if (own.getKeyPair().getPrivate() != null) {
                Files.writeString(directory.resolve("node.key"), own.getPrivateKeyPEM());
            }
            Files.writeString(directory.resolve("trust.pem"), trust);
            return TlsOptions.pem(
                    directory.resolve("node.pem"), directory.resolve("node.key"), directory.resolve("trust.pem"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
