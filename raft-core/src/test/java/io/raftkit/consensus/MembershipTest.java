package io.raftkit.consensus;

import static io.raftkit.consensus.Given.CHANGE;
import static io.raftkit.consensus.Given.accepted;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader changes the members (§6, diss. 4). */
class MembershipTest {
    private static final Configuration THREE = configuration(3);

    /** The leader of three servers. Entry 1 is the configuration and entry 2 its first own one. Both are committed. */
    private final TestCore leader = TestCore.of(3).start().leads();

    private List<Effect> change(Configuration target, long expectedIndex) {
        return leader.steps(new Input.ChangeMembership(CHANGE, target, expectedIndex));
    }

    private Configuration inForce() {
        return leader.status().configuration();
    }

    private long lastIndex() {
        return leader.status().lastIndex();
    }

    private static Effect.NotDone refusal(Effect.Failure reason, List<Effect> effects) {
        List<Effect.NotDone> refusals = only(Effect.NotDone.class, effects);
        assertThat(refusals).hasSize(1);
        assertThat(refusals.get(0).request()).isEqualTo(CHANGE);
        assertThat(refusals.get(0).reason()).isEqualTo(reason);
        return refusals.get(0);
    }

    @Test
    void aConfigurationIsInForceAsSoonAsItIsAppended() {
        List<Effect> effects = change(THREE.without(N3), 1);
        assertThat(inForce()).isEqualTo(THREE.without(N3));
        assertThat(leader.status().configurationIndex()).isEqualTo(3);
        assertThat(effects).contains(new Effect.Reconfigured(THREE.without(N3)));
        assertThat(only(Effect.Done.class, effects)).isEmpty();
        leader.persistsEverything();
        assertThat(leader.acknowledgesEverything(N3))
                .as("it is no longer a voter")
                .isEmpty();
        assertThat(leader.acknowledgesEverything(N2)).contains(Given.commit(3), new Effect.Done(CHANGE, 3));
    }

    @Test
    void aChangeToTheSameConfigurationIsDoneAtOnce() {
        assertThat(change(THREE, 1)).containsExactly(new Effect.Done(CHANGE, 1));
        assertThat(lastIndex()).isEqualTo(2);
    }

    /** If only one voter changes, the old and new majorities overlap. Otherwise, both are needed. */
    @Test
    void moreThanOneVoterIsChangedInAJointConfiguration() {
        change(THREE.without(N2).without(N3), 1);
        assertThat(inForce().voters()).containsExactly(N1);
        assertThat(inForce().outgoingVoters()).containsExactly(N1, N2, N3);
        assertThat(leader.persistsEverything())
                .as("the new majority is not sufficient")
                .isEmpty();
        List<Effect> committed = leader.acknowledgesEverything(N2);
        assertThat(committed).contains(Given.commit(3));
        assertThat(inForce())
                .as("completed without a request")
                .isEqualTo(THREE.without(N2).without(N3));
        assertThat(leader.status().configurationIndex()).isEqualTo(4);
        assertThat(leader.persistsEverything()).contains(Given.commit(4), new Effect.Done(CHANGE, 4));
    }

    /** Commits of further proposals must not complete the change twice. */
    @Test
    void aJointConfigurationIsLeftOnlyOnce() {
        change(THREE.without(N2).without(N3), 1);
        leader.proposes("a");
        leader.proposes("b");
        leader.commitsWith(N2);
        assertThat(leader.status().configurationIndex()).isEqualTo(6);
        leader.acknowledgesEverything(N3);
        leader.after(100).ticks();
        assertThat(lastIndex()).isEqualTo(6);
    }

    /** The leader failed after it had appended the joint configuration. */
    @Test
    void aNewLeaderLeavesTheJointConfigurationOfItsPredecessor() {
        Configuration joint = THREE.without(N3).without(N2).jointWith(THREE);
        TestCore successor = TestCore.of(3).configuration(2, joint).start();
        successor.wins();
        assertThat(successor.status().configurationIndex()).isEqualTo(2);
        successor.persistsEverything();
        successor.acknowledgesEverything(N2);
        assertThat(successor.status().configurationIndex()).isEqualTo(4);
        assertThat(successor.status().configuration().isJoint()).isFalse();
    }

