package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.RaftConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups whose stores outlast their replicas, because the host cannot delete them. */
class CustomStoresTest {
    private static final GroupId A = GroupId.of("a");

    private final VirtualHosts hosts = new VirtualHosts();
    private final Map<String, MemoryLogStore> logs = new HashMap<>();

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicaMovesBackWithANewIncarnation(boolean hasOwnSnapshots) {
        start("n1", hasOwnSnapshots);
        start("n2", hasOwnSnapshots);
        createWithData();
        Set<Incarnation> incarnations = new HashSet<>();
        String from = "n1";
        for (String to : List.of("n2", "n1", "n2", "n1")) {
            hosts.write("a", "y");
            hosts.result(hosts.node(from, "a").snapshot());
            hosts.result(hosts.host(from).move(A, endpoint(to)));
            for (String id : List.of(from, to)) {
                hosts.host(id).close();
                start(id, hasOwnSnapshots);
            }
            incarnations.add(hosts.awaitLeader("a")
                    .status()
                    .configuration()
                    .members()
                    .get(0)
                    .incarnation());
            from = to;
        }

        assertThat(hosts.read("n1", "a")).isEqualTo("xyyyy");
        assertThat(incarnations).hasSize(4);
    }

    @Test
    void newGroupRefusesTheLogOfARemovedOneAndLeavesItIntact() throws IOException {
        start("n1", true);
        createWithData();
        hosts.host("n1").remove(A);
        hosts.host("n1").close();
        RaftHost host = start("n1", true);

        assertThatThrownBy(() -> host.group(A)
                        .members(endpoints("n1"))
                        .onRemoval(logs::clear)
                        .start())
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("a.removed");
        assertThat(host.stored()).isEmpty();

        Files.delete(root.resolve("n1/groups/a.removed"));
        hosts.create("a", "n1");
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void storedReplicaNeverEmptiesALogThatAnEarlierReleaseHasUsedAgain() throws IOException {
        start("n1", true);
        start("n2", true);
        hosts.create("a", "n1", "n2");
        hosts.write("a", "x");
        hosts.host("n1").close();
        hosts.host("n2").close();
        // 0.3.0 ignores the note of a removal, and binds no log to the replica that it creates.
        Path note = root.resolve("n1/groups/a.removed");
        try (Stream<Path> files = Files.walk(root.resolve("n1"))) {
            Files.move(
                    files.filter(file -> file.endsWith(".log-incarnation"))
                            .findFirst()
                            .orElseThrow(),
                    note);
        }

        assertThat(start("n1", true).startFailure(A).orElseThrow()).hasMessageContaining("a.removed");

        hosts.host("n1").close();
        Files.delete(note);
        start("n1", true);
        assertThat(hosts.node("n1", "a").status().lastIndex()).isPositive();
    }

    @Test
    void replicaThatJoinsDoesNotEmptyTheOnlyCopyOfAGroup() {
        RaftHost host = start("n1", true);
        createWithData();
        host.remove(A);

        assertThatThrownBy(() -> host.group(A).join(endpoint("n2")).start()).hasMessageContaining("a.removed");
    }

    @Test
    void removalIsRecordedAlthoughNoFileCanBeWritten() throws IOException {
        RaftHost host = start("n1", true);
        createWithData();
        Files.createDirectories(root.resolve("n1/groups/a.removed.tmp/obstacle"));

        host.remove(A);

        assertThatThrownBy(() -> hosts.create("a", "n1")).hasMessageContaining("has removed");
    }

    @Test
    void replicaStaysIfItsRemovalCannotBeRecorded() throws IOException {
        RaftHost host = start("n1", true);
        createWithData();
        Files.createDirectories(root.resolve("n1/groups/a.removed/obstacle"));

        assertThatThrownBy(() -> host.remove(A)).hasMessageContaining("remove the replica again");
        assertThat(host.stored()).hasSize(1);
    }

    @Test
    void replicaDoesNotStartUnlessItsDirectoryNamesItsLog() throws IOException {
        start("n1", true);
        createWithData();
        hosts.host("n1").close();
        try (Stream<Path> files = Files.walk(root.resolve("n1"))) {
            Path binding = files.filter(file -> file.endsWith(".log-incarnation"))
                    .findFirst()
                    .orElseThrow();
            Files.delete(binding);
            Files.createDirectories(binding.resolveSibling(".log-incarnation.tmp/obstacle"));
        }

        assertThat(start("n1", true).startFailure(A).orElseThrow()).hasMessageContaining("ties the directory");
    }

    @Test
    void hostWithoutADirectoryRefusesItToo() {
        hosts.start("n1", group -> group.stateMachine(new Text()).log(log("n1")));
        createWithData();
        hosts.host("n1").remove(A);

        assertThatThrownBy(() -> hosts.create("a", "n1")).hasMessageContaining("has removed");
    }

    @Test
    void groupThatDeletesItsStoresBeginsEmptyAgain() {
        hosts.start("n1", group -> group.stateMachine(new Text()).log(log("n1")).onRemoval(logs::clear));
        createWithData();
        hosts.host("n1").remove(A);

        hosts.create("a", "n1");

        assertThat(hosts.read("n1", "a")).isEmpty();
    }

    private void createWithData() {
        hosts.create("a", "n1");
        hosts.write("a", "x");
    }

    private MemoryLogStore log(String id) {
        return logs.computeIfAbsent(id, any -> new MemoryLogStore());
    }

    private RaftHost start(String id, boolean hasOwnSnapshots) {
        return hosts.start(hosts.builder(id)
                .directory(root.resolve(id))
                .config(RaftConfig.DEFAULTS.toBuilder().trailingEntries(0).build())
                .snapshots((group, incarnation) -> hosts.log(id).snapshots(group))
                .groups(group -> {
                    group.stateMachine(new Text()).log(log(id));
                    if (hasOwnSnapshots) {
                        group.snapshots(log(id).snapshots());
                    }
                }));
    }
}
