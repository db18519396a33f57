package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.error.UndecidedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Checked;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does with commands that it cannot read, and with results that it cannot write. */
class CheckedCommandsTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    /** Decimal numbers. Some words make it fail as a careless parser does. */
    private static final Codec<Long> NUMBERS = Codec.of(value -> Bytes.utf8(value.toString()), encoded -> {
        String text = encoded.toUtf8();
        return switch (text) {
            case "short" -> throw new IndexOutOfBoundsException(text);
            case "deep" -> throw new StackOverflowError(text);
            case "huge" -> throw new OutOfMemoryError(text);
            default -> Long.valueOf(text);
        };
    });

    private static final Protocol<Long, String, Long> SUM = Ledger.protocol(NUMBERS);

    /** Records its commands, and how they were checked. */
    private static final class Recorder implements StateMachine {
        final List<Bytes> commands = new ArrayList<>();
        final List<Checked> checks = new ArrayList<>();

        @Override
        public OptionalInt check(Bytes command) {
            return command.toUtf8().startsWith("check") ? OptionalInt.of(0) : OptionalInt.empty();
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            commands.add(command);
            checks.add(context.checked());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) throws IOException {
            source.readAllBytes();
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static StateMachine sum() {
        return SUM.stateMachine(new Ledger<>(Long::longValue));
    }

    /** Starts three nodes, waits until they are at the feature level, and returns a follower. */
    private RaftNode start(int features, Supplier<StateMachine> machine) {
        IDS.forEach(id -> start(
                id,
                builder -> OldLevels.upTo(features, builder.stateMachine(machine.get()))
                        .applicationVersion(1)));
        cluster.await(() -> IDS.stream()
                .allMatch(
                        id -> cluster.node(id).status().configuration().levels().equals(new Levels(features, 1))));
        return cluster.node(cluster.follower("n1", "n2"));
    }

    private RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        return cluster.start(id, builder -> settings.apply(builder.members("n1=n1", "n2=n2", "n3=n3")));
    }

    private void assertRefused(CompletableFuture<?> answer, String reason) {
        assertThatThrownBy(() -> cluster.get(answer))
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
    }

    private void assertAllHave(long balance) {
        for (String id : IDS) {
            assertThat(SUM.result(cluster.get(cluster.node(id).query(Bytes.EMPTY))))
                    .as(id)
                    .isEqualTo(balance);
        }
    }

    private static ApplyContext context(int features, Checked checked) {
        return new ApplyContext(12, 3, 0, 0, 0, event -> {}, features, checked);
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SESSIONS, Levels.REVISED_RULES})
    void garbageNeverReachesTheLogWhateverTheCodecThrows(int features) {
        RaftNode follower = start(features, CheckedCommandsTest::sum);
        long last = cluster.leader().status().lastIndex();

        for (String garbage : List.of("word", "short", "deep", "huge")) {
            assertRefused(follower.propose(Bytes.utf8(garbage)), garbage);
            assertRefused(cluster.leader().apply(Bytes.utf8(garbage)), garbage);
        }

        assertAllHave(0);
        assertThat(cluster.leader().status().lastIndex()).isEqualTo(last);
    }

    @ParameterizedTest
    @CsvSource({"2, is new.*have removed", "3, have removed.*is new"})
    void adviceForAnUnreadableEntryBeginsWithTheLikelyCause(int features, String order) {
        CommandReader<Long> reader = new CommandReader<>(JsonCodec.of(Long.class));

        assertThatThrownBy(() -> reader.read(context(features, Checked.YES), Bytes.utf8("{}")))
                .hasMessageFindingMatch(order);
    }

    @Test
    void sessionGoesOnAfterARefusedCommand() {
        Session session = cluster.get(Session.open(start(Levels.NEWEST, CheckedCommandsTest::sum)));

        CompletableFuture<Bytes> before = session.propose(Bytes.utf8("1"));
        CompletableFuture<Bytes> garbage = session.propose(Bytes.utf8("deep"));
        CompletableFuture<Bytes> after = session.propose(Bytes.utf8("2"));

        assertRefused(garbage, "StackOverflowError");
        assertThat(SUM.result(cluster.get(before))).isEqualTo(1);
        assertThat(SUM.result(cluster.get(after))).isEqualTo(3);
        assertAllHave(3);
    }

    @Test
    void nodeThatRefusesACommandStillTellsThatAnotherHasAppliedIt() {
        RaftNode follower = start(Levels.NEWEST, CheckedCommandsTest::sum);
        Session session = cluster.get(Session.open(follower));
        CompletableFuture<Bytes> answer = session.propose(Bytes.utf8("7"), Duration.ofNanos(1));
        cluster.cut(follower.id().value(), Duration.ofSeconds(5));
        cluster.await(answer::isDone);
        Bytes handle = answer.handle((result, failure) -> ((UndecidedException) failure).handle())
                .join();
        String strict = IDS.stream()
                .filter(id -> !id.equals(cluster.leaderId())
                        && !id.equals(follower.id().value()))
                .findFirst()
                .orElseThrow();
        assertThat(SUM.result(cluster.get(Session.ask(cluster.leader(), handle, Duration.ofSeconds(1)))))
                .isEqualTo(7);
        cluster.stop(strict);
        RaftNode refusing = start(
                strict,
                builder -> builder.applicationVersion(1)
                        .stateMachine(Ledger.protocol(refusingAll()).stateMachine(new Ledger<>(Long::longValue))));

        assertThat(SUM.result(cluster.get(Session.ask(refusing, handle, Duration.ofSeconds(3)))))
                .isEqualTo(7);
    }

    @Test
    void commandThatWasAppliedKeepsItsResultAlsoAtANodeThatRefusesIt() {
        RaftNode follower = start(Levels.NEWEST, CheckedCommandsTest::sum);
        Session session = cluster.get(Session.open(follower));
        CompletableFuture<Bytes> first = session.propose(Bytes.utf8("1"));
        cluster.cut(follower.id().value(), Duration.ofSeconds(2));
        CompletableFuture<Bytes> behind = session.propose(Bytes.utf8("2"), Duration.ofSeconds(1));
        cluster.await(behind::isDone);
        Bytes valid = behind.handle((result, failure) -> ((UndecidedException) failure).handle())
                .join();
        byte[] garbage = valid.toByteArray();
        garbage[garbage.length - 1] = 'x'; // the handle ends with the command
        cluster.get(first);
        cluster.get(session.propose(Bytes.utf8("3")));
        cluster.get(session.propose(Bytes.utf8("4")));

        Bytes result = cluster.get(Session.ask(follower, valid, Duration.ofSeconds(5)));
        assertThat(cluster.get(Session.ask(follower, Bytes.wrap(garbage), Duration.ofSeconds(5))))
                .isEqualTo(result);
        assertThat(SUM.result(result)).isEqualTo(3);
    }

    private static Codec<Long> refusingAll() {
        return new Codec<>() {
            @Override
            public Bytes encode(Long value) {
                return NUMBERS.encode(value);
            }

            @Override
            public Long decode(Bytes encoded) {
                return NUMBERS.decode(encoded);
            }

            @Override
            public int check(Bytes encoded) {
                throw new IllegalArgumentException("no longer accepted");
            }
        };
    }

    @Test
    void stateMachineGetsTheBytesThatWereProposedEvenIfTheyLookStamped() {
        List<Recorder> machines = new ArrayList<>();
        RaftNode follower = start(Levels.REVISED_RULES, () -> {
            machines.add(new Recorder());
            return machines.get(machines.size() - 1);
        });
        Session session = cluster.get(Session.open(follower));
        Bytes forged = Bytes.wrap(ByteBuffer.allocate(13)
                .put((byte) 'x')
                .putInt(1)
                .putLong(0xC4E7_19B2_8D5A_63F1L)
                .array());
        List<Bytes> commands = List.of(Bytes.utf8("check"), Bytes.EMPTY, forged, forged.slice(5));

        commands.forEach(command -> cluster.get(follower.propose(command)));
        commands.forEach(command -> cluster.get(session.propose(command)));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        for (Recorder machine : machines) {
            for (int from : List.of(0, 4)) {
                assertThat(machine.commands.subList(from, from + 4)).isEqualTo(commands);
                assertThat(machine.checks.subList(from, from + 4))
                        .containsExactly(Checked.YES, Checked.NO, Checked.NO, Checked.NO);
            }
        }
    }

    @Test
    void nothingIsStampedBelowLevelTwo() {
        Recorder machine = new Recorder();
        RaftNode node = cluster.start(
                "n1",
                builder ->
                        OldLevels.upTo(Levels.SESSIONS, builder.members("n1=n1").stateMachine(machine)));
        cluster.await(() -> node.status().isLeader());

        cluster.get(cluster.get(Session.open(node)).propose(Bytes.utf8("check")));

        assertThat(machine.commands).containsExactly(Bytes.utf8("check"));
        assertThat(machine.checks).containsExactly(Checked.NO);
    }

    @Test
    void namedStateMachinesCheckTheirOwnCommands() {
        List<Recorder> named = new ArrayList<>();
        RaftNode follower = start(Levels.REVISED_RULES, () -> {
            named.add(new Recorder());
            return StateMachines.of("sum", sum())
                    .and("named", named.get(named.size() - 1))
                    .and("later", sum(), 2);
        });
        Function<String, Session> session = name -> cluster.get(Session.open(follower.machine(name)));

        assertRefused(follower.propose(Bytes.utf8("deep")), "deep");
        assertRefused(session.apply("sum").propose(Bytes.utf8("deep")), "deep");
        assertRefused(session.apply("later").propose(Bytes.utf8("1")), "needs application version 2");
        cluster.get(session.apply("named").propose(Bytes.utf8("check")));
        cluster.get(follower.query(Bytes.EMPTY, Consistency.LINEARIZABLE));

        assertThat(named).anySatisfy(machine -> assertThat(machine.checks).containsExactly(Checked.YES));
    }

    @Test
    void commandCountsAsCheckedAlthoughItsNodeDidNotKnowTheLevelYet() {
        Recorder machine = new Recorder();
        RaftNode node = cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(machine));
        cluster.await(() -> node.status().isLeader());
        CompletableFuture<Session> raisesTheLevel = Session.open(node);

        cluster.get(node.propose(Bytes.utf8("check")));

        cluster.get(raisesTheLevel).close();
        assertThat(machine.checks).containsExactly(Checked.YES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"command", "result", "query", "result of a query"})
    void codecThatIsNotThreadSafeChecksNothingWhileItIsInUse(String use) throws InterruptedException {
        List<Thread> checker = new ArrayList<>();
        UnaryOperator<Bytes> slow = bytes -> {
            Thread other = checker.get(0);
            if (other.getState() == Thread.State.NEW) {
                other.start();
                while (other.getState() != Thread.State.BLOCKED) {
                    assertThat(other.isAlive()).as("the check waits").isTrue();
                    Thread.onSpinWait();
                }
            }
            return bytes;
        };
        UnaryOperator<Bytes> writing = use.startsWith("result") ? slow : UnaryOperator.identity();
        UnaryOperator<Bytes> reading = use.startsWith("result") ? UnaryOperator.identity() : slow;
        Codec<Long> shared = Codec.of(writing.compose(NUMBERS::encode), reading.andThen(encoded -> 1L));
        StateMachine machine = new Protocol<>(shared, Codec.of(Bytes::utf8, reading.andThen(Bytes::toUtf8)), shared)
                .stateMachine(new Ledger<>(Long::longValue));
        checker.add(new Thread(() -> machine.check(Bytes.EMPTY)));

        if (use.endsWith("query")) {
            machine.query(Bytes.EMPTY);
        } else {
            machine.apply(context(Levels.REVISED_RULES, Checked.YES), Bytes.EMPTY);
        }

        checker.get(0).join();
    }

    @Test
    void uncheckedCommandIsSkippedButACheckedOneIsNot() {
        StateMachine machine = sum();
        Bytes word = Bytes.utf8("word");

        for (int features : List.of(0, Levels.REVISED_RULES)) {
            assertThatThrownBy(() -> SUM.result(machine.apply(context(features, Checked.NO), word)))
                    .isInstanceOf(InvalidRequestException.class);
        }
        assertThat(RiskSource.of(machine)).singleElement().asString().contains("STATE_IN_DOUBT", "entry 12@3");
        for (Checked checked : List.of(Checked.YES, Checked.BY_EARLIER_VERSION)) {
            assertThatThrownBy(() -> machine.apply(context(Levels.REVISED_RULES, checked), word))
                    .hasMessageContainingAll("entry 12@3", "word");
        }
    }

    @Test
    void errorNeverBecomesARefusal() {
        Error error = new OutOfMemoryError();
        Codec<Long> wrapping = Codec.of(NUMBERS::encode, encoded -> {
            throw new IllegalArgumentException(new IOException(error));
        });
        StateMachine failingCodec = Ledger.protocol(wrapping).stateMachine(new Ledger<>(Long::longValue));
        StateMachine failingApply = SUM.stateMachine(new Ledger<>(command -> {
            throw error;
        }));
        ApplyContext context = context(Levels.REVISED_RULES, Checked.NO);

        assertThatThrownBy(() -> failingCodec.apply(context, Bytes.utf8("1"))).isSameAs(error);
        assertThatThrownBy(() -> failingApply.apply(context, Bytes.utf8("1"))).isSameAs(error);
        assertThatThrownBy(() -> sum().apply(context, Bytes.utf8("deep"))).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void commandWhoseResultCannotBeEncodedIsReportedAsApplied() {
        Codec<Long> results = Codec.of(
                value -> switch (value.intValue()) {
                    case 1 -> throw new NullPointerException();
                    case 2 -> throw new StackOverflowError();
                    default -> SUM.results().encode(value);
                },
                SUM.results()::decode);
        Protocol<Long, String, Long> lossy = new Protocol<>(NUMBERS, Codec.TEXT, results);
        RaftNode follower = start(Levels.NEWEST, () -> lossy.stateMachine(new Ledger<>(Long::longValue)));
        TypedClient<Long, String, Long> client = cluster.get(lossy.connect(follower));

        assertThatThrownBy(() -> cluster.get(client.propose(1L))).hasCauseInstanceOf(ResultLostException.class);
        assertThatThrownBy(() -> cluster.get(client.propose(1L))).hasCauseInstanceOf(ResultLostException.class);

        assertThat(cluster.get(client.propose(1L))).isEqualTo(3);
        assertAllHave(3);
    }
}
