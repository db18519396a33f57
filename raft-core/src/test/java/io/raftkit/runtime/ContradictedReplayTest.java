package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.Published;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shop has sold ten tickets at 50, and the next build charges 60, or words its results differently. */
@ParameterizedClass(name = "declared state: {0}")
@ValueSource(booleans = {false, true})
class ContradictedReplayTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final List<String> ONE = List.of("n1");
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final Build OLD = new Build(50, revenue -> "revenue " + revenue);
    private static final Build DEARER = new Build(60, OLD.result());
    private static final Build REWORDED = new Build(50, revenue -> "the revenue is " + revenue);

    private record Build(long price, LongFunction<String> result) {}

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, MemoryLogStore> logs = new HashMap<>();
    private final Map<String, MemorySnapshotStore> stores = new HashMap<>();
    private final boolean isDeclared;
    private List<String> ids = THREE;
    private int version;
    private boolean forwards = true;
    private Instant acceptedBefore = Instant.MIN;

    ContradictedReplayTest(boolean isDeclared) {
        this.isDeclared = isDeclared;
    }

    private static final class HandWritten implements TypedStateMachine<String, String, String> {
        private final Build build;
        private long revenue;

        HandWritten(Build build) {
            this.build = build;
        }

        @Override
        public String apply(ApplyContext context, String command) {
            revenue += build.price();
            context.publish(Bytes.utf8("sold"));
            return build.result().apply(revenue);
        }

        @Override
        public String query(String any) {
            return "" + revenue;
        }

        @Override
        public Capture capture() {
            long captured = revenue;
            return target -> new DataOutputStream(target).writeLong(captured);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            revenue = new DataInputStream(source).readLong();
        }
    }

    private static final class Declared extends DeclaredStateMachine<String, String, String, Long> {
        private final transient Build build;

        Declared(Build build) {
            super(0L);
            this.build = build;
        }

        @Override
        public String apply(ApplyContext context, String command) {
            setState(state() + build.price());
            context.publish(Bytes.utf8("sold"));
            return build.result().apply(state());
        }

        @Override
        public String query(String any) {
            return "" + state();
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, Build build) {
        StateMachine shop = PROTOCOL.stateMachine(isDeclared ? new Declared(build) : new HandWritten(build));
        cluster.start(
                id,
                node -> node.members(ids.stream().map(VirtualCluster::endpoint).toList())
                        .log(durable(logs.computeIfAbsent(id, _ -> new MemoryLogStore()), LogStore.class))
                        .snapshots(durable(store(id), SnapshotStore.class, CheckpointStore.class))
                        .applicationVersion(version)
                        .config(RaftConfig.builder().forwardProposals(forwards).build())
                        .acceptResultsBefore(acceptedBefore)
                        .stateMachine(shop));
    }

    private static <T> T durable(Object store, Class<T> type, Class<?>... others) {
        Class<?>[] types = Stream.concat(Stream.of(type), Stream.of(others)).toArray(Class<?>[]::new);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                types,
                (_, method, arguments) ->
                        method.getName().equals("isDurable") ? true : method.invoke(store, arguments)));
    }

    private MemorySnapshotStore store(String id) {
        return stores.computeIfAbsent(id, _ -> new MemorySnapshotStore());
    }

    private void begin(List<String> members, Function<String, Build> builds) {
        ids = members;
        ids.forEach(id -> start(id, builds.apply(id)));
        pass(5);
        sell(10);
    }

    private void sell(int tickets) {
        for (int i = 0; i < tickets; i++) {
            cluster.get(cluster.leader().propose(PROTOCOL.command("ticket")));
        }
    }

    private void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    private void kill(String id) {
        cluster.stop(id);
        store(id).deleteCheckpoint();
    }

    /** Lets the leader claim, and kills all members. */
    private void failPower() {
        pass(1);
        ids.forEach(this::kill);
    }

    private void startAll(Build build) {
        ids.forEach(id -> start(id, build));
    }

    private void assertAllServe(long revenue) {
        pass(20);
        for (String id : ids) {
            assertThat(cluster.node(id).health().reason()).isEmpty();
            assertThat(cluster.node(id).risks()).noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
            assertThat(cluster.get(PROTOCOL.client(cluster.node(id)).query(""))).isEqualTo("" + revenue);
        }
    }

    private void assertAllKeepTheirEvents() {
        for (String id : ids) {
            assertThat(cluster.get(cluster.node(id).events(0))).isNotEmpty();
        }
    }

    /** No read, readiness or snapshot may ever show the replayed state. */
    private void assertAllStop() {
        for (int step = 0; step < 400; step++) {
            cluster.pass(Duration.ofMillis(50));
            for (String id : ids) {
                RaftNode node = cluster.node(id);
                assertThat(node.health().isReady()).isFalse();
                var _ = node.snapshot();
            }
        }
        assertThat(ids)
                .anySatisfy(id -> assertThat(cluster.node(id).health().reason())
                        .contains("start the previous build and stop it cleanly", "acceptResultsBefore="));
        for (String id : ids) {
            assertThat(cluster.node(id).health().cause()).isIn(NodeHealth.Cause.STOPPED, NodeHealth.Cause.NO_LEADER);
            cluster.stop(id);
            assertThat(store(id).openCheckpoint()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aCleanStopProtectsEvenCommandsThatNoClaimCovers(int members) {
        begin(THREE.subList(0, members), _ -> OLD);
        cluster.pass(VirtualCluster.HEARTBEAT);
        ids.forEach(cluster::stop);

        startAll(DEARER);
        assertAllServe(500);

        sell(1);
        failPower();
        startAll(DEARER);
        assertAllServe(560);
    }

    @Test
    void aSnapshotWithinARunLeavesNoCommandUnprotected() {
        begin(ONE, _ -> OLD);
        cluster.get(cluster.node("n1").snapshot());
        sell(1);
        failPower();

        startAll(DEARER);

        assertAllStop();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void afterAKillAllStopAndThePreviousBuildSavesTheState(int nextVersion) {
        begin(THREE, _ -> OLD);
        failPower();

        version = nextVersion;
        startAll(DEARER);
        assertAllStop();
        assertThat(ids).allMatch(id -> store(id).latest().isEmpty());

        version = 0;
        startAll(OLD);
        assertAllServe(500);
        ids.forEach(cluster::stop);
        version = nextVersion;
        startAll(DEARER);
        assertAllServe(500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptedResultsOverrideTheCheckpointAndNeedNoSecondAcceptance(boolean isKilled) {
        begin(THREE, _ -> OLD);
        pass(1);
        ids.forEach(isKilled ? this::kill : cluster::stop);

        acceptedBefore = Instant.ofEpochMilli(cluster.loop.currentTimeMillis() + 1);
        startAll(DEARER);
        assertAllServe(600);

        failPower();
        acceptedBefore = Instant.MIN;
        startAll(DEARER);
        assertAllServe(600);
    }

    @Test
    void anAcceptanceCoversNoLaterCommand() {
        begin(ONE, _ -> OLD);
        acceptedBefore = Instant.ofEpochMilli(cluster.loop.currentTimeMillis() + 2_000);
        pass(5);
        sell(1);
        failPower();

        startAll(DEARER);

        assertAllStop();
    }

    @Test
    void aKilledMemberTakesAPeersSnapshotAndAnswersNoReadBefore() {
        begin(THREE, _ -> OLD);
        pass(1);
        String id = cluster.follower("n1", "n2");
        kill(id);

        start(id, DEARER);
        CompletableFuture<Bytes> local = cluster.node(id).query(Bytes.EMPTY, Consistency.atLeast(10));

        assertThat(cluster.get(local).toUtf8()).endsWith("500");
        assertAllServe(500);
    }

    @Test
    void aMemberThatHasMissedTheOldCommandsTakesAPeersSnapshot() {
        begin(THREE, _ -> OLD);
        String id = cluster.follower("n1", "n2");
        pass(1);
        cluster.get(cluster.node(id).snapshot());
        cluster.stop(id);
        sell(10);
        pass(1);

        start(id, DEARER);

        assertAllServe(1_000);
    }

    @Test
    void eventsOfAContradictedReplayAreNotPublished() {
        begin(ONE, _ -> OLD);
        failPower();

        start("n1", DEARER);
        CompletableFuture<List<Published>> events = cluster.node("n1").events(0);
        pass(10);

        assertThat(events).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnchangedBuildReplaysAndKeepsItsEvents(boolean isKilled) {
        begin(THREE, _ -> OLD);
        pass(1);
        ids.forEach(isKilled ? this::kill : cluster::stop);

        startAll(OLD);

        assertAllServe(500);
        assertAllKeepTheirEvents();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRewordedResultCostsNoEventAndNoLaterStart(int members) {
        begin(THREE.subList(0, members), _ -> OLD);
        pass(1);
        ids.forEach(cluster::stop);

        startAll(REWORDED);
        assertAllServe(500);
        assertAllKeepTheirEvents();

        failPower();
        startAll(REWORDED);
        assertAllServe(500);
    }

    @Test
    void aRewordedResultDoesNotExcuseALaterChangeOfThePrice() {
        begin(ONE, _ -> OLD);
        cluster.stop("n1");
        startAll(REWORDED);
        assertAllServe(500);
        cluster.stop("n1");

        startAll(new Build(60, REWORDED.result()));

        assertAllServe(500);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void resultsThatAreProvenToVaryHarmlesslySurviveAPowerFailure(int members) {
        begin(THREE.subList(0, members), id -> new Build(50, _ -> "sold at " + id));
        pass(3);
        sell(1);
        failPower();

        startAll(new Build(50, _ -> "sold in another order"));

        assertAllServe(550);
        assertAllKeepTheirEvents();
    }

    @Test
    void anOnlyMemberWithVaryingResultsSurvivesEachKillAlsoRightAfterASnapshot() {
        begin(ONE, _ -> new Build(50, _ -> "first process"));
        pass(1);
        cluster.get(cluster.node("n1").snapshot());
        for (int kills = 1; kills <= 3; kills++) {
            sell(1);
            failPower();
            String result = "process " + kills;

            startAll(new Build(50, _ -> result));

            pass(3);
            assertThat(cluster.node("n1").health().reason()).isEmpty();
        }
        assertAllServe(650);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeclaredStateShowsAChangeThatNoResultShows(boolean isKilled) {
        assumeTrue(isDeclared, "other captures prove no difference");
        begin(ONE, _ -> new Build(50, _ -> "ok"));
        pass(isKilled ? 1 : 0);
        ids.forEach(isKilled ? this::kill : cluster::stop);

        startAll(new Build(60, _ -> "ok"));

        if (isKilled) {
            assertAllStop();
        } else {
            assertAllServe(500);
        }
    }

    @Test
    void followersDisputeAClaimAlthoughTheyForwardNoCommands() {
        forwards = false;
        begin(THREE, id -> id.equals("n3") ? DEARER : OLD);

        pass(10);

        assertThat(cluster.node("n3").isOutvoted()).isTrue();
    }

    @Test
    void aCorruptCheckpointStillContradictsByItsChecksum() throws IOException {
        begin(ONE, _ -> OLD);
        cluster.stop("n1");
        byte[] saved = store("n1").openCheckpoint().orElseThrow().readAllBytes();
        saved[saved.length - 1] ^= 1;
        store("n1").saveCheckpoint(target -> target.write(saved));

        startAll(DEARER);

        assertAllStop();
    }

    @Test
    void aDisputedClaimIsNoEvidenceSoCorrectedCodeRepairsAWrongMajority() {
        begin(THREE, id -> id.equals("n3") ? OLD : DEARER);
        pass(5);
        assertThat(cluster.node("n3").isOutvoted()).isTrue();
        sell(1);
        pass(1);
        ids.forEach(cluster::stop);

        startAll(OLD);

        assertAllServe(550);
    }
}
