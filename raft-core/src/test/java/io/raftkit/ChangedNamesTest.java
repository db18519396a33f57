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
import io.raftkit.model.Risk;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes whose state machines lack names, or have other ones than the log and the snapshots. */
class ChangedNamesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private int features = Levels.REVISED_RULES;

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
                                features, builder.stateMachine(machine).applicationVersion(version))
                        .members(IDS.stream().map(VirtualCluster::endpoint).toList()));
    }

    private void restart(String id, StateMachine machine) {
        cluster.stop(id);
        start(id, machine, 2);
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

        restart("n1", StateMachines.of("a", new Text()));
        restart("n2", StateMachines.of("a", new Text()));
        assertAllHave("x");
    }

    private void snapshotAndRestart(String id, StateMachine machine) {
        write(cluster.node(id), "");
        cluster.get(cluster.node(id).snapshot());
        restart(id, machine);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "false, 2", "true, 3"})
    void anAbsentStateMachineReturnsWithItsStateAndTheCommandsThatItHasMissed(boolean hasSnapshot, int level) {
        features = level;
        startAll(() -> named("a", "b", 0));
        write(machine("n2", "b"), "1");
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }
        restart("n1", StateMachines.of("a", new Text()));
        write(machine("n2", "b"), "2");
        snapshotAndRestart("n1", StateMachines.of("a", new Text()));
        write(machine("n2", "b"), "3");
        assertThat(cluster.node("n1").risks().toString()).contains("lacks the state machine b", "removed(name)");

        snapshotAndRestart("n1", named("a", "b", 0));
        assertThat(read(machine("n1", "b"))).isEqualTo("123");
        assertThat(cluster.node("n1").risks().toString()).doesNotContain("lacks the state machine");
        snapshotAndRestart("n1", named("a", "b", 0));
        assertThat(read(machine("n1", "b"))).isEqualTo("123");
    }

    @Test
    void aLeaderWithoutTheStateMachineDoesNotCallAnAppliedCommandRefused() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        restart("n1", StateMachines.of("a", new Text()));
        var command = cluster.get(Session.open(machine("n2", "b"))).prepare(Bytes.utf8("1"));
        lead("n1");
        assertThatThrownBy(() -> cluster.get(command.propose())).hasRootCauseInstanceOf(ResultLostException.class);
        snapshotAndRestart("n1", named("a", "b", 0));
        lead("n1");

        assertThatThrownBy(() -> cluster.get(Session.ask(machine("n1", "b"), command.handle(), Duration.ofSeconds(5))))
                .hasRootCauseInstanceOf(ResultLostException.class);
        assertThat(read(machine("n1", "b"))).isEqualTo("1");
    }

    private void lead(String id) {
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of(id)));
    }

    record Note(String text) {}

    private static StateMachines withTyped() {
        Text text = new Text();
        TypedStateMachine<Note, String, String> notes = new TypedStateMachine<>() {
            @Override
            public List<?> wrappedStateMachines() {
                return List.of();
            }

            @Override
            public String apply(StateMachine.ApplyContext context, Note note) {
                return text.apply(context, Bytes.utf8(note.text())).toUtf8();
            }

            @Override
            public String query(String query) {
                return text.text();
            }

            @Override
            public StateMachine.Capture capture() {
                return text.capture();
            }

            @Override
            public void restore(InputStream source) throws IOException {
                text.restore(source);
            }

            @Override
            public void sessionEnded(StateMachine.ApplyContext context, long session) {}
        };
        var protocol = new Protocol<>(JsonCodec.of(Note.class), Codec.TEXT, Codec.TEXT);
        return StateMachines.of("a", new Text()).and("b", protocol.stateMachine(notes));
    }

    @Test
    void aTypedStateMachineReturnsAfterAllMembersHaveRunWithoutIt() {
        features = Levels.NEWEST;
        startAll(ChangedNamesTest::withTyped);
        write(machine("n1", "b"), "{\"text\":\"1\"}");
        cluster.get(cluster.node("n1").snapshot());
        write(machine("n1", "b"), "{\"text\":\"2\"}");

        IDS.forEach(id -> restart(id, StateMachines.of("a", new Text())));
        IDS.forEach(id -> snapshotAndRestart(id, withTyped()));

        write(machine("n1", "b"), "{\"text\":\"3\"}");
        IDS.forEach(id -> assertThat(read(machine(id, "b"))).endsWith("123"));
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
        assertRefused("n1", named("a", "c", since), "has a state machine b, and this server has c instead");

        start("n1", named("a", "b", since), 1);
        cluster.pass(Duration.ofSeconds(3));
        assertAllHave("x");
    }

    @Test
    void aNewMemberWithAnotherOrderStops() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));

        cluster.start(
                "n4",
                node -> node.joinAs(Suffrage.LEARNER, VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n1"))
                        .stateMachine(named("b", "a", 0))
                        .applicationVersion(1));
        Member member = Member.joining(VirtualCluster.endpoint("n4"), Suffrage.LEARNER);
        var _ = cluster.leader().administration().changeMembers(members -> members.with(member));
        cluster.pass(Duration.ofSeconds(10));

        assertStopped("n4", "the first state machine is a");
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
    void bothBuildsStartDuringAReplacementAndNoVersionIsHeld() {
        features = Levels.NEWEST;
        Supplier<StateMachine> replaced = () -> named("a", "c", 0).removed("b");
        startAll(() -> named("a", "b", 0));

        for (StateMachine machine : List.of(
                replaced.get(),
                named("a", "b", 0),
                replaced.get(),
                named("a", "c", 0).and("d", new Text()))) {
            cluster.stop("n1");
            start("n1", machine, 1);
            cluster.pass(Duration.ofSeconds(3));

            assertAllHave("x");
            assertThat(cluster.node("n1").risks()).map(Risk::kind).doesNotContain(Risk.Kind.VERSION_HELD);
        }
    }

    @Test
    void aLaterVersionMayAddAStateMachineAndOmitAnother() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));

        IDS.forEach(id -> restart(id, named("a", "c", 2)));
        IDS.forEach(id -> restart(id, named("a", "c", 2)));
        cluster.stop("n1");

        assertRefused("n1", named("a", "d", 2), "has a state machine b and c, and this server has d instead");
    }

    @Test
    void aStateMachineThatWasOmittedBeforeTheFirstRecordOfNamesMayReturn() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        features = Levels.NEWEST;
        IDS.forEach(id -> restart(id, named("a", "c", 2)));

        restart("n1", named("a", "b", 0));

        assertThat(cluster.node("n1").failure()).isEmpty();
    }

    @Test
    void aNewMemberIsNotComparedWithTheNamesOfFormerReleases() {
        features = Levels.NEWEST;
        startAll(() -> named("a", "b", 0));
        for (int i = 0; i < 8; i++) { // so that the log arrives in several parts
            write(machine("n1", "b"), "y".repeat(500_000));
        }
        IDS.forEach(id -> restart(id, StateMachines.of("a", new Text()).removed("b")));
        IDS.forEach(id -> restart(id, named("a", "c", 0)));

        RaftNode added = cluster.start(
                "n4",
                node -> node.stateMachine(named("a", "c", 0))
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

        assertStopped("n1", "has a state machine b, and this server has c instead");
    }

    @Test
    void theRefusalOfASnapshotNamesTheSettingThatAcceptsIt() {
        startAll(() -> named("a", "b", 0));
        write(machine("n1", "b"), "y");
        cluster.get(cluster.node("n1").snapshot());

        restart("n1", named("a", "c", 0));
        assertStopped("n1", "restoredByName()");
        restart("n1", named("b", "c", 0));
        assertStopped("n1", "restoredByName()");
        restart("n1", StateMachines.of("b", new Text()).restoredByName().and("c", new Text()));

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
        assertStopped("n1", "has a state machine b, and this server has bb instead");

        restart("n1", named("a", "replacement", 2));
        assertAllHave("x");
    }
}
