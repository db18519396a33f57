package io.raftkit.transport.netty.tls;

import io.raftkit.error.TransportException;
import io.raftkit.model.NodeId;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.transport.netty.wire.TransportLog;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Certificates from PEM files, which are read again when they change. The new files are used once all three are valid
 * and fit together; until then, for instance while only some of them are replaced, the old certificate stays in use.
 */
public final class ReloadingCertificates {
    private static final String SUBJECT = "certificates were not reloaded";

    private static final String READABLE = "every user of this host can read the private key";

    /** Warns when this fraction of a certificate's validity is left: by then it should have been renewed. */
    private static final int WARN_AT_FRACTION = 10;

    private final PemFiles files;
    private final boolean openSsl;
    private final NodeId self;
    private final TransportLog log;
    private volatile TlsContexts contexts;
    private volatile Credentials credentials;
    private PemFiles.Content content;
    private @Nullable ScheduledExecutorService timer;

    /**
     * Reads the files.
     *
     * @throws TransportException if they cannot be read, are invalid, or are not for {@code self}
     */
    public ReloadingCertificates(PemFiles files, boolean openSsl, NodeId self, TransportLog log) {
        this.files = files;
        this.openSsl = openSsl;
        this.self = self;
        this.log = log;
        try {
            content = files.read();
            credentials = parse(content);
            contexts = TlsContexts.of(openSsl, credentials);
        } catch (IOException | GeneralSecurityException e) {
            throw new TransportException(self + " has no certificate: " + e.getMessage() + " (" + files + ")", e);
        }
        log.info("uses a certificate that is valid until " + credentials.validUntil());
        warnIfKeyIsReadable();
    }

    private void warnIfKeyIsReadable() {
        if (PrivateFiles.isReadableByAll(files.key())) {
            log.warnOnce(READABLE, "chmod 600 " + files.key());
        }
    }

    private Credentials parse(PemFiles.Content read) throws GeneralSecurityException {
        Credentials parsed = Credentials.parse(read);
        parsed.require(self.value(), Instant.now());
        return parsed;
    }

    /** The newest ones, for new connections. */
    public TlsContexts contexts() {
        return contexts;
    }

    /** Reloads the files once a period, on a thread of its own, until {@link #close}. */
    public void reloadEvery(Duration period, ThreadFactory threads) {
        long nanos = period.toNanos();
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(threads);
        var unused = executor.scheduleWithFixedDelay(this::reload, nanos, nanos, TimeUnit.NANOSECONDS);
        timer = executor;
    }

    /** Reads the files, and uses their content if it has changed and is valid. */
    void reload() {
        try {
            PemFiles.Content read = files.read();
            if (!read.equals(content)) {
                Credentials parsed = parse(read);
                contexts = TlsContexts.of(openSsl, parsed);
                credentials = parsed;
                content = read;
                log.info("reloaded its certificate, which is valid until " + parsed.validUntil());
            }
            log.resolved(SUBJECT);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            log.warnOnce(SUBJECT, e.getMessage() + "; the previous ones stay in use");
        }
        warnBeforeExpiry();
        warnIfKeyIsReadable();
    }

    private void warnBeforeExpiry() {
        Instant end = credentials.validUntil();
        Duration validity = Duration.between(credentials.validFrom(), end);
        if (Instant.now().isAfter(end.minus(validity.dividedBy(WARN_AT_FRACTION)))) {
            log.warnOnce("the certificate should be renewed", "it is valid until " + end);
        }
    }

    public void close() {
        if (timer != null) {
            timer.shutdownNow();
        }
    }
}
