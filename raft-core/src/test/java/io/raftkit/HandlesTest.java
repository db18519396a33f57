package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.UndecidedException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.RaftConfig;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.CompleteCapture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What {@link Session#ask} says, on three nodes in virtual time. The state machine appends each command to a text. */
class HandlesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<Endpoint> MEMBERS =
            IDS.stream().map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        cluster.start(id, builder -> settings.apply(builder.members(MEMBERS).stateMachine(new MayBeEmpty())));
    }

    private static final class MayBeEmpty extends Text implements CompleteCapture {}

    /** Starts the cluster, and opens a session at n1. */
    private Session start(int features) {
        IDS.forEach(id -> start(id, builder -> OldLevels.upTo(features, builder)));
        cluster.awaitLeaderOtherThan("n1");
        cluster.pass(SECOND);
        return cluster.get(Session.open(cluster.node("n1")));
    }

    private Bytes handleOf(CompletableFuture<Bytes> command) {
        return ((UndecidedException)
                        assertThatThrownBy(() -> cluster.get(command)).cause().actual())
                .handle();
    }

    private Bytes undecided(Session session, String command) {
        cluster.cut("n1", SECOND.dividedBy(2));
        return handleOf(session.propose(Bytes.utf8(command), SECOND.dividedBy(4)));
    }

    private String ask(String at, Bytes handle) {
        return cluster.text(Session.ask(cluster.node(at), handle, Duration.ofSeconds(8)));
    }

    private String text() {
        return cluster.text(cluster.leader().query(Bytes.EMPTY));
    }

    private void goOn(Session session) {
        for (int i = 0; i < 5; i++) {
            cluster.get(session.propose(Bytes.EMPTY));
            cluster.pass(SECOND.dividedBy(10));
        }
    }

    private void restartFromSnapshots() {
        IDS.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        IDS.forEach(cluster::stop);
        IDS.forEach(id -> start(id, builder -> builder));
    }

    @Test
    void resultsOfUndecidedCommandsOutliveOtherCallersAndRestarts() {
        Session session = start(Levels.NEWEST);
        cluster.cut("n1", SECOND.dividedBy(2));
        List<CompletableFuture<Bytes>> commands = IntStream.range(0, 150)
                .mapToObj(i -> session.propose(Bytes.utf8("a"), SECOND.dividedBy(4)))
                .toList();
        List<Bytes> handles = commands.stream().map(this::handleOf).toList();
        goOn(session);
        restartFromSnapshots();

        for (int i : new int[] {0, 63, 64, 149}) {
            assertThat(ask("n2", handles.get(i))).startsWith("a".repeat(i + 1) + "@");
        }
        assertThat(text()).hasSize(150);
    }

    @Test
    void undecidedAskNamesWhatIsInTheWay() {
        Bytes handle = start(Levels.NEWEST).prepare(Bytes.utf8("a")).handle();
        cluster.cut("n1", Duration.ofSeconds(60));
        cluster.pass(Duration.ofSeconds(5));

        assertThatThrownBy(() -> cluster.get(Session.ask(cluster.node("n1"), handle, Duration.ofSeconds(15))))
                .cause()
                .isInstanceOf(UndecidedException.class)
                .hasMessageContaining("n1 does not know the leader");
    }

    @Test
    void handleNamesItsStateMachine() {
        IDS.forEach(id -> start(
                id,
                builder -> builder.stateMachine(StateMachines.of("first", new Text())
                        .and("outer", StateMachines.of("other", new Text()).and("inner", new Text())))));
        cluster.awaitLeaderOtherThan("n1");
        cluster.pass(SECOND);
        RaftNode node = cluster.node("n1");
        List<RaftAccess> accesses =
                List.of(node, node.machine("first"), node.machine("outer").machine("inner"));

        for (RaftAccess sentAt : accesses) {
            PreparedCommand<Bytes> command = cluster.get(Session.open(sentAt)).prepare(Bytes.utf8("a"));
            Bytes result = cluster.get(command.propose());
            for (RaftAccess askedAt : accesses) {
                assertThat(cluster.get(Session.ask(askedAt, command.handle(), SECOND)))
                        .isEqualTo(result);
            }
        }
    }

    /** Skips the command, as its session does after a refusal, and lets the session acknowledge that. */
    private Bytes skipped(Session session) {
        Bytes handle = undecided(session, "skipped");
        cluster.get(cluster.leader().sessions().applyRequest(new SessionRequest.Skip(session.id(), 1, 0).encode()));
        goOn(session);
        return handle;
    }

    @Test
    void skippedCommandIsSaidToBeSkipped() {
        Bytes handle = skipped(start(Levels.NEWEST));
        restartFromSnapshots();
        assertThatThrownBy(() -> ask("n2", handle)).hasCauseInstanceOf(InvalidRequestException.class);
        assertThat(text()).isEmpty();
    }

    @Test
    void commandThatWasSkippedAtLevelOneIsNeverSaidToBeApplied() {
        Bytes handle = skipped(start(Levels.SESSIONS));
        assertThatThrownBy(() -> ask("n2", handle)).hasCauseInstanceOf(OutcomeUnknownException.class);

        restartFromSnapshots();
        cluster.await(() -> cluster.node("n2").status().configuration().levels().features() == Levels.NEWEST);
        assertThatThrownBy(() -> ask("n2", handle)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void preparedCommandIsAppliedOnceByWhicheverComesFirstAndHoldsUpNoOther() {
        Session session = start(Levels.NEWEST);
        Bytes unsent = session.prepare(Bytes.utf8("d")).handle();
        PreparedCommand<Bytes> asked = session.prepare(Bytes.utf8("b"));
        PreparedCommand<Bytes> proposed = session.prepare(Bytes.utf8("c"));
        cluster.get(session.propose(Bytes.utf8("a")));

        String first = ask("n2", asked.handle());
        assertThat(cluster.text(asked.propose())).isEqualTo(first).startsWith("ab@");
        String second = cluster.text(proposed.propose());
        assertThat(cluster.text(proposed.propose(SECOND))).isEqualTo(second).startsWith("abc@");
        Bytes stored = proposed.handle();
        goOn(session);
        restartFromSnapshots();

        assertThat(ask("n3", stored)).isEqualTo(second);
        assertThat(ask("n3", unsent)).startsWith("abcd@");
        assertThat(text()).isEqualTo("abcd");
    }

    @Test
    void preparedCommandDoesNotReachTheLogAtLevelOne() {
        Session session = start(Levels.SESSIONS);
        PreparedCommand<Bytes> prepared = session.prepare(Bytes.utf8("a"));
        assertThatThrownBy(() -> cluster.get(prepared.propose()))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("feature level 2");
        assertThatThrownBy(() -> ask("n2", prepared.handle())).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.text(session.propose(Bytes.utf8("b")))).startsWith("b@");
    }

    @Test
    void leaderAppendsNoCommandOfAHandleThatIsTooLongForIt() {
        Bytes handle = undecided(start(Levels.NEWEST), "x".repeat(200));
        IDS.forEach(cluster::stop);
        RaftConfig small = RaftConfig.builder().maxCommandBytes(100).build();
        Stream.of("n2", "n3").forEach(id -> start(id, builder -> builder.config(small)));
        cluster.awaitLeaderOtherThan("n1");

        assertThatThrownBy(() -> ask(cluster.leaderId(), handle))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("maxCommandBytes");
        assertThat(text()).isEmpty();
    }

    @Test
    void malformedRequestIsNotAppended() {
        start(Levels.NEWEST);
        assertThatThrownBy(() -> cluster.get(cluster.leader().sessions().applyRequest(Bytes.utf8("garbage"))))
                .hasCauseInstanceOf(InvalidRequestException.class);
        assertThat(text()).isEmpty();
    }

    @Test
    void preparedCommandWithoutATicketIsNotAppendedBesideEarlierReleases() {
        start(1);
        byte[] request =
                new SessionRequest.Apply(1, 1, 0, 1, Bytes.EMPTY).encode().toByteArray();
        request[request.length - 1] = 0;
        assertThatThrownBy(() -> cluster.get(cluster.leader().sessions().applyRequest(Bytes.wrap(request))))
                .hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void lostQuestionIsRepeatedBeforeItsRequestTimesOut() {
        Bytes handle = start(Levels.NEWEST).prepare(Bytes.utf8("a")).handle();
        cluster.cut("n1", SECOND.dividedBy(10));
        assertThat(cluster.text(Session.ask(cluster.node("n1"), handle, SECOND)))
                .startsWith("a@");
    }
}
