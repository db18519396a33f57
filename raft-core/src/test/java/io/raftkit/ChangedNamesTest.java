package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose state machines lack names, or have other ones than the log and the snapshots. */
class ChangedNamesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private int features = Levels.REVISED_RULES;
    private UnaryOperator<RaftNodeBuilder> settings = builder -> builder;

    /** Does not say what it wraps. */
    private record Hiding(StateMachine inner) implements StateMachine {
        @Override
        public List<?> wrappedStateMachines() {
            return List.of();
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return inner.apply(context, command);
        }

        @Override
        public Bytes query(Bytes query) {
            return inner.query(query);
        }

        @Override
        public Capture capture() {
            return inner.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            inner.restore(source);
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            inner.sessionEnded(context, session);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static StateMachines named(String first, String second, int since) {
        return StateMachines.of(first, new Text()).and(second, new Text(), since);
    }

    private void startAll(Supplier<StateMachine> machine) {
        IDS.forEach(id -> start(id, machine.get(), 1));
        cluster.awaitLeaderOtherThan("none");
        write(cluster.leader(), "x");
    }

    private void start(String id, StateMachine machine, int version) {
        cluster.start(
                id,
                builder -> OldLevels.upTo(
                                features,
                                settings.apply(builder).stateMachine(machine).applicationVersion(version))
                        .members(IDS.stream().map(VirtualCluster::endpoint).toList()));
    }

    private void restart(String id, StateMachine machine) {
        restart(id, machine, 2);
    }

    private void restart(String id, StateMachine machine, int version) {
        cluster.stop(id);
        start(id, machine, version);
        cluster.pass(Duration.ofSeconds(3));
    }

    private void write(RaftAccess access, String command) {
        cluster.get(cluster.get(Session.open(access)).propose(Bytes.utf8(command)));
        cluster.pass(Duration.ofSeconds(1));
    }

    private String read(RaftAccess access) {
        return cluster.text(access.query(Bytes.EMPTY, Consistency.LINEARIZABLE));
    }

    private RaftAccess machine(String id, String name) {
        return cluster.node(id).machine(name);
    }

    private void assertStopped(String id, String reason) {
        assertThat(cluster.node(id).failure().orElseThrow()).hasMessageContaining(reason);
    }

    private void assertAllHave(String text) {
        IDS.forEach(id -> assertThat(read(cluster.node(id))).isEqualTo(text));
    }

    @Test
    void aNodeWithoutNamesRefusesCommandsAndQueriesWithOne() {
        startAll(Text::new);
        assertThatThrownBy(() -> write(machine("n1", "a"), "y"))
                .hasRootCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("no state machine a, only one without a name");
        assertThatThrownBy(() -> read(machine("n2", "a")))
                .hasRootCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("no state machine a, only one without a name");
        assertAllHave("x");
    }

    @Test
    void commandsForAMissingStateMachineDoNotReachNodesWithoutNames() {
        startAll(Text::new);
        restart("n1", named("a", "b", 2));
        for (String name : List.of("b", "typo")) {
            assertThatThrownBy(() -> write(machine("n1", name), "y"))
                    .hasMessageContaining("not all members have the state machine " + name);
        }
        assertAllHave("x");
    }

    @Test
    void aNodeWithoutNamesStopsAtACommandWithOneAndGoesOnOnceUpgraded() {
        startAll(Text::new);
        restart("n1", named("a", "b", 2));
        restart("n2", named("a", "b", 2));
        cluster.stop("n3");
        cluster.awaitLeaderOtherThan("n3");
        write(machine("n1", "a"), "y");

        Text plain = new Text();
        start("n3", plain, 1);
        cluster.pass(Duration.ofSeconds(3));
        assertStopped("n3", "the command is for the state machine a");
        assertThat(plain.text()).isEqualTo("x");

        restart("n3", named("a", "b", 2));
        assertAllHave("xy");
    }

    @Test
    void belowLevelTwoACommandWithANameKeepsItsEffect() {
        features = Levels.SESSIONS;
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        restart("n1", new Text());
        assertThat(read(cluster.node("n1"))).startsWith("x").endsWith("by");
    }

    @Test
    void theFirstKeepsItsNameWhileASecondIsAdded() {
        startAll(() -> StateMachines.of("a", new Text()));
        restart("n1", named("a", "b", 2));
        write(machine("n1", "a"), "y");
        write(machine("n2", "a"), "z");
        assertAllHave("xyz");
    }

    @Test
    void aWrapperThatHidesTheNamesIsToldWhatToExtend() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", new Hiding(named("a", "b", 0)));
        assertStopped("n1", "must extend ForwardingStateMachine");
        restart("n2", new Hiding(named("a", "b", 0)));
        assertStopped("n2", "must extend ForwardingStateMachine");

        restart("n1", named("a", "b", 0));
        restart("n2", named("a", "b", 0));
        IDS.forEach(id -> assertThat(read(machine(id, "b"))).isEqualTo("y"));
    }

    @Test
    void theFirstMustStayWrappedAfterTheOthersWereRemoved() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", new Text());
        assertStopped("n1", "the snapshot holds state machines with names");
        restart("n2", new Text());
        assertStopped("n2", "the command is for the state machine b");

        restart("n1", withoutB());
        restart("n2", withoutB());
        assertAllHave("x");
    }

    private void snapshotAndRestart(String id, StateMachine machine) {
        write(cluster.node(id), "");
        cluster.get(cluster.node(id).snapshot());
        restart(id, machine);
    }

    private static StateMachines onlyA() {
        return StateMachines.of("a", new Text());
    }

    private static StateMachines withoutB() {
        return onlyA().removed("b");
    }

    private void assertNoSnapshot(String id, String reason) {
        assertThatThrownBy(() -> cluster.get(cluster.node(id).snapshot())).hasStackTraceContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateMachineIsOmittedOnlyByItsDeclarationInAHigherVersion(boolean hasSnapshot) {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        IDS.forEach(id -> restart(id, named("a", "b", 0)));
        write(machine("n1", "b"), "y");
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }
        cluster.stop("n1");

        assertRefused("n1", onlyA(), "has the state machine b, which this server lacks");
        assertRefused("n1", onlyA().restoredByName(), "StateMachines.removed(name)");
        assertRefused("n1", withoutB(), "raise applicationVersion, such as to 3");

        start("n1", named("a", "b", 0), 2);
        cluster.awaitLeaderOtherThan("none");
        assertThat(read(machine("n1", "b"))).isEqualTo("y");
    }

    @Test
    void aHeldRemovalIsRolledBackWithAllData() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "1");
        settings = builder -> builder.holdVersion(true).snapshotPolicy(since -> true);
        restart("n1", withoutB());
        write(machine("n2", "b"), "2");
        IDS.forEach(id -> restart(id, withoutB()));
        write(cluster.leader(), "y");
        assertNoSnapshot("n1", "drops the state machine b");

        IDS.forEach(id -> restart(id, named("a", "b", 0), 1));

        assertAllHave("xy");
        IDS.forEach(id -> assertThat(read(machine(id, "b"))).isEqualTo("12"));
    }

    @Test
    void snapshotsResumeWhenARemovalIsActiveAlsoBesideALaterVersion() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "1");
        restart("n1", withoutB(), 3);
        restart("n2", withoutB());
        restart("n3", withoutB());

        IDS.forEach(id -> snapshotAndRestart(id, withoutB()));

        assertAllHave("x");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovedNameIsRefusedFromLevelFourOn(boolean hasSnapshot) {
        features = Levels.SHAPES;
        startAll(() -> named("a", "b", 0));
        IDS.forEach(id -> restart(id, withoutB()));
        settings = builder -> builder.holdVersion(true);
        restart("n1", named("a", "b", 3), 3);
        assertThat(cluster.node("n1").failure()).isEmpty();

        features = Levels.EVIDENCE;
        IDS.forEach(id -> restart(id, withoutB()));
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }

        assertThatThrownBy(() -> restart("n1", named("a", "b", 3), 3))
                .hasMessageContainingAll("b was removed", "another name");
    }

    @Test
    void anAdditionIsRolledBackFromASnapshotWhileItIsNotActive() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        restart("n1", named("a", "b", 0).and("c", new Text(), 2));
        write(cluster.leader(), "");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", named("a", "b", 0), 1);

        assertThat(read(machine("n1", "b"))).isEqualTo("y");
    }

    @Test
    void anAdditionWithoutAVersionStopsTheOtherMembersOnlyAtItsFirstCommand() {
        features = Levels.NEWEST;
        startAll(ChangedNamesTest::onlyA);
        restart("n1", named("a", "b", 0), 1);
        restart("n2", named("a", "b", 0), 1);
        assertAllHave("x");
        lead("n1");

        write(machine("n1", "b"), "y");

        assertStopped("n3", "has the state machine b, which this server lacks");
        restart("n3", named("a", "b", 0), 1);
        assertThat(read(machine("n3", "b"))).isEqualTo("y");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SESSIONS, Levels.REVISED_RULES})
    void withoutRecordedNamesAnOmittedStateMachineKeepsItsCommandsInTheLog(int level) {
        features = level;
        startAll(() -> named("a", "b", 0));
        write(machine("n2", "b"), "1");
        restart("n1", onlyA());
        write(machine("n2", "b"), "2");
        assertNoSnapshot("n1", "has the state machine b, which this server lacks");

        restart("n1", named("a", "b", 0));

        assertThat(read(machine("n1", "b"))).isEqualTo("12");
    }

    @Test
    void anUnknownNestedNameDoesNotReachTheLog() {
        features = Levels.NEWEST;
        startAll(() -> onlyA().and("outer", named("b", "c", 0)));

        assertThatThrownBy(() -> write(machine("n1", "outer").machine("typo"), "y"))
                .hasRootCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("not all members have the state machine typo");

        assertThat(cluster.get(cluster.node("n1").snapshot()).index()).isPositive();
    }

    @Test
    void aLeaderWithoutTheStateMachineDoesNotCallAnAppliedCommandRefused() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        restart("n1", withoutB());
        var command = cluster.get(Session.open(machine("n2", "b"))).prepare(Bytes.utf8("1"));
        lead("n1");

        assertThatThrownBy(() -> cluster.get(command.propose())).hasRootCauseInstanceOf(ResultLostException.class);

        assertThat(read(machine("n2", "b"))).isEqualTo("1");
    }

    private void lead(String id) {
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of(id)));
    }

    private void assertRefused(String id, StateMachine machine, String reason) {
        assertThatThrownBy(() -> start(id, machine, 2)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 1", "true, 1"})
    void aStartWithAnotherOrderOrOtherNamesIsRefused(boolean hasSnapshot, int since) {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", since));
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }
        cluster.stop("n1");

        assertRefused("n1", named("b", "a", since), "the first state machine is a in the cluster's data, but b");
        assertRefused("n1", named("a", "c", since), "has the state machine b, which this server lacks");

        start("n1", named("a", "b", since), 1);
        cluster.pass(Duration.ofSeconds(3));
        assertAllHave("x");
    }

    @ParameterizedTest
    @CsvSource({"b, a, the first state machine is a", "a, c, has the state machine b"})
    void aNewMemberWithAnotherOrderOrOtherNamesStops(String first, String second, String reason) {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));

        cluster.start(
                "n4",
                node -> node.joinAs(Suffrage.LEARNER, VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1"))
                        .stateMachine(named(first, second, 2))
                        .applicationVersion(2));
        Member member = Member.joining(VirtualCluster.endpoint("n4"), Suffrage.LEARNER);
        var _ = cluster.leader().administration().changeMembers(members -> members.with(member));
        cluster.pass(Duration.ofSeconds(10));

        assertStopped("n4", reason);
    }

    @Test
    void aHostRefusesAGroupWithAnotherOrder() {
        VirtualHosts hosts = new VirtualHosts();
        RaftHost host = hosts.start("n1", group -> group.stateMachine(named("a", "b", 0)));
        hosts.create("g", "n1");
        hosts.write("g", "x");
        hosts.write("g", "y");
        host.close();

        RaftHost changed = hosts.start("n1", group -> {});

        assertThatThrownBy(() ->
                        changed.group("g").stateMachine(named("b", "a", 0)).start())
                .hasMessageContaining("the first state machine is a");
    }

    @Test
    void aNewMemberIsNotComparedWithTheNamesOfFormerReleases() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        for (int i = 0; i < 8; i++) { // so that the log arrives in several parts
            write(machine("n1", "b"), "y".repeat(500_000));
        }
        IDS.forEach(id -> restart(id, withoutB()));
        IDS.forEach(id -> restart(id, named("a", "c", 0).removed("b")));

        RaftNode added = cluster.start(
                "n4",
                node -> node.stateMachine(named("a", "c", 0).removed("b"))
                        .applicationVersion(2)
                        .join(VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1")));
        cluster.pass(Duration.ofSeconds(10));

        assertThat(added.failure()).isEmpty();
        assertThat(read(added)).isEqualTo("x");
    }

    @Test
    void restoredByNameAcceptsAnotherFirstForGood() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));

        restart("n1", named("b", "a", 0).restoredByName());
        restart("n1", named("b", "a", 0));
        restart("n2", named("a", "b", 0));

        IDS.forEach(id -> assertThat(cluster.node(id).failure()).isEmpty());
    }

    @Test
    void aSnapshotRevealsTheRenameOfAStateMachineWithAVersion() {
        startAll(() -> named("a", "b", 1));
        write(machine("n1", "b"), "y");

        snapshotAndRestart("n1", named("a", "c", 1));

        assertStopped("n1", "has the state machine b, which this server lacks");
    }

    @Test
    void theRefusalOfASnapshotNamesTheSettingThatAcceptsIt() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", named("a", "c", 0));
        assertStopped("n1", "removed(name)");
        restart("n1", named("b", "c", 0));
        assertStopped("n1", "restoredByName()");
        restart("n1", StateMachines.of("b", new Text()).restoredByName().removed("a"));

        assertThat(cluster.get(machine("n1", "b").read(Bytes.EMPTY, Consistency.LINEARIZABLE))
                        .result())
                .isEqualTo(Bytes.utf8("y"));
    }

    @Test
    void aSnapshotWithAnotherOrderOrOtherNamesIsRefused() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", named("b", "a", 0));
        assertStopped("n1", "the first state machine is a in the snapshot, but b on this server");
        restart("n1", named("aa", "b", 0));
        assertStopped("n1", "the first state machine is a in the snapshot, but aa on this server");
        restart("n1", named("a", "bb", 0));
        assertStopped("n1", "has the state machine b, which this server lacks");

        restart("n1", named("a", "replacement", 2).removed("b"));
        assertAllHave("x");
    }
}
