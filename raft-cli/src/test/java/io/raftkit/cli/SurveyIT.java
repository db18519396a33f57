package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.deployment.Step;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.server.Backups;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Commands find all hosts and clusters, or fail. Only the first host has HTTP. */
@Tag("full")
class SurveyIT extends ThreeHosts {
    @Test
    void commandsForAllGroupsFindHostsWithoutHttpAndFailWhileOneIsSilent() throws IOException {
        startWithHttpOnlyAtN1();
        create("near", 1);
        create("far", 3);
        succeeds(await("(?s)n2 +0 .*n3 +1 .*2 groups, none with trouble", "status", "--ignore-risks"));
        assertThat(fails(run("backup", directory.resolve("some"), "--all-groups")))
                .contains("1 of 2", "use --client");

        server(3).close();

        for (String option : List.of("--server", "--client")) {
            way = option;
            for (String command :
                    List.of("status --ignore-risks", "group list", "group list --trouble", "group repair n1")) {
                assertThat(fails(run((Object[]) command.split(" ")))).contains("n3 has not answered", "--without n3");
                succeeds(run((Object[]) (command + " --without n3").split(" ")));
            }
            assertThat(fails(run("backup", directory.resolve("a" + way), "--all-groups")))
                    .contains("--without n3");
            succeeds(run("backup", directory.resolve("b" + way), "--all-groups", "--without", "n3"));
        }
        assertThat(run("status", "--without", "n3").output())
                .contains("only on n3 are not included", "the weakest, group near, tolerates 0");
        succeeds(run("drain", "n2"));
        server(1).host().node(GroupId.of("near")).orElseThrow().close();
        assertThat(fails(run("group", "remove", "near", "--yes"))).contains("nothing was changed", "--without n3");
        succeeds(run("group", "start", "near", "n1"));
        add(1, "near");
        succeeds(run("group", "remove", "near", "--yes"));
    }

    @Test
    void restoreBesideTheLiveGroupIsRefusedAndASupersededReplicaPreventsNoBackup() throws IOException {
        startWithHttpOnlyAtN1();
        way = "--client";
        GroupId name = GroupId.of("a");
        create("a", 1, 2);
        add(1, "a");
        Path first = directory.resolve("first");
        succeeds(run("backup", first, "--all-groups"));
        try (RaftClient client = RaftClient.connect("n3=" + clients.get(2));
                SnapshotStream backup = Objects.requireNonNull(
                                Backups.groupsIn(first).get(name))
                        .open()) {
            assertThatThrownBy(() -> client.hosts().restore(endpoint(3).id(), name, backup, sent -> {}))
                    .hasMessageContaining("exists on [n1, n2]");
        }

        ClusterId successor = Backups.restore(first.resolve("a.raft"), server(3).host(), name, (done, total) -> {})
                .status()
                .configuration()
                .clusterId();
        add(3, "a");
        assertThat(fails(run("backup", directory.resolve("both"), "--all-groups")))
                .contains("0 of 1", "a trial");
        assertThat(succeeds(run("backup", directory.resolve("old"), "--group", "a", "--host", "n2")))
                .doesNotContain(successor.toString());

        server(2).host().remove(name);
        server(1).close();
        start(1);
        succeeds(run("backup", directory.resolve("all"), "--all-groups"));
        assertThat(directory.resolve("all/raftkit.manifest")).content().contains("a " + successor, "complete 1");
        assertThat(succeeds(run("backup", directory.resolve("one"), "--group", "a")))
                .contains(successor.toString());
        assertThat(succeeds(run("group", "repair", "n2"))).contains("0 groups");
    }

    @Test
    void emptyHostIsRepairedThroughItsOwnHttpPort() throws Exception {
        startWithHttpOnlyAtN1();
        create("a", 1, 2, 3);
        await("1 group, none with trouble", "status");
        server(1).host().remove(GroupId.of("a"));
        await("a +n[23] .*n1 is a member, but has no replica", "status");

        CompletableFuture<Tool> repair = CompletableFuture.supplyAsync(() -> run("group", "repair", "n1"));
        await("has lost its data", "status");
        // The leader would re-add it only after a minute.
        succeeds(Tool.run("member", "remove", "n1", "--group", "a", "--client", "n2=" + clients.get(1)));

        assertThat(succeeds(repair.get())).contains("n1 has rejoined 1 group");
        assertThat(add(1, "a")).isEqualTo(1);
    }

    /** Creates a group on n1, and again on other hosts while they cannot ask n1. */
    private void createTwice(String group, int... others) {
        create(group, 1);
        server(1).close();
        create(group, others);
        start(1);
    }

