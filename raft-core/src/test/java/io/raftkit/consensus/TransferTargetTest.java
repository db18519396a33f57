package io.raftkit.consensus;

import static io.raftkit.consensus.Given.TRANSFER;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.proposal;
import static io.raftkit.consensus.Given.roleChanged;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.Given.timeoutNow;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which server a leader chooses when it must or should hand over (diss. 3.10). */
class TransferTargetTest {
    private static final Configuration FIVE = configuration(5);

    /** The leader of five servers in term 2. All have both its entries. */
    private final TestCore leader = TestCore.of(5).start().leads();

    private static TestCore leaderOf(Configuration configuration) {
        return TestCore.of(configuration.members().size())
                .configuration(1, configuration)
                .start()
                .leads();
    }

    private static Configuration preferring(String id, int priority) {
        return configuration(3).with(member(id).withPriority(priority));
    }

    private static List<NodeId> asked(List<Effect> effects) {
        return only(Effect.Send.class, effects).stream()
                .filter(sent -> sent.message() instanceof Message.TimeoutNow)
                .map(Effect.Send::to)
                .toList();
    }

    /** Lets time pass while the followers answer every heartbeat. Returns all effects. */
    private static List<Effect> runs(TestCore leader, int milliseconds, NodeId... followers) {
        List<Effect> effects = new ArrayList<>();
        for (int passed = 0; passed < milliseconds; passed += 100) {
            effects.addAll(leader.after(100).ticks());
            for (NodeId follower : followers) {
                effects.addAll(leader.acknowledgesEverything(follower));
            }
        }
        return effects;
    }

    /** Only the leader can reach n2, so n2 never wins. Each attempt ends in a new election. */
    @Test
    void aMemberThatCannotTakeOverIsAskedLessAndLessOften() {
        TestCore server = leaderOf(preferring("n2", 1));
        int elections = 0;
        for (int second = 0; second < 100; second++) {
            if (!asked(runs(server, 1_000, N2, N3)).isEmpty()) {
                elections++;
                long term = server.status().term();
                server.receives(N2, Given.requestVote(term + 1, "1@1"));
                server.wins();
                server.persistsEverything();
            }
        }
        assertThat(elections).isEqualTo(4); // after 1, 11, 31 and 71 s
    }

    // The best voter

    /** During a transfer, no commands are accepted, so it must be short. */
    @Test
    void havingAllEntriesComesBeforePriority() {
        TestCore three = leaderOf(preferring("n2", 100));
        three.proposes("x");
        three.persistsEverything();
        three.acknowledgesEverything(N3);
        assertThat(asked(three.transfersTo(null))).containsExactly(N3);
    }

    @Test
    void amongVotersWithAllEntriesTheHighestPriorityWins() {
        TestCore three = leaderOf(preferring("n2", 1));
        assertThat(asked(three.transfersTo(null))).containsExactly(N2);
        assertThat(asked(leaderOf(preferring("n3", 1)).transfersTo(null))).containsExactly(N3);
    }

    /** None of them has all entries. */
    @Test
    void amongEqualPrioritiesTheHighestMatchIndexWins() {
        leader.proposes("x");
        leader.persistsEverything();
        leader.acknowledgesEverything(N3);
        leader.proposes("y");
        assertThat(leader.transfersTo(null)).isEmpty();
        leader.persistsEverything();
        assertThat(asked(leader.acknowledgesEverything(N2))).isEmpty();
        assertThat(asked(leader.acknowledgesEverything(N3))).containsExactly(N3);
    }

    @Test
    void unreachableVotersAreNotChosen() {
        leader.after(1).acknowledgesEverything(N3);
        leader.acknowledgesEverything(N4);
        assertThat(asked(leader.after(999).transfersTo(null))).containsAnyOf(N3, N4);
        TestCore three = TestCore.of(3).start().leads();
        assertThat(three.after(1_000).transfersTo(null))
                .contains(
                        new Effect.NotDone(TRANSFER, Effect.Failure.UNREACHABLE, "no other voter is reachable", null));
    }

    @Test
    void theOnlyServerCannotHandOver() {
        TestCore alone = TestCore.of(1).start();
        alone.timesOut();
        alone.persistsEverything();
        alone.persistsEverything();
        assertThat(alone.transfersTo(null))
                .containsExactly(
                        new Effect.NotDone(TRANSFER, Effect.Failure.UNREACHABLE, "no other voter is reachable", null));
    }

    @Test
    void nonVotersAreNotChosen() {
        TestCore three =
                leaderOf(configuration(3).with(member("n3").withPriority(100).with(Suffrage.OBSERVER)));
        assertThat(asked(three.transfersTo(null))).containsExactly(N2);
    }

    // Priority

    /** Priorities do not delay elections. Any server may win, and it hands over later. */
    @Test
    void aMemberThatIsPreferredIsAskedToLeadOnceTheLeaderHasLedForAnElectionTimeout() {
        TestCore three = leaderOf(preferring("n3", 1));
        assertThat(asked(runs(three, 900, N2, N3))).isEmpty();
        assertThat(asked(runs(three, 100, N2, N3))).containsExactly(N3);
        assertThat(three.proposes("x"))
                .containsExactly(new Effect.Reject(List.of(proposal("x").id()), Effect.Refusal.TRANSFERRING, N3));
    }

