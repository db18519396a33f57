package io.raftkit.transport.netty;

import io.netty.handler.ssl.OpenSsl;
import io.raftkit.error.TransportException;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Durations;
import io.raftkit.transport.netty.tls.ConnectionSecurity;
import io.raftkit.transport.netty.tls.CredentialSource;
import io.raftkit.transport.netty.tls.Credentials;
import io.raftkit.transport.netty.tls.ManagerFactories;
import io.raftkit.transport.netty.tls.PemFiles;
import io.raftkit.transport.netty.tls.Pkcs12File;
import io.raftkit.transport.netty.tls.ReloadingCertificates;
import io.raftkit.transport.netty.tls.TlsContexts;
import io.raftkit.transport.netty.tls.TlsSecurity;
import io.raftkit.transport.netty.tls.WithClientAuthorities;
import io.raftkit.transport.netty.wire.NettyLibrary;
import io.raftkit.transport.netty.wire.TransportLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 with certificates on both sides, for {@link NettyOptions.Builder#tls}. Immutable.
 *
 * <p>The certificate of a server must contain its node id as a DNS name in the SAN extension, exactly: {@code
 * subjectAltName=DNS:n1}. A connection is refused if the other side's certificate does not contain the node id that it
 * claims, or is not signed by a trusted authority. docs/operations/SECURITY.md shows how to create certificates.
 */
public final class TlsOptions {
    private static final Duration DEFAULT_RELOAD_PERIOD = Duration.ofSeconds(30);

    private final @Nullable CredentialSource source;
    private final @Nullable KeyManagerFactory keys;
    private final @Nullable TrustManagerFactory trust;
    private final boolean openSsl;
    private final Duration reloadPeriod;

    /** Either {@code source} is set, or both {@code keys} and {@code trust} are. */
    private TlsOptions(
            @Nullable CredentialSource source,
            @Nullable KeyManagerFactory keys,
            @Nullable TrustManagerFactory trust,
            boolean openSsl,
            Duration reloadPeriod) {
        this.source = source;
        this.keys = keys;
        this.trust = trust;
        this.openSsl = openSsl;
        this.reloadPeriod = reloadPeriod;
    }

    /**
     * Certificates from PEM files. The transport reads the files again every 30 s and uses new ones for new
     * connections; open connections stay open. If new files are invalid, or the new certificate is not
     * trusted, it logs that once and keeps using the previous ones.
     *
     * @param certificates the server's own certificate, followed by the intermediate ones up to a trusted authority
     * @param key the private key of the first certificate: PKCS #8, or a traditional RSA or EC key; not
     *     encrypted. It may be the same file as {@code certificates}.
     * @param trust the certificates of the authorities that may sign certificates of this cluster's servers
     */
    public static TlsOptions pem(Path certificates, Path key, Path trust) {
        return new TlsOptions(new PemFiles(certificates, key, trust), null, null, false, DEFAULT_RELOAD_PERIOD);
    }

    /**
     * A key and its certificates from a PKCS #12 file. The files are checked and read again as those of {@link #pem}.
     *
     * @param keys the file; of several keys, the one whose certificate names the node is used
     * @param password of the file and the key; it is copied
     * @param trust the trusted authorities: a PEM file, or a PKCS #12 file with the same password
     */
    public static TlsOptions pkcs12(Path keys, char[] password, Path trust) {
        return new TlsOptions(new Pkcs12File(keys, password, trust), null, null, false, DEFAULT_RELOAD_PERIOD);
    }

    /**
     * Keys and trusted certificates that the application replaces now and then, such as those of an SSL bundle of
     * Spring. The suppliers are called at the start and every 30 s, and return initialized factories. Their
     * certificates are checked and renewed as those of {@link #pem}. For a key that cannot leave its hardware, use
     * {@link #of}.
     */
    public static TlsOptions reloading(Supplier<KeyManagerFactory> keys, Supplier<TrustManagerFactory> trust) {
        return new TlsOptions(new ManagerFactories(keys, trust), null, null, false, DEFAULT_RELOAD_PERIOD);
    }

    /**
     * Keys and trusted certificates from the application. Both factories must be initialized. The keys and certificates
     * that their managers return may change at any time, so the node neither checks its own certificate nor reports
     * when it expires.
     */
    public static TlsOptions of(KeyManagerFactory keys, TrustManagerFactory trust) {
        return new TlsOptions(null, keys, trust, false, DEFAULT_RELOAD_PERIOD);
    }

    /**
     * Uses OpenSSL instead of the JDK's TLS. Needs {@code io.netty:netty-tcnative-boringssl-static} at run time.
     *
     * @throws TransportException if OpenSSL cannot be loaded
     */
    public TlsOptions openSsl() {
        if (!NettyLibrary.setUp(OpenSsl::isAvailable)) {
            throw new TransportException(
                    "OpenSSL cannot be used; is netty-tcnative-boringssl-static in the class path?",
                    OpenSsl.unavailabilityCause());
        }
        return new TlsOptions(source, keys, trust, true, reloadPeriod);
    }

    /**
     * Lets a client port also accept the certificates of these authorities. Connections between members do not accept
     * them, so a client cannot impersonate a member. The file is reloaded with the other certificates.
     *
     * @param authorities a PEM file with authorities that the members do not trust
     * @throws IllegalArgumentException for options from {@link #of}
     */
    public TlsOptions clientTrust(Path authorities) {
        if (source == null) {
            throw new IllegalArgumentException("TlsOptions.of uses only the application's trust manager:"
                    + " instead of clientTrust, give the client port separate TlsOptions");
        }
        return new TlsOptions(
                new WithClientAuthorities(ofMembers(source), authorities), null, null, openSsl, reloadPeriod);
    }

    /**
     * Whether a client port with these options accepts a certificate authority that a transport with {@code ofMembers}
     * does not. Clients of that authority cannot connect as members.
     *
     * @param self a DNS name in this side's certificates
     * @throws TransportException if the certificates cannot be read
     */
    public boolean trustsMoreThan(TlsOptions ofMembers, NodeId self) {
        try {
            return source instanceof WithClientAuthorities
                    || !ofMembers.authorities(self).containsAll(authorities(self));
        } catch (IOException | GeneralSecurityException e) {
            throw new TransportException(self + " cannot read its trusted certificates: " + e.getMessage(), e);
        }
    }

    private Set<X509Certificate> authorities(NodeId self) throws IOException, GeneralSecurityException {
        return source == null
                ? Credentials.authoritiesOf(Objects.requireNonNull(trust))
                : source.read(self).authorities();
    }

    private static CredentialSource ofMembers(CredentialSource source) {
        return source instanceof WithClientAuthorities wider ? wider.own() : source;
    }

    /**
     * How often certificates are read again.
     *
     * @param period 10 ms to 1 day
     */
    public TlsOptions reloadEvery(Duration period) {
        if (period.compareTo(Duration.ofMillis(10)) < 0 || period.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "the reload period must be 10 ms to 1 day, not " + Durations.text(period));
        }
        return new TlsOptions(source, keys, trust, openSsl, period);
    }

    /**
     * Starts TLS for the transport of {@code self}. Reloads certificates until the result is closed.
     *
     * @throws TransportException if the certificate, its key or the trusted certificates cannot be used
     */
    ConnectionSecurity start(NodeId self, Duration handshakeTimeout, TransportLog log) {
        return start(self, handshakeTimeout, log, true);
    }

    private ConnectionSecurity start(NodeId self, Duration handshakeTimeout, TransportLog log, boolean isBetweenNodes) {
        log.info(toString());
        if (source != null) {
            ReloadingCertificates certificates = new ReloadingCertificates(
                    isBetweenNodes ? ofMembers(source) : source, openSsl, self, isBetweenNodes, log);
            certificates.reloadEvery(reloadPeriod);
            return new TlsSecurity(certificates, handshakeTimeout);
        }
        TlsContexts contexts = TlsContexts.of(openSsl, Objects.requireNonNull(keys), Objects.requireNonNull(trust));
        return new TlsSecurity(contexts, handshakeTimeout);
    }

    /**
     * Starts TLS with these options for connections other than those between nodes, for instance those of clients.
     *
     * @param self a DNS name in this side's certificate
     * @param handshakeTimeout the limit for the exchange of certificates
     * @throws TransportException if the certificate, its key or the trusted certificates cannot be used
     */
    public ConnectionSecurity secure(NodeId self, Duration handshakeTimeout) {
        return start(self, handshakeTimeout, new TransportLog(self + " and its clients"), false);
    }

    @Override
    public String toString() {
        return "TLS 1.3 by " + (openSsl ? "OpenSSL" : "the JDK") + (source == null ? "" : ", " + source);
    }
}
