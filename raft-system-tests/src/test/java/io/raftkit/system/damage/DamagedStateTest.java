package io.raftkit.system.damage;

import static io.raftkit.system.damage.NodesOnDisk.damage;
import static io.raftkit.system.damage.NodesOnDisk.files;
import static io.raftkit.system.damage.NodesOnDisk.flip;
import static io.raftkit.system.damage.NodesOnDisk.flipValue;
import static io.raftkit.system.damage.NodesOnDisk.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.error.StateMachineException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A damaged state on disk is mended from a peer or a snapshot, and the tools see it. */
@Tag("full")
class DamagedStateTest {
    @TempDir
    Path root;

    private Path state() {
        return root.resolve("n1/state");
    }

    /** Keeps the state from being opened; a second call undoes that. */
    private static void flipIndex(Path state, Kept kept) throws IOException {
        flip(files(state, kept == Kept.IN_MAPDB ? "checksums" : "MANIFEST").get(0), 20);
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MAPDB", "IN_ROCKSDB"})
    void aPeerMendsALeaderThatCannotSendItsStateAndANodeThatCannotOpenIt(Kept kept) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, kept, "n1", "n2", "n3")) {
            String leader = nodes.cluster.leaderId();
            String late = nodes.cluster.follower("n1", "n2", "n3");
            nodes.stop(late);
            nodes.outgrowLog();
            Path state = root.resolve(leader).resolve("state");
            Path file = flipValue(state);
            nodes.start(late);

            nodes.awaitMended(nodes.cluster.node(leader));
            assertThat(List.of(nodes.read(late), nodes.read(leader))).containsOnly("VALUE");
            assertThat(files(state.resolve("damaged-1"), file.getFileName().toString()))
                    .hasSize(1);

            nodes.outgrowLog(); // past its snapshot
            nodes.stop(leader);
            flipIndex(state, kept);
            nodes.awaitMended(nodes.start(leader));
            assertThat(nodes.read(leader)).isEqualTo("VALUE");
            assertThat(state.resolve("damaged-2")).isNotEmptyDirectory();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MAPDB", "IN_ROCKSDB"})
    void aCommandThatMeetsDamageWaitsForAPeersState(Kept kept) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, kept, "n1", "n2", "n3")) {
            nodes.stop("n1");
            flipValue(state());
            RaftNode node = nodes.start("n1");
            nodes.write("again");
            assertThat(damage(node)).isNotEmpty();

            nodes.awaitMended(node);
            assertThat(nodes.read("n1")).isEqualTo("again");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MAPDB", "IN_ROCKSDB"})
    void aLoneNodeGoesOnAndRemembersItsDamageButGivesNoBackup(Kept kept) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, kept, "n1")) {
            nodes.write("b");
            flipValue(state());
            nodes.cluster.pass(Duration.ofSeconds(70));
            nodes.write("c");
            assertThat(tool(1, "storage", "verify", "--data", root.resolve("n1")))
                    .contains("DAMAGED");
            nodes.stop("n1");

            RaftNode node = nodes.start("n1");
            assertThat(damage(node)).singleElement().asString().contains(state().toString());
            nodes.write("d");
            assertThatThrownBy(() -> nodes.cluster.get(node.administration().backup()))
                    .hasStackTraceContaining("damaged");
        }
    }

    @Test
    void theOnlyMemberStopsAtDamageAndAdvisesABackup() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.IN_MAPDB, "n1")) {
            nodes.stop("n1");
            flipValue(state());
            RaftNode node = nodes.start("n1");

            assertThatThrownBy(() -> nodes.write("again")).hasMessageContaining("restore a backup");
            assertThat(node.failure()).containsInstanceOf(StateMachineException.class);
        }
    }

    @Test
    void aPeerMendsDamageThatTheReplayMeetsBeforeThatPeerHasJoined() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.IN_MAPDB, "n1")) {
            nodes.stop("n1");
            Path earlier = Files.createDirectory(root.resolve("earlier"));
            for (Path file : files(state(), "")) {
                Files.copy(file, earlier.resolve(file.getFileName()));
            }
            nodes.start("n1");
            nodes.write("again");
            nodes.start("n2");
            assertThat(nodes.read("n2")).isEqualTo("again");
            nodes.stop("n1");
            Files.move(state(), root.resolve("later")); // as if n1 had crashed before its next commit
            flipValue(Files.move(earlier, state()));

            nodes.awaitMended(nodes.start("n1"));

            assertThat(nodes.read("n1")).isEqualTo("again");
        }
    }

    @Test
    void pagesWithoutTheirChecksumsAreNoNewState() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.IN_MAPDB, "n1")) {
            nodes.snapshot("n1");
            nodes.stop("n1");
            Files.delete(state().resolve("checksums"));
            assertThat(tool(1, "storage", "verify", "--data", root.resolve("n1")))
                    .contains("checksums");

            nodes.awaitMended(nodes.start("n1"));
            assertThat(nodes.read("n1")).isEqualTo("VALUE");
        }
    }

    @Test
    void aRestartReplacesADamagedStateByItsOwnSnapshot() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.IN_MAPDB, "n1")) {
            nodes.snapshot("n1");
            flipValue(state());
            nodes.cluster.pass(Duration.ofSeconds(70));
            nodes.outgrowLog(); // which must cost neither the snapshot nor the entries after it
            nodes.outgrowLog();
            nodes.stop("n1");

            nodes.awaitMended(nodes.start("n1"));
            assertThat(nodes.read("n1")).isEqualTo("VALUE");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MAPDB", "IN_ROCKSDB"})
    void aStateThatCannotBeOpenedIsLeftAsItIsUnlessASnapshotReplacesIt(Kept kept) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, kept, "n1")) {
            nodes.stop("n1");
            flipIndex(state(), kept);
            List<Path> before = files(state(), "");
            assertThatThrownBy(() -> nodes.start("n1")).hasMessageContainingAll("damaged", "does not start");
            assertThat(files(state(), "")).isEqualTo(before);

            flipIndex(state(), kept);
            nodes.start("n1");
            nodes.write("b");
            nodes.snapshot("n1");
            nodes.write("c");
            nodes.stop("n1");
            flipIndex(state(), kept);
            nodes.awaitMended(nodes.start("n1"));
            assertThat(nodes.read("n1")).isEqualTo("VALUEbc");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MAPDB", "IN_ROCKSDB"})
    void quietGroupsOfHostsAreMendedWhileTheyRunAndWhenTheyStart(Kept kept) throws IOException {
        VirtualCluster time = new VirtualCluster();
        MemoryNetwork network = new MemoryNetwork(time.loop);
        List<String> ids = List.of("n1", "n2", "n3");
        List<RaftHost> hosts = ids.stream()
                .map(id -> RaftHost.builder()
                        .id(NodeId.of(id))
                        .address(VirtualCluster.endpoint(id).address())
                        .directory(root.resolve(id))
                        .log(MapDbSharedLog.open(root.resolve(id).resolve("log"), NodesOnDisk.SMALL_SEGMENTS))
                        .transport(network.transport(NodeId.of(id)))
                        .loops(time.loop)
                        .random(new SplittableRandom(id.hashCode()))
                        .start())
                .toList();
        Function<RaftHost, RaftNode> start = host -> host.group("orders")
                .members(ids.stream().map(VirtualCluster::endpoint).toList())
                .stateMachine(kept::open)
                .start();
        try {
            List<RaftNode> nodes = hosts.stream().map(start).toList();
            time.pass(Duration.ofSeconds(10));
            time.get(nodes.get(0).propose(Bytes.utf8(NodesOnDisk.VALUE)));
            time.pass(Duration.ofSeconds(10));
            RaftNode leader = nodes.stream()
                    .filter(node -> node.status().isLeader())
                    .findFirst()
                    .orElseThrow();
            flipValue(root.resolve(leader.id() + "/groups"));
            NodesOnDisk.awaitMended(time, leader);

            int other = (nodes.indexOf(leader) + 2) % 3;
            nodes.get(other).close();
            flipIndex(root.resolve(ids.get(other) + "/groups"), kept);
            Files.createDirectories(root.resolve(ids.get(other) + "/groups/unknown/state"));
            assertThat(tool(1, "storage", "verify", "--data", root.resolve(ids.get(other))))
                    .contains("orders-", "unknown belongs to no group");
            RaftNode again = start.apply(hosts.get(other));
            NodesOnDisk.awaitMended(time, again);
            assertThat(kept.text(time.get(again.query(Bytes.EMPTY)))).isEqualTo(NodesOnDisk.VALUE);
        } finally {
            hosts.forEach(RaftHost::close);
        }
    }

    @ParameterizedTest
    @EnumSource
    void verifyFindsDamageAndRecoverPrefersTheIntactSurvivor(Kept kept) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, kept, "n1", "n2", "n3", "n4")) {
            if (kept == Kept.ON_HEAP) {
                nodes.outgrowLog();
                nodes.snapshot("n1");
            }
            nodes.stop("n2");
            nodes.write("b");
        }
        Path data = root.resolve("n1");
        assertThat(tool(0, "storage", "verify", "--data", data)).contains("intact: ", "sound");
        Path file = flipValue(kept == Kept.ON_HEAP ? data.resolve("snapshots") : state());

        assertThat(tool(1, "storage", "verify", "--data", data, "--json"))
                .contains(file.getFileName().toString(), "\"sound\":false");
        assertThat(tool(1, "recover", "--data", data, "--yes")).contains("no survivor is intact");
        assertThat(tool(
                        0,
                        "recover",
                        "--data",
                        data,
                        "--data",
                        root.resolve("n2"),
                        "--addr",
                        "127.0.0.1:7002",
                        "--yes"))
                .contains("DAMAGE in " + data, "Node n2 is the only member");
    }
}
