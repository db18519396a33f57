package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A declared state gains or loses a field, while the version before is in force. */
class StateRolloutTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    record Sum(long total) {}

    @JsonIgnoreProperties("count")
    record Ignoring(long total) {}

    record Counted(long total, long count) {}

    record Nested<T>(Map<String, List<Optional<T>>> all) {
        static <T> Nested<T> of(T value) {
            return new Nested<>(Map.of("a", List.of(Optional.of(value))));
        }
    }

    /** Its step gets the state and the version in force. */
    private record Build<S>(S initial, BiFunction<S, Integer, S> step) {
        StateMachine machine() {
            return PROTOCOL.stateMachine(new Holder<S>(initial) {
                @Override
                public String apply(ApplyContext context, String command) {
                    setState(step.apply(state(), context.applicationVersion()));
                    return "";
                }
            });
        }
    }

    private static final Build<Sum> SUM = new Build<>(new Sum(0), (old, version) -> new Sum(old.total() + 1));
    private static final Build<Ignoring> IGNORING =
            new Build<>(new Ignoring(0), (old, version) -> new Ignoring(old.total() + 1));
    private static final Build<Counted> COUNTED = countingFrom(0);

    @AutoClose
    private final VirtualCluster cluster = new VirtualCluster();

    private List<String> ids = List.of("n1", "n2", "n3");
    private UnaryOperator<RaftNodeBuilder> settings = builder -> builder;

    private static Build<Counted> countingFrom(int first) {
        return new Build<>(
                new Counted(0, 0),
                (old, version) -> new Counted(old.total() + 1, old.count() + (version >= first ? 1 : 0)));
    }

    private RaftNode start(String id, Build<?> build, int version) {
        RaftNode node = cluster.start(
                id,
                builder -> settings.apply((ids.contains(id)
                                ? builder.members(ids.stream()
                                        .map(VirtualCluster::endpoint)
                                        .toList())
                                : builder.join(VirtualCluster.endpoint(id), VirtualCluster.endpoint("n1")))
                        .stateMachine(build.machine())
                        .applicationVersion(version)));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(4));
        return node;
    }

    private RaftNode restart(String id, Build<?> build, int version) {
        cluster.stop(id);
        return start(id, build, version);
    }

    private void begin(Build<?> build) {
        ids.forEach(id -> start(id, build, 1));
        propose();
    }

    private void propose() {
        cluster.get(cluster.node("n1").propose(Bytes.utf8("add")));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private void assertState(String id, Record expected) {
        try (var client = PROTOCOL.client(cluster.node(id))) {
            assertThat(cluster.get(client.query(""))).isEqualTo(expected.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void missingFieldRefusesTheStartUntilItsRemovalIsDeclared(int version) {
        begin(COUNTED);

        assertThatThrownBy(() -> restart("n3", SUM, version))
                .hasMessageContainingAll("lacks the field Sum.count", "@JsonIgnoreProperties");

        start("n3", IGNORING, version);
        List.of("n1", "n2").forEach(id -> restart(id, IGNORING, version));
        cluster.get(cluster.node("n3").snapshot());
        restart("n3", SUM, 3); // the active version no longer has the field
        assertState("n3", new Sum(1));
    }

    @Test
    void newMemberStopsWithoutAFieldOfTheActiveVersion() {
        begin(COUNTED);

        assertThat(start("n4", SUM, 2).failure().orElseThrow()).hasMessageContaining("lacks the field Sum.count");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void removedFieldSurvivesARollback(int version) {
        begin(COUNTED);
        settings = builder -> builder.holdVersion(true).snapshotPolicy(since -> true);
        ids.forEach(id -> restart(id, IGNORING, version));
        propose();

        assertThatThrownBy(() -> cluster.get(cluster.node("n1").administration().backup()))
                .hasMessageContainingAll("Ignoring.count", "which a rollback needs");
        ids.forEach(id -> restart(id, COUNTED, 1));
        ids.forEach(id -> assertState(id, new Counted(2, 2)));
    }

    @Test
    void anOutvotedNodeThatBlocksTheRemovalOfAFieldNamesTheWayOut() {
        begin(COUNTED);
        restart("n3", new Build<>(new Counted(0, 0), (old, version) -> old), 2);
        propose();
        cluster.await(() -> !cluster.node("n3").health().isReady());
        cluster.get(cluster.node("n3").snapshot());
        List.of("n3", "n2", "n1").forEach(id -> restart(id, IGNORING, 2));
        assertThat(cluster.node("n3").health().reason()).contains("back to the active version", "--from");

        restart("n1", COUNTED, 1);
        cluster.get(cluster.node("n3").rebuildState(NodeId.of("n1")));
        restart("n1", IGNORING, 2);

        ids.forEach(id -> assertState(id, new Ignoring(2)));
        assertThat(cluster.leader().status().configuration().levels().application())
                .isEqualTo(2);
    }

    /** Otherwise, a member that needs a snapshot could never declare the schemas for which the snapshot waits. */
    @Test
    void snapshotsHaveANewFieldOnceItsVersionIsActiveEvenIfAMemberHasNotDeclaredIt() {
        begin(SUM);
        AtomicBoolean isMute = new AtomicBoolean();
        settings = builder -> builder.transport(
                cluster.losing("n4", message -> isMute.get() && message instanceof Message.ForwardProposals));
        Member late = start("n4", countingFrom(2), 2)
                .status()
                .configuration()
                .member(NodeId.of("n4"))
                .orElseThrow();
        isMute.set(true); // its removal deletes its declaration, and it cannot repeat that
        cluster.get(cluster.leader().administration().changeMembers(members -> members.without(late.id())));
        cluster.get(
                cluster.leader().administration().changeMembers(members -> members.with(late.with(Suffrage.OBSERVER))));
        settings = builder -> builder;
        for (String id : ids) {
            restart(id, countingFrom(2), 2);
        }
        propose();
        assertThat(cluster.node("n1").risks().toString()).contains("waits for the members [n4]");

        cluster.get(cluster.node("n1").snapshot());

        restart("n1", countingFrom(2), 2);
        assertState("n1", new Counted(2, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersCatchUpWithoutNewSnapshotsWhichResumeWithTheVersion(boolean hasSnapshots) {
        settings = builder -> builder.snapshotPolicy(since -> hasSnapshots);
        begin(COUNTED);
        ids.forEach(id -> restart(id, COUNTED, 2));
        List<Snapshot> taken = new ArrayList<>();
        settings = builder -> builder.holdVersion(true).listener(new NodeListener() {
            @Override
            public void snapshotTaken(Snapshot snapshot) {
                taken.add(snapshot);
            }
        });
        ids.forEach(id -> restart(id, IGNORING, 3));
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose();
        start("n3", IGNORING, 3);
        start("n4", IGNORING, 3);
        if (!hasSnapshots) {
            cluster.pass(ELECTION_TIMEOUT.multipliedBy(18)); // it asks each member for one
        }
        List.of("n3", "n4").forEach(id -> assertState(id, new Ignoring(2)));
        assertThat(taken).isEmpty();

        cluster.get(cluster.leader().confirmVersion(3));
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(taken).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void firstUnguardedUseStopsTheNodeAndTheGuardMendsIt(int version) {
        begin(SUM);
        cluster.get(cluster.node("n3").snapshot());
        RaftNode node = restart("n3", COUNTED, version);
        assertThat(node.failure()).isEmpty();
        propose();

        String message = node.failure().orElseThrow().toString();
        assertThat(message).contains("Counted.count", "if (context.applicationVersion() >= 2)");
        assertThat(message.contains("Raise")).isEqualTo(version == 1);
        List.of("n3", "n2", "n1").forEach(id -> restart(id, countingFrom(2), 2));
        propose();
        ids.forEach(id -> assertState(id, new Counted(3, 1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void loneMemberIsExemptUnlessItHoldsAlsoInLaterReplays(int version) {
        settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        ids = List.of("n1");
        begin(SUM);
        for (boolean isInForce : List.of(false, true)) {
            settings = builder -> builder.snapshotPolicy(since -> false).holdVersion(true);
            assertThat(restart("n1", COUNTED, version).failure().isEmpty()).isEqualTo(isInForce);
            settings = builder -> builder.snapshotPolicy(since -> false);
            restart("n1", COUNTED, version);
        }
        settings = builder -> builder;
        start("n2", COUNTED, version);

        List.of("n1", "n2").forEach(id -> assertState(id, new Counted(1, 1)));
    }

    @Test
    void useIsFoundInsideCollections() {
        var old = DeclaredStateMachine.typeOf(new Holder<Nested<Sum>>(Nested.of(new Sum(0))) {})
                .orElseThrow();
        var holder = new Holder<Nested<Counted>>(Nested.of(new Counted(0, 0))) {};
        var type = (DescribedState) DeclaredStateMachine.typeOf(holder).orElseThrow();
        SnapshotScope scope = new SnapshotScope(1, 2, Map.of(type, old.shape()));
        Object before = holder.get();

        holder.set(Nested.of(new Counted(1, 0)));
        assertThat(type.additionUsedSince(before, scope)).isEmpty();
        holder.set(Nested.of(new Counted(1, 1)));
        assertThat(type.additionUsedSince(before, scope)).contains("the field Counted.count in the field Nested.all");
    }
}
