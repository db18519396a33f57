package io.raftkit.consensus;

import static io.raftkit.consensus.Given.CHANGE;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Servers are removed from the cluster, including its leader (diss. 4.2.2, 4.2.3). */
class RemovalTest {
    private static final Configuration THREE = configuration(3);

    /** The leader of three servers. Entry 1 is the configuration and entry 2 its first own one. Both are committed. */
    private final TestCore leader = TestCore.of(3).start().leads();

    @Test
    void aLeaderThatRemovesItselfDoesNotCountItselfAndStepsDownWhenThatIsCommitted() {
        leader.changesTo(THREE.without(N1));
        leader.persistsEverything();
        assertThat(only(Effect.Commit.class, leader.acknowledgesEverything(N2)))
                .as("itself and n2 are one of two")
                .isEmpty();
        assertThat(leader.status().isLeader()).isTrue();
        List<Effect> effects = leader.acknowledgesEverything(N3);
        assertThat(effects)
                .contains(Given.commit(3), new Effect.Done(CHANGE, 3), new Effect.Removed(3), Given.roleChanged());
        assertThat(leader.status().role()).isEqualTo(ServerRole.LEARNER);
        assertThat(Given.messages(leader.timesOut()))
                .as("it starts no election")
                .isEmpty();
    }

    /** The cluster does not have to wait for an election timeout. */
    @Test
    void aLeaderThatRemovesItselfHandsOver() {
        leader.changesTo(THREE.without(N1));
        leader.commitsWith(N2);
        assertThat(leader.acknowledgesEverything(N3)).contains(send(N2, new Message.TimeoutNow(2)));
    }

    @Test
    void aLeaderThatBecomesAnObserverStepsDownAndStays() {
        leader.changesTo(THREE.with(member("n1").with(Suffrage.OBSERVER)));
        List<Effect> effects = leader.commitsWith(N2, N3);
        assertThat(only(Effect.Removed.class, effects)).isEmpty();
        assertThat(leader.status().role()).isEqualTo(ServerRole.LEARNER);
    }

    /** It no longer receives the log, which would tell it. */
    @Test
    void aRemovedServerIsNotifiedWhenItsRemovalIsCommitted() {
        assertThat(Given.messages(leader.changesTo(THREE.without(N3)))).isEmpty();
        assertThat(leader.commitsWith(N2)).contains(send(N3, new Message.Removed(3)));
        leader.proposes("x");
        assertThat(only(Effect.Replicate.class, leader.after(100).ticks()))
                .extracting(Effect.Replicate::to)
                .containsOnly(N2);
    }

    @Test
    void aRemovedServerStartsNoElections() {
        TestCore removed = TestCore.of(3).start();
        assertThat(removed.receives(N2, new Message.Removed(7))).containsExactly(new Effect.Removed(7));
        assertThat(removed.receives(N3, new Message.Removed(7)))
                .as("reported once")
                .isEmpty();
        assertThat(Given.messages(removed.timesOut())).isEmpty();
    }

    @Test
    void anOldRemovalMeansNothingToAServerThatWasAddedAgain() {
        TestCore again = removedAndAddedAgain().start();
        assertThat(again.receives(N2, new Message.Removed(2))).isEmpty();
        assertThat(Given.messages(again.timesOut())).isNotEmpty();
    }

    /** Until its second removal is committed, it is a voter. */
    @Test
    void anOldRemovalMeansNothingToAServerThatIsBeingRemovedAgain() {
        TestCore again = removedAndAddedAgain()
                .log(1, 1, 1, 1)
                .configuration(4, THREE.without(N1))
                .start();
        assertThat(again.receives(N2, new Message.Removed(2))).isEmpty();
        assertThat(Given.messages(again.timesOut())).isNotEmpty();
    }

    private static TestCore.Setup removedAndAddedAgain() {
        return TestCore.of(3).log(1, 1, 1).configuration(2, THREE.without(N1)).configuration(3, THREE);
    }

