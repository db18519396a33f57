package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftAccess;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.Risk;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers over TCP, their clients and the command line, when a second cluster might begin or has begun. */
@Tag("full")
@Timeout(600)
class SecondClusterIT {
    @TempDir
    private Path directory;

    private final Map<String, String> addresses = new HashMap<>();
    private final List<RaftServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
    }

    private String address(String name) {
        return addresses.computeIfAbsent(name, any -> "127.0.0.1:" + LoopbackPorts.next());
    }

    private String[] members(String... ids) {
        return Stream.of(ids).map(id -> id + "=" + address(id)).toArray(String[]::new);
    }

    private String[] clientPorts(String... ids) {
        return Stream.of(ids).map(id -> id + "=" + address("clients of " + id)).toArray(String[]::new);
    }

    private RaftServer start(String id, UnaryOperator<RaftServerBuilder> settings) {
        RaftServer server = settings.apply(RaftServer.builder()
                        .id(id)
                        .directory(directory.resolve(id))
                        .set("group", "bank")
                        .set("segmentBytes", "256KiB")
                        .clients(address("clients of " + id)))
                .start();
        servers.add(server);
        return server;
    }

    private RaftNode node(String id, String... listed) {
        return start(id, server -> server.stateMachine(new Text()).members(members(listed)))
                .node();
    }

    private static void succeeds(Object... arguments) {
        Tool tool = Tool.run(arguments);
        assertThat(tool.exitCode()).as(tool.output()).isZero();
    }

    private Path backup() {
        Path file = directory.resolve("backup.raft");
        try (RaftServer old =
                start("old", server -> server.stateMachine(new Text()).inMemory())) {
            write(old.node(), "a");
            succeeds("backup", file, "--client", clientPorts("old")[0]);
        }
        return file;
    }

    private void restore(Path file, String... ids) {
        for (String id : ids) {
            succeeds(
                    "restore",
                    file,
                    "--id",
                    id,
                    "--members",
                    String.join(",", members(ids)),
                    "--data",
                    directory.resolve(id));
        }
    }

    private static String write(RaftAccess cluster, String text) {
        return Session.open(cluster).join().propose(Bytes.utf8(text)).join().toUtf8();
    }

    private static void awaitOtherCluster(RaftNode node) {
        Eventually.holds(
                node.id() + " names the other cluster",
                () -> node.risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.OTHER_CLUSTER));
    }

    private Tool status(String... ids) {
        return Tool.run("status", "--client", String.join(",", clientPorts(ids)));
    }

    @Test
    void serversClientsAndStatusNoticeTwoClustersAndALostDiskBeginsNoThird() throws IOException {
        Path file = backup();
        restore(file, "n1");
        restore(file, "n2", "n3");
        RaftNode lone = node("n1", "n1");
        RaftNode second = node("n2", "n1", "n2", "n3");
        node("n3", "n2", "n3");
        assertThat(write(second, "b")).startsWith("ab@");

        try (RaftClient client = RaftClient.connect(clientPorts("n1", "n2", "n3"))) {
            assertThat(write(client, "c")).startsWith("abc@");
        }
        for (Tool mixed : List.of(status("n1", "n2", "n3"), status("n1", "n2"))) {
            assertThat(mixed.output()).contains("belong to different clusters");
            assertThat(mixed.exitCode()).isEqualTo(1);
        }
        awaitOtherCluster(lone);
        awaitOtherCluster(second);

        servers.remove(servers.size() - 1).close();
        ServerDirectory.delete(directory.resolve("n3"));
        awaitLostData(node("n3", "n3"));
    }

    @Test
    void aServerThatWasRecoveredByMistakeStopsTheOldServersOnlyAtTheAddressOfTheirMember() throws IOException {
        String[] all = {"n1", "n2", "n3"};
        List<RaftNode> live = List.of(node("n1", all), node("n2", all));
        write(node("n3", all), "a");
        servers.remove(2).close();
        String usual = address("n3");
        addresses.remove("n3");
        succeeds("recover", "--data", directory.resolve("n3"), "--addr", address("n3"), "--lost", "n1,n2", "--yes");

        RaftNode drill = node("n3", all);
        live.forEach(SecondClusterIT::awaitOtherCluster);
        awaitOtherCluster(drill);
        assertThat(write(live.get(0), "b")).startsWith("ab@");
        assertThat(write(live.get(1), "c")).startsWith("abc@");

        servers.remove(2).close();
        addresses.put("n3", usual);
        RaftNode successor = node("n3", all);
        for (RaftNode old : live) {
            Eventually.holds(
                    old.id() + " stops serving", () -> old.health().reason().contains("superseded"));
        }
        assertThat(write(successor, "d")).startsWith("ad@");
    }

    private static void awaitLostData(RaftNode node) {
        Eventually.holds(
                "the loss is noticed",
                Duration.ofSeconds(60),
                () -> node.health().cause() == NodeHealth.Cause.LOST_DATA);
    }

    @Test
    void theFlagKeepsAnEmptyServerFromBeginning() {
        RaftServer server = start(
                "n1",
                builder ->
                        builder.stateMachine(new Text()).members(members("n1")).arguments("--never-bootstrap"));

        assertThat(server.node().health().reason()).contains("neverBootstrap");
    }

    private RaftHost host(String id) {
        return start(id, server -> server.members(members("n1", "n2")).groups(group -> group.stateMachine(new Text())))
                .host();
    }

    @Test
    void aGroupOnHostsNoticesItsFormerClusterAndAnotherOne() throws IOException {
        Path file = backup();
        GroupId bank = GroupId.of("bank");
        RaftHost first = host("n1");
        RaftHost second = host("n2");
        succeeds("group", "restore", file, "--members", "n1,n2", "--client", String.join(",", clientPorts("n1", "n2")));

        first.remove(bank);
        awaitLostData(first.group(bank).members(members("n1")).start());

        first.remove(bank);
        awaitOtherCluster(Backups.restore(file, first, bank, (done, total) -> {}));
        awaitOtherCluster(second.node(bank).orElseThrow());
    }
}
