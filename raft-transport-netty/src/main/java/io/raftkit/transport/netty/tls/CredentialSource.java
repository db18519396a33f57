package io.raftkit.transport.netty.tls;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

/**
 * Supplies the key and certificates for {@link ReloadingCertificates}. {@code toString} describes the source for log
 * and error messages, without secrets.
 */
public sealed interface CredentialSource permits PemFiles, Pkcs12File, ManagerFactories, WithClientAuthorities {
    /**
     * Reads the current credentials. Of several keys, it takes the one for {@code self}.
     *
     * @throws IOException if a file cannot be read; the message names it
     * @throws GeneralSecurityException if the content is invalid; the message says why
     */
    Credentials read(NodeId self) throws IOException, GeneralSecurityException;

    /** The file that holds the private key, if there is one. */
    Optional<Path> keyFile();
}
