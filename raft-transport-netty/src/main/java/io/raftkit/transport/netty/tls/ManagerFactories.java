package io.raftkit.transport.netty.tls;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.CertificateNames;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;

/**
 * Credentials that the application supplies.
 *
 * @param keys returns an initialized factory with the current key
 * @param trust returns an initialized factory with the current authorities
 */
public record ManagerFactories(Supplier<KeyManagerFactory> keys, Supplier<TrustManagerFactory> trust)
        implements CredentialSource {
    /** A key manager lists its keys only by type. These are the types of TLS 1.3. */
    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA");

    @Override
    public Credentials read(NodeId self) throws GeneralSecurityException {
        return credentials(self, keys.get(), trust.get());
    }

    /**
     * Credentials with the key that expires last among those whose certificate names {@code self}, or among all keys if
     * no certificate names it.
     */
    static Credentials credentials(NodeId self, KeyManagerFactory keys, TrustManagerFactory trust)
            throws GeneralSecurityException {
        X509KeyManager manager = Credentials.first(X509KeyManager.class, keys.getKeyManagers());
        Comparator<X509Certificate> fitness = Comparator.comparing(
                        (X509Certificate each) -> CertificateNames.of(each).contains(self.value()))
                .thenComparing(X509Certificate::getNotAfter);
        String alias = KEY_TYPES.stream()
                .flatMap(type -> Stream.ofNullable(manager.getClientAliases(type, null)))
                .flatMap(Stream::of)
                .max(Comparator.comparing(each -> manager.getCertificateChain(each)[0], fitness))
                .orElseThrow(() -> new GeneralSecurityException("the key store holds no key with a certificate"));
        return Credentials.of(List.of(manager.getCertificateChain(alias)), manager.getPrivateKey(alias), trust);
    }

    @Override
    public Optional<Path> keyFile() {
        return Optional.empty();
    }

    @Override
    public String toString() {
        return "keys and trust of the application";
    }
}
