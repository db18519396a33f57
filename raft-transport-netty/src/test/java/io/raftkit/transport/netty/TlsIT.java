package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static io.raftkit.transport.netty.Messages.number;
import static io.raftkit.transport.netty.Messages.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.HelloResponse.Refused;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.error.TransportException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.tls.TestCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS on sockets: which clients are accepted, and what happens to open connections when certificates are renewed. */
@Timeout(1800)
@Tag("full")
class TlsIT {
    private static final TestCertificates AUTHORITY = new TestCertificates("the cluster's");

    @TempDir
    private Path directory;

    private TestServer one;
    private TestServer two;
    private X509Bundle theirs;

    @BeforeEach
    void startTwoServers() {
        theirs = AUTHORITY.of("n2");
        one = start("n1", AUTHORITY.of("n1"));
        two = start("n2", theirs);
        TestServer.join(one, two);
        one.awaitConnection(two);
    }

    private TestServer start(String id, X509Bundle own) {
        TlsOptions tls = AUTHORITY.options(directory.resolve(id), own).reloadEvery(Duration.ofMillis(20));
        return TestServer.start(NodeId.of(id), TestServer.steady().tls(tls).build());
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    /** Connects to n2 with the JDK's TLS client, which trusts any certificate. */
    private SSLSocket connect(@Nullable X509Bundle own, String version) throws Exception {
        return connect(context(own), version);
    }

    private static SSLContext context(@Nullable X509Bundle own) throws Exception {
        KeyManager[] keys =
                own == null ? new KeyManager[0] : own.toKeyManagerFactory().getKeyManagers();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context;
    }

    private SSLSocket connect(SSLContext context, String version) throws IOException {
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), two.transport.port());
        socket.setSoTimeout((int) TestServer.LIMIT.toMillis());
        socket.setEnabledProtocols(new String[] {version});
        return socket;
    }

    private static Bytes sendHello(SSLSocket socket, String id) throws IOException {
        Bytes hello = HandshakeCodec.encode(RawConnection.hello(NodeId.of(id), N2));
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(hello.length());
        hello.writeTo(out);
        out.flush();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return Bytes.wrap(answer);
    }

    private void assertTheServersStillExchangeMessages() {
        one.send(two, numbered(5));
        assertThat(number(two.next(N1))).isEqualTo(5);
    }

    @Test
    void clientsWithoutAValidCertificateOrWithAnOlderTlsVersionAreRefused() throws Exception {
        X509Bundle foreign = new TestCertificates("the cluster's").of("n3");
        for (@Nullable X509Bundle own : new @Nullable X509Bundle[] {null, foreign, AUTHORITY.expired("n3")}) {
            try (SSLSocket socket = connect(own, "TLSv1.3")) {
                assertThatThrownBy(() -> sendHello(socket, "n3")).isInstanceOf(IOException.class);
            }
        }
        try (SSLSocket socket = connect(AUTHORITY.of("n3"), "TLSv1.2")) {
            assertThatThrownBy(socket::startHandshake)
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("protocol_version");
        }
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), two.transport.port())) {
            plain.setSoTimeout((int) TestServer.LIMIT.toMillis());
            HandshakeCodec.encode(RawConnection.hello(N1, N2)).writeTo(plain.getOutputStream());
            assertThat(plain.getInputStream().readAllBytes().length).isLessThan(100);
        }
        assertTheServersStillExchangeMessages();
    }

    @Test
    void aCertificateIsOnlyAcceptedForTheNodeIdThatItNames() throws Exception {
        try (SSLSocket socket = connect(AUTHORITY.of("n3"), "TLSv1.3")) {
            assertThat(HandshakeCodec.decodeResponse(sendHello(socket, "n1")))
                    .isEqualTo(new Refused("the certificate names [n3], not n1"));
        }
        try (SSLSocket socket = connect(AUTHORITY.of("n3"), "TLSv1.3")) {
            assertThat(HandshakeCodec.decodeResponse(sendHello(socket, "n3"))).isInstanceOf(Welcome.class);
        }
        assertTheServersStillExchangeMessages();
    }

    /** The validity is doubled until the certificate is still valid when the connection is made. */
    @Test
    void anExpiredCertificateEndsItsConnectionsAndIsRefusedOnResumedSessions() throws Exception {
        for (Duration validity = Duration.ofSeconds(3); ; validity = validity.multipliedBy(2)) {
            Instant end = Instant.now().plus(validity);
            SSLContext context = context(AUTHORITY.until("n3", end));
            try (SSLSocket socket = connect(context, "TLSv1.3")) {
                assertThat(HandshakeCodec.decodeResponse(sendHello(socket, "n3")))
                        .isInstanceOf(Welcome.class);
                assertThat(socket.getInputStream().readAllBytes())
                        .as("bytes until the connection ends")
                        .isEmpty();
                assertThat(Instant.now()).isAfter(end.truncatedTo(ChronoUnit.SECONDS));
            } catch (IOException e) {
                assertThat(Instant.now()).isAfter(end.truncatedTo(ChronoUnit.SECONDS));
                continue;
            }
            try (SSLSocket resumed = connect(context, "TLSv1.3")) {
                assertThatThrownBy(() -> sendHello(resumed, "n3")).isInstanceOf(IOException.class);
                assertThat(Instant.ofEpochMilli(resumed.getSession().getCreationTime()))
                        .as("the beginning of the resumed session")
                        .isBefore(end);
            }
            break;
        }
        assertTheServersStillExchangeMessages();
    }

    @Test
    void aCertificateIsRenewedUnderLoadAndNoMessageIsLost() throws Exception {
        int sent = 0;
        int arrived = 0;
        for (int renewal = 0; renewal < 3; renewal++) {
            X509Bundle next = AUTHORITY.of("n2");
            AUTHORITY.options(directory.resolve("n1"), AUTHORITY.of("n1"));
            AUTHORITY.options(directory.resolve("n2"), next);
            long start = System.nanoTime();
            while (!presented().equals(next.getCertificate())) {
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .as("time waited until n2 presents its new certificate")
                        .isLessThan(TestServer.LIMIT);
                for (int i = 0; i < 100; i++) {
                    one.send(two, numbered(sent++));
                }
                for (int i = 0; i < 100; i++) {
                    assertThat(number(two.next(N1))).isEqualTo(arrived++);
                }
            }
        }
        assertThat(arrived).isPositive();
        assertThat(one.hasNoneDisconnected()).isTrue();
        assertThat(two.hasNoneDisconnected()).isTrue();
    }

    /** The certificate that n2 presents to a new connection. */
    private X509Certificate presented() throws Exception {
        try (SSLSocket socket = connect(AUTHORITY.of("n3"), "TLSv1.3")) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void invalidFilesAreIgnored() throws Exception {
        Files.writeString(directory.resolve("n2").resolve("node.key"), "no key");
        X509Bundle next = AUTHORITY.of("n1");
        AUTHORITY.options(directory.resolve("n1"), next);
        one.close();
        one = start("n1", next);
        TestServer.join(one, two);
        one.awaitConnection(two);
        assertThat(presented()).isEqualTo(theirs.getCertificate());
    }

    @Test
    void aCertificateOfANewlyTrustedAuthorityIsAccepted() {
        TestCertificates later = new TestCertificates("the next authority");
        TestCertificates.write(directory.resolve("n1"), AUTHORITY.of("n1"), AUTHORITY.pem() + later.pem());
        two.close();
        two = TestServer.start(
                N2,
                TestServer.steady()
                        .tls(TestCertificates.write(
                                directory.resolve("n2"), later.of("n2"), AUTHORITY.pem() + later.pem()))
                        .build());
        TestServer.join(one, two);
        one.awaitConnection(two);
        two.awaitConnection(one);
    }

    @Test
    void withoutTlsItListensOnlyOnLoopbackUnlessPlainTextIsAllowed() {
        try (NettyTransport restricted = NettyTransport.listenOn("0.0.0.0", 0);
                NettyTransport allowed = NettyTransport.listenOn(
                        "0.0.0.0", 0, NettyOptions.builder().plainText().build())) {
            assertThatThrownBy(() -> restricted.start(Messages.local(N1), (from, envelope) -> {}))
                    .isInstanceOf(TransportException.class)
                    .hasMessage("cannot listen on 0.0.0.0:0 without TLS, because it is not a loopback address;"
                            + " configure a certificate by the option tls(..), or plainText() if every host of"
                            + " the network is trusted. On a command line, use --tls-cert and"
                            + " --tls-trust, or --plain-text");
            allowed.start(Messages.local(N1), (from, envelope) -> {});
            assertThat(allowed.port()).isPositive();
        }
    }
}
