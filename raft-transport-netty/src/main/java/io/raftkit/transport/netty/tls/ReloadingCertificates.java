package io.raftkit.transport.netty.tls;

import io.raftkit.error.TransportException;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Quoting;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.RiskSource;
import io.raftkit.transport.netty.wire.TransportLog;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Certificates that are read again when they change. New ones are used once they are valid, fit their key and are
 * trusted; until then, for instance while only some files are replaced, the old certificate stays in use.
 *
 * <p>The local trust store is used to predict whether peers will accept a new certificate, but only if it has accepted
 * a local certificate before. Clients and servers may have different CAs, and each side may trust only the other side's
 * CA.
 */
public final class ReloadingCertificates implements RiskSource {
    private static final String SUBJECT = "certificates were not reloaded";

    private static final String UNTRUSTED = "the other side may refuse the certificate";

    private static final String EXPIRING = "the certificate should be renewed";
    private static final String READABLE = "every user of this host can read the private key";

    /**
     * A risk is reported when only a tenth of a certificate's validity period is left: by then it should have been
     * renewed.
     */
    private static final int WARN_AT_FRACTION = 10;

    private final CredentialSource source;
    private final boolean openSsl;
    private final NodeId self;
    private final boolean isBetweenNodes;
    private final TransportLog log;
    private volatile TlsContexts contexts;
    private volatile Credentials credentials;
    private boolean hasTrustedItself;
    private Runnable stopReloading = () -> {};

    /**
     * Reads the certificates.
     *
     * @param isBetweenNodes whether the certificate serves both to open and to accept connections
     * @throws TransportException if they cannot be read, are invalid, or are not for {@code self}
     */
    public ReloadingCertificates(
            CredentialSource source, boolean openSsl, NodeId self, boolean isBetweenNodes, TransportLog log) {
        this.source = source;
        this.openSsl = openSsl;
        this.self = self;
        this.isBetweenNodes = isBetweenNodes;
        this.log = log;
        try {
            credentials = source.read(self);
            credentials.require(self.value(), Instant.now());
            contexts = TlsContexts.of(openSsl, credentials);
        } catch (IOException | GeneralSecurityException e) {
            String problem =
                    source instanceof WithClientAuthorities ? " cannot serve clients: " : " has no certificate: ";
            throw new TransportException(self + problem + e.getMessage() + " (" + source + ")", e);
        }
        log.info("uses a certificate that is valid until " + credentials.validUntil());
        noteTrust(objection(credentials));
        warnBeforeExpiry();
        warnIfKeyIsReadable();
    }

    private void warnIfKeyIsReadable() {
        source.keyFile()
                .filter(PrivateFiles::isReadableByAll)
                .ifPresentOrElse(
                        key -> log.risk(Risk.Kind.SETUP, READABLE, "chmod 600 " + Quoting.argument(key)),
                        () -> log.resolved(READABLE));
    }

    /**
     * The reason why the local trust store rejects the local certificate, if it does. Between nodes, a certificate
     * needs both clientAuth and serverAuth. For a client or a client port, either is enough.
     */
    private Optional<String> objection(Credentials checked) {
        Optional<String> asClient = checked.objection(true);
        Optional<String> asServer = checked.objection(false);
        Optional<String> reason = isBetweenNodes ? asClient.or(() -> asServer) : asServer.flatMap(_ -> asClient);
        return reason.map(why -> self + " itself does not trust its certificate from "
                + checked.own().getIssuerX500Principal() + " (" + why + "): it needs a trusted authority, its"
                + " intermediate certificates, and the uses serverAuth and clientAuth");
    }

    private void noteTrust(Optional<String> objection) {
        if (objection.isEmpty()) {
            hasTrustedItself = true;
            log.resolved(UNTRUSTED);
        } else if (isBetweenNodes || hasTrustedItself) {
            log.risk(hasTrustedItself ? Risk.Kind.CREDENTIALS : Risk.Kind.SETUP, UNTRUSTED, objection.get());
        }
    }

    /** When the certificate in use, one of its intermediate ones, or its authority expires. */
    public Instant expiry() {
        Credentials used = credentials;
        return used.authorityValidUntil().filter(used.validUntil()::isAfter).orElse(used.validUntil());
    }

    /** The newest TLS contexts, for new connections. */
    public TlsContexts contexts() {
        return contexts;
    }

    /** Reloads once a period, until {@link #close}. */
    public void reloadEvery(Duration period) {
        stopReloading = ReloadTimer.OF_PROCESS.repeat(period, this::reload);
    }

    /** Reads the certificates, and uses them if they have changed and are valid. */
    void reload() {
        try {
            Credentials read = source.read(self);
            if (!read.hasSameCertificates(credentials)) {
                replaceWith(read);
            }
            log.resolved(SUBJECT);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.risk(Risk.Kind.CREDENTIALS, SUBJECT, e.getMessage() + "; the previous ones stay in use");
        }
        warnBeforeExpiry();
        warnIfKeyIsReadable();
    }

    private void replaceWith(Credentials read) throws IOException, GeneralSecurityException {
        read.require(self.value(), Instant.now());
        Optional<String> objection = objection(read);
        // Only a new certificate can be rejected here. Removing a CA must take effect, since its key may be stolen.
        boolean isRenewal = !read.chain().equals(credentials.chain());
        if (isRenewal && hasTrustedItself && objection.isPresent()) {
            throw new GeneralSecurityException(objection.get());
        }
        contexts = TlsContexts.of(openSsl, read);
        credentials = read;
        log.info("reloaded its certificate, which is valid until " + read.validUntil());
        noteTrust(objection);
    }

    private void warnBeforeExpiry() {
        Instant end = expiry();
        Duration validity = Duration.between(credentials.validFrom(), credentials.validUntil());
        if (Instant.now().isAfter(end.minus(validity.dividedBy(WARN_AT_FRACTION)))) {
            log.risk(
                    Risk.Kind.CREDENTIALS,
                    EXPIRING,
                    (end.equals(credentials.validUntil()) ? "it" : "its authority") + " is valid until " + end);
        } else {
            log.resolved(EXPIRING);
        }
    }

    @Override
    public List<Risk> risks() {
        return log.risks();
    }

    public void close() {
        stopReloading.run();
    }
}
