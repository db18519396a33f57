package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Risk;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RestorableBackupsIT extends ThreeHosts {
    private static final Backups.Progress QUIET = (done, total) -> {};

    private final String alone = "n1=127.0.0.1:" + LoopbackPorts.next();
    private final List<Path> files = new ArrayList<>();

    @Test
    void backupTakenInEachDocumentedWayIsRestoredOnANodeAndOnAHost() throws Exception {
        saveStandaloneNode();
        start(1);
        saveGroup();

        for (Path file : files) {
            String name = String.valueOf(files.indexOf(file));
            Path data = directory.resolve("restored" + name);
            succeeds(Tool.run("snapshot", "verify", file));
            succeeds(Tool.run("restore", file, "--id=n1", "--members=" + alone, "--data", data));
            try (RaftServer restored = standalone(data).start()) {
                assertThat(increment(restored.node())).as("%s", file).isEqualTo(2);
            }
            for (String option : files.indexOf(file) == 0 ? List.of("--client", "--server") : List.of("--server")) {
                way = option;
                succeeds(run("group", "restore", file, "--group", name + way, "--members", "n1"));
                assertThat(add(1, name + way)).as("%s with %s", file, way).isEqualTo(2);
            }
        }
    }

    private void saveStandaloneNode() throws Exception {
        Path data = directory.resolve("standalone");
        Counter counter = new Counter();
        try (RaftServer server = standalone(data)
                        .http(http.get(0))
                        .clients(clients.get(0))
                        .start();
                RaftClient client = RaftClient.connect("n1=" + clients.get(0))) {
            increment(server.node());
            download("/backup", file("node-curl"));
            succeeds(run("backup", file("node-http")));
            succeeds(Tool.run("backup", file("node-port"), "--client", "n1=" + clients.get(0)));
            Backups.save(server.node().administration(), file("node-api"), QUIET);
            Backups.save(client.administration(), file("client-api"), QUIET);
            succeeds(Tool.run("snapshot", "export", "--data", data, "--file", file("export")));
        }
        counter.restore(new ByteArrayInputStream(new byte[] {'1'}));
        Backups.create(counter, file("import"), QUIET);
    }

    private void saveGroup() throws Exception {
        create("a", 1);
        add(1, "a");
        download("/groups/a/backup", file("group-curl"));
        for (String option : List.of("--server", "--client")) {
            way = option;
            succeeds(run("backup", file("group" + way), "--group", "a"));
            succeeds(run("backup", file("host" + way), "--group", "a", "--host", "n1"));
            succeeds(run("backup", directory.resolve("all" + way), "--all-groups", "--without", "n2,n3"));
            file("all" + way + "/a.raft");
        }
    }

    @Test
    void backupAfterTheReplacementOfAHostFailsButIsRestoredWithAWarning() throws IOException {
        useClusterFile(3);
        start(1, 2);
        create("a", 1);
        add(1, "a");
        Path backup = directory.resolve("backup");
        succeeds(run("host", "replace", "n3"));

        assertThat(fails(run("backup", backup, "--all-groups"))).contains("--without n3");

        assertThat(fails(run("group", "list", "--without", "n3", "--manifest", backup)))
                .contains(backup.toString());
        server(1).host().remove(GroupId.of("a"));
        assertThat(succeeds(run("group", "restore", backup, "--without", "n3", "--json")))
                .contains("warning: " + backup + ": n3");
        assertThat(add(1, "a")).isEqualTo(2);
    }

    /** Different initial captures are a risk, which the text of the health does not mention. */
    @Test
    void onlyTheBackupOfTheGroupWhoseReplicasDifferIsNotCalledVerified() throws IOException {
        useClusterFile(3);
        start(1, 2, 3);
        create("equal", 1, 2);
        Counter filled = new Counter();
        filled.restore(new ByteArrayInputStream(Bytes.utf8("123456789012345678").toByteArray()));
        machines = List.of(filled, new Counter()).iterator()::next;
        create("mixed", 1, 2);
        add(1, "equal");
        Eventually.holds(
                "the difference",
                () -> servers.values().stream()
                        .flatMap(server -> server.host().node(GroupId.of("mixed")).stream())
                        .flatMap(node -> node.risks().stream())
                        .anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER));

        assertThat(succeeds(run("backup", file("one"), "--group", "mixed"))).doesNotContain("verified");
        assertThat(succeeds(run("backup", file("two"), "--group", "equal"))).contains("verified");
        assertThat(succeeds(run("backup", file("all"), "--all-groups")))
                .contains("[mixed]")
                .doesNotContain("verified");
    }

    private RaftServerBuilder standalone(Path data) {
        return RaftServer.builder()
                .id("n1")
                .members(alone)
                .directory(data)
                .set("segmentBytes", "256KiB")
                .stateMachine(new Counter());
    }

    private static long increment(RaftNode node) {
        return Counter.countIn(
                Session.open(node).join().propose(Bytes.utf8("1")).join());
    }

    private Path file(String name) {
        files.add(directory.resolve(name));
        return directory.resolve(name);
    }

    /** Saves the answer as {@code curl -X POST -o} does. */
    private void download(String path, Path file) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http.get(0) + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofFile(file));
    }
}
