package io.raftkit.consensus;

import static io.raftkit.consensus.Given.accepted;
import static io.raftkit.consensus.Given.append;
import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.messages;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.Given.requestPreVote;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.QuietMessage.Acknowledgement;
import io.raftkit.consensus.QuietMessage.Mark;
import io.raftkit.consensus.QuietMessage.Wake;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.ServerRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The core of a group on hosts. Heartbeats are 100 ms apart, and the election timeout is 1000 ms. */
class QuietTest {
    private static final Levels LEVELS = new Levels(Levels.REVISED_RULES, 0);
    private static final Configuration MEMBERS = configuration(3).with(LEVELS);
    private static final Mark MARK = new Mark(1, 7, at("1@1"));

    /** The time of the last beat of each host that has stopped beating. The others beat all the time. */
    private final Map<NodeId, Long> lastBeats = new HashMap<>();

    private final List<NodeId> loneNodes = new ArrayList<>();
    private boolean isDiskHung;
    private int factor = 1;
    private long roundTrip;

    private final HostHeartbeats beats = new HostHeartbeats() {
        @Override
        public long silence(NodeId peer, long now) {
            return loneNodes.contains(peer) ? Long.MAX_VALUE : now - lastBeats.getOrDefault(peer, now);
        }

        @Override
        public long roundTrip(NodeId peer) {
            return roundTrip;
        }

        @Override
        public int heartbeatFactor() {
            return factor;
        }

        @Override
        public int timeoutFactor() {
            return factor;
        }

        @Override
        public boolean isDiskHung() {
            return isDiskHung;
        }
    };

    private TestCore.Setup hosted(Configuration members) {
        return TestCore.of(3).configuration(1, members).understands(LEVELS).hosted(beats);
    }

    /** Lets a leader send heartbeats, which these followers answer, until it marks one; at most for three seconds. */
    private static List<Effect> idles(TestCore leader, NodeId... followers) {
        for (int i = 0; i < 30; i++) {
            List<Effect> effects = leader.timesOut();
            if (messages(effects).stream().anyMatch(Mark.class::isInstance)) {
                return effects;
            }
            List.of(followers).forEach(leader::acknowledgesEverything);
        }
        return List.of();
    }

    private static List<Effect> acknowledges(TestCore leader, NodeId follower, List<Effect> marks) {
        Mark mark = (Mark) messages(marks).get(0);
        return leader.receives(
                follower, new Acknowledgement(mark.term(), mark.round(), incarnation(follower.value()), Levels.NONE));
    }

    private TestCore quietLeader() {
        TestCore leader = hosted(MEMBERS).start().leads();
        List<Effect> marks = idles(leader, N2, N3);
        acknowledges(leader, N2, marks);
        acknowledges(leader, N3, marks);
        assertThat(leader.isQuiet()).isTrue();
        return leader;
    }

    private TestCore follower() {
        TestCore follower = hosted(MEMBERS).start();
        follower.receives(N2, heartbeat(1, "1@1", 1));
        return follower;
    }

    private TestCore quietFollower() {
        TestCore follower = follower();
        assertThat(follower.receives(N2, MARK))
                .containsExactly(send(N2, new Acknowledgement(1, 7, incarnation("n1"), Levels.NONE)));
        assertThat(follower.isQuiet()).isTrue();
        return follower;
    }

    /** A leader that has committed an entry 100 ms ago, and has just omitted its first heartbeat. */
    private TestCore pausedLeader() {
        TestCore leader = hosted(MEMBERS).start().leads();
        assertThat(leader.timesOut()).isEmpty();
        assertThat(leader.millisUntilDeadline()).isEqualTo(300);
        assertThat(leader.isQuiet()).isFalse();
        return leader;
    }

    private static List<NodeId> receiversOfHeartbeats(List<Effect> effects) {
        return only(Effect.Replicate.class, effects).stream()
                .map(Effect.Replicate::to)
                .toList();
    }

