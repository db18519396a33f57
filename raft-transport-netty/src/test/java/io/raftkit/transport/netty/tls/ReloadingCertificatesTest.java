package io.raftkit.transport.netty.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.error.TransportException;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.transport.netty.wire.TransportLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificates from files: which ones are refused at start, and when new ones are used. */
@Tag("full")
class ReloadingCertificatesTest {
    private static final TestCertificates AUTHORITY = new TestCertificates("the cluster's");
    private static final TestCertificates OTHER = new TestCertificates("another");

    @TempDir
    private Path directory;

    private final List<String> warnings = new ArrayList<>();

    private ReloadingCertificates read(X509Bundle own) {
        AUTHORITY.options(directory, own);
        return read();
    }

    private ReloadingCertificates read() {
        return read(files(), true);
    }

    private PemFiles files() {
        return new PemFiles(
                directory.resolve("node.pem"), directory.resolve("node.key"), directory.resolve("trust.pem"));
    }

    private ReloadingCertificates read(CredentialSource source, boolean isBetweenNodes) {
        return new ReloadingCertificates(
                source, false, NodeId.of("n1"), isBetweenNodes, new TransportLog("n1", warnings::add));
    }

    private void assertRefused(String why) {
        assertThatThrownBy(this::read)
                .isInstanceOf(TransportException.class)
                .hasMessageStartingWith("n1 has no certificate: ")
                .hasMessageContaining(why)
                .hasMessageContaining("node.pem");
    }

    private void write(String file, String content) throws IOException {
        Files.writeString(directory.resolve(file), content);
    }

