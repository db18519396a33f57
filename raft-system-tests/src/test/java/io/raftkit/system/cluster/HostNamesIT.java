package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.error.TransportException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.setup.ClusterFile;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.TlsOptions;
import io.raftkit.transport.netty.tls.HttpsTrust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers with host names. Each case runs in a process of its own, which reads the names from a file. */
@Tag("full")
class HostNamesIT {
    /** The second address is reserved for documentation (RFC 5737), so no machine has it. Nothing connects to it. */
    private static final String HOSTS = """
        127.0.0.1 localhost kv.test app_kv app_kv2 kv.1.0task
        192.0.2.1 elsewhere.test
        """;

    private static final Path AUTHORITY = Path.of("ca.pem");

    @TempDir
    private Path directory;

    private void run(Class<?> program, String... arguments) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), HOSTS);
        Path log = directory.resolve("log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(4, TimeUnit.MINUTES);
            assertThat(hasEnded && process.exitValue() == 0)
                    .as(Files.readString(log))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void membersIgnoreTheProxiesOfTheirJvm(String scheme) throws Exception {
        run(Forwarding.class, scheme, "kv.test");
    }

    @ParameterizedTest
    @CsvSource({"http, app_kv", "https, app_kv", "http, kv.1.0task"})
    void requestsAreForwardedToANameThatNoUriCanHold(String scheme, String host) throws Exception {
        run(Forwarding.class, scheme, host);
    }

    @Test
    void nameWithAnUnderscoreMustLeadToTheCertificateOfItsMember() throws Exception {
        run(WrongNames.class);
    }

    @Test
    void serverThatCannotListenOnItsOwnNameSaysWhy() throws Exception {
        run(OwnNames.class);
    }

    private static RaftServerBuilder server(String id, String... members) {
        return RaftServer.builder()
                .autoInit()
                .id(id)
                .members(members)
                .directory(Path.of(id))
                .set("segmentBytes", "64KiB")
                .set("maxReconnectDelay", "50ms")
                .stateMachine(new Counter());
    }

    private static X509Bundle authority() throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(AUTHORITY, authority.getCertificatePEM());
        return authority;
    }

    /** Gives a server HTTPS, with a certificate that names only its id. */
    private static RaftServerBuilder secure(RaftServerBuilder server, String id, X509Bundle authority)
            throws Exception {
        X509Bundle own =
                new CertificateBuilder().subject("CN=" + id).addSanDnsName(id).buildIssuedBy(authority);
        return server.set("https", "true")
                .tls(TlsOptions.pem(
                        Files.writeString(Path.of(id + ".pem"), own.getCertificatePEM()),
                        Files.writeString(Path.of(id + ".key"), own.getPrivateKeyPEM()),
                        AUTHORITY));
    }

    private static HttpsTrust trust() {
        try {
            return HttpsTrust.of(AUTHORITY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asks n1 about n2, in a JVM that has a proxy of each kind. The arguments are the scheme and the host name. */
    static final class Forwarding {
        private Forwarding() {}

        public static void main(String[] arguments) throws Exception {
            AtomicInteger proxied = startProxy();
            String host = arguments[1] + ":";
            String[] members = {"n1=" + host + LoopbackPorts.next(), "n2=" + host + LoopbackPorts.next()};
            int port = LoopbackPorts.next();
            RaftServerBuilder first = server("n1", members).http(host + port);
            RaftServerBuilder second = server("n2", members).http(host + LoopbackPorts.next());
            HttpClient.Builder client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY);
            if (arguments[0].equals("https")) {
                X509Bundle authority = authority();
                secure(first, "n1", authority);
                secure(second, "n2", authority);
                HttpsTrust trust = trust();
                trust.expect("127.0.0.1", port, NodeId.of("n1"));
                client.sslContext(trust.context());
            }
            try (RaftServer n1 = first.start();
                    RaftServer n2 = second.start()) {
                Eventually.holds(
                        "the readiness of both servers",
                        () -> n1.node().health().isReady() && n2.node().health().isReady());
                URI view = URI.create(arguments[0] + "://127.0.0.1:" + port + "/ui/nodes/n2");

                var answer = client.build()
                        .send(java.net.http.HttpRequest.newBuilder(view).build(), BodyHandlers.ofString());

                assertThat(proxied).as("connections to the proxy").hasValue(0);
                assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            }
        }

        /** Starts a proxy that counts its connections, and closes them. */
        private static AtomicInteger startProxy() throws IOException {
            ServerSocket proxy = LoopbackPorts.listen();
            for (String kind : List.of("http.proxy", "https.proxy", "socksProxy")) {
                System.setProperty(kind + "Host", "127.0.0.1");
                System.setProperty(kind + "Port", String.valueOf(proxy.getLocalPort()));
            }
            // An empty list sends connections to loopback addresses through the proxy too.
            System.setProperty("http.nonProxyHosts", "");
            System.setProperty("socksNonProxyHosts", "");
            AtomicInteger connections = new AtomicInteger();
            Thread acceptor = new Thread(() -> {
                try {
                    while (true) {
                        Socket caller = proxy.accept();
                        connections.incrementAndGet();
                        caller.close();
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            acceptor.setDaemon(true);
            acceptor.start();
            return connections;
        }
    }

    /** The name of n2 leads to n1, as when a container has taken over an IP address. The name of n3 is unknown. */
    static final class WrongNames {
        private WrongNames() {}

        public static void main(String[] arguments) throws Exception {
            X509Bundle authority = authority();
            int port = LoopbackPorts.next();
            Map<String, String> hosts = Map.of("n1", "app_kv", "n2", "app_kv2", "n3", "app_kv3");
            Path file = Files.writeString(Path.of("cluster.json"), "{\"4\": {\"id\": 4, \"addr\": \":6004\"}}");
            OtherServers others = new OtherServers(
                    ServerPlan.of(ClusterFile.read(file), NodeId.of("4")),
                    id -> Optional.of(hosts.get(id.value()) + ":" + port),
                    OtherServers.Https.ALWAYS,
                    () -> Optional.of(trust()));
            RaftServerBuilder only = server("n1", "n1=:" + LoopbackPorts.next()).http(":" + port);
            RaftServer n1 = secure(only, "n1", authority).start();
            try (n1) {
                assertThat(status(others, "n1")).startsWith("200 ");
                // The connection to n1 is still open, and its TLS session could be resumed.
                assertThat(status(others, "n2"))
                        .startsWith("503 node n2 does not answer at https://app_kv2:" + port)
                        .contains("the certificate names [n1], not n2");
                assertThat(status(others, "n3")).startsWith("503 ").contains("app_kv3", "does not resolve");
                assertThat(status(others, "n1")).startsWith("200 ");
            }
        }

        private static String status(OtherServers others, String id) {
            HttpResponse answer = others.passOn(NodeId.of(id), new HttpRequest("GET", "/status", null, Bytes.EMPTY))
                    .orElseThrow()
                    .join();
            return answer.status() + " " + answer.body().toUtf8();
        }
    }

    /** Gives each port of a server an unknown name, and then the name of another machine. */
    static final class OwnNames {
        private OwnNames() {}

        public static void main(String[] arguments) {
            for (String setting : List.of("members", "listen", "clients", "http")) {
                assertRefused(with(setting, "unknown.test"), setting, "the host name unknown.test does not resolve");
                assertRefused(with(setting, "elsewhere.test").plainText(), setting, "is an address of this machine");
            }
        }

        private static RaftServerBuilder with(String setting, String host) {
            String address = host + ":" + LoopbackPorts.next();
            return setting.equals("members")
                    ? server("n1", "n1=" + address)
                    : server("n1", "n1=:" + LoopbackPorts.next()).set(setting, address);
        }

        private static void assertRefused(RaftServerBuilder server, String setting, String cause) {
            assertThatThrownBy(() -> server.start().close())
                    .hasMessageContainingAll(cause, "'" + setting + "'")
                    .hasMessageNotContaining("process")
                    .isInstanceOf(TransportException.class);
        }
    }
}
