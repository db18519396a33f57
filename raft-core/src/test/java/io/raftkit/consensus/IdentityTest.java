package io.raftkit.consensus;

import static io.raftkit.consensus.Given.CHANGE;
import static io.raftkit.consensus.Given.accepted;
import static io.raftkit.consensus.Given.acceptedInRound;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.installed;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.noVote;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.preVote;
import static io.raftkit.consensus.Given.refused;
import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.Given.signedAs;
import static io.raftkit.consensus.Given.snapshot;
import static io.raftkit.consensus.Given.vote;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A member that restarts with an empty disk has a new incarnation. It has lost its votes and acknowledgements, so it
 * does not count as the member in the configuration.
 */
class IdentityTest {
    private static final Configuration THREE = configuration(3);
    private static final Incarnation WIPED = incarnation("wiped");
    private static final Member WIPED_N2 = member("n2").with(WIPED);

    /** The leader of three servers in term 2. All have both its entries. */
    private final TestCore leader = TestCore.of(3).start().leads();

    private List<Effect> introduces(NodeId from, Incarnation incarnation) {
        return leader.receives(from, new Message.Introduce(incarnation, ClusterId.NONE));
    }

    private Configuration inForce() {
        return leader.status().configuration();
    }

    /** {@code n2} acknowledges all entries of the leader, but with another incarnation. */
    private void wipedN2AcknowledgesEverything() {
        leader.receives(N2, signedAs("wiped", accepted(2, leader.status().lastIndex() + "@2", 2)));
    }

    // A disk that has gone back in time

    private List<Effect> refusesWhatItAcknowledged(long round) {
        return leader.receives(
                N2, new Message.AppendEntriesResponse(2, round, false, Given.at("1@1"), 2, incarnation("n1")));
    }

    @Test
    void aMemberThatLostAcknowledgedEntriesNoLongerVotes() {
        assertThat(only(Effect.Suspicious.class, refusesWhatItAcknowledged(0)))
                .as("the refusal may be a late one")
                .isEmpty();
        leader.timesOut();
        assertThat(leader.latestRound()).isPositive();
        assertThat(only(Effect.Suspicious.class, refusesWhatItAcknowledged(0))).isEmpty();
        assertThat(only(Effect.Suspicious.class, refusesWhatItAcknowledged(leader.latestRound())))
                .singleElement()
                .extracting(Effect.Suspicious::what)
                .asString()
                .contains("n2=n2:7000 no longer has entry 2, which it acknowledged");
        Member demoted = inForce().member(N2).orElseThrow();
        assertThat(demoted.suffrage()).isEqualTo(Suffrage.LEARNER);
        assertThat(demoted.isOf(incarnation("n2"))).isFalse();
        assertThat(refusesWhatItAcknowledged(leader.latestRound())).isEmpty();
    }

    @Test
    void aLateRefusalDoesNotHideTheLossOfLaterEntries() {
        refusesWhatItAcknowledged(0);
        leader.proposes("a");
        leader.commitsWith(N2);
        for (int i = 0; i < 2; i++) {
            leader.timesOut();
            leader.receives(
                    N2,
                    new Message.AppendEntriesResponse(
                            2, leader.latestRound(), false, Given.at("2@2"), 3, incarnation("n1")));
            assertThat(inForce().isVoter(N2)).isEqualTo(i == 0);
        }
    }

    // Messages of another incarnation do not count

    @Test
    void aVoteOfAnotherIncarnationDoesNotCount() {
        TestCore candidate = TestCore.of(3).start().becomesCandidate();
        candidate.receives(N2, signedAs("wiped", vote(2)));
        assertThat(candidate.status().role()).isEqualTo(ServerRole.CANDIDATE);
        candidate.receives(N2, vote(2));
        assertThat(candidate.status().isLeader()).isTrue();
    }

    @Test
    void aPreVoteOfAnotherIncarnationDoesNotCount() {
        TestCore asking = TestCore.of(3).start();
        asking.timesOut();
        asking.receives(N2, signedAs("wiped", preVote(2, true)));
        assertThat(asking.status().role()).isEqualTo(ServerRole.PRE_CANDIDATE);
        asking.receives(N2, preVote(2, true));
        assertThat(asking.status().role()).isEqualTo(ServerRole.CANDIDATE);
    }

    /** The entry would be on only one disk. */
    @Test
    void anAcknowledgementOfAnotherIncarnationCommitsNothing() {
        leader.proposes("x");
        leader.persistsEverything();
        assertThat(leader.receives(N2, signedAs("wiped", accepted(2, "3@2", 2))))
                .isEmpty();
        assertThat(leader.receives(N2, signedAs("wiped", installed(2, snapshot("3@2", 3)))))
                .isEmpty();
        assertThat(leader.status().commitIndex()).isEqualTo(2);
        assertThat(leader.receives(N2, accepted(2, "3@2", 2))).contains(Given.commit(3));
    }

