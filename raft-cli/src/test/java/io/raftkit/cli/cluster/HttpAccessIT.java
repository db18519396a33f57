package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

@Tag("full")
class HttpAccessIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void benchSendsAllWritesOfAClientOverOneConnection() throws IOException {
        List<Integer> ports = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        server.createContext("/kv", exchange -> {
            exchange.getRequestBody().readAllBytes();
            ports.add(exchange.getRemoteAddress().getPort());
            exchange.sendResponseHeaders(ports.size() < 3 ? 204 : 503, -1);
            exchange.close();
        });
        server.start();
        try {
            new CommandLine(new BenchCommand())
                    .setErr(new PrintWriter(Writer.nullWriter()))
                    .execute(
                            "--connections=1",
                            "--seconds=600",
                            "--server=127.0.0.1:" + server.getAddress().getPort());
        } finally {
            server.stop(0);
        }

        assertThat(ports).hasSize(3);
        assertThat(Set.copyOf(ports)).hasSize(1);
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void uploadToAServerThatReadsNothingTimesOut() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, LOOPBACK)) {
            HttpAccess access = new HttpAccess(new HttpLink("127.0.0.1:" + frozen.getLocalPort(), null, false), "");

            assertThatIOException()
                    .isThrownBy(() -> access.exchange("PUT", "/restore", new byte[32 << 20], Duration.ofMillis(200)))
                    .withMessageContaining("has timed out");
        }
    }
}
