package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.BackupSource;
import io.raftkit.client.HostJob;
import io.raftkit.client.RaftClient;
import io.raftkit.deployment.Step;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Suffrage;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The commands for hosts of groups, over HTTP and over the client port. Each is given only the first host. */
@Tag("full")
class HostCommandsIT {
    private static final int HOSTS = 3;

    @TempDir
    private Path directory;

    private final List<String> members =
            addresses().map(address -> "=" + address).toList();
    private final List<String> http = addresses().toList();
    private final List<String> clients = addresses().toList();
    private final Map<Integer, RaftServer> servers = new TreeMap<>();
    private volatile Supplier<Counter> machines = Counter::new;
    private String way = "--server";
    private Map<String, String> settings = Map.of();

    /** If set, it replaces the other addresses. */
    private @Nullable Path clusterFile;

    private static Stream<String> addresses() {
        return Stream.generate(() -> "127.0.0.1:" + LoopbackPorts.next()).limit(HOSTS);
    }

    private void start(int... numbers) {
        for (int number : numbers) {
            RaftServerBuilder builder = RaftServer.builder();
            settings.forEach(builder::set);
            if (clusterFile == null) {
                builder.members(IntStream.range(0, HOSTS)
                                .mapToObj(i -> "n" + (i + 1) + members.get(i))
                                .toArray(String[]::new))
                        .http(http.get(number - 1))
                        .clients(clients.get(number - 1));
            } else {
                builder.clusterFile(clusterFile);
            }
            servers.put(
                    number,
                    builder.id("n" + number)
                            .directory(data(number))
                            .set("segmentBytes", "256KiB")
                            .groups(group -> group.stateMachine(machines.get()))
                            .start());
        }
    }

    private void startWithHttpOnlyAtN1() throws IOException {
        String nodes = IntStream.range(0, HOSTS)
                .mapToObj(i -> "'n%1$d': {'id': 'n%1$d', 'addr': '%2$s', 'clients': '%3$s'%4$s}"
                        .formatted(
                                i + 1,
                                members.get(i).substring(1),
                                clients.get(i),
                                i == 0 ? ", 'http': '" + http.get(0) + "'" : ""))
                .collect(Collectors.joining(",", "{", "}"));
        clusterFile = Files.writeString(directory.resolve("cluster.json"), nodes.replace('\'', '"'));
        start(1, 2, 3);
    }

    private Path data(int number) {
        return directory.resolve("n" + number);
    }

    private RaftServer server(int number) {
        return Objects.requireNonNull(servers.get(number));
    }

    private Endpoint endpoint(int number) {
        return server(number).host().endpoint();
    }

    private void create(String group, int... numbers) {
        List<Endpoint> all = IntStream.of(numbers).mapToObj(this::endpoint).toList();
        IntStream.of(numbers)
                .forEach(number ->
                        server(number).host().group(group).members(all).start());
    }

    @AfterEach
    void stop() {
        servers.values().forEach(RaftServer::close);
        servers.clear();
    }

    private Tool run(Object... arguments) {
        String first = way.equals("--server") ? http.get(0) : "n1=" + clients.get(0);
        return Tool.run(
                Stream.concat(Stream.of(arguments), Stream.of(way, first)).toArray());
    }

    private static String succeeds(Tool tool) {
        assertThat(tool.exitCode()).as(tool.output()).isZero();
        return tool.output();
    }

    private static String fails(Tool tool) {
        assertThat(tool.exitCode()).as(tool.output()).isEqualTo(1);
        return tool.output();
    }

    /** Repeats a command that changes nothing, until its output has this part. */
    private Tool await(String pattern, Object... arguments) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        Tool tool = run(arguments);
        while (!Pattern.compile(pattern).matcher(tool.output()).find() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            tool = run(arguments);
        }
        assertThat(tool.output()).containsPattern(pattern);
        return tool;
    }

    /** Adds one to the counter of a group, and returns its count. */
    private long add(int number, String group) {
        RaftNode node = server(number).host().node(GroupId.of(group)).orElseThrow();
        return Counter.countIn(
                Session.open(node).join().propose(Bytes.utf8("1")).join());
    }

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
    void heldVersionIsConfirmedInTheGroupsWhoseMembersAllRunIt(String option) {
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
        assertThat(fails(run("version", "confirm", 2, "--all-groups"))).contains("1 of 2 groups", "both: ", "[n2]");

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
            assertThat(succeeds(run("group", "list", "--trouble", "--without", "n2,n3")))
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
        assertThat(run("status").output()).contains("(RaftKit " + version + ")");
        assertThat(run("status", "--json").output()).contains("\"version\" : \"" + version);
        assertThat(fails(run("status", "--ignore-problems"))).contains("needs --group");
        assertThat(Tool.run("--version").output()).isEqualToIgnoringNewLines("raftkit " + version);
    }

    @Test
    void commandsForAllGroupsFindHostsWithoutHttpAndFailWhileOneIsSilent() throws IOException {
        startWithHttpOnlyAtN1();
        create("near", 1);
        create("far", 3);
        succeeds(await("(?s)n2 +0 .*n3 +1 .*2 groups, none with trouble", "status", "--ignore-risks"));
        assertThat(fails(run("backup", directory.resolve("some"), "--all-groups")))
                .contains("1 of 2", "use --client");

        server(3).close();
        assertThat(fails(run("group", "remove", "near", "--yes"))).contains("nothing was changed", "--without n3");
        for (String option : List.of("--server", "--client")) {
            way = option;
            for (String command : List.of("status --ignore-risks", "group list", "group repair n1")) {
                assertThat(fails(run((Object[]) command.split(" ")))).contains("n3 has not answered", "--without n3");
                succeeds(run((Object[]) (command + " --without n3").split(" ")));
            }
            assertThat(fails(run("backup", directory.resolve("a" + way), "--all-groups")))
                    .contains("--without n3");
            succeeds(run("backup", directory.resolve("b" + way), "--all-groups", "--without", "n3"));
        }
        assertThat(fails(run("drain", "n2"))).contains("--without n3");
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

    @Test
    void noCommandChoosesBetweenTwoClustersOfOneName() throws IOException {
        startWithHttpOnlyAtN1();
        create("a", 1);
        create("a", 2);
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