    /** Until then, an unknown configuration may be in force elsewhere (Ongaro's correction, 2015). */
    @Test
    void nothingIsChangedBeforeAnEntryOfTheLeadersOwnTermIsCommitted() {
        TestCore fresh = TestCore.of(3).start();
        fresh.wins();
        fresh.steps(new Input.ChangeMembership(CHANGE, THREE.without(N3), 1));
        assertThat(fresh.status().configurationIndex()).isEqualTo(1);
        fresh.persistsEverything();
        fresh.acknowledgesEverything(N2);
        assertThat(fresh.status().configurationIndex()).isEqualTo(3);
    }

    @Test
    void aChangeBasedOnAnOldConfigurationConflicts() {
        assertThat(refusal(Effect.Failure.CONFLICT, change(THREE.without(N3), 2))
                        .explanation())
                .isEqualTo("the configuration is that of entry 1, not of entry 2");
        assertThat(lastIndex()).isEqualTo(2);
    }

    @Test
    void aChangeWhileAnotherIsUnderWayConflicts() {
        change(THREE.without(N3), 1);
        List<Effect> second = leader.steps(new Input.ChangeMembership(request("n1", "second"), THREE, 3));
        assertThat(only(Effect.NotDone.class, second))
                .extracting(Effect.NotDone::reason)
                .containsExactly(Effect.Failure.CONFLICT);
        assertThat(only(Effect.NotDone.class, second).get(0).explanation())
                .isEqualTo("another change is under way; the configuration is that of entry 3");
    }

    /** The new leader does not know the target of its predecessor's change. */
    @Test
    void aChangeWhileTheConfigurationIsJointConflicts() {
        TestCore successor = TestCore.of(3)
                .configuration(2, THREE.without(N3).without(N2).jointWith(THREE))
                .start();
        successor.wins();
        assertThat(refusal(
                                Effect.Failure.CONFLICT,
                                successor.steps(new Input.ChangeMembership(CHANGE, THREE.without(N3), 2)))
                        .explanation())
                .startsWith("another change is under way");
    }

    @Test
    void aClusterNeedsAVoter() {
        Configuration observers =
                THREE.without(N2).without(N3).with(member("n1").with(Suffrage.OBSERVER));
        refusal(Effect.Failure.INVALID, change(observers, 1));
        refusal(Effect.Failure.INVALID, change(THREE.withMembers(List.of()), 1));
        assertThat(inForce()).isEqualTo(THREE);
    }

    /** No member could start again from a log with such a configuration. */
    @Test
    void anInvalidConfigurationIsRefusedAndNotAppended() {
        Configuration oneDisk = THREE.with(member("n4").with(Given.incarnation("n3")));
        List<Configuration> invalid = List.of(
                THREE.with(member("n2").at(" ")), THREE.with(member("n4").at("a".repeat(513))), oneDisk);
        assertThat(invalid.stream()
                        .map(target -> refusal(Effect.Failure.INVALID, change(target, 1))
                                .explanation()))
                .satisfiesExactly(
                        blank -> assertThat(blank).isEqualTo("the address of n2 is invalid: ' '"),
                        endless -> assertThat(endless).startsWith("the address of n4 is invalid: 'aaa"),
                        shared -> assertThat(shared).startsWith("n3 and n4 have the same incarnation"));
        assertThat(lastIndex()).isEqualTo(2);
    }

    @Test
    void anInvalidServerCannotJoin() {
        Member invalid = member("n4").with(Given.incarnation("n2"));
        assertThat(only(Effect.Suspicious.class, leader.isAskedToAdd(invalid))).hasSize(1);
        assertThat(lastIndex()).isEqualTo(2);
    }

    /** Earlier versions have appended such configurations. */
    @Test
    void aLogWithABlankAddressOpensAndTheAddressCanBeCorrected() {
        Configuration blank = THREE.with(member("n2").at(""));
        TestCore successor = TestCore.of(3).configuration(2, blank).start().leads();
        assertThat(successor.status().configuration()).isEqualTo(blank);
        assertThat(successor.changesTo(THREE)).contains(new Effect.Reconfigured(THREE));
    }

    @Test
    void onlyTheLeaderChangesMembers() {
        TestCore follower = TestCore.of(3).start();
        follower.receives(N2, Given.heartbeat(1, "1@1", 0));
        List<Effect> effects = follower.steps(new Input.ChangeMembership(CHANGE, THREE.without(N3), 1));
        assertThat(effects)
                .containsExactly(
                        new Effect.NotDone(CHANGE, Effect.Failure.NOT_LEADER, "n1 is not the leader; n2 is", N2));
        TestCore alone = TestCore.of(3).start();
        assertThat(alone.steps(new Input.ChangeMembership(CHANGE, THREE.without(N3), 1)))
                .containsExactly(
                        new Effect.NotDone(CHANGE, Effect.Failure.NOT_LEADER, "n1 does not know the leader", null));
    }