    @Test
    void unusableFilesAreRefusedAtStartWithTheReason() throws Exception {
        assertRefused("there is no file " + directory.resolve("node.pem"));
        AUTHORITY.options(directory, AUTHORITY.of("n2"));
        assertRefused("the certificate names [n2], not n1");
        AUTHORITY.options(directory, AUTHORITY.expired("n1"));
        assertRefused("the certificate is valid from");
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        write("node.key", AUTHORITY.of("n1").getPrivateKeyPEM());
        assertRefused("the key does not belong to the certificate");
        write("node.key", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----");
        assertRefused("the key file holds no unencrypted key");
        write("node.key", "-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----");
        assertRefused("the key is no EC key");
        write("node.key", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----");
        assertRefused("the key is no EC key");
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        write("trust.pem", "");
        assertRefused("the trust file holds no certificate");
        write("trust.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----");
        assertRefused("the trust file is not PEM");
    }

    @ParameterizedTest
    @CsvSource({"ecp256, 102", "rsa2048, 102", "ecp256, 210", "ecp256, 021"})
    void aMisorderedChainIsNamedAtStartAndAtRenewal(Algorithm ofIntermediate, String order) throws Exception {
        X509Bundle own = AUTHORITY.throughIntermediate("n1", ofIntermediate);
        ReloadingCertificates running = read(own);
        String[] path = (own.getCertificatePathPEM() + AUTHORITY.pem()).split("(?=-----BEGIN)", -1);
        write("node.pem", order.chars().mapToObj(digit -> path[digit - '0']).collect(Collectors.joining()));

        assertRefused("the certificate chain is in the wrong order: certificate 1 is issued by");
        running.reload();
        assertThat(warnings).singleElement().asString().contains("wrong order", "the previous ones stay in use");
    }

    @Test
    void messagesNeverContainTheKey() throws Exception {
        X509Bundle own = AUTHORITY.of("n1");
        String secret =
                Base64.getEncoder().encodeToString(own.getKeyPair().getPrivate().getEncoded());
        AUTHORITY.options(directory, own);
        write("node.key", "-----BEGIN PRIVATE KEY-----\n" + secret.substring(4) + "\n-----END PRIVATE KEY-----");
        assertThatThrownBy(this::read)
                .hasStackTraceContaining("the key is no EC key")
                .message()
                .doesNotContain(secret.substring(10, 30));
        AUTHORITY.options(directory, own);
        assertThat(files().read(NodeId.of("n1")).toString()).isEqualTo("credentials of CN=node");
    }

    @Test
    void onlyChangedFilesAreUsed() {
        ReloadingCertificates certificates = read(AUTHORITY.of("n1"));
        TlsContexts first = certificates.contexts();
        certificates.reload();
        assertThat(certificates.contexts()).isSameAs(first);
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
        assertThat(warnings).isEmpty();
    }

    @Test
    void invalidFilesAreReportedOnceAndThePreviousOnesStayInUse() throws Exception {
        ReloadingCertificates certificates = read(AUTHORITY.of("n1"));
        TlsContexts first = certificates.contexts();
        write("node.pem", AUTHORITY.of("n2").getCertificatePathPEM());
        certificates.reload();
        certificates.reload();
        assertThat(certificates.contexts()).isSameAs(first);
        assertThat(warnings)
                .containsExactly("n1: certificates were not reloaded: the key does not belong to the certificate;"
                        + " the previous ones stay in use");
        Files.delete(directory.resolve("node.key"));
        certificates.reload();
        certificates.reload();
        assertThat(warnings).hasSize(2).last().asString().contains("there is no file");
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
        assertThat(warnings).hasSize(2);
    }

    /** A pair that matches, but would be refused by the other nodes. */
    @Test
    void aPairForAnotherNodeOrAnExpiredOneLeavesThePreviousPairInUse() {
        ReloadingCertificates certificates = read(AUTHORITY.of("n1"));
        TlsContexts first = certificates.contexts();
        AUTHORITY.options(directory, AUTHORITY.of("n2"));
        certificates.reload();
        assertThat(certificates.contexts()).as("with a certificate for n2").isSameAs(first);
        assertThat(warnings).singleElement().asString().contains("names [n2], not n1", "the previous ones stay in use");
        AUTHORITY.options(directory, AUTHORITY.expired("n1"));
        certificates.reload();
        assertThat(certificates.contexts()).as("with an expired certificate").isSameAs(first);
        assertThat(warnings).hasSize(2).last().asString().contains("is valid from", "the previous ones stay in use");
    }

    @Test
    void aRenewalFromAnUntrustedAuthorityWaitsUntilThatIsTrusted() throws Exception {
        X509Bundle old = AUTHORITY.of("n1");
        ReloadingCertificates certificates = read(old);
        Instant end = Instant.now().plus(20, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        AUTHORITY.options(directory, OTHER.until("n1", end));
        certificates.reload();
        assertThat(certificates.expiry())
                .isEqualTo(old.getCertificate().getNotAfter().toInstant());
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("n1 itself does not trust its certificate from CN=another", "the previous ones stay in use");
        write("trust.pem", AUTHORITY.pem() + OTHER.pem());
        certificates.reload();
        assertThat(certificates.expiry()).isEqualTo(end);
    }

    @Test
    void aRenewalThatCannotOpenConnectionsIsRefusedByANodeButNotByAPortForClients() {
        ReloadingCertificates ofNode = read(AUTHORITY.of("n1"));
        ReloadingCertificates ofPort = read(files(), false);
        List<TlsContexts> first = List.of(ofNode.contexts(), ofPort.contexts());
        AUTHORITY.options(directory, AUTHORITY.onlyForServers("n1"));
        ofNode.reload();
        ofPort.reload();
        assertThat(ofNode.contexts()).isSameAs(first.get(0));
        assertThat(ofPort.contexts()).isNotSameAs(first.get(1));
        assertThat(warnings).singleElement().asString().contains("client authentication");
    }

    @Test
    void aClientThatTrustsOnlyTheAuthorityOfServersRenewsItsCertificate() {
        AUTHORITY.options(directory, OTHER.of("n1"));
        ReloadingCertificates certificates = read(files(), false);
        TlsContexts first = certificates.contexts();
        AUTHORITY.options(directory, OTHER.of("n1"));
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aNodeThatStartsWithAnUntrustedCertificateWarns() {
        read(OTHER.of("n1"));
        assertThat(warnings).singleElement().asString().contains("the other side may refuse the certificate");
    }

    @Test
    void theRemovalOfTheOwnAuthorityTakesEffectWithAWarning() throws Exception {
        ReloadingCertificates certificates = read(AUTHORITY.of("n1"));
        TlsContexts first = certificates.contexts();
        write("trust.pem", OTHER.pem());
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
        assertThat(warnings).singleElement().asString().contains("the other side may refuse the certificate");
    }

    @Test
    void oneFileHoldsKeyAndCertificateInAnyOrder() throws Exception {
        X509Bundle own = AUTHORITY.of("n1");
        AUTHORITY.options(directory, own);
        Path both = directory.resolve("node.pem");
        String key = "Bag Attributes\n" + own.getPrivateKeyPEM();
        for (String text : List.of(key + own.getCertificatePathPEM(), own.getCertificatePathPEM() + key)) {
            write("node.pem", text);
            assertThat(new PemFiles(both, both, files().trust())
                            .read(NodeId.of("n1"))
                            .chain())
                    .isEqualTo(own.getCertificatePathList());
        }
    }

    @Test
    void traditionalRsaAndEcKeysAreAccepted() throws Exception {
        assertTraditionalKeyIsRead("RSA", 2048, 26);
        assertTraditionalKeyIsRead("EC", 256, 28);
        assertTraditionalKeyIsRead("EC", 521, 25);
    }

    /** The traditional key is the rest of PKCS #8 after {@code header} bytes. */
    private void assertTraditionalKeyIsRead(String algorithm, int bits, int header) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        AUTHORITY.options(directory, AUTHORITY.of("n1", pair.getPublic()));
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        String key = Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, header, pkcs8.length));
        String label = algorithm + " PRIVATE KEY-----\n";
        write("node.key", "-----BEGIN " + label + key + "\n-----END " + label);
        assertThat(files().read(NodeId.of("n1")).key().getEncoded()).isEqualTo(pkcs8);
    }

    @Test
    void aPkcs12FileGivesTheKeyOfTheNodeAndItsTrustedCertificates() throws Exception {
        X509Bundle own = AUTHORITY.of("n1");
        X509Bundle foreign = AUTHORITY.until("n2", Instant.now().plus(20, ChronoUnit.DAYS));
        AUTHORITY.options(directory, own);
        char[] password = "secret".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("a", foreign.getKeyPair().getPrivate(), password, foreign.getCertificatePath());
        store.setKeyEntry("b", own.getKeyPair().getPrivate(), password, own.getCertificatePath());
        store.setCertificateEntry("authority", own.getRootCertificate());
        Path file = directory.resolve("node.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        for (Path trust : List.of(file, files().trust())) {
            Credentials read = new Pkcs12File(file, password, trust).read(NodeId.of("n1"));
            assertThat(read.own()).isEqualTo(own.getCertificate());
            assertThat(read.authorities()).containsExactly(own.getRootCertificate());
        }
        assertThatThrownBy(() -> read(new Pkcs12File(file, "wrong".toCharArray(), file), true))
                .hasMessageContainingAll("the key file has another password", "node.p12");
        assertThatThrownBy(() -> read(new Pkcs12File(files().key(), password, file), true))
                .hasMessageContaining("the key file is not PKCS #12");
    }

    @Test
    void factoriesOfTheApplicationAreCheckedAndRenewedLikeFiles() throws Exception {
        AtomicReference<KeyManagerFactory> keys =
                new AtomicReference<>(AUTHORITY.of("n1").toKeyManagerFactory());
        ReloadingCertificates certificates = read(new ManagerFactories(keys::get, AUTHORITY::trust), true);
        TlsContexts first = certificates.contexts();
        certificates.reload();
        keys.set(OTHER.of("n1").toKeyManagerFactory());
        certificates.reload();
        assertThat(certificates.contexts()).isSameAs(first);
        assertThat(warnings).singleElement().asString().contains("does not trust");
        keys.set(AUTHORITY.of("n1").toKeyManagerFactory());
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
    }

    @Test
    void filesWithAByteOrderMarkAreReadAsWithout() throws Exception {
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        for (String file : List.of("node.pem", "node.key", "trust.pem")) {
            write(file, "\uFEFF" + Files.readString(directory.resolve(file)));
        }
        assertThat(read().contexts()).isNotNull();
    }

    @Test
    void rsaPssKeysAreAccepted() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSASSA-PSS");
        generator.initialize(2048);
        KeyPair pair = generator.generateKeyPair();
        AUTHORITY.options(directory, AUTHORITY.of("n1", pair.getPublic()));
        String key = Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded());
        write("node.key", "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n");
        assertThat(read().contexts()).isNotNull();
    }

    @Test
    void aNewCertificateIsUsedOnceItsKeyIsReplacedToo() throws Exception {
        ReloadingCertificates certificates = read(AUTHORITY.of("n1"));
        TlsContexts first = certificates.contexts();
        X509Bundle next = AUTHORITY.of("n1");
        write("node.pem", next.getCertificatePathPEM());
        certificates.reload();
        assertThat(certificates.contexts()).isSameAs(first);
        write("node.key", next.getPrivateKeyPEM());
        certificates.reload();
        assertThat(certificates.contexts()).isNotSameAs(first);
    }

    @Test
    void aCertificateThatWillSoonExpireIsReportedOnce() {
        ReloadingCertificates certificates = read(AUTHORITY.expiringSoon("n1"));
        certificates.reload();
        certificates.reload();
        assertThat(warnings).singleElement().asString().contains("should be renewed: it is valid until");
    }

    @Test
    void aKeyThatEveryUserCanReadIsReportedUntilItIsPrivate() throws IOException {
        assumeTrue(
                directory.getFileSystem().supportedFileAttributeViews().contains("posix"), "needs POSIX permissions");
        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        Path key = directory.resolve("node.key");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        read().reload();
        assertThat(warnings).containsExactly("n1: every user of this host can read the private key: chmod 600 " + key);

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        read();
        assertThat(warnings).hasSize(1);
    }

    @Test
    void aNearExpiryAndAFailedReloadAreRisksUntilTheRenewal() throws IOException {
        ReloadingCertificates certificates = read(AUTHORITY.expiringSoon("n1"));
        write("node.pem", "");
        certificates.reload();
        assertThat(certificates.risks())
                .extracting(Risk::kind)
                .containsExactly(Risk.Kind.CREDENTIALS, Risk.Kind.CREDENTIALS);

        AUTHORITY.options(directory, AUTHORITY.of("n1"));
        certificates.reload();
        assertThat(certificates.risks()).isEmpty();
    }

    @Test
    void anAuthorityThatExpiresFirstDecidesTheExpiry() throws Exception {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        CertificateBuilder builder = new CertificateBuilder().notBefore(now.minus(1, ChronoUnit.DAYS));
        X509Bundle authority = builder.copy()
                .subject("CN=ending")
                .notAfter(now.plusSeconds(3_600))
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle own = builder.subject("CN=n1")
                .addSanDnsName("n1")
                .notAfter(now.plus(90, ChronoUnit.DAYS))
                .buildIssuedBy(authority);
        write("node.pem", own.getCertificatePEM());
        write("node.key", own.getPrivateKeyPEM());
        write("trust.pem", authority.getCertificatePEM());

        ReloadingCertificates certificates = read();

        assertThat(certificates.expiry()).isEqualTo(now.plusSeconds(3_600));
        assertThat(certificates.risks()).anyMatch(risk -> risk.description().contains("its authority is valid until"));
    }
}
