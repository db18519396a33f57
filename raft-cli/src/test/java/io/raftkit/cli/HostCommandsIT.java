package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.client.BackupSource;
import io.raftkit.client.HostJob;
import io.raftkit.client.RaftClient;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Suffrage;
import io.raftkit.server.Backups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for hosts of groups, over HTTP and over the client port. Each is given only the first host. */
@Tag("full")
class HostCommandsIT extends ThreeHosts {
    @Test
    void hostJoinsAsASpareAndReplacesARunningVoterOnRequest() throws IOException {
        way = "--client";
        settings = Map.of("keepVoters", "2");
        startWithHttpOnlyAtN1();
        create("g", 1, 2);
        add(1, "g");

        assertThat(succeeds(run("group", "join", "g", "n3"))).contains("host n3 is a spare in group g");
        succeeds(run("member", "replace", "n2", "n3", endpoint(3).address(), "--group", "g"));

        assertThat(succeeds(run("member", "list", "--group", "g"))).doesNotContain("n2", "learner");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--server", "--client"})
    void heldVersionIsConfirmedInNoGroupUntilAllCanConfirmIt(String option) {
        way = option;
        start(1, 2);
        create("alone", 1);
        create("both", 1, 2);
        add(1, "alone");
        add(1, "both");
        settings = Map.of("applicationVersion", "2", "holdVersion", "true");
        server(1).close();
        start(1);
        await("n1 +2 +0 +waits for", "status", "--group", "alone");
        await("n1 +2 +0 +waits for.*\\Rn2 +0 +0 +runs an older", "status", "--group", "both");
        assertThat(fails(run("version", "confirm", 2, "--all-groups")))
                .contains("1 of 2 groups", "both: ", "[n2]", "nothing was changed");
        assertThat(server(1).host().nodes().values()).allMatch(RaftNode::awaitsConfirmation);

        server(2).close();
        start(2, 3);
        await("n2 +2 +0 +waits for", "status", "--group", "both");
        succeeds(run("version", "confirm", 2, "--group", "both"));
        create("new", 1, 2, 3);
        await("application 2 of 2", "status", "--group", "new");
        await("(?s)n3 +1 .*3 groups, none with trouble", "status");
        assertThat(succeeds(run("version", "confirm", 2, "--all-groups"))).contains("3 of 3 groups on n1, n2, n3");

        server(3).close();
        assertThat(fails(run("version", "confirm", 2, "--all-groups"))).contains("only on n3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--server", "--client"})
    void groupsAreCreatedShownMovedAndRemoved(String option) {
        way = option;
        start(1, 2, 3);
        create("all", 1, 2, 3);
        await("(?s)n2 +1 .*n3 +1 .*1 group, none with trouble", "status");

        assertThat(succeeds(run("group", "create", "far", "--members", "n2"))).contains("far is created on n2");
        assertThat(fails(run("group", "create", "far", "--members", "n3"))).contains("exists with the members");
        server(2).host().node(GroupId.of("far")).orElseThrow().close();
        assertThat(succeeds(run("group", "start", "far", "n2"))).contains("far is started on n2");
        assertThat(add(2, "far")).isEqualTo(1);
        assertThat(fails(run("member", "readmit", "n2", "--group", "far"))).contains("has not seen node n2");
        assertThat(succeeds(run("group", "list", "f")))
                .containsPattern("far +n2 +n2\\R")
                .doesNotContain("all");
        assertThat(succeeds(run("status", "--group", "far"))).containsPattern("n2 +leader");
        assertThat(succeeds(run("snapshot", "take", "--group", "far"))).contains("up to entry");
        assertThat(fails(run("member", "list", "--group", "none"))).contains("there is no group none");
        assertThat(fails(run("member", "list"))).contains("of groups: name one");
        assertThat(fails(run("backup", directory.resolve("none")))).contains("of groups: name one");

        assertThat(succeeds(run("group", "join", "far", "n1"))).contains("n1 votes");
        assertThat(succeeds(run("leader", "transfer", "n1", "--group", "far"))).contains("node n1 leads");
        succeeds(run("group", "move", "far", "--from", "n2", "--to", "n3"));
        assertThat(succeeds(run("member", "list", "--group", "far")))
                .contains("n1", "n3")
                .doesNotContain("n2");
        assertThat(add(3, "far")).isEqualTo(2);

        assertThat(fails(run("drain", "n3", "--to", "n2"))).contains("all");
        assertThat(fails(run("group", "remove", "all"))).contains("nothing was changed", "--yes");
        assertThat(succeeds(run("group", "remove", "all", "--yes"))).contains("removed on n1, n2, n3");
        assertThat(succeeds(run("drain", "n3"))).contains("n3 has no replicas");
        assertThat(server(3).host().stored()).isEmpty();
        assertThat(server(2).host().stored()).containsExactly(GroupId.of("far"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--server", "--client"})
    void observerJoinsAsAVoterAndReplicaOfADeadHostMoves(String option) {
        way = option;
        start(1, 2, 3);
        create("all", 1, 2, 3);
        for (String group : List.of("joined", "moved")) {
            create(group, 1);
            server(2).host().group(group).joinAs(Suffrage.OBSERVER, endpoint(1)).start();
        }
        await("(?s)n2 +3 .*n3 +1 .*3 groups, none with trouble", "status");

        assertThat(succeeds(run("group", "join", "joined", "n2"))).contains("n2 votes");
        server(2).close();
        assertThat(succeeds(run("group", "move", "moved", "--from", "n2", "--to", "n3")))
                .contains("host clean n2");

        assertThat(succeeds(run("member", "list", "--group", "moved")))
                .containsPattern("n3 .*observer")
                .doesNotContain("n2");
    }

    @Test
    void groupThatIsOnNoHostIsFoundByAnEarlierManifest() {
        start(1, 2, 3);
        create("all", 1, 2, 3);
        create("gone", 1);
        await("(?s)n2 +1 .*n3 +1 .*2 groups, none with trouble", "status");
        Path first = directory.resolve("first");
        Path second = directory.resolve("second");
        assertThat(fails(run("status", "--manifest", first))).contains("there is no manifest");
        succeeds(run("backup", first, "--all-groups"));
        succeeds(run("status", "--ignore-risks", "--manifest", first.resolve("raftkit.manifest")));

        server(1).host().remove(GroupId.of("gone"));

        assertThat(fails(run("status", "--ignore-risks", "--manifest", first))).contains(first + ": gone.");
        assertThat(fails(run("backup", second, "--all-groups", "--manifest", first)))
                .contains("1 of 2 groups are saved", first + ": gone.");
        assertThat(second.resolve("all.raft")).exists();
        assertThat(fails(run("status", "--manifest", second))).contains("was not finished");
    }

    @Test
    void theStatusOfManyGroupsWithTroubleIsShort() {
        start(1, 2);
        IntStream.range(0, 30).forEach(i -> create("pair-" + i, 1, 2));
        create("single", 1);
        await("31 groups, none with trouble", "status");
        server(2).close();

        for (String option : List.of("--server", "--client")) {
            way = option;
            String status = fails(await("31 groups, 30 with trouble", "status"));
            assertThat(status)
                    .contains("no answer, member of 30 groups", "and 10 more")
                    .doesNotContain("single");
            assertThat(status.lines()).hasSizeLessThan(30);
            assertThat(succeeds(run("group", "list", "--trouble")))
                    .contains("pair-9")
                    .doesNotContain("single");
            assertThat(fails(run("group", "remove", "pair-0", "--yes"))).contains("n2 would keep the group");
        }
    }

    @Test
    void memberWithoutItsReplicaIsReportedAndNeitherDrainedNorTakenForAVoter() throws Exception {
        start(1, 2, 3);
        create("a", 1, 2, 3);
        create("left", 1, 2);
        await("2 groups, none with trouble", "status");
        succeeds(run("member", "remove", "n2", "--group", "left"));
        assertThat(fails(run("group", "join", "left", "n2"))).contains("n2 has an old replica");
        assertThat(fails(run("group", "remove", "a", "--host", "n3"))).contains("only 2 of 3");
        succeeds(run("group", "remove", "a", "--host", "n3", "--yes"));
        await("n3 is a member, but has no replica: run 'raftkit group repair n3'", "status");
        assertThat(fails(run("drain", "n3"))).contains("still a member of 1 group");

        // The leader would re-add it only after a minute.
        CompletableFuture<Tool> join = CompletableFuture.supplyAsync(() -> run("group", "join", "a", "n3"));
        await("has lost its data", "status");
        way = "--client";
        CompletableFuture<Tool> repair = CompletableFuture.supplyAsync(() -> run("group", "repair", "n3"));
        assertThat(join).isNotDone();
        succeeds(run("member", "remove", "n3", "--group", "a")); // it then joins as a new member

        assertThat(succeeds(join.get())).contains("n3 votes");
        assertThat(succeeds(repair.get())).contains("n3 has rejoined");
        assertThat(add(3, "a")).isEqualTo(1);
    }

    @Test
    void allGroupsAreSavedAndRestored() {
        start(1, 2, 3);
        create("a", 1, 2);
        create("b", 2, 3);
        create("c", 1, 2); // without a cluster file, hosts know only the ports of their peers
        assertThat(add(1, "a") + add(3, "b") + add(3, "b")).isEqualTo(4);
        Path all = directory.resolve("all");
        for (String option : List.of("--client", "--server")) {
            way = option;
            await("3 groups, none with trouble", "status");
            all = directory.resolve("all" + option);
            assertThat(succeeds(run("backup", all, "--all-groups"))).contains("3 of 3 groups are saved");
            assertThat(fails(run("backup", all, "--all-groups"))).contains("is no empty directory");
            succeeds(run("backup", directory.resolve("b" + option), "--group", "b"));
        }

        assertThat(fails(run("group", "restore", all))).contains("nothing was changed", "group a exists");
        succeeds(run("group", "remove", "a", "--yes"));
        succeeds(run("group", "restore", all, "--group", "a", "--members", "n1")); // as if it was interrupted
        assertThat(succeeds(run("group", "restore", all, "--missing"))).contains("group a: add n2");
        succeeds(run("group", "remove", "a", "--yes"));
        assertThat(succeeds(run("group", "restore", all, "--missing"))).contains("a is restored on n1, n2; 2 existed");
        succeeds(run("group", "restore", directory.resolve("b--client"), "--group", "copy", "--members", "n3,n1"));
        assertThat(add(2, "a")).isEqualTo(2);
        assertThat(add(1, "copy")).isEqualTo(3);

        way = "--client";
        succeeds(run("group", "restore", directory.resolve("b--server"), "--group", "again", "--members", "n2,n1"));
        assertThat(add(1, "again")).isEqualTo(3);
    }

    @Test
    void groupsOfALostHostAreRecoveredOrRestoredElsewhere() throws IOException {
        start(1, 2, 3);
        create("half", 1, 2);
        create("only", 2);
        create("whole", 1, 3);
        assertThat(add(1, "half") + add(2, "only") + add(3, "whole")).isEqualTo(3);
        await("3 groups, none with trouble", "status");
        Path all = directory.resolve("all");
        succeeds(run("backup", all, "--all-groups"));
        assertThat(fails(run("group", "recover", "--lost", "n2", "--yes"))).contains("not lost: n2");
        server(2).close();

        assertThat(fails(run("group", "recover", "--lost", "n2"))).contains("group half: gives up", "add --yes");
        succeeds(run("group", "recover", "--lost", "n2", "--yes"));
        assertThat(add(3, "half")).isEqualTo(2);

        assertThat(fails(run("group", "restore", all, "--without", "n2"))).contains("group half exists");
        assertThat(fails(run("group", "restore", all, "--missing"))).contains("n2 has not answered");
        assertThat(succeeds(run("group", "restore", all, "--missing", "--without", "n2", "--replicas", 2, "--plan")))
                .contains("group only: restore on n1, n3");
        Map<GroupId, BackupSource> backups = Backups.groupsIn(all);
        backups.keySet().retainAll(List.of(GroupId.of("only")));
        try (RaftClient client = RaftClient.connect("n1=" + clients.get(0))) {
            HostJob job = client.hosts().restoreGroups(backups, 2).without(List.of(NodeId.of("n2")));
            for (int count = 2; count <= 3; count++) {
                job.run(line -> {}).join();
                assertThat(add(3, "only")).isEqualTo(count);
            }
        }

        start(2);
        succeeds(run("host", "clean", "n2"));
        assertThat(data(2).resolve("set-aside").toFile().list()).hasSize(2);
        Files.delete(all.resolve("only.raft"));
        assertThat(fails(run("group", "restore", all, "--missing"))).contains("only.raft is missing");
    }

    @Test
    void oneGroupOfAStoppedHostIsInspectedAndRecovered() {
        start(1, 2, 3);
        create("lost", 1, 2);
        create("kept", 1);
        assertThat(add(1, "lost") + add(1, "kept")).isEqualTo(2);
        succeeds(run("snapshot", "take", "--group", "kept"));
        Path data = data(1);
        assertThat(fails(Tool.run("recover", "--data", data, "--group", "lost")))
                .contains("is already open");
        stop();

        assertThat(succeeds(Tool.run("storage", "verify", "--data", data))).contains("host n1", "2 groups", "sound");
        assertThat(succeeds(Tool.run("storage", "stats", "--data", data))).containsPattern("lost: \\d+ entries");
        assertThat(succeeds(Tool.run("storage", "dump", "--data", data, "--group", "lost")))
                .contains("group lost");
        assertThat(fails(Tool.run("storage", "dump", "--data", data))).contains("--group");
        assertThat(fails(Tool.run("storage", "verify", "--data", data, "--group", "x")))
                .contains("group x");
        succeeds(
                Tool.run("snapshot", "export", "--data", data, "--group", "kept", "--file", directory.resolve("kept")));
        assertThat(fails(Tool.run("recover", "--data", data))).contains("--group");
        assertThat(fails(Tool.run("recover", "--data", data, "--data", data(2), "--group", "lost", "--yes")))
                .contains("nothing to recover");
        succeeds(Tool.run("recover", "--data", data, "--group", "lost", "--yes"));

        start(1, 3);
        assertThat(add(1, "kept")).isEqualTo(2);
        assertThat(add(1, "lost")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--server", "--client"})
    void statusNamesTheVersionsOfHostsAndTheIdAndLevelsOfAGroup(String option) {
        way = option;
        start(1);
        RaftNode node = server(1)
                .host()
                .group("a")
                .members(List.of(endpoint(1)))
                .applicationVersion(7)
                .start();
        String version = RaftKitVersion.current();

        String levels = "features %1$d of %1$d, application 7 of 7".formatted(Levels.NEWEST);
        assertThat(await(levels, "status", "--group", "a").output())
                .contains("RaftKit " + version + ", cluster "
                        + node.status().configuration().clusterId());
        assertThat(run("status").output()).contains("(RaftKit " + version + ")").doesNotContain("to 0.10.0 first");
        assertThat(run("status", "--json").output()).contains("\"version\" : \"" + version);

        assertThat(Tool.run("--version").output()).isEqualToIgnoringNewLines("raftkit " + version);
    }
}