    /** With fewer voters, the existing acknowledgements are sufficient. */
    @Test
    void aSmallerMajorityCommitsPendingEntries() {
        leader.proposes("x");
        leader.persistsEverything();
        change(THREE.without(N2).without(N3), 1);
        leader.persistsEverything();
        assertThat(leader.status().commitIndex()).isEqualTo(2);
        assertThat(leader.acknowledgesEverything(N3)).contains(Given.commit(4));
    }

    // Followers and configurations

    /** An uncommitted configuration is removed with its entry. */
    @Test
    void aConfigurationThatIsTruncatedIsUndone() {
        TestCore follower = TestCore.of(3).configuration(2, THREE.without(N3)).start();
        assertThat(follower.status().configuration()).isEqualTo(THREE.without(N3));
        follower.receives(N3, Given.append(2, "1@1", 1, "2@2"));
        assertThat(follower.status().configuration()).isEqualTo(THREE);
        assertThat(follower.status().configurationIndex()).isEqualTo(1);
    }

    /** The candidate may know of changes that the voter does not know yet. */
    @Test
    void aVoterNeverConsultsItsOwnConfiguration() {
        TestCore learner = TestCore.of(3)
                .configuration(2, THREE.with(member("n1").with(Suffrage.LEARNER)))
                .start();
        assertThat(learner.receives(N4, Given.requestPreVote(2, "2@1")))
                .containsExactly(send(N4, Given.preVote(2, true)));
        learner.receives(N4, Given.requestVote(2, "2@1"));
        assertThat(learner.persistsEverything()).containsExactly(send(N4, Given.vote(2)));
    }

    /** It was down while n4 was added. The servers that added n4 have failed, and n4 needs this vote for a majority. */
    @Test
    void aVoterThatLagsVotesForAMemberThatItHasNeverHeardOf() {
        TestCore lagging = TestCore.of(3).start();
        lagging.receives(N2, Given.heartbeat(1, "1@1", 1));
        assertThat(lagging.after(1_000).receives(N4, Given.requestPreVote(2, "9@1")))
                .contains(send(N4, Given.preVote(2, true)));
        lagging.receives(N4, Given.requestVote(2, "9@1"));
        assertThat(lagging.persistsEverything()).containsExactly(send(N4, Given.vote(2)));
    }

    @Test
    void aLearnerNeverStartsAnElection() {
        TestCore learner = TestCore.of(3)
                .snapshot("2@1", THREE.with(member("n1").with(Suffrage.LEARNER)))
                .start();
        assertThat(learner.status().role()).isEqualTo(ServerRole.LEARNER);
        assertThat(Given.messages(learner.timesOut())).isEmpty();
        assertThat(Given.messages(learner.timesOut())).isEmpty();
    }

    /** Both sets of voters of a joint configuration, and the index of its entry. */
    @Test
    void aSnapshotBringsItsConfigurationAndItsIndex() {
        Configuration joint = THREE.without(N3).without(N2).jointWith(THREE);
        TestCore server = TestCore.of(3).snapshot("9@4", joint).start();
        assertThat(server.status().configuration()).isEqualTo(joint);
        assertThat(server.status().configurationIndex()).isEqualTo(8);
    }

    @Test
    void aPendingChangeFailsWhenTheLeaderStepsDown() {
        change(THREE.without(N3), 1);
        List<Effect> effects = leader.receives(N2, Given.heartbeat(5, "1@1", 0));
        refusal(Effect.Failure.UNKNOWN, effects);
    }

    @Test
    void anAddressChangesWithoutAVote() {
        Configuration moved = THREE.with(member("n3").at("elsewhere:1"));
        change(moved, 1);
        assertThat(leader.commitsWith(N2)).contains(new Effect.Done(CHANGE, 3));
        assertThat(inForce()).isEqualTo(moved);
    }

    private List<Message> accepting(NodeId id) {
        return Given.messages(leader.receives(id, accepted(2, "2@2", 2)));
    }

    @Test
    void messagesOfNonMembersDoNotCount() {
        leader.proposes("x");
        leader.persistsEverything();
        assertThat(accepting(N4)).isEmpty();
        assertThat(leader.receives(N4, accepted(2, "3@2", 3))).isEmpty();
        assertThat(leader.status().commitIndex()).isEqualTo(2);
    }
}