    /** Another incarnation has not promised anything to this leader. */
    @Test
    void aResponseOfAnotherIncarnationConfirmsNeitherReadsNorLeadership() {
        leader.reads(request("n1", "read"));
        leader.after(900);
        assertThat(leader.receives(N2, signedAs("wiped", acceptedInRound(2, 1, "2@2"))))
                .doesNotHaveAnyElementsOfTypes(Effect.ReadReady.class);
        leader.after(100).ticks();
        assertThat(leader.status().isLeader()).isFalse();
    }

    /** Terms are valid whatever the sender's incarnation is. */
    @Test
    void aLaterTermOfAnotherIncarnationIsAccepted() {
        List<Message> answers = List.of(noVote(9), preVote(9, false), refused(9, "0@0", 1));
        for (Message answer : answers) {
            TestCore server = TestCore.of(3).start().leads();
            server.receives(N2, signedAs("wiped", answer));
            assertThat(server.status().term()).as("%s", answer).isEqualTo(9);
            assertThat(server.status().role()).isEqualTo(ServerRole.FOLLOWER);
        }
    }

    // The leader reports lost data

    /** A single message may be a late one of a former incarnation. */
    @Test
    void aMemberThatLostItsDataIsReportedAfterAnElectionTimeout() {
        assertThat(introduces(N2, WIPED)).containsExactly(send(N2, new Message.IntroduceResponse(THREE, 1)));
        leader.after(999).acknowledgesEverything(N3);
        assertThat(only(Effect.MemberIdentityLost.class, introduces(N2, WIPED))).isEmpty();
        leader.after(1);
        assertThat(introduces(N2, WIPED)).contains(new Effect.MemberIdentityLost(N2, WIPED));
        assertThat(only(Effect.MemberIdentityLost.class, introduces(N2, WIPED)))
                .as("once")
                .isEmpty();
    }

    /** The member has lost its data twice. */
    @Test
    void everyNewIncarnationIsReported() {
        introduces(N2, WIPED);
        leader.after(600).acknowledgesEverything(N3);
        introduces(N2, incarnation("wiped again"));
        leader.after(600).acknowledgesEverything(N3);
        assertThat(only(Effect.MemberIdentityLost.class, introduces(N2, incarnation("wiped again"))))
                .isEmpty();
        leader.after(400).acknowledgesEverything(N3);
        assertThat(introduces(N2, incarnation("wiped again")))
                .contains(new Effect.MemberIdentityLost(N2, incarnation("wiped again")));
    }

    @Test
    void membersAreReportedIndependently() {
        TestCore five = TestCore.of(5).start().leads();
        Message introduction = new Message.Introduce(WIPED, ClusterId.NONE);
        five.receives(N2, introduction);
        five.after(999).acknowledgesEverything(N3);
        five.acknowledgesEverything(N4);
        five.receives(N3, introduction);
        five.after(1);
        assertThat(only(Effect.MemberIdentityLost.class, five.receives(N3, introduction)))
                .isEmpty();
        assertThat(only(Effect.MemberIdentityLost.class, five.receives(N2, introduction)))
                .hasSize(1);
    }

    /** It has a term and a log and lacks only its first entry, or its message has arrived late. */
    @Test
    void aMemberWithAnUnchangedIncarnationHasLostNothing() {
        introduces(N2, incarnation("n2"));
        leader.after(900).acknowledgesEverything(N3);
        assertThat(introduces(N2, incarnation("n2"))).contains(send(N2, new Message.IntroduceResponse(THREE, 1)));
        leader.after(900).acknowledgesEverything(N3);
        assertThat(only(Effect.MemberIdentityLost.class, introduces(N2, incarnation("n2"))))
                .isEmpty();
    }

    @Test
    void onlyTheLeaderReports() {
        TestCore follower = TestCore.of(3).start();
        for (int i = 0; i < 5; i++) {
            follower.after(900).receives(N3, Given.heartbeat(1, "1@1", 1));
            assertThat(follower.receives(N2, new Message.Introduce(WIPED, ClusterId.NONE)))
                    .containsExactly(send(N2, new Message.IntroduceResponse(THREE, 1)));
        }
    }

    // The member is added again

    /** It is a learner first, and is promoted when it has all entries. */
    @Test
    void aMemberThatLostItsDataIsAdmittedAgainAsALearnerAndPromoted() {
        leader.changesTo(THREE.with(WIPED_N2.with(Suffrage.LEARNER)));
        assertThat(inForce().voters()).containsExactly(N1, N3);
        leader.commitsWith(N3);
        assertThat(introduces(N2, WIPED)).contains(send(N2, new Message.IntroduceResponse(inForce(), 3)));
        leader.after(500).ticks();
        leader.acknowledgesEverything(N2);
        assertThat(inForce().voters()).as("an earlier incarnation").doesNotContain(N2);
        wipedN2AcknowledgesEverything();
        assertThat(inForce().member(N2)).contains(WIPED_N2);
        assertThat(inForce().isJoint()).isFalse();
    }