    /** A leader can append the next change in the step that commits its own removal. */
    @Test
    void aLaterConfigurationThatLacksTheServerTooDoesNotHideItsRemoval() {
        TestCore removed = TestCore.of(3)
                .log(1, 1, 1)
                .configuration(2, THREE.without(N1))
                .configuration(3, THREE.without(N1).without(N3))
                .start();
        assertThat(removed.receives(N2, new Message.Removed(2))).containsExactly(new Effect.Removed(2));
    }

    /** It replays the history before the entry that adds it. */
    @Test
    void aNoticeBeforeTheCommittedConfigurationIsIgnored() {
        TestCore joining = TestCore.of(3)
                .log(1, 1, 1)
                .configuration(2, THREE.without(N1))
                .configuration(3, THREE.without(N1).without(N3))
                .start();
        joining.receives(N2, Given.heartbeat(1, "3@1", 3));
        assertThat(joining.receives(N2, new Message.Removed(2))).isEmpty();
    }

    /** The oldest configuration that the leader knows still has the server, as an outgoing voter. */
    @Test
    void aNoticeDoesNotNameTheJointConfigurationBeforeTheRemoval() {
        Configuration target = THREE.without(N3).with(member("n4"));
        TestCore later = TestCore.of(3)
                .log(1, 1)
                .configuration(1, target.jointWith(THREE))
                .configuration(2, target)
                .start()
                .leads();
        assertThat(Given.messages(later.receives(N3, question("n3"))))
                .filteredOn(Message.Removed.class::isInstance)
                .containsExactly(new Message.Removed(2));
    }

    /** Servers before 0.9.0 report uncommitted configurations. */
    @Test
    void aNoticeThatContradictsTheCommittedLogIsIgnored() {
        TestCore member = TestCore.of(3).log(1, 1, 1).configuration(3, THREE).start();
        member.receives(N2, Given.heartbeat(1, "3@1", 3));
        assertThat(member.receives(N3, new Message.Removed(2))).isEmpty();
    }

    /** It was partitioned while it was removed, and still has its old configuration. */
    @Test
    void aRemovedServerThatAsksForPreVotesLearnsOfItsRemoval() {
        leader.changesTo(THREE.without(N3));
        assertThat(leader.receives(N3, Given.requestPreVote(3, "1@1")))
                .as("it may still be needed")
                .containsExactly(send(N3, Given.preVote(2, false)));
        leader.commitsWith(N2);
        assertThat(leader.receives(N3, Given.requestPreVote(3, "1@1")))
                .containsExactly(send(N3, new Message.Removed(3)), send(N3, Given.preVote(2, false)));
    }

    /** It asks for no pre-votes. */
    @Test
    void anObserverWithoutALeaderSearchesUntilItLearnsOfItsRemoval() {
        TestCore observer = TestCore.of(3)
                .configuration(1, THREE.with(member("n1").with(Suffrage.OBSERVER)))
                .start();
        assertThat(messagesOfFiveTimeouts(observer)).containsExactly(question("n1"), question("n1"));
        assertThat(observer.receives(N2, new Message.Removed(7))).containsExactly(new Effect.Removed(7));
        assertThat(messagesOfFiveTimeouts(observer)).isEmpty();
    }

    @Test
    void onlyTheLeaderAnswersASearchWithTheRemoval() {
        leader.changesTo(THREE.without(N3));
        assertThat(Given.messages(leader.receives(N3, question("n3"))))
                .as("not committed yet")
                .hasOnlyElementsOfType(Message.IntroduceResponse.class);
        leader.commitsWith(N2);
        assertThat(leader.receives(N3, question("n3"))).contains(send(N3, new Message.Removed(3)));

        TestCore follower = TestCore.of(3).start();
        follower.receives(N2, Given.heartbeat(1, "1@1", 1));
        assertThat(Given.messages(follower.receives(N4, question("n4"))))
                .hasOnlyElementsOfType(Message.IntroduceResponse.class);
    }