    @Test
    void noCommandChoosesBetweenTwoClustersOfOneName() throws IOException {
        startWithHttpOnlyAtN1();
        createTwice("a", 2);
        assertThat(add(1, "a") + add(2, "a")).isEqualTo(2);
        RaftNode stopped = server(2).host().node(GroupId.of("a")).orElseThrow();
        String other = stopped.status().configuration().clusterId() + " on n2";
        stopped.close();

        for (String option : List.of("--server", "--client")) {
            way = option;
            assertThat(List.of(
                            run("status"),
                            run("backup", directory.resolve("all" + way), "--all-groups"),
                            run("backup", directory.resolve("one" + way), "--group", "a"),
                            run("version", "confirm", 0, "--all-groups"),
                            run("group", "join", "a", "n3"),
                            run("group", "create", "a", "--members", "n1"),
                            run("group", "remove", "a", "--yes")))
                    .allSatisfy(tool -> assertThat(fails(tool)).contains("different clusters have the name a", other));
        }
        server(2).close();
        machines = () -> {
            throw new IllegalStateException("no machine");
        };
        start(2);
        assertThat(fails(run("status"))).contains(other);
        succeeds(run("group", "remove", "a", "--host", "n2", "--yes"));
        succeeds(run("status", "--ignore-risks"));
    }

    @Test
    void eachOfTwoClustersOfOneNameCanBeSaved() throws IOException {
        startWithHttpOnlyAtN1();
        createTwice("a", 2, 3);
        assertThat(add(1, "a") + add(2, "a")).isEqualTo(2);
        succeeds(run("backup", directory.resolve("http"), "--group", "a", "--host", "n1"));

        way = "--client";
        assertThat(fails(run("status"))).contains("1 group, 1 with trouble", "backup FILE --group a --host HOST");
        assertThat(fails(run("host", "clean", "n1,n2"))).contains("group a: several clusters");
        for (int host : List.of(1, 3)) {
            RaftNode node = server(host).host().node(GroupId.of("a")).orElseThrow();
            assertThat(succeeds(run("backup", directory.resolve("of" + host), "--group", "a", "--host", "n" + host)))
                    .contains(node.status().configuration().clusterId().toString());
        }
        assertThat(fails(run("backup", directory.resolve("none"), "--group", "a", "--host", "n9")))
                .contains("n9 has not reported a replica");
    }

    @Test
    void returnedMajorityStopsServingAndCanBeSavedAndCleaned() throws IOException {
        start(1, 2, 3);
        way = "--client";
        create("a", 1, 2, 3);
        add(1, "a");
        server(2).close();
        server(3).close();
        assertThat(fails(run("group", "recover", "--lost", "n2,n3", "--yes"))).contains("only 1 of 3 voters");
        start(2, 3);
        for (int host : List.of(2, 3)) {
            RaftNode old = server(host).host().node(GroupId.of("a")).orElseThrow();
            Eventually.holds(
                    "the proof",
                    () -> old.status().leader() != null && old.health().reason().contains("superseded"));
        }

        assertThat(fails(run("status"))).contains("1 group, 1 with trouble").doesNotContain("without data");
        succeeds(run("backup", directory.resolve("old"), "--group", "a", "--host", "n2"));
        assertThat(succeeds(run("host", "clean", "n2,n3")))
                .contains("set-aside/"
                        + Objects.requireNonNull(
                                data(3).resolve("set-aside").toFile().list())[0]);
    }

    @Test
    void creationThatIsRepeatedWithOtherMembersIsRefused() throws IOException {
        startWithHttpOnlyAtN1();
        server(1).host().group("a").members(List.of(endpoint(1), endpoint(3))).start();

        assertThat(fails(run("group", "create", "a", "--members", "n1"))).contains("waits for its first members");
        way = "--client";
        assertThat(fails(run("group", "create", "a", "--members", "n1,n2"))).contains("waits for its first members");
        assertThat(server(2).host().stored()).isEmpty();
        succeeds(run("group", "create", "a", "--members", "n3,n1"));
        assertThat(add(1, "a")).isEqualTo(1);
    }

    static final class Connection {
        @CommandLine.Mixin
        ServerOptions options = new ServerOptions();
    }

    /** HTTP answers after 8 s, and a server closes idle connections to other client ports after 10 s. */
    @Test
    @Tag("soak")
    void relayedStepMayOutlastItsRequests() throws IOException {
        startWithHttpOnlyAtN1();
        machines = () -> new CompletableFuture<Counter>()
                .completeOnTimeout(new Counter(), 17, TimeUnit.SECONDS)
                .join();

        try (HostsAccess hosts = CommandLine.populateCommand(new Connection(), "--server", http.get(0))
                .options
                .hosts()) {
            hosts.forJobs()
                    .run(endpoint(2).id(), new Step.Create(GroupId.of("slow"), List.of(endpoint(2))))
                    .join();
        }

        assertThat(add(2, "slow")).isEqualTo(1);
    }
}