    /** The target may refuse, and each attempt interrupts writes. */
    @Test
    void aMemberThatIsPreferredIsAskedAtMostEveryTenElectionTimeouts() {
        TestCore three = leaderOf(preferring("n3", 1));
        assertThat(asked(runs(three, 1_000, N2, N3))).hasSize(1);
        assertThat(only(Effect.NotDone.class, runs(three, 1_000, N2, N3)))
                .as("there is no request to answer")
                .isEmpty();
        assertThat(only(Effect.Accept.class, three.proposes("x"))).hasSize(1);
        three.persistsEverything();
        assertThat(asked(runs(three, 8_900, N2, N3))).isEmpty();
        assertThat(asked(runs(three, 100, N2, N3))).containsExactly(N3);
    }

    @Test
    void aMemberWithoutAHigherPriorityIsNotAskedToLead() {
        TestCore best = leaderOf(preferring("n1", 7).with(member("n2").withPriority(7)));
        assertThat(asked(runs(best, 2_000, N2, N3))).isEmpty();
    }

    /** No commands are accepted while the target catches up. */
    @Test
    void aMemberThatIsPreferredIsNotAskedWhileItLags() {
        TestCore three = leaderOf(preferring("n3", 1));
        three.proposes("x");
        three.persistsEverything();
        assertThat(asked(runs(three, 2_000, N2))).isEmpty();
        assertThat(only(Effect.Accept.class, three.proposes("y"))).hasSize(1);
    }

    // A stalled disk

    /** Its heartbeats continue, so the followers would not start an election. */
    @Test
    void aLeaderWhoseDiskIsStalledForThreeElectionTimeoutsHandsOver() {
        leader.proposes("x");
        assertThat(asked(runs(leader, 2_900, N2, N3))).isEmpty();
        assertThat(asked(runs(leader, 100, N2, N3))).hasSize(1);
        assertThat(only(Effect.Reject.class, leader.proposes("y"))).hasSize(1);
    }

    @Test
    void aSlowDiskIsNoReasonToHandOver() {
        for (int i = 0; i < 5; i++) {
            leader.proposes("x");
            assertThat(asked(runs(leader, 900, N2, N3))).isEmpty();
            leader.persistsEverything();
        }
        assertThat(leader.status().isLeader()).isTrue();
    }

    /** The attempt takes an election timeout. Then it stops sending heartbeats so that others can start an election. */
    @Test
    void aLeaderWithAStalledDiskStepsDownAfterFourElectionTimeouts() {
        leader.proposes("x");
        assertThat(asked(runs(leader, 3_900, N2, N3))).hasSize(1);
        assertThat(leader.status().isLeader()).isTrue();
        runs(leader, 100, N2, N3);
        assertThat(leader.status().role()).isEqualTo(ServerRole.FOLLOWER);
    }

    /** It refuses commands meanwhile. */
    @Test
    void aLeaderWithAFullDiskHandsOverAfterOneElectionTimeoutAndStepsDownAfterThree() {
        leader.proposes("x");
        leader.shouldNotLead();
        assertThat(asked(runs(leader, 1_000, N2, N3))).hasSize(1);
        assertThat(asked(runs(leader, 1_100, N2, N3))).as("again").hasSize(1);
        assertThat(leader.status().isLeader()).isTrue();
        runs(leader, 1_100, N2, N3);
        assertThat(leader.status().role()).isEqualTo(ServerRole.FOLLOWER);
        assertThat(leader.status().term()).isEqualTo(2);
        assertThat(Given.messages(leader.timesOut()))
                .as("it starts no election")
                .isEmpty();
    }

    /** The only server of a cluster. */
    @Test
    void aLeaderWithoutFollowersGivesUpOnlyAfterFourElectionTimeouts() {
        TestCore alone = TestCore.of(1).start();
        alone.timesOut();
        alone.persistsEverything();
        alone.persistsEverything();
        alone.proposes("x");
        assertThat(runs(alone, 3_900)).isEmpty();
        assertThat(alone.after(100).ticks()).containsExactly(roleChanged());
        alone.persistsEverything();
        alone.timesOut();
        alone.persistsEverything();
        alone.persistsEverything();
        assertThat(alone.status().isLeader()).as("when the disk responds again").isTrue();
    }

    // Before the leader stops

    /** The server stops after a failed write. With a transfer, the cluster need not wait for an election timeout. */
    @Test
    void afterAFailedWriteTheLeaderHandsOverToAVoterWithAllEntries() {
        leader.proposes("x");
        leader.acknowledgesEverything(N4);
        assertThat(leader.steps(new Input.WriteFailed())).containsExactly(send(N4, timeoutNow(2)), roleChanged());
        assertThat(leader.status().role()).isEqualTo(ServerRole.FOLLOWER);
    }

    /** The target would need the missing entries from this server. */
    @Test
    void afterAFailedWriteTheLeaderDoesNotHandOverToAVoterThatLacksEntries() {
        leader.proposes("x");
        assertThat(leader.steps(new Input.WriteFailed())).containsExactly(roleChanged());
    }

    @Test
    void onlyALeaderReactsToAFailedWrite() {
        TestCore follower = TestCore.of(3).start();
        follower.receives(N2, heartbeat(1, "1@1", 1));
        assertThat(follower.steps(new Input.WriteFailed())).isEmpty();
        TestCore candidate = TestCore.of(3).start().becomesCandidate();
        assertThat(candidate.steps(new Input.WriteFailed())).isEmpty();
    }

    /** The cluster continues without an interruption. */
    @Test
    void aLeaderThatRemovesItselfRefusesCommandsSoThatItsSuccessorHasAllEntries() {
        leader.changesTo(FIVE.without(N1));
        leader.acknowledgesEverything(N2);
        leader.acknowledgesEverything(N3);

        assertThat(leader.proposes("x"))
                .containsExactly(new Effect.Reject(List.of(proposal("x").id()), Effect.Refusal.TRANSFERRING, null));
        assertThat(asked(leader.acknowledgesEverything(N4))).containsExactly(N2);
    }
}
