package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.OldTransport;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters on adapters that were written for 0.1.0 or 0.2.0. */
class OldAdaptersTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<Message> unknown = new ArrayList<>();

    @AfterEach
    void noTransportGotAnUnknownMessage() {
        cluster.close();
        assertThat(unknown).isEmpty();
    }

    private void startAll(int minor, BiFunction<String, RaftNodeBuilder, RaftNodeBuilder> settings) {
        for (String id : IDS) {
            OldTransport transport = new OldTransport(cluster.network.transport(NodeId.of(id)), minor, unknown);
            cluster.start(
                            id,
                            node -> settings.apply(
                                    id,
                                    node.members(IDS.stream()
                                                    .map(VirtualCluster::endpoint)
                                                    .toList())
                                            .transport(transport)))
                    .advertiseClientPort(id + ":1");
        }
        cluster.pass(Duration.ofSeconds(5));
        if (!cluster.leaderId().equals("n1")) {
            cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n1")));
        }
        cluster.pass(Duration.ofSeconds(2));
    }

    private void write(String id, String command) {
        cluster.get(cluster.node(id).propose(Bytes.utf8(command)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyMemberServesAndLevelsBeginOnlyIfTheTransportCarriesThem(int minor) {
        startAll(minor, (id, node) -> node);
        IDS.forEach(id -> write(id, "x"));
        cluster.pass(Duration.ofMinutes(2));

        assertThat(IDS).allMatch(id -> cluster.node(id).health().isReady());
        assertThat(cluster.leader().status().configuration().levels().features())
                .isEqualTo(minor == 1 ? 0 : Levels.NEWEST);
    }

    @Test
    void membersWhoseListsDoNotArriveAdoptOneFirstEntry() {
        startAll(
                1,
                (id, node) -> node.members(IDS.stream()
                        .map(each -> new Endpoint(NodeId.of(each), each + "-for-" + id))
                        .toList()));

        for (String id : IDS) {
            assertThat(cluster.node(id).status().configuration().endpoints())
                    .isEqualTo(cluster.leader().status().configuration().endpoints());
        }
    }

    @Test
    void replicasAreComparedAndClientPortsAreLearned() {
        startAll(2, (id, node) -> id.equals("n3") ? node : node.stateMachine(new Counter()));
        write("n1", "xyz");

        cluster.await(() -> !cluster.node("n3").gauges().differences().isEmpty());
        assertThat(cluster.node("n2").clientPorts()).hasSize(3);
    }

    @Test
    void aFollowerLearnsAnOutcomeThatItsTransportDoesNotKnow() {
        RaftConfig strict = RaftConfig.builder().maxCommandBytes(1024).build();
        startAll(1, (id, node) -> id.equals("n1") ? node.config(strict) : node);

        assertThatThrownBy(() -> write("n2", "x".repeat(2000))).hasMessageContaining("long");
    }

    /** A lone node raises the level without a message, so it cannot notice that its transport drops levels. */
    @ParameterizedTest
    @ValueSource(ints = {0, Levels.NEWEST})
    void aLoneNodeGrowsOverATransportWithoutLevelsOrNamesTheSetting(int newestFeatures) {
        cluster.start(
                "n1",
                node -> node.members(List.of(VirtualCluster.endpoint("n1"))).newestFeatures(newestFeatures));
        cluster.pass(Duration.ofSeconds(5));
        RaftNode joining = cluster.start(
                "n2",
                node -> node.join(VirtualCluster.endpoint("n2"), VirtualCluster.endpoint("n1"))
                        .transport(new OldTransport(cluster.network.transport(NodeId.of("n2")), 1, unknown)));
        cluster.pass(Duration.ofSeconds(5));

        if (newestFeatures == 0) {
            write("n2", "x");
        } else {
            assertThat(joining.health().reason()).contains("newestFeatures(0)");
        }
    }

    @Test
    void groupsFallQuietAndMove() {
        VirtualHosts hosts = new VirtualHosts();
        for (String id : List.of("n1", "n2", "n3", "n4")) {
            hosts.start(hosts.builder(id)
                    .transport(new OldTransport(hosts.network.transport(NodeId.of(id)), 2, unknown))
                    .groups(group -> group.stateMachine(new Text())));
        }
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");

        hosts.await("a quiet group", () -> hosts.node("n2", "a").gauges().isQuiet());
        hosts.result(hosts.host("n1").move(GroupId.of("a"), VirtualHosts.endpoint("n4")));
        assertThat(hosts.read("n4", "a")).isEqualTo("x");
    }

    /** Saves the fields that a configuration had in 0.1.0, and so loses its levels. */
    private record OldSnapshots(MemorySnapshotStore store) implements SnapshotStore {
        @Override
        public Writer begin(SnapshotMetadata of) throws IOException {
            return store.begin(new SnapshotMetadata(
                    of.lastIncluded(),
                    of.configurationIndex(),
                    of.configuration().with(Levels.NONE),
                    of.timestamp()));
        }

        @Override
        public Optional<Snapshot> latest() {
            return store.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return store.open(snapshot);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    @Test
    void membersRestartAndCatchUpFromSnapshotsWithoutLevels() {
        List<OldSnapshots> stores = IDS.stream()
                .map(id -> new OldSnapshots(new MemorySnapshotStore()))
                .toList();
        RaftConfig compacting = RaftConfig.builder().trailingEntries(0).build();
        BiFunction<String, RaftNodeBuilder, RaftNodeBuilder> settings =
                (id, node) -> node.snapshots(stores.get(IDS.indexOf(id))).config(compacting);
        startAll(2, settings);
        cluster.stop("n3");
        write("n1", "a");
        write("n2", "b");
        List.of("n1", "n2").forEach(id -> cluster.get(cluster.node(id).snapshot()));
        cluster.pass(Duration.ofSeconds(5));
        List.of("n1", "n2").forEach(cluster::stop);

        startAll(2, settings);
        write("n3", "c");

        assertThat(stores.get(2).latest()).isPresent();
        IDS.forEach(id ->
                assertThat(cluster.text(cluster.node(id).query(Bytes.EMPTY))).isEqualTo("abc"));
    }
}
