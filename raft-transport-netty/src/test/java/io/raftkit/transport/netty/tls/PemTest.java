package io.raftkit.transport.netty.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.CertificateException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bundles of authorities as people paste and concatenate them. */
class PemTest {
    private static final String FIRST = new TestCertificates("first").pem();
    private static final String SECOND = new TestCertificates("second").pem();

    private static List<String> subjects(String bundle) throws CertificateException {
        return Pem.certificates("the trust", bundle.getBytes(ISO_8859_1)).stream()
                .map(each -> each.getSubjectX500Principal().getName())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"    $0", "\t$0", "$0  "})
    void spaceAroundLinesHidesNoAuthority(String line) throws CertificateException {
        assertThat(subjects((FIRST + SECOND).replaceAll(".+", line))).hasSize(2).isEqualTo(subjects(FIRST + SECOND));
    }

    @ParameterizedTest
    @ValueSource(strings = {".+", "-----BEGIN.+", "-----.+"})
    void authorityThatIsCommentedOutIsNotTrusted(String lines) throws CertificateException {
        assertThat(subjects(FIRST + SECOND.replaceAll(lines, "  # $0"))).isEqualTo(subjects(FIRST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n\n", "\n# ----------\n", "\n----------\n", "\n0 s:CN = second\n"})
    void textAroundAuthoritiesIsIgnored(String text) throws CertificateException {
        assertThat(subjects(text + FIRST.strip() + text + SECOND.strip() + text))
                .isEqualTo(subjects(FIRST + SECOND));
    }

    @Test
    void authorityThatIsCutOffIsRefused() {
        assertThatThrownBy(() -> subjects(FIRST + SECOND.substring(0, 200)))
                .hasMessageContaining("the trust file is not PEM: a certificate lacks its line -----END");
    }

    @Test
    void authorityThatWasAppendedInUtf16IsRefusedWithTheCause() {
        assertThatThrownBy(() -> subjects(FIRST + new String(SECOND.getBytes(UTF_16LE), ISO_8859_1)))
                .hasMessageContaining("the trust file has text in UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"X509 CERTIFICATE", "CERTIFICATE CHAIN", "PKCS #7 SIGNED DATA"})
    void anOlderLabelHidesNoAuthority(String label) throws CertificateException {
        assertThat(subjects(FIRST.replace("CERTIFICATE", label))).isEqualTo(subjects(FIRST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"X509 CRL", "DH PARAMETERS", "PRIVATE KEY", "CERTIFICATE REQUEST"})
    void otherBlocksAreIgnoredAlsoWithoutALineBreak(String kind) throws CertificateException {
        String block = "-----BEGIN " + kind + "-----\nAAAA\n-----END " + kind + "-----";

        assertThat(subjects(block + FIRST + block + "\n" + SECOND + block)).isEqualTo(subjects(FIRST + SECOND));
    }
}
