package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code member replace} with servers over TCP. */
@Tag("full")
@Timeout(120)
class ReplaceMemberIT {
    @TempDir
    private Path directory;

    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final List<RaftServer> servers = new ArrayList<>();
    private int keepVoters;
    private boolean usesHttp;

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
    }

    private String address(String name) {
        return addresses.computeIfAbsent(name, any -> "127.0.0.1:" + LoopbackPorts.next());
    }

    /** Starts a server with an empty directory, at the addresses of the node {@code place}. */
    private RaftServer start(String id, String place) {
        RaftServerBuilder builder = RaftServer.builder()
                .id(id)
                .directory(directory.resolve("server" + servers.size()))
                .stateMachine(new Text())
                .arguments("--keep-voters=" + keepVoters, "--segment-bytes=256KiB")
                .http(address("http " + place))
                .clients(address("clients " + place));
        if (servers.size() < 3) {
            builder.members("n1=" + address("n1"), "n2=" + address("n2"), "n3=" + address("n3"));
        } else {
            builder.address(address(place)).join("n1=" + address("n1"), "n2=" + address("n2"));
        }
        servers.add(builder.start());
        return servers.get(servers.size() - 1);
    }

    private RaftServer leader() {
        Eventually.holds(
                "n1 or n2 leads",
                () -> servers.stream()
                        .limit(2)
                        .anyMatch(each -> each.node().status().isLeader()));
        return servers.get(servers.get(0).node().status().isLeader() ? 0 : 1);
    }

    private Tool replace(String old, String id) {
        String asked = leader().node().id().value();
        return Tool.run(
                "member",
                "replace",
                old,
                id,
                address("n3"),
                usesHttp ? "--server" : "--client",
                usesHttp ? address("http " + asked) : asked + "=" + address("clients " + asked));
    }

    private Configuration members() {
        return leader().node().status().configuration();
    }

    private void assertReplaced(Tool tool, String id) {
        assertThat(tool.exitCode()).as(tool.output()).isZero();
        assertThat(members().voters()).hasToString("[n1, n2, " + id + "]");
        assertThat(members().members()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 0"})
    void deadMemberIsReplacedAtItsAddressWithANewIdAndWithTheSame(boolean http, int voters) {
        usesHttp = http;
        keepVoters = voters;
        List.of("n1", "n2", "n3").forEach(id -> start(id, id));
        Eventually.holds(
                "all serve",
                () -> servers.stream().allMatch(each -> each.node().health().isReady()));
        servers.get(2).close();
        assertThat(replace("n1", "n3").output()).contains("node n1 is still needed");

        CompletableFuture<Tool> waiting = CompletableFuture.supplyAsync(() -> replace("n3", "n4"));
        Eventually.holds("n4 is added", () -> waiting.isDone() || members().concerns(NodeId.of("n4")));
        RaftServer fourth = start("n4", "n3");
        assertReplaced(waiting.join(), "n4");
        assertThat(replace("n4", "n5").output()).contains("node n4 still runs");

        Incarnation lost = members().member(NodeId.of("n4")).orElseThrow().incarnation();
        fourth.close();
        start("n4", "n3");
        assertReplaced(replace("n4", "n4"), "n4");
        assertThat(members().names(NodeId.of("n4"), lost)).isFalse();
    }
}
