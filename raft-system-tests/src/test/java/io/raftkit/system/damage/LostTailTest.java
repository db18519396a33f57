package io.raftkit.system.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.damage.FileTree;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** n1 and n2 have acknowledged a write that n3 lacks. The power fails, and n2 loses the write. */
class LostTailTest {
    private static final List<Endpoint> MEMBERS =
            Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();
    private static final Duration SECONDS = Duration.ofSeconds(5);

    enum Kind {
        NODES,
        HOSTS
    }

    private record Server(RaftNode node, Runnable close) {}

    @TempDir
    Path root;

    private final VirtualCluster time = new VirtualCluster();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Server> servers = new TreeMap<>();
    private Kind kind = Kind.NODES;

    /** Runs while a host starts, when its group "accounts" already runs. */
    private Runnable beforeOrders = () -> {};

    @AfterEach
    void stopAll() {
        stop(servers.keySet().toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource
    void aCorruptLastWriteIsAwaitedFromTheIntactVoterAlsoAfterAnotherRestart(Kind of) throws IOException {
        loseWrite(of);
        NodesOnDisk.flipValue(root.resolve("n2"));

        for (int restart = 0; restart < 2; restart++) {
            stopAll();
            start("n2", "n3");
            time.pass(Duration.ofMinutes(1));
            assertThat(leader()).isEmpty();
            assertThat(node("n2").health().reason()).contains("last write was corrupt", "it waits for n1");
        }
        start("n1");
        assertThat(read()).isEqualTo("needle");

        time.pass(SECONDS);
        stopAll();
        start("n2", "n3");
        time.pass(SECONDS);
        assertThat(leader()).as("after the repair, n2 does not wait long").isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void theWaitForADeadVoterEndsOnlyWhenTheLossIsAccepted(Kind of) throws IOException {
        loseWrite(of);
        NodesOnDisk.flipValue(root.resolve("n2"));
        start("n2", "n3");

        time.pass(Duration.ofMinutes(10));
        assertThat(leader()).isEmpty();
        Files.delete(root.resolve("n2/log/dropped-write"));
        time.pass(SECONDS.multipliedBy(2));
        assertThat(leader()).isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void anOldDiskElectsNoLeaderWithoutTheWriteWhileTheIntactVoterRuns(Kind of) throws IOException {
        loseWrite(of);
        copy("n1", "n1-intact");
        copy("n3", "n3-behind");

        for (int attempt = 0; attempt < 8; attempt++) { // the order of the election timeouts is random
            copy("n1-intact", "n1");
            copy("n2-old", "n2");
            copy("n3-behind", "n3");
            start("n2", "n3", "n1");
            assertThat(read()).isEqualTo("needle");
            stopAll();
        }
    }

    @Test
    void anOldDiskWaitsAsLongAsTheIntactHostIsStartingItsGroups() throws IOException {
        loseWrite(Kind.HOSTS);
        copy("n2-old", "n2");
        start("n2", "n3");

        beforeOrders = () -> time.pass(Duration.ofMinutes(1));
        start("n1");

        assertThat(read()).isEqualTo("needle");
    }

    private void loseWrite(Kind of) throws IOException {
        kind = of;
        start("n1", "n2", "n3");
        time.await(() -> leader().isPresent());
        time.pass(SECONDS.multipliedBy(2)); // hosts balance their leaders meanwhile
        if (!node("n1").status().isLeader()) {
            time.get(leader().orElseThrow().administration().transferLeadership(NodeId.of("n1")));
        }
        time.pass(Duration.ofMillis(500));
        assertThat(leader()).contains(node("n1"));
        copy("n2", "n2-old");
        time.network.disconnect(NodeId.of("n3"));
        time.get(node("n1").propose(Bytes.utf8("needle")));
        List<String> ids = List.copyOf(servers.keySet());
        for (String id : ids) {
            copy(id, id + "-at-failure");
        }
        stopAll();
        for (String id : ids) {
            copy(id + "-at-failure", id);
        }
    }

    private void start(String... ids) {
        for (String id : ids) {
            time.network.connect(NodeId.of(id));
            servers.put(id, kind == Kind.NODES ? startNode(id) : startHost(id));
        }
    }

    private Server startNode(String id) {
        RaftNode node = RaftNode.builder()
                .id(NodeId.of(id))
                .members(MEMBERS)
                .autoInit()
                .stateMachine(new Text())
                .log(MapDbLogStore.open(root.resolve(id).resolve("log"), NodesOnDisk.SMALL_SEGMENTS))
                .snapshots(FileSnapshotStore.open(root.resolve(id).resolve("snapshots")))
                .transport(time.network.transport(NodeId.of(id)))
                .loops(time.loop)
                .random(random.split())
                .build()
                .start();
        return new Server(node, node::close);
    }

    private Server startHost(String id) {
        RaftHost host = RaftHost.builder()
                .id(NodeId.of(id))
                .address(VirtualCluster.endpoint(id).address())
                .directory(root.resolve(id))
                .log(MapDbSharedLog.open(root.resolve(id).resolve("log"), NodesOnDisk.SMALL_SEGMENTS))
                .transport(time.network.transport(NodeId.of(id)))
                .loops(time.loop)
                .random(random.split())
                .groups(group -> {
                    if (group.id().value().equals("orders")) {
                        beforeOrders.run();
                    }
                    group.stateMachine(new Text());
                })
                .start();
        List<RaftNode> nodes = Stream.of("orders", "accounts")
                .map(name -> host.node(GroupId.of(name))
                        .orElseGet(() -> host.group(name).members(MEMBERS).start()))
                .toList();
        return new Server(nodes.get(0), host::close);
    }

    /** Disconnects the servers first, so that none hands over its leadership. */
    private void stop(String... ids) {
        Stream.of(ids).map(NodeId::of).forEach(time.network::disconnect);
        Stream.of(ids)
                .forEach(
                        id -> Objects.requireNonNull(servers.remove(id)).close().run());
    }

    private RaftNode node(String id) {
        return Objects.requireNonNull(servers.get(id)).node();
    }

    private Optional<RaftNode> leader() {
        return servers.values().stream()
                .map(Server::node)
                .filter(node -> node.status().isLeader())
                .findAny();
    }

    private String read() {
        time.await(() -> leader().isPresent());
        return time.text(leader().orElseThrow().query(Bytes.EMPTY));
    }

    private void copy(String from, String to) throws IOException {
        FileTree.delete(root.resolve(to));
        try (Stream<Path> files = Files.walk(root.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, root.resolve(to).resolve(root.resolve(from).relativize(file)));
            }
        }
    }
}
