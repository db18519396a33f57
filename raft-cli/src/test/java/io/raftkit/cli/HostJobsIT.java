package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.ClientOptions;
import io.raftkit.client.HostJob;
import io.raftkit.client.RaftClient;
import io.raftkit.client.RemoteHosts;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jobs on real hosts. n1 is in zone a, n2 in zone b, and n3 and n4 in zone c. */
@Tag("full")
class HostJobsIT {
    private static final List<String> ZONES = List.of("a", "b", "c", "c");

    @TempDir
    private Path directory;

    private final List<Endpoint> members = endpoints();
    private final List<Endpoint> clients = endpoints();
    private final List<Endpoint> http = endpoints();
    private final Map<Integer, RaftServer> servers = new TreeMap<>();
    private final String atClientPorts =
            " --client " + clients.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    private final String overHttp = " --server " + http.get(0).address();

    private static List<Endpoint> endpoints() {
        return IntStream.rangeClosed(1, ZONES.size())
                .mapToObj(i -> Endpoint.parse("n" + i + "=127.0.0.1:" + LoopbackPorts.next()))
                .toList();
    }

    private void start(int number, String disk) {
        start(number, disk, members);
    }

    private void start(int number, String disk, List<Endpoint> listed) {
        servers.put(
                number,
                RaftServer.builder()
                        .id("n" + number)
                        .zone(ZONES.get(number - 1))
                        .members(listed.stream().map(Endpoint::toString).toArray(String[]::new))
                        .directory(directory.resolve(disk + number))
                        .set("segmentBytes", "256KiB")
                        .groups(group -> group.stateMachine(new Counter()))
                        .http(http.get(number - 1).address())
                        .clients(clients.get(number - 1).address())
                        .start());
    }

    private RaftServer server(int number) {
        return Objects.requireNonNull(servers.get(number));
    }

    @AfterEach
    void stop() {
        servers.values().forEach(RaftServer::close);
    }

    private static String exits(int code, String command) {
        Tool tool = Tool.run((Object[]) command.split(" "));
        assertThat(tool.exitCode()).as(tool.output()).isEqualTo(code);
        return tool.output();
    }

    private List<Integer> replicas() {
        return servers.values().stream()
                .map(server -> server.host().stored().size())
                .toList();
    }

    @Test
    void aProgramReplacesCleansDrainsAndRecovers() {
        IntStream.rangeClosed(1, 4).forEach(number -> start(number, "first"));
        exits(0, "group create two --members n1,n3" + atClientPorts);
        exits(0, "group create three --members n1,n2,n3" + atClientPorts);
        NodeId third = NodeId.of("n3");
        GroupId three = GroupId.of("three");
        exits(0, "group create two --replicas 2" + atClientPorts); // waits until it serves
        exits(0, "group create three --replicas 3" + atClientPorts);

        server(3).close();
        run(hosts -> hosts.recoverGroups(List.of(third)));
        run(hosts -> hosts.replaceHosts(List.of(third), List.of()));
        start(3, "first");
        assertThat(server(3).host().stored()).hasSize(2);
        run(hosts -> hosts.cleanHost(third));
        assertThat(server(3).host().stored()).isEmpty();
        assertThat(directory.resolve("first3").resolve("set-aside")).isNotEmptyDirectory();

        run(hosts -> hosts.drainHost(NodeId.of("n4"), List.of(third)));
        assertThat(server(4).host().stored()).isEmpty();
        assertThat(server(3).host().stored()).contains(three);
    }

    @Test
    void replacementSaysWhatItDidAndHowToForgetTheHost() {
        IntStream.rangeClosed(1, 4).forEach(number -> start(number, "first"));
        exits(0, "group create g --members n1,n2,n4" + atClientPorts);
        assertThat(exits(0, "host replace n9" + atClientPorts))
                .contains("nothing was replaced for n9")
                .doesNotContain("are replaced", "RAFTKIT_WITHOUT");
        server(4).close();

        assertThat(exits(0, "host replace n4,n9" + atClientPorts))
                .contains("replicas of n4 are replaced", "nothing was replaced for n9", "add n4 to RAFTKIT_WITHOUT");
        assertThat(exits(0, "host replace n4" + atClientPorts)).contains("nothing was replaced for n4");

        exits(1, "status --client " + clients.get(0));
        awaitSuccess("status --without n4 --client " + clients.get(0));
        for (int number = 1; number <= 3; number++) {
            server(number).close();
            start(number, "first", members.subList(0, 3));
        }
        awaitSuccess("status --client " + clients.get(0));
        awaitSuccess("status" + overHttp);
    }

    private static void awaitSuccess(String command) {
        Eventually.holds(command, () -> Tool.run((Object[]) command.split(" ")).exitCode() == 0);
    }

    private void run(Function<RemoteHosts, HostJob> job) {
        try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, clients)) {
            job.apply(client.hosts()).run(line -> {}).join();
        }
    }

    @Test
    void hostIsReplacedCleanedFilledRebuiltAndDrained() {
        IntStream.rangeClosed(1, 4).forEach(number -> start(number, "first"));
        String create = "group create g --count 6 --replicas 3" + atClientPorts;
        assertThat(exits(0, create + " --plan --json")).contains("\"group g-1: create on n1, n2, n4\"");
        exits(2, create + " --members n1");
        assertThat(replicas()).containsOnly(0);
        assertThat(exits(0, create)).contains("[6/6]", "6 of 6 groups serve");
        assertThat(replicas()).containsExactly(6, 6, 3, 3);
        assertThat(exits(1, "host replace n3" + overHttp)).contains("n3 answers");

        server(3).close();
        assertThat(exits(1, "host fill n4" + atClientPorts)).contains("n3 has not answered");
        assertThat(exits(0, "host replace n3" + overHttp)).contains("only on n3 are not included");
        exits(0, "host replace n3" + atClientPorts);
        exits(0, "host fill n4 --without n3" + atClientPorts);
        start(3, "first");
        exits(0, "host clean n3 --without n3" + atClientPorts);
        assertThat(replicas()).containsExactly(6, 6, 0, 6);
        try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, clients)) {
            HostJob fill = client.hosts().fillHost(NodeId.of("n3"));
            assertThat(fill.plan().join().tasks()).hasSize(3);
            assertThat(fill.run(line -> {}).join()).isEmpty();
        }

        server(4).close();
        start(4, "second");
        exits(0, "host replace n4 --to n4" + atClientPorts);
        assertThat(replicas()).containsExactly(6, 6, 3, 3);

        assertThat(exits(0, "host drain n1" + overHttp)).contains("a majority is in zone c");
        assertThat(replicas()).containsExactly(0, 6, 6, 6);
        assertThat(Tool.run("status", "--client", clients.get(0)).output()).contains("zone c: n3, n4", "drained: n1");
        assertThat(exits(0, "host undrain n1" + overHttp)).contains("mark as not drained");
        assertThat(exits(0, "drain n2" + atClientPorts)).contains("a majority is in zone c");
    }
}
