package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Host names with several addresses. Each case runs in a process of its own, which reads host names from a file. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs 127.0.0.2 and 127.0.0.3")
@Tag("full")
class SeveralAddressesIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String NAME = "several_addresses.test";

    @TempDir
    private Path directory;

    private void run(Class<?> program, String... addresses) throws Exception {
        Path hosts = Files.write(
                directory.resolve("hosts"),
                Stream.of(addresses).map(each -> each + " " + NAME).toList());
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        addresses[addresses.length - 1])
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(2 * LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(hasEnded && process.exitValue() == 0)
                    .as(Files.readString(log))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void peersAndClientsReachAServerAtTheLastAddress() throws Exception {
        run(AtLastAddress.class, "127.0.0.1", "127.0.0.2", "127.0.0.3");
    }

    @Test
    void peersAndClientsReachAServerThatListensOnlyOnIpv6() throws Exception {
        InetAddress loopback = new HostPort("::1", 0).toSocketAddress().getAddress();
        assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "needs ::1");
        run(AtLastAddress.class, "127.0.0.1", "::1");
    }

    @Test
    void clientsReachEachServerOfASharedNameAlthoughTheFirstHangs() throws Exception {
        run(SharedName.class, "127.0.0.1", "127.0.0.2", "127.0.0.3");
    }

    private static RaftServerBuilder server(String id, String... members) {
        return RaftServer.builder()
                .autoInit()
                .id(id)
                .members(members)
                .directory(Path.of(id))
                .set("segmentBytes", "1MiB")
                .stateMachine(new Counter());
    }

    private static RaftClient connect(String server) {
        return RaftClient.connect(ClientOptions.DEFAULTS.requestTimeout(LIMIT), server);
    }

    private static void awaitLeader(RaftServer server) {
        Eventually.holds("a leader", LIMIT, () -> server.node().health().isReady());
    }

    /** Two servers have the name as their address, but listen only at the address in the argument. */
    static final class AtLastAddress {
        private AtLastAddress() {}

        public static void main(String[] arguments) {
            String host = arguments[0].contains(":") ? "[" + arguments[0] + "]:" : arguments[0] + ":";
            int[] ports = {LoopbackPorts.next(), LoopbackPorts.next(), LoopbackPorts.next()};
            String[] members = {"n1=" + NAME + ":" + ports[0], "n2=" + NAME + ":" + ports[1]};
            try (RaftServer one = server("n1", members)
                            .listen(host + ports[0])
                            .clients(host + ports[2])
                            .start();
                    RaftServer two =
                            server("n2", members).listen(host + ports[1]).start()) {
                awaitLeader(one);
                awaitLeader(two);
                for (String id : List.of("n1=", "")) {
                    try (RaftClient client = connect(id + NAME + ":" + ports[2])) {
                        client.administration().status().join();
                    }
                }
            }
        }
    }

    /** As a headless Service: one port, with another server at each address. They advertise no usable address. */
    static final class SharedName {
        private SharedName() {}

        @SuppressWarnings("try") // the socket only has to be open
        public static void main(String[] arguments) throws IOException {
            int port = LoopbackPorts.next();
            String nowhere = ":" + LoopbackPorts.next();
            String[] members = {"n2=:" + LoopbackPorts.next(), "n3=:" + LoopbackPorts.next()};
            try (ServerSocket hung = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
                    RaftServer two = server("n2", members)
                            .clients("127.0.0.2:" + port)
                            .set("advertise", nowhere)
                            .start();
                    RaftServer three = server("n3", members)
                            .clients("127.0.0.3:" + port)
                            .set("advertise", nowhere)
                            .start()) {
                awaitLeader(two);
                awaitLeader(three);
                try (RaftClient client = connect(NAME + ":" + port)) {
                    client.administration().report(NodeId.of("n2")).join();
                    client.administration().report(NodeId.of("n3")).join();
                }
                try (RaftClient client = connect("n3=" + NAME + ":" + port)) {
                    Eventually.holds(
                            "n3 to answer after two other addresses",
                            LIMIT,
                            () -> client.administration()
                                    .status()
                                    .handle((status, failure) -> failure == null)
                                    .join());
                }
            }
        }
    }
}