    /** A single request does the same: the change is divided into steps. */
    @Test
    void aMemberThatLostItsDataIsReplacedByItsNewIncarnationInOneRequest() {
        leader.changesTo(THREE.with(WIPED_N2));
        assertThat(inForce()).isEqualTo(THREE.with(WIPED_N2.with(Suffrage.OBSERVER)));
        leader.commitsWith(N3);
        leader.after(500).ticks();
        wipedN2AcknowledgesEverything();
        assertThat(inForce()).isEqualTo(THREE.with(WIPED_N2));
        leader.persistsEverything();
        leader.acknowledgesEverything(N3);
        assertThat(leader.status().commitIndex()).isEqualTo(4);
    }

    /**
     * In a joint configuration, the outgoing voters would still include the former incarnation of n2. It may have voted
     * for n3 in a later term, while n1 and the new n2 would commit entries that n3 never receives.
     */
    @Test
    void aMemberThatLostItsDataIsReplacedBeforeAnythingElseIsChanged() {
        leader.changesTo(THREE.without(N3).with(WIPED_N2.with(Suffrage.LEARNER)));
        assertThat(inForce()).isEqualTo(THREE.with(WIPED_N2.with(Suffrage.LEARNER)));
        leader.persistsEverything();
        wipedN2AcknowledgesEverything();
        assertThat(leader.status().commitIndex()).as("only with n3").isEqualTo(2);
        leader.acknowledgesEverything(N3);
        assertThat(inForce()).isEqualTo(THREE.without(N3).with(WIPED_N2.with(Suffrage.LEARNER)));
    }

    /** Otherwise, only one of three voters would still have the committed entries. */
    @Test
    void onlyOneMemberAtATimeIsReplacedByItsNewIncarnation() {
        List<Effect> effects =
                leader.changesTo(THREE.with(WIPED_N2).with(member("n3").with(incarnation("wiped too"))));
        assertThat(effects)
                .containsExactly(new Effect.NotDone(
                        CHANGE,
                        Effect.Failure.INVALID,
                        "voters that lost their data must be replaced one at a time, by learners first",
                        null));
        assertThat(inForce()).isEqualTo(THREE);
    }

    /** A request that names a member without its incarnation does not remove the incarnation. */
    @Test
    void aMemberKeepsItsIncarnationIfARequestOmitsIt() {
        leader.changesTo(THREE.with(member("n2").with(Incarnation.UNKNOWN)).without(N3));
        assertThat(inForce()).isEqualTo(THREE.without(N3));
    }

    // A member whose incarnation is not known yet

    /** The incarnation is recorded in the log, so that all members agree on it. */
    @Test
    void theFirstIncarnationThatConnectsIsRecorded() {
        Member observer = member("n4").with(Incarnation.UNKNOWN).with(Suffrage.OBSERVER);
        leader.changesTo(THREE.with(observer));
        introduces(N4, incarnation("n4"));
        assertThat(leader.status().configurationIndex()).as("one after another").isEqualTo(3);
        leader.commitsWith(N2);
        assertThat(introduces(N4, incarnation("n4")))
                .contains(send(N4, new Message.IntroduceResponse(THREE.with(observer.with(incarnation("n4"))), 4)));
        leader.commitsWith(N2);
        introduces(N4, incarnation("another n4"));
        assertThat(leader.status().configurationIndex())
                .as("the second conflicts")
                .isEqualTo(4);
    }

    /** It was added and followed for a while, but its first entry never became durable. */
    @Test
    void aNonVoterWithAnEmptyLogIsSentAllEntriesAgain() {
        leader.changesTo(THREE.with(member("n4").with(Suffrage.OBSERVER)));
        leader.commitsWith(N2, N4);
        leader.proposes("x");
        assertThat(leader.receives(N4, refused(2, "0@0", 3)))
                .as("it refuses what it has acknowledged")
                .isEmpty();
        assertThat(introduces(N4, incarnation("n4"))).hasSize(1);
        assertThat(leader.after(100).ticks())
                .contains(new Effect.Replicate(N4, 2, leader.latestRound(), Given.at("4@2"), Given.at("4@2"), 3));
        assertThat(leader.receives(N4, refused(2, "0@0", 4)))
                .contains(new Effect.Replicate(N4, 2, leader.latestRound(), Given.at("0@0"), Given.at("1@1"), 3));
    }

    /** The entries that a voter has acknowledged may be committed. */
    @Test
    void theProgressOfAVoterIsNeverReset() {
        leader.proposes("x");
        leader.persistsEverything();
        introduces(N2, incarnation("n2"));
        assertThat(leader.receives(N2, refused(2, "0@0", 2))).isEmpty();
    }
}