    @Test
    void aLeaderWithAnEntryEvery300MillisecondsSendsNeitherHeartbeatsNorMarks() {
        TestCore leader = pausedLeader().after(200);
        for (int i = 0; i < 10; i++) {
            leader.proposes("x");
            leader.commitsWith(N2, N3);
            assertThat(leader.timesOut()).isEmpty();
            assertThat(leader.millisUntilDeadline()).isEqualTo(300);
            leader.after(200);
        }
        assertThat(messages(leader.timesOut())).hasSize(2).hasOnlyElementsOfType(Mark.class);
    }

    @Test
    void aLeaderDoesNotPauseWithALeaseOrAHostThatDoesNotBeat() {
        assertThat(receiversOfHeartbeats(
                        hosted(MEMBERS.withLeaseMillis(500)).start().leads().timesOut()))
                .containsExactly(N2, N3);

        loneNodes.add(N3);
        assertThat(receiversOfHeartbeats(hosted(MEMBERS).start().leads().timesOut()))
                .containsExactly(N2, N3);
    }

    @Test
    void entriesInFlightAllowOnePauseAndAreThenInquiredAfterAsEarlyAsWithoutIt() {
        TestCore leader = hosted(MEMBERS).start().leads();
        long sent = leader.now();
        leader.proposes("x");
        leader.commitsWith(N2);
        assertThat(leader.timesOut()).isEmpty();
        assertThat(receiversOfHeartbeats(leader.timesOut())).containsExactly(N2, N3);
        leader.acknowledgesEverything(N2);
        leader.receives(N3, Given.acceptedInRound(2, leader.latestRound(), "2@2"));

        assertThat(only(Effect.Replicate.class, leader.timesOut()))
                .anyMatch(each -> each.to().equals(N3) && each.round() == Inquiry.ROUND);
        assertThat(leader.now() - sent).isEqualTo(500_000_000L);
    }

    @Test
    void aCommandThatWakesALeaderBeginsAPauseWithoutATimer() {
        TestCore leader = quietLeader();
        assertThat(only(Effect.Replicate.class, leader.proposes("x"))).hasSize(2);
        assertThat(leader.millisUntilDeadline()).isEqualTo(400);
    }

    @Test
    void aPauseLastsAtMostHalfAnElectionTimeout() {
        TestCore leader = hosted(MEMBERS)
                .config(RaftConfig.builder().electionTimeout(Duration.ofMillis(300)))
                .start()
                .leads();
        assertThat(leader.timesOut()).isEmpty();
        assertThat(leader.millisUntilDeadline()).isEqualTo(50);
        assertThat(receiversOfHeartbeats(leader.timesOut())).containsExactly(N2, N3);
    }

    @Test
    void aFollowerThatMayMissTheLeaderEndsAPauseAtOnce() {
        for (Input input : List.of(
                new Input.Disconnected(N2),
                new Input.HostChanged(N2),
                new Input.Congested(N2),
                new Input.Receive(N2, new Wake()),
                new Input.Receive(N2, requestPreVote(3, "2@2")))) {
            TestCore leader = pausedLeader();
            assertThat(receiversOfHeartbeats(leader.steps(input)))
                    .as("%s", input)
                    .contains(N2, N3);
            assertThat(leader.millisUntilDeadline()).isEqualTo(100);
        }
    }

    @Test
    void aCommitBehindWhichEntriesAreInFlightReachesTheFollowersWithTheNextRegularHeartbeat() {
        TestCore leader = pausedLeader().after(130);
        leader.proposes("x");
        leader.proposes("y");
        leader.persistsEverything();
        leader.receives(N2, Given.accepted(2, at("3@2")));
        assertThat(leader.millisUntilDeadline()).isEqualTo(70);
        assertThat(leader.timesOut()).contains(Given.notice(N2, "3@2"));
    }

