package io.raftkit.client;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A certificate authority, which writes its files into a directory. */
final class Authority {
    private final X509Bundle own;
    private final Path directory;

    Authority(String name, Path directory) throws Exception {
        this.own = new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        this.directory = directory;
    }

    Path file() throws IOException {
        return write(own.getCertificatePEM());
    }

    /** A certificate of this authority with these names, for a side that trusts {@code trusted}. */
    TlsOptions tls(Authority trusted, String... names) throws Exception {
        X509Bundle issued = issue(names);
        return TlsOptions.pem(write(issued.getCertificatePEM()), write(issued.getPrivateKeyPEM()), trusted.file());
    }

    X509Bundle issue(String... names) throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=" + names[0]);
        List.of(names).forEach(builder::addSanDnsName);
        return builder.buildIssuedBy(own);
    }

    private Path write(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), text);
    }
}
