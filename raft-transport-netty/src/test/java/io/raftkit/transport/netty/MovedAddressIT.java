package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.spi.Transport.Local;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Host names are looked up at each attempt to connect, so a server whose name now has another address is found there.
 * Runs in a process of its own, which reads host names from a file.
 */
@Timeout(1800)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs 127.0.0.2 and 127.0.0.3")
@Tag("full")
class MovedAddressIT {
    private static final String NAME = "moving.test";

    @TempDir
    private Path directory;

    @Test
    void aServerIsFoundAfterItsNameGetsAnotherAddress() throws Exception {
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, "");
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-Dsun.net.inetaddr.ttl=0",
                        "-Dsun.net.inetaddr.negative.ttl=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Moving.class.getName(),
                        hosts.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            long seconds = 3 * TestServer.LIMIT.toSeconds();
            assertThat(process.waitFor(seconds, TimeUnit.SECONDS))
                    .as("the process ended within %d s; it has printed: %s", seconds, Files.readString(log))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            assertThat(Files.readString(log)).contains("n2 found at 127.0.0.2", "n2 found at 127.0.0.3");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The process: n1 keeps its address, n2 moves to another. */
    static final class Moving {
        private Moving() {}

        public static void main(String[] arguments) throws IOException {
            Path hosts = Path.of(arguments[0]);
            Endpoint moving = new Endpoint(N2, NAME + ":" + LoopbackPorts.next());
            try (NettyTransport staying = NettyTransport.listenOn("127.0.0.1", LoopbackPorts.next())) {
                staying.start(local(new Endpoint(N1, "127.0.0.1:0")), (from, envelope) -> {});
                List<Endpoint> members = List.of(new Endpoint(N1, "127.0.0.1:" + staying.port()), moving);
                staying.reconfigure(Messages.CLUSTER, members, List.of());
                for (String address : List.of("127.0.0.2", "127.0.0.3")) {
                    resolveTo(address, hosts);
                    assertFound(moving, address, staying);
                }
            }
        }

        private static Local local(Endpoint self) {
            return new Local(GroupId.DEFAULT, self, Messages.INCARNATION);
        }

        /** Replaces the file atomically: a lookup reads the old address or the new one. */
        private static void resolveTo(String address, Path hosts) throws IOException {
            Path next = hosts.resolveSibling("next");
            Files.writeString(next, address + " " + NAME + "\n");
            Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
        }

        /**
         * Starts n2 at the address, and waits for a message from n1. n2 knows no member, so it does not connect first.
         */
        private static void assertFound(Endpoint moving, String address, NettyTransport staying) {
            AtomicInteger received = new AtomicInteger();
            int port = Integer.parseInt(moving.address().substring(NAME.length() + 1));
            try (NettyTransport there = NettyTransport.listenOn(address, port)) {
                there.start(local(moving), (from, envelope) -> received.incrementAndGet());
                TestServer.await("a message from n1 to n2 at " + address, () -> {
                    staying.send(N2, Messages.numbered(1));
                    return received.get() > 0;
                });
                System.out.println("n2 found at " + address);
            }
        }
    }
}