    @Test
    void aLeaderRepeatsAnUnansweredReadRoundInsteadOfPausing() {
        roundTrip = ReadRounds.ASK_ALL_AFTER_NANOS + 1;
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.reads(request("n1", "a"));
        assertThat(receiversOfHeartbeats(leader.timesOut())).containsExactly(N2, N3);
        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    /** A member without data answers each heartbeat with such a message, so the two would never stop. */
    @Test
    void messagesThatEndAPauseCauseOneRoundOfHeartbeatsOrMarksPerInterval() {
        TestCore marking = hosted(MEMBERS).start().leads();
        idles(marking, N2, N3);
        for (TestCore leader : List.of(marking, pausedLeader())) {
            leader.receives(N2, new Wake());
            assertThat(leader.receives(N2, new Wake())).isEmpty();
            assertThat(leader.millisUntilDeadline()).isEqualTo(100);
        }
    }

    @Test
    void aMemberThatIsDownGetsHeartbeatsDuringAPause() {
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.steps(new Input.Disconnected(N3));
        assertThat(receiversOfHeartbeats(leader.timesOut())).containsExactly(N2, N3);
        leader.acknowledgesEverything(N2);
        assertThat(receiversOfHeartbeats(leader.timesOut())).containsExactly(N3);
    }

    @Test
    void beatsKeepTheQuorumOfALeaderOnlyUntilTheEndOfItsPause() {
        TestCore leader = pausedLeader();
        long endOfPause = leader.now() + 300_000_000L;
        for (int i = 0; i < 30 && leader.status().isLeader(); i++) {
            leader.timesOut();
        }
        assertThat(leader.now() - endOfPause).isEqualTo(1_000_000_000L);
    }

    @Test
    void aReadThatWakesALeaderPostponesTheNextMarkButFurtherReadsDoNot() {
        TestCore leader = quietLeader();
        long woken = leader.now();
        List<Effect> effects = List.of();
        for (int i = 0; i < 10 && messages(effects).isEmpty(); i++) {
            leader.reads(request("n1", "a"));
            leader.others().forEach(id -> leader.receives(id, Given.acceptedInRound(2, leader.latestRound(), "2@2")));
            effects = leader.timesOut();
        }
        assertThat(messages(effects)).hasSize(2).hasOnlyElementsOfType(Mark.class);
        assertThat(leader.now() - woken).isBetween(400_000_000L, 800_000_000L);
    }

    @Test
    void aReadAsksAllFollowersAtOnceIfNoneCanAnswerBeforeTheRoundIsOverdue() {
        roundTrip = ReadRounds.ASK_ALL_AFTER_NANOS;
        assertThat(receiversOfHeartbeats(pausedLeader().reads(request("n1", "a"))))
                .hasSize(1);

        roundTrip++;
        TestCore leader = pausedLeader();
        assertThat(receiversOfHeartbeats(leader.reads(request("n1", "a")))).containsExactly(N2, N3);
        assertThat(leader.millisUntilDeadline()).isEqualTo(300);
    }

    private TestCore followerThatHasAcknowledged(String... entries) {
        TestCore follower = follower();
        follower.receives(N2, Given.append(1, "1@1", 1, entries));
        follower.persistsEverything();
        return follower;
    }

    @Test
    void aFollowerDoesNotAnswerTheNoticeThatItsWholeLogIsCommittedButTheNextHeartbeat() {
        TestCore follower = followerThatHasAcknowledged("2@1");
        assertThat(follower.receives(N2, heartbeat(1, "2@1", 2))).containsExactly(Given.commit(2));
        assertThat(messages(follower.receives(N2, heartbeat(1, "2@1", 2)))).hasSize(1);
    }

    @Test
    void aFollowerAnswersACommitThatMayAlsoBeAReadAnInquiryOrOneOfManyHeartbeats() {
        for (Message request : List.of(
                new Message.AppendEntries(1, 1, at("3@1"), List.of(), 3),
                new Message.AppendEntries(1, Inquiry.ROUND, at("3@1"), List.of(), 3),
                heartbeat(1, "3@1", 2),
                heartbeat(1, "2@1", 3))) {
            assertThat(messages(followerThatHasAcknowledged("2@1", "3@1").receives(N2, request)))
                    .as("%s", request)
                    .hasSize(1);
        }
    }

    @Test
    void aFollowerAnswersTheCommitOfANewLeaderOrOfAStandaloneNode() {
        TestCore follower = followerThatHasAcknowledged("2@1");
        follower.receives(N3, heartbeat(2, "2@1", 2));
        assertThat(messages(follower.persistsEverything())).hasSize(1);

        loneNodes.add(N2);
        assertThat(messages(followerThatHasAcknowledged("2@1").receives(N2, heartbeat(1, "2@1", 2))))
                .hasSize(1);
    }

    @Test
    void aFollowerAllowsForAPauseWithinItsUsualTwoElectionTimeouts() {
        assertThat(follower().millisUntilDeadline()).isEqualTo(1_400);

        TestCore latest = hosted(MEMBERS).randomValue(2 * 599_999_999L).start();
        latest.receives(N2, heartbeat(1, "1@1", 1));
        assertThat(latest.millisUntilDeadline()).isEqualTo(1_999);

        loneNodes.add(N2);
        assertThat(follower().millisUntilDeadline()).isEqualTo(1_000);
    }

    @Test
    void aLeaderSlowsDownOnlyWhenAllFollowersHaveAcknowledgedItsMark() {
        TestCore leader = hosted(MEMBERS).start().leads();
        List<Effect> marks = idles(leader, N2, N3);
        Mark mark = new Mark(2, 1, at("2@2"));
        assertThat(marks).containsExactly(send(N2, mark), send(N3, mark));
        acknowledges(leader, N2, marks);
        assertThat(leader.millisUntilDeadline()).isEqualTo(100);

        assertThat(leader.timesOut()).isEqualTo(marks);
        acknowledges(leader, N3, marks);
        acknowledges(leader, N2, marks);
        assertThat(leader.isQuiet()).isTrue();
        assertThat(leader.millisUntilDeadline()).isBetween(1_000L, 10_000L);
    }

    @Test
    void aQuietLeaderSendsAMarkEveryTenSecondsAndKeepsItsQuorum() {
        TestCore leader = quietLeader();
        for (int i = 0; i < 3; i++) {
            List<Effect> marks = leader.timesOut();
            acknowledges(leader, N2, marks);
            acknowledges(leader, N3, marks);
            assertThat(leader.isQuiet()).isTrue();
            assertThat(leader.millisUntilDeadline()).isEqualTo(10_000);
        }
    }

    @Test
    void aLeaderWhoseFollowersAreGoneStepsDownAlthoughTheirHostsBeat() {
        TestCore leader = quietLeader();
        leader.timesOut();
        long marked = leader.now();
        for (int i = 0; i < 30 && leader.status().isLeader(); i++) {
            leader.timesOut();
        }
        assertThat(leader.now() - marked).isEqualTo(2_000_000_000L);
    }

    @Test
    void anAcknowledgementFromBeforeARequestDoesNotCount() {
        TestCore leader = hosted(MEMBERS).start().leads();
        List<Effect> marks = idles(leader, N2, N3);
        leader.proposes("x");
        leader.commitsWith(N2, N3);
        assertThat(idles(leader, N2, N3)).isNotEmpty();
        acknowledges(leader, N2, marks);
        acknowledges(leader, N3, marks);
        assertThat(leader.isQuiet()).isFalse();
    }

    @Test
    void aFollowerThatLacksEntriesKeepsTheGroupAwake() {
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.proposes("x");
        leader.commitsWith(N2);
        for (int i = 0; i < 30; i++) {
            leader.receives(N3, accepted(2, at("2@2")));
            leader.acknowledgesEverything(N2);
            assertThat(messages(leader.timesOut())).isEmpty();
        }
    }

    @Test
    void aLeaseAnOldLevelALoneMemberOrALoneLeaderKeepsTheGroupAwake() {
        assertThat(idles(hosted(MEMBERS.withLeaseMillis(500)).start().leads(), N2, N3))
                .isEmpty();
        assertThat(idles(hosted(configuration(3)).start().leads(), N2, N3)).isEmpty();
        assertThat(idles(hosted(MEMBERS).hosted(HostHeartbeats.NONE).start().leads(), N2, N3))
                .isEmpty();
        lastBeats.put(N3, 0L);
        assertThat(idles(hosted(MEMBERS).start().leads(), N2, N3)).isEmpty();
    }

    @Test
    void aPendingReadOrChangeKeepsTheGroupAwake() {
        TestCore reading = hosted(MEMBERS).start().leads();
        reading.reads(request("n1", "a"));
        assertThat(idles(reading, N2, N3)).isEmpty();

        TestCore changing = hosted(MEMBERS).start().leads();
        changing.changesTo(MEMBERS.with(member("n4")));
        changing.commitsWith(N2, N3);
        assertThat(idles(changing, N2, N3)).isEmpty();
    }

    @Test
    void aLeaderHandsOverToAPreferredMemberBeforeItFallsQuiet() {
        TestCore leader =
                hosted(MEMBERS.with(member("n2").withPriority(5))).start().leads();
        for (int i = 0; i < 9; i++) {
            assertThat(messages(leader.timesOut())).isEmpty();
            leader.commitsWith(N2, N3);
        }
        assertThat(messages(leader.timesOut())).containsExactly(Given.timeoutNow(2));
    }

    @Test
    void aMemberThatIsDownDoesNotKeepTheGroupAwakeAndIsNotForgotten() {
        TestCore leader = hosted(MEMBERS).start().leads();
        lastBeats.put(N3, leader.now());
        leader.proposes("x");
        leader.commitsWith(N2);
        acknowledges(leader, N2, idles(leader, N2));
        assertThat(leader.isQuiet()).isTrue();
        assertThat(only(Effect.Replicate.class, leader.timesOut()))
                .map(Effect.Replicate::to)
                .containsOnly(N3);
    }

    @Test
    void beatsConfirmNoReadAndCommitNothing() {
        TestCore leader = quietLeader();
        assertThat(leader.after(500).steps(new Input.Read(List.of(request("n1", "a")), true)))
                .isNotEmpty()
                .allMatch(Effect.Replicate.class::isInstance);
        leader.proposes("x");
        assertThat(leader.persistsEverything()).isEmpty();
        assertThat(leader.isQuiet()).isFalse();
    }

    @Test
    void aQuietLeaderRefusesThePreVoteOfARestartedMemberAndWakes() {
        TestCore leader = quietLeader();
        assertThat(leader.after(1_500).receives(N3, requestPreVote(3, "2@2")))
                .containsExactly(send(N3, Given.preVote(2, false)));
        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void aLeaderThatLosesItsMajorityStepsDownAndWakesItsFollowers() {
        TestCore leader = quietLeader();
        lastBeats.putAll(Map.of(N2, leader.now(), N3, leader.now()));
        assertThat(leader.after(1_000).steps(new Input.HostChanged(N2)))
                .contains(send(N2, new Wake()), send(N3, new Wake()));
        assertThat(leader.status().isLeader()).isFalse();
    }

    @Test
    void aQuietLeaderWhoseDiskHangsHandsOver() {
        TestCore leader = quietLeader();
        isDiskHung = true;
        leader.steps(new Input.HostChanged(N1));
        assertThat(messages(leader.timesOut())).containsExactly(Given.timeoutNow(2));
    }

    @Test
    void aQuietFollowerStaysQuietForMarksAndForNewsOfOtherHosts() {
        TestCore follower = quietFollower();
        follower.after(10_000).receives(N2, MARK);
        assertThat(follower.steps(new Input.Disconnected(N3))).isEmpty();
        assertThat(follower.steps(new Input.HostChanged(N3))).isEmpty();
        assertThat(follower.millisUntilDeadline()).isEqualTo(12_000);
    }

    @Test
    void aFollowerThatGetsNoBeatsOrStillWritesAnswersAMarkAsAHeartbeat() {
        TestCore writing = follower();
        writing.receives(N2, append(1, "1@1", 2, "2@1"));
        assertThat(messages(writing.receives(N2, new Mark(1, 7, at("2@1")))))
                .hasOnlyElementsOfType(Message.AppendEntriesResponse.class)
                .hasSize(1);

        lastBeats.put(N2, 0L);
        TestCore unwatched = follower();
        assertThat(messages(unwatched.receives(N2, MARK)))
                .isEqualTo(messages(follower().receives(N2, MARK.heartbeat())));
        assertThat(unwatched.isQuiet()).isFalse();
    }

    @Test
    void aMarkOfAnEarlierTermIsAnsweredWithThePresentOne() {
        TestCore follower = hosted(MEMBERS).term(5).start();
        assertThat(messages(follower.receives(N2, MARK))).isEqualTo(messages(follower.receives(N2, MARK.heartbeat())));
        assertThat(follower.isQuiet()).isFalse();
    }

    @Test
    void aQuietFollowerRefusesVotesWhileTheLeadersHostBeatsAndWakesTheLeader() {
        assertThat(quietFollower().after(5_000).receives(N3, requestPreVote(2, "1@1")))
                .containsExactly(send(N2, new Wake()), send(N3, Given.preVote(1, false)));
        assertThat(quietFollower().after(5_000).receives(N3, requestVote(2, "1@1")))
                .containsExactly(send(N2, new Wake()));
    }

    @Test
    void wakingDoesNotRestartTheElectionTimer() {
        TestCore follower = quietFollower().after(5_000);
        lastBeats.put(N2, follower.now());
        follower.after(700).reads(request("n1", "a"));
        assertThat(follower.millisUntilDeadline()).isEqualTo(300);
    }

    @Test
    void aSilentHostAClosedConnectionOrALeaderThatStepsDownBeginsAnElectionAHeartbeatLater() {
        for (Input input : List.of(new Input.Disconnected(N2), new Input.Receive(N2, new Wake()))) {
            TestCore follower = quietFollower().after(5_000);
            follower.steps(input);
            assertThat(follower.millisUntilDeadline()).isEqualTo(100);
        }
        TestCore follower = quietFollower().after(5_000);
        lastBeats.put(N2, follower.now());
        follower.after(1_000).steps(new Input.HostChanged(N2));
        assertThat(follower.millisUntilDeadline()).isEqualTo(100);
        assertThat(messages(follower.timesOut())).contains(requestPreVote(2, "1@1"));
    }

    @Test
    void aMissedWakeUpEndsByItselfAlthoughTheLeadersHostBeats() {
        TestCore follower = quietFollower();
        assertThat(follower.millisUntilDeadline()).isEqualTo(12_000);
        assertThat(follower.timesOut()).containsExactly(send(N2, new Wake()));
        assertThat(follower.millisUntilDeadline()).isEqualTo(200);
        follower.timesOut();
        assertThat(follower.status().role()).isEqualTo(ServerRole.PRE_CANDIDATE);
    }

    @Test
    void anOverloadedLeaderSendsFewerHeartbeatsUnlessAFollowerIsALoneNode() {
        TestCore leader = hosted(MEMBERS).start().leads();
        factor = 5;
        leader.steps(new Input.HostChanged(N2));
        leader.timesOut();
        assertThat(leader.millisUntilDeadline()).isEqualTo(500);

        loneNodes.add(N3);
        leader.timesOut();
        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void aFollowerWhoseHostIsOverloadedNowWaitsLongerThanItHadPlanned() {
        TestCore follower = follower();
        factor = 5;
        assertThat(follower.timesOut()).isEmpty();
        assertThat(follower.millisUntilDeadline()).isGreaterThanOrEqualTo(3_000);
        assertThat(messages(follower.timesOut()))
                .hasOnlyElementsOfType(Message.RequestPreVote.class)
                .hasSize(2);
    }

    @Test
    void aReplicaThatStartsWakesTheOthers() {
        assertThat(hosted(MEMBERS).start().steps(new Input.HostChanged(N2))).containsExactly(send(N2, new Wake()));
        assertThat(hosted(configuration(3)).start().steps(new Input.HostChanged(N2)))
                .isEmpty();
    }
}
