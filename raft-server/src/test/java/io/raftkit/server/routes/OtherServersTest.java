package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ClusterFile;
import io.raftkit.server.setup.ServerPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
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
                ServerPlan.of(file, NodeId.of("1")), id -> Optional.ofNullable(advertised), false, Optional::empty);

        assertThat(others.address(NodeId.of(server)).orElseThrow()).hasToString(expected);
    }
}
