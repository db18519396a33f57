package io.raftkit.coordination.spring;

import io.raftkit.transport.netty.TlsOptions;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.util.ResourceUtils;

/** Finds the certificates that the properties name. */
final class Certificates {
    private static final Pattern RESOURCE = Pattern.compile("(?s)(?:classpath|base64):.*|.*-----BEGIN.*");

    private Certificates() {}

    /** Creates the TLS options. Files and bundles are read again while the application runs. */
    static TlsOptions of(CoordinationProperties.Tls tls, Supplier<@Nullable SslBundles> bundles) {
        String name = tls.bundle();
        if (name == null) {
            return SetupException.using("tls", () -> pem(tls));
        }
        if (tls.certificate() != null || tls.key() != null || tls.trust() != null) {
            throw SetupException.of("tls.bundle", "replaces certificate, key and trust: remove those");
        }
        SslBundles all = bundles.get();
        if (all == null) {
            throw SetupException.of("tls.bundle", "needs Spring Boot's SslAutoConfiguration");
        }
        return SetupException.using("tls.bundle", () -> bundle(() -> all.getBundle(name)));
    }

    private static TlsOptions pem(CoordinationProperties.Tls tls) {
        String certificate =
                SetupException.require(tls.certificate(), "tls.certificate", "the certificate of this instance");
        String trust = SetupException.require(tls.trust(), "tls.trust", "the authorities of all certificates");
        String key = Objects.requireNonNullElse(tls.key(), certificate);
        if (Stream.of(certificate, key, trust).noneMatch(RESOURCE.asMatchPredicate())) {
            return TlsOptions.pem(file(certificate), file(key), file(trust));
        }
        return bundle(() -> SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(certificate).withPrivateKey(key),
                PemSslStoreDetails.forCertificate(trust))));
    }

    private static Path file(String location) {
        if (!location.startsWith("file:")) {
            return Path.of(location);
        }
        try {
            return ResourceUtils.getFile(location).toPath();
        } catch (FileNotFoundException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Requires a trust store, because otherwise every certificate of a public authority would be accepted. */
    private static TlsOptions bundle(Supplier<SslBundle> current) {
        SslStoreBundle stores = current.get().getStores();
        if (stores.getKeyStore() == null || stores.getTrustStore() == null) {
            throw new IllegalArgumentException("the SSL bundle needs both a key store and a trust store");
        }
        return TlsOptions.reloading(
                () -> current.get().getManagers().getKeyManagerFactory(),
                () -> current.get().getManagers().getTrustManagerFactory());
    }
}
