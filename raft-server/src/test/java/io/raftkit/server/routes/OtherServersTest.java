package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.setup.ClusterFile;
import io.raftkit.server.setup.ServerPlan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtherServersTest {
    private static final String CLUSTER = """
        {"1": {"id": 1, "addr": ":6001"},
         "2": {"id": 2, "addr": ":6002"},
         "3": {"id": 3, "addr": ":6003", "http": "gateway:80"},
         "5": {"id": 5, "addr": ":6005", "http": "127.0.0.1:8005"}}
        """;

    @ParameterizedTest
    @CsvSource({
        "2, 127.0.0.1:9002, 127.0.0.1:9002",
        "2,               , 127.0.0.1:8002",
        "3, 127.0.0.1:9003, gateway:80",
        "4, 127.0.0.1:9004, 127.0.0.1:9004",
        "5, 127.0.0.1:9005, 127.0.0.1:8005"
    })
    void advertisedAddressReplacesTheDefaultButNotAListedOne(
            String server, String advertised, String expected, @TempDir Path directory) throws IOException {
        ClusterFile file = ClusterFile.read(Files.writeString(directory.resolve("cluster.json"), CLUSTER));
        OtherServers others = new OtherServers(
                ServerPlan.of(file, NodeId.of("1")),
                id -> Optional.ofNullable(advertised),
                OtherServers.Https.ON_DEMAND,
                Optional::empty);

        assertThat(others.address(NodeId.of(server)).orElseThrow()).hasToString(expected);
    }

    /** The wildcard address is not loopback, but a connection to it would stay on this machine. */
    @Test
    void tokenIsNotForwardedToAnotherMachineInPlainText(@TempDir Path directory) throws IOException {
        ClusterFile file = ClusterFile.read(Files.writeString(directory.resolve("cluster.json"), CLUSTER));
        HttpRequest request = new HttpRequest("GET", "/status", null, Map.of("authorization", "Bearer a"), Bytes.EMPTY);
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            OtherServers others = new OtherServers(
                    ServerPlan.of(file, NodeId.of("1")),
                    id -> Optional.of("0.0.0.0:" + own.getLocalPort()),
                    OtherServers.Https.FOR_TOKENS,
                    Optional::empty);

            assertThat(others.passOn(NodeId.of("4"), request)
                            .orElseThrow()
                            .join()
                            .body()
                            .toUtf8())
                    .contains("sends no token to node 4", "--plain-text");
        }
    }
}
