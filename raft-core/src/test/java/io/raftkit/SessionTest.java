package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sessions on three nodes in virtual time. The state machine appends each command to a text. */
class SessionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final List<Endpoint> MEMBERS =
            Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();

    private VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    private Session open(String at) {
        return cluster.get(Session.open(cluster.node(at), TIMEOUT));
    }

    private String text() {
        return cluster.text(cluster.leader().query(Bytes.EMPTY));
    }

    private void restartWithRoomForOneRequest(String id) {
        RaftConfig small =
                RaftConfig.builder().maxCommandBytes(256).maxPendingBytes(300).build();
        cluster.stop(id);
        cluster.start(id, builder -> builder.members(MEMBERS).config(small));
    }

    private static String numbered(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> i + " ").reduce("", String::concat);
    }

    @Test
    void commandsAreAppliedInTheirOrderAtEveryNode() {
        for (String id : List.of("n1", "n2", "n3")) {
            Session session = open(id);
            String before = text();
            List<CompletableFuture<Bytes>> answers = IntStream.rangeClosed(1, 50)
                    .mapToObj(i -> session.propose(Bytes.utf8(i + " ")))
                    .toList();
            answers.forEach(cluster::get);
            assertThat(text()).isEqualTo(before + numbered(1, 50));
            assertThat(cluster.text(cluster.node("n1").query(Bytes.EMPTY, Consistency.atLeast(session.lastIndex()))))
                    .endsWith(" 50 ");
        }
    }

    static Stream<Integer> seeds() {
        int from = Integer.getInteger("raftkit.from", 0);
        return IntStream.range(from, from + Integer.getInteger("raftkit.seeds", 30))
                .boxed();
    }

    /** Leaders stop, crash and hand over, snapshots replace the log, and messages are lost. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyCommandIsAppliedOnceWhateverFails(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Session session = open("n1");
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 1; i <= 300; i++) {
            answers.add(session.propose(Bytes.utf8(i + " ")));
            if (random.nextInt(10) == 0) {
                cluster.pass(Duration.ofMillis(random.nextInt(200)));
            }
            String one = "n" + random.nextInt(1, 4);
            int event = random.nextInt(40);
            switch (event) {
                case 0 -> restart(random.nextBoolean() ? "n2" : "n3");
                case 1 -> {
                    var _ = cluster.node(one).administration().transferLeadership();
                }
                case 2 -> {
                    var _ = cluster.node(one).snapshot();
                }
                case 3 -> cluster.cut(one, Duration.ofMillis(random.nextInt(3_000)));
                default -> {}
            }
        }
        answers.forEach(cluster::get);
        assertThat(cluster.text(cluster.node("n1").query(Bytes.EMPTY, Consistency.atLeast(session.lastIndex()))))
                .isEqualTo(numbered(1, 300));
        for (int i = 1; i <= answers.size(); i++) {
            assertThat(answers.get(i - 1).join().toUtf8()).startsWith(numbered(1, i) + "@");
        }
    }

    private void restart(String id) {
        cluster.stop(id);
        start(id);
    }

    private void start(String id) {
        cluster.start(
                id,
                builder -> builder.members(Stream.of("n1", "n2", "n3")
                        .map(VirtualCluster::endpoint)
                        .toList()));
    }

    @Test
    void sessionRenewsItselfAndExpiresWhenItsNodeIsGone() {
        Session idle = open(cluster.follower("n1", "n2", "n3"));
        String lost = cluster.follower("n1", "n2", "n3");
        cluster.pass(TIMEOUT.multipliedBy(4));
        cluster.get(idle.propose(Bytes.utf8("still there ")));

        cluster.cut(lost, TIMEOUT.multipliedBy(3));
        CompletableFuture<Bytes> late = idle.propose(Bytes.utf8("too late"));
        cluster.pass(TIMEOUT.multipliedBy(4));

        assertThatThrownBy(() -> cluster.get(late))
                .hasCauseInstanceOf(SessionExpiredException.class)
                .hasMessageContaining("may or may not");
        assertThatThrownBy(() -> cluster.get(idle.propose(Bytes.EMPTY)))
                .hasCauseInstanceOf(SessionExpiredException.class);
        assertThat(text()).isEqualTo("still there ");
    }

    /** Its timeout less a tenth, from the latest request that was answered. */
    @Test
    void sessionKnowsHowLongItSurelyLives() {
        Session session = open(cluster.follower("n1", "n2", "n3"));
        String node = cluster.follower("n1", "n2", "n3");
        for (int i = 0; i < 50; i++) {
            assertThat(session.remaining()).isGreaterThan(TIMEOUT.dividedBy(3));
            cluster.pass(TIMEOUT.dividedBy(7));
        }
        cluster.cut(node, TIMEOUT.multipliedBy(3));
        cluster.pass(TIMEOUT.minus(TIMEOUT.dividedBy(10)));
        assertThat(session.remaining()).isZero();
        assertThat(session.ended()).isNotDone();

        cluster.pass(TIMEOUT.multipliedBy(4));
        assertThat(session.ended()).isCompleted();
        assertThat(session.remaining()).isZero();
    }

    @Test
    void anUndecidedCommandCanBeAskedForLater() {
        Session session = open("n1");
        String lost = cluster.follower("n2", "n3");
        cluster.cut("n1", Duration.ofSeconds(3));
        cluster.get(cluster.node(lost).query(Bytes.EMPTY));
        CompletableFuture<Bytes> before = session.propose(Bytes.utf8("a "));
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("b "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(command)).cause().actual();

        Bytes answer = cluster.get(Session.ask(cluster.node(lost), undecided.handle(), Duration.ofSeconds(10)));
        assertThat(answer.toUtf8()).startsWith("a b @");
        assertThat(cluster.get(before).toUtf8()).startsWith("a @");
        assertThat(cluster.get(session.propose(Bytes.utf8("c "))).toUtf8()).startsWith("a b c @");

        assertThat(cluster.get(Session.ask(cluster.node(lost), undecided.handle(), Duration.ofSeconds(10))))
                .as("although the session has the answer")
                .isEqualTo(answer);
        assertThat(text()).isEqualTo("a b c ");
        assertThatThrownBy(() -> Session.ask(cluster.node("n1"), Bytes.utf8("no handle"), Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** There, the same session can be another client's. */
    @Test
    void anUndecidedCommandIsNeverSentToAnotherCluster() {
        Session session = open("n1");
        cluster.cut("n1", Duration.ofSeconds(3));
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("a "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(command)).cause().actual();
        try (VirtualCluster other = VirtualCluster.of("n1")) {
            Session sameId = other.get(Session.open(other.node("n1"), TIMEOUT));
            assertThat(sameId.id()).isEqualTo(session.id());
            long before = other.leader().status().lastIndex();

            assertThatThrownBy(
                            () -> other.get(Session.ask(other.node("n1"), undecided.handle(), Duration.ofSeconds(10))))
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("the command was sent to the cluster");
            assertThat(other.leader().status().lastIndex()).isEqualTo(before);
        }
    }

    @Test
    void aCommandThatNoLeaderWasAskedForHasNoEffectAfterItsDeadline() {
        Session session = open("n1");
        cluster.stop("n2");
        cluster.stop("n3");
        cluster.pass(Duration.ofSeconds(3));
        CompletableFuture<Bytes> refused = session.propose(Bytes.utf8("refused "), Duration.ofSeconds(1));
        CompletableFuture<Bytes> patient = session.propose(Bytes.utf8("patient "));
        assertThatThrownBy(() -> cluster.get(refused)).hasCauseInstanceOf(NotLeaderException.class);
        start("n2");
        start("n3");
        assertThat(cluster.get(patient).toUtf8()).startsWith("patient @");
    }

    /** Its session asks for another request in its place, and so does the handle of the next command. */
    @Test
    void aCommandThatWasGivenUpIsNotAppliedWithTheNextOne() {
        cluster.awaitLeaderOtherThan("n1");
        Session session = open("n1");
        cluster.stop("n2");
        cluster.stop("n3");
        cluster.pass(Duration.ofSeconds(3));
        CompletableFuture<Bytes> givenUp = session.propose(Bytes.utf8("given up "), Duration.ofSeconds(1));
        assertThatThrownBy(() -> cluster.get(givenUp)).hasCauseInstanceOf(NotLeaderException.class);
        start("n2");
        start("n3");
        cluster.await(() -> cluster.node("n1").status().leader() != null);
        cluster.cut("n1", Duration.ofSeconds(20));
        CompletableFuture<Bytes> next = session.propose(Bytes.utf8("next "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(next)).cause().actual();

        Bytes answer = cluster.get(Session.ask(cluster.node("n2"), undecided.handle(), Duration.ofSeconds(10)));

        assertThat(answer.toUtf8()).startsWith("next @");
    }

    @Test
    void outcomeIsFoundAlthoughTheServerAcceptsOneRequestAtATime() {
        Session session = open("n1");
        cluster.cut("n1", Duration.ofSeconds(100));
        for (String each : List.of("a ", "b ")) {
            var _ = session.propose(Bytes.utf8(each));
        }
        CompletableFuture<Bytes> last = session.propose(Bytes.utf8("c "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(last)).cause().actual();
        restartWithRoomForOneRequest("n2");

        Bytes answer = cluster.get(Session.ask(cluster.node("n2"), undecided.handle(), Duration.ofSeconds(10)));

        assertThat(answer.toUtf8()).startsWith("a b c @");
    }

    @Test
    void expiryIsFoundAlthoughTheServerAcceptsOneRequestAtATime() {
        Session session = open("n1");
        cluster.cut("n1", Duration.ofSeconds(1_000));
        var _ = session.propose(Bytes.utf8("a "));
        CompletableFuture<Bytes> last = session.propose(Bytes.utf8("b "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(last)).cause().actual();
        restartWithRoomForOneRequest("n2");
        cluster.pass(TIMEOUT.multipliedBy(3));

        CompletableFuture<Bytes> answer = Session.ask(cluster.node("n2"), undecided.handle(), Duration.ofSeconds(10));

        assertThatThrownBy(() -> cluster.get(answer)).hasCauseInstanceOf(SessionExpiredException.class);
    }

    /** Its time is enough for one of the commands, which the next attempt does not send again. */
    @Test
    void nextQuestionForAnOutcomeGoesOnWhereTheLastOneEnded() {
        Session session = open("n1");
        cluster.cut("n1", Duration.ofSeconds(100));
        var _ = session.propose(Bytes.utf8("a "));
        CompletableFuture<Bytes> last = session.propose(Bytes.utf8("b "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(last)).cause().actual();
        restartWithRoomForOneRequest("n2");
        cluster.await(() -> cluster.node("n2").status().leader() != null);

        CompletableFuture<Bytes> brief = Session.ask(cluster.node("n2"), undecided.handle(), Duration.ofMillis(90));
        UndecidedException again = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(brief)).cause().actual();

        assertThat(again.handle().length()).isLessThan(undecided.handle().length());
        assertThat(cluster.get(Session.ask(cluster.node("n2"), again.handle(), Duration.ofMillis(90)))
                        .toUtf8())
                .startsWith("a b @");
    }

    @Test
    void aQuestionForAnOutcomeEndsAtItsDeadlineAndWithItsNode() {
        Session session = open("n1");
        cluster.cut("n1", Duration.ofSeconds(100));
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("a "), Duration.ofSeconds(1));
        UndecidedException undecided = (UndecidedException)
                assertThatThrownBy(() -> cluster.get(command)).cause().actual();

        CompletableFuture<Bytes> brief = Session.ask(cluster.node("n1"), undecided.handle(), Duration.ofSeconds(1));
        CompletableFuture<Bytes> patient = Session.ask(cluster.node("n1"), undecided.handle(), Duration.ofHours(1));
        cluster.pass(Duration.ofSeconds(1));
        assertThatThrownBy(brief::join).hasCauseInstanceOf(UndecidedException.class);
        assertThat(patient).isNotDone();
        cluster.stop("n1");
        assertThatThrownBy(() -> patient.orTimeout(1, TimeUnit.SECONDS).join())
                .hasCauseInstanceOf(UndecidedException.class);
    }

    /** The leader's answer to the second command shows that the first was lost. */
    @Test
    void aLostCommandIsSentAgainWithoutWaitingForItsTimeout() {
        String follower = cluster.follower("n1", "n2", "n3");
        Session session = open(follower);
        long before = cluster.leader().status().commitIndex();
        cluster.cut(follower, Duration.ofMillis(100));
        CompletableFuture<Bytes> lost = session.propose(Bytes.utf8("a "));
        cluster.pass(Duration.ofMillis(110));
        CompletableFuture<Bytes> next = session.propose(Bytes.utf8("b "));
        cluster.pass(Duration.ofMillis(100));
        assertThat(lost).isCompleted();
        assertThat(next).isCompleted();
        assertThat(text()).isEqualTo("a b ");
        assertThat(cluster.leader().status().commitIndex()).isLessThanOrEqualTo(before + 3);
    }

    /** The session asks when answers take longer than before. */
    @Test
    void aSingleCommandIsSentAgainSoonIfItWasLost() {
        String follower = cluster.follower("n1", "n2", "n3");
        Session session = open(follower);
        cluster.cut(follower, Duration.ofMillis(100));
        CompletableFuture<Bytes> lost = session.propose(Bytes.utf8("a "));
        cluster.pass(Duration.ofMillis(600));
        assertThat(lost).isCompleted();
        cluster.pass(TIMEOUT);
        assertThat(text()).isEqualTo("a ");
    }

    @Test
    void aSessionIsOpenedSoonAlthoughTheFirstRequestWasLost() {
        String follower = cluster.follower("n1", "n2", "n3");
        cluster.cut(follower, Duration.ofMillis(100));
        CompletableFuture<Session> opened = Session.open(cluster.node(follower), TIMEOUT);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(opened).isCompleted();
    }

    @Test
    void closedNodeLeavesNoFutureOpen() {
        Session session = open("n1");
        cluster.stop("n2");
        cluster.stop("n3");
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("never decided"));
        CompletableFuture<Session> another = Session.open(cluster.node("n1"), TIMEOUT);
        cluster.pass(Duration.ofMillis(100));

        cluster.stop("n1");

        assertThatThrownBy(command::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(another::join).hasCauseInstanceOf(NodeStoppedException.class);
    }

    /** The leader accepts only shorter commands than this follower. */
    @Test
    void commandThatTheLeaderRefusesDoesNotHoldUpTheNext() {
        String follower = cluster.follower("n1", "n2", "n3");
        for (String id : List.of("n1", "n2", "n3")) {
            if (!id.equals(follower)) {
                cluster.stop(id);
                cluster.start(
                        id,
                        builder -> builder.config(RaftConfig.builder()
                                        .maxCommandBytes(100)
                                        .build())
                                .members(MEMBERS));
            }
        }
        cluster.awaitLeaderOtherThan(follower);
        Session session = open(follower);

        CompletableFuture<Bytes> tooLong = session.propose(Bytes.utf8("x".repeat(200)));
        CompletableFuture<Bytes> next = session.propose(Bytes.utf8("next"));

        assertThat(cluster.text(next)).startsWith("next@");
        assertThatThrownBy(tooLong::join).hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void closedSessionDoesNotClaimToKnowWhatBecomesOfItsCommands() {
        Session session = open("n1");
        CompletableFuture<Bytes> pending = session.propose(Bytes.utf8("late"));
        session.close();

        assertThatThrownBy(pending::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> cluster.get(session.propose(Bytes.EMPTY)))
                .hasCauseInstanceOf(SessionExpiredException.class);
    }

    /** The time of an outage does not count. */
    @Test
    void outageOfTheWholeClusterExpiresNoSession() {
        Session session = open("n1");
        cluster.get(session.propose(Bytes.utf8("before ")));
        cluster.cut("n1", TIMEOUT.multipliedBy(3));
        cluster.cut("n2", TIMEOUT.multipliedBy(3));
        cluster.cut("n3", TIMEOUT.multipliedBy(3));

        CompletableFuture<Bytes> during = session.propose(Bytes.utf8("during "));

        cluster.get(during);
        assertThat(text()).isEqualTo("before during ");
    }

    @Test
    void sessionsNeedMembersThatUnderstandThem() {
        cluster.close();
        cluster = new VirtualCluster();
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.start(
                    id,
                    builder -> OldLevels.upTo(id.equals("n3") ? 0 : Levels.NEWEST, builder)
                            .members(Stream.of("n1", "n2", "n3")
                                    .map(VirtualCluster::endpoint)
                                    .toList()));
        }
        cluster.awaitLeaderOtherThan("none");

        assertThatThrownBy(() -> open("n1"))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("not all members");
        assertThat(cluster.leader().status().configuration().levels()).isEqualTo(Levels.NONE);
        restart("n3");

        open("n1");
        assertThat(cluster.leader().status().configuration().levels().features())
                .isEqualTo(Levels.NEWEST);
    }

    @Test
    void applicationVersionRisesWhenAllMembersHaveDeclaredIt() {
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            assertThat(cluster.leader().status().configuration().levels().application())
                    .isZero();
            cluster.stop(id);
            cluster.start(
                    id,
                    builder -> builder.applicationVersion(7)
                            .members(ids.stream().map(VirtualCluster::endpoint).toList()));
            cluster.pass(Duration.ofSeconds(3));
        }
        assertThat(cluster.leader().status().configuration().levels().application())
                .isEqualTo(7);
    }
}
