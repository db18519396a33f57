package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.server.Backups;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Commands report success only when their groups serve, and end when waiting cannot help. */
@Tag("full")
@Timeout(120)
class CommandsFinishIT extends ThreeHosts {
    @Test
    void recoveredAndImportedGroupsGetTheirReplicas() throws IOException {
        way = "--client";
        startWithHttpOnlyAtN1();
        succeeds(run("group", "create", "a", "--members", "n1,n2"));
        add(1, "a");
        server(2).host().remove(GroupId.of("a"));
        server(1).close();
        succeeds(Tool.run("recover", "--data", data(1), "--group", "a", "--lost", "n2", "--yes"));
        start(1);
        add(1, "a");
        succeeds(run("backup", directory.resolve("a"), "--group", "a"));
        Backups.create(new Counter(), directory.resolve("b"), (done, total) -> {});

        succeeds(run("group", "restore", directory.resolve("a"), "--group", "recovered"));
        succeeds(run("group", "restore", directory.resolve("b"), "--group", "imported"));

        assertThat(List.of(replicas("recovered"), replicas("imported"))).containsExactly(2L, 3L);
    }

    private long replicas(String group) {
        return servers.values().stream()
                .filter(server -> server.host().isStored(GroupId.of(group)))
                .count();
    }

    @Test
    void creationFailsWithNeverBootstrap() throws IOException {
        settings = Map.of("neverBootstrap", "true");
        way = "--client";
        startWithHttpOnlyAtN1();

        assertThat(fails(run("group", "create", "a", "--members", "n1,n2")))
                .contains("neverBootstrap is set on n1, n2");
        assertThat(fails(run("group", "create", "b", "--replicas", 3))).contains("neverBootstrap is set");
        way = "--server";
        assertThat(fails(run("group", "create", "c", "--members", "n1" + members.get(0))))
                .contains("neverBootstrap is set on n1:");
        assertThat(servers.values()).allMatch(server -> server.host().stored().isEmpty());

        server(3).close();
        settings = Map.of();
        start(3);
        way = "--client";
        await("create on n3", "group", "create", "b", "--replicas", 1, "--plan");
    }

    @Test
    void hostsAcceptNewGroupsAfterTheStateMachineOfTheirOnlyGroupHasThrown() throws IOException {
        way = "--client";
        machines = () -> new Counter() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                throw new IllegalStateException("a faulty command");
            }
        };
        startWithHttpOnlyAtN1();
        succeeds(run("group", "create", "a", "--members", "n1"));
        var _ = server(1).host().node(GroupId.of("a")).orElseThrow().propose(Bytes.utf8("1"));
        URL probe = URI.create("http://" + server(1).httpAddress().orElseThrow() + "/health/ready")
                .toURL();
        Eventually.holds(
                "n1 is not ready",
                () -> catchIOException(() -> probe.openStream().close()) != null);
        machines = Counter::new;

        succeeds(run("group", "create", "b", "--replicas", 3));

        assertThat(add(1, "b")).isOne();
    }

    @Test
    void creationAvoidsAHostThatIsNotReady() throws IOException {
        way = "--client";
        startWithHttpOnlyAtN1();
        succeeds(run("group", "create", "a", "--replicas", 3));
        server(1).close();
        machines = () -> {
            throw new IllegalStateException("a faulty release");
        };
        start(1);
        machines = Counter::new;

        await("not ready: n1", "group", "create", "b", "--replicas", 3, "--plan");
        assertThat(succeeds(run("group", "create", "b", "--replicas", 2))).contains("create on n2, n3");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "open files cannot be moved")
    void onlyTheHostOnDeletedFilesCanStop() throws IOException {
        way = "--client";
        startWithHttpOnlyAtN1();
        succeeds(run("group", "create", "a", "--replicas", 3));
        await("n2 can stop", "status", "--can-stop", "n2");

        Files.move(data(3).resolve("log"), directory.resolve("gone"));

        await("in trouble: n3", "status", "--can-stop", "n2");
        await("in trouble: n3", "status", "--can-stop", "n2", "--group", "a");
        await("n3 can stop", "status", "--can-stop", "n3");

        Files.move(directory.resolve("gone"), data(3).resolve("log"));

        await("n2 can stop", "status", "--can-stop", "n2");
    }

    @Test
    void olderAndUnknownHostsAreRefused() throws IOException {
        settings = Map.of("applicationVersion", "2");
        way = "--client";
        startWithHttpOnlyAtN1();
        server(3).close();
        settings = Map.of("applicationVersion", "1");
        start(3);
        create("a", 1, 2);
        create("b", 1, 2);
        await("application 2 of 2", "status", "--group", "a");
        await("application 2 of 2", "status", "--group", "b");

        assertThat(List.of(run("group", "move", "a", "--from", "n1", "--to", "n3"), run("group", "join", "b", "n3")))
                .allSatisfy(tool -> assertThat(fails(tool)).contains("application version 2"));
        for (String command : List.of("repair n9", "join a n9", "move a --from n9 --to n3", "remove a --host n9")) {
            assertThat(fails(run((Object[]) ("group " + command).split(" "))))
                    .contains("host n9 is unknown")
                    .doesNotContain("Exception");
        }
    }

    @Test
    void replacementWithoutAMajorityPointsToRecovery() {
        start(1, 2);
        create("a", 1, 2);
        add(1, "a");
        server(2).close();
        RaftNode survivor = server(1).host().node(GroupId.of("a")).orElseThrow();
        Eventually.holds("no leader", () -> survivor.status().leader() == null);

        for (String option : List.of("--server", "--client")) {
            way = option;
            assertThat(fails(run("member", "replace", "n2", "n3", members.get(2).substring(1), "--group", "a")))
                    .contains("the voters [n2]", "raftkit recover");
        }
    }
}