    /** It may have been paused while its successor added the server. */
    @Test
    void aLeaderThatHasNotHeardFromAMajorityReportsNoRemoval() {
        assertThat(Given.messages(leader.after(1_000).receives(N4, question("n4"))))
                .noneMatch(Message.Removed.class::isInstance);
    }

    @Test
    void anAdmittedServerWithAnEmptyLogSearchesAndIgnoresAnEarlierRemoval() {
        TestCore admitted = TestCore.of(3).log().joins(Suffrage.OBSERVER).start();
        admitted.receives(
                N2, new Message.IntroduceResponse(THREE.with(member("n1").with(Suffrage.OBSERVER)), 20));
        admitted.persistsEverything();
        assertThat(messagesOfFiveTimeouts(admitted)).containsExactly(question("n1"), question("n1"));
        assertThat(admitted.receives(N2, new Message.Removed(10))).isEmpty();
        assertThat(admitted.receives(N2, new Message.Removed(21))).containsExactly(new Effect.Removed(21));
    }

    /** A late answer could otherwise arrive after it was added. */
    @Test
    void aServerThatWaitsToBeAddedIsNotToldOfARemoval() {
        Message introduction =
                new Message.Introduce(Given.incarnation("n4"), ClusterId.NONE, 42, 0, List.of(), Levels.NONE);
        assertThat(Given.messages(leader.receives(N4, introduction)))
                .hasOnlyElementsOfType(Message.IntroduceResponse.class);
    }

    private static Message question(String from) {
        return new Message.Introduce(Given.incarnation(from), ClusterId.NONE);
    }

    private static List<Message> messagesOfFiveTimeouts(TestCore server) {
        return Stream.generate(server::timesOut)
                .limit(5)
                .flatMap(effects -> Given.messages(effects).stream())
                .toList();
    }

    /** The entry that removes it is only in its own log, so no other server can win (diss. Figure 4.6). */
    @Test
    void aServerWithAnUncommittedRemovalStartsAnElectionWithoutItsOwnVote() {
        TestCore removed =
                TestCore.of(2).configuration(2, configuration(2).without(N1)).start();
        List<Effect> asked = removed.timesOut();
        assertThat(Given.messages(asked)).contains(Given.requestPreVote(2, "2@1"));
        removed.receives(N2, Given.preVote(2, true));
        assertThat(removed.persistsEverything())
                .as("its own vote does not count")
                .isNotEmpty();
        assertThat(removed.status().role()).isEqualTo(ServerRole.CANDIDATE);
        removed.receives(N2, Given.vote(2));
        assertThat(removed.status().isLeader()).isTrue();
    }

    /** A candidate with a longer log may know a later configuration. */
    @Test
    void aRemovedServerWithAShorterLogLearnsOfItsRemovalWithoutALeader() {
        TestCore member = TestCore.of(3).log(1, 1).start();
        member.receives(N2, Given.heartbeat(1, "2@1", 2));
        assertThat(member.after(1_000).receives(N4, Given.requestPreVote(2, "1@1")))
                .contains(send(N4, new Message.Removed(1)));
    }

    /** Pre-votes that were granted before may still arrive. */
    @Test
    void aPreCandidateStopsWhenItWasRemoved() {
        TestCore removed = TestCore.of(3).start();
        removed.timesOut();
        removed.receives(N2, new Message.Removed(7));
        assertThat(removed.status().role()).isEqualTo(ServerRole.FOLLOWER);
        assertThat(removed.receives(N3, Given.preVote(2, true))).isEmpty();
    }

    @Test
    void aCandidateStopsWhenItWasRemoved() {
        TestCore removed = TestCore.of(3).start().becomesCandidate();
        removed.receives(N2, new Message.Removed(7));
        removed.receives(N3, Given.vote(2));
        assertThat(removed.status().role()).isEqualTo(ServerRole.FOLLOWER);
    }
}
