package io.raftkit.transport.netty.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;

class CertificateNamesTest {
    @Test
    void firstNameIsTheOneThatTheCertificateListsFirst() throws Exception {
        X509Certificate certificate = new CertificateBuilder()
                .subject("CN=client")
                .setIsCertificateAuthority(true)
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("operator")
                .addSanDnsName("backup")
                .buildSelfSigned()
                .getCertificate();

        assertThat(CertificateNames.first(certificate)).hasValue("operator");
        assertThat(CertificateNames.of(certificate)).containsExactly("backup", "operator");
    }
}
