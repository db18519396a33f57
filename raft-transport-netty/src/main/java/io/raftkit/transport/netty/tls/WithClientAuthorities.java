package io.raftkit.transport.netty.tls;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The credentials of a client port that also trusts separate certificate authorities for clients.
 *
 * @param authorities a PEM file with the certificates of those authorities
 */
public record WithClientAuthorities(CredentialSource own, Path authorities) implements CredentialSource {
    @Override
    public Credentials read(NodeId self) throws IOException, GeneralSecurityException {
        Credentials read = own.read(self);
        List<X509Certificate> ofClients = Pem.certificates("the clients' trust", Pem.read(authorities));
        for (X509Certificate each : ofClients) {
            if (read.authorities().stream().anyMatch(member -> member.equals(each) || hasSigned(member, each))) {
                throw new GeneralSecurityException(
                        "the members trust the clients' authority " + each.getSubjectX500Principal()
                                + ", so its clients could pass as members: create a separate one");
            }
        }
        return new Credentials(read.chain(), read.key(), read.trust(), read.authorities(), ofClients);
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    @Override
    public Optional<Path> keyFile() {
        return own.keyFile();
    }

    @Override
    public String toString() {
        return own + ", clients' trust " + authorities;
    }
}
