package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.RaftClient;
import io.raftkit.client.admin.HostsOfClient;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tolerated failures of nodes and hosts, over both ports. The client port is named without its id. */
@Tag("full")
class CanStopIT {
    @TempDir
    private Path directory;

    private final String[] members =
            Stream.of("n1=", "n2=", "n3=").map(id -> id + address()).toArray(String[]::new);
    private final List<String> http = List.of(address(), address(), address());
    private final List<String> clients = List.of(address(), address(), address());
    private final List<RaftServer> servers = new ArrayList<>();

    private static String address() {
        return "127.0.0.1:" + LoopbackPorts.next();
    }

    private void start(boolean isHost) {
        for (int i = 0; i < members.length; i++) {
            RaftServerBuilder builder = RaftServer.builder()
                    .id("n" + (i + 1))
                    .members(members)
                    .directory(directory.resolve("data" + i))
                    .set("segmentBytes", "256KiB")
                    .http(http.get(i))
                    .clients(clients.get(i));
            servers.add((isHost
                            ? builder.set("zone", i == 0 ? "east" : "west")
                                    .groups(group -> group.stateMachine(new Counter()))
                            : builder.stateMachine(new Counter()))
                    .start());
            if (isHost) {
                servers.get(i).host().group("a").members(members).start();
            }
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
    }

    private void await(int exitCode, String words, String command) {
        for (String way : List.of(" --server=" + http.get(0), " --client=" + clients.get(0))) {
            Eventually.holds("'" + words + "' from " + command + way, () -> {
                Tool tool = Tool.run((Object[]) (command + way).split(" ", -1));
                return tool.exitCode() == exitCode && tool.output().contains(words);
            });
        }
    }

    private String get(String path) {
        try (InputStream body =
                URI.create("http://" + http.get(0) + path).toURL().openStream()) {
            return Bytes.wrap(body.readAllBytes()).toUtf8();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitTolerated(int count) {
        await(count == 0 ? 1 : 0, "tolerates " + count + " more failure", "status");
        Eventually.holds("the status", () -> get("/status").contains("\"toleratedFailures\":" + count));
        Eventually.holds(
                "the metric", () -> get("/metrics").contains("raftkit_tolerated_failures{node=\"n1\"} " + count));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyOneOfThreeServersCanStop(boolean isHost) {
        start(isHost);
        awaitTolerated(1);
        await(0, "n3 can stop", "status --can-stop n3");
        await(1, "n9 is not ", "status --can-stop n9");
        if (isHost) {
            await(0, "zone west has the majority of group a", "status");
        }

        servers.remove(2).close();

        awaitTolerated(0);
        await(1, "in trouble: n3)", "status --can-stop n2 --without n3");
        await(1, "in trouble: n3)", "status --can-stop n2");
        await(isHost ? 1 : 0, isHost ? "groups may be missing" : "can stop", "status --can-stop n3");
        if (isHost) {
            try (RaftClient client = RaftClient.connect(clients.get(0))) {
                assertThat(HostsOfClient.of(client.hosts())
                                .survey()
                                .join()
                                .hosts()
                                .values())
                        .allMatch(host -> host.context().unconnected().equals(List.of(NodeId.of("n3"))));
            }
        }

        servers.remove(1).close();

        await(1, "has no healthy majority", "status");
    }

    @Test
    void anEmptiedServerRefersToTheOthers() {
        start(false);
        awaitTolerated(1);
        servers.remove(0).close();
        servers.add(RaftServer.builder()
                .id("n1")
                .members(members)
                .directory(directory.resolve("empty"))
                .set("segmentBytes", "256KiB")
                .http(http.get(0))
                .clients(clients.get(0))
                .stateMachine(new Counter())
                .start());

        for (String command :
                List.of("status", "status --can-stop n2", "member list", "member replace n3 n4 localhost:1")) {
            Tool tool = Tool.run((Object[]) (command + " --server=" + http.get(0)).split(" ", -1));
            assertThat(tool.output()).contains("ask another").doesNotContain("no healthy majority", "HOLDS BACK");
            assertThat(tool.exitCode()).isOne();
        }
        String all = "--client=n1=%s,n2=%s,n3=%s".formatted(clients.get(0), clients.get(1), clients.get(2));
        Eventually.holds("the verdict", () -> Tool.run("status", all).output().contains("tolerates 0"));
    }

    @Test
    void aSpareBesideASingleVoterCanStop() {
        for (int i = 0; i < 2; i++) {
            RaftServerBuilder builder = RaftServer.builder()
                    .id("n" + (i + 1))
                    .directory(directory.resolve("data" + i))
                    .arguments("--keep-voters=1", "--segment-bytes=256KiB")
                    .http(http.get(i))
                    .clients(clients.get(i))
                    .stateMachine(new Counter());
            servers.add((i == 0
                            ? builder.members(members[0])
                            : builder.address(address()).join(members[0]))
                    .start());
        }
        await(0, "n2", "status"); // a learner that is not healthy can stop anyway

        await(0, "n2 can stop", "status --can-stop n2");
        await(1, "too few voters", "status --can-stop n1");
    }
}
