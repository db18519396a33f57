package io.raftkit.transport.netty.tls;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The PEM files with a server's credentials. One file may serve for several of them.
 *
 * @param certificates the server's certificate, and the intermediate ones that signed it
 * @param key its private key
 * @param trust the certificates of trusted authorities
 */
public record PemFiles(Path certificates, Path key, Path trust) implements CredentialSource {
    @Override
    public Credentials read(NodeId self) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = Pem.certificates("the certificate", Pem.read(certificates));
        try {
            PrivateKey parsed = Pem.key(Pem.read(key), chain.getFirst().getPublicKey());
            return Credentials.of(chain, parsed, Credentials.trusting(Pem.certificates("the trust", Pem.read(trust))));
        } catch (GeneralSecurityException e) {
            Credentials.blameOrder(chain, e);
            throw e;
        }
    }

    @Override
    public Optional<Path> keyFile() {
        return Optional.of(key);
    }

    @Override
    public String toString() {
        return "certificate " + certificates + ", key " + key + ", trust " + trust;
    }
}
