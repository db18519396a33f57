package io.raftkit.consensus;

import static io.raftkit.consensus.Given.acceptedInRound;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.Given.timeoutNow;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RequestId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader answers reads by its lease (diss. 6.4.1). */
class LeaseTest {
    private static final RequestId READ = request("n1", "read");
    private static final int LEASE = 1_000;

    private static final int HEARTBEAT = 100;

    /** A lease of 1000 ms is valid for 600 ms if clocks may run 25 % too fast or too slow. */
    private static final int VALID = 600;

    private static final Configuration THREE = configuration(3).withLeaseMillis(LEASE);

    private static TestCore.Setup setup(Configuration configuration, double drift) {
        return TestCore.of(configuration.members().size())
                .configuration(1, configuration)
                .config(RaftConfig.builder().maxClockDrift(drift));
    }

    /** The leader of three servers in term 2. All have both its entries. No follower has promised a lease yet. */
    private final TestCore leader = setup(THREE, 0.25).start().leads();

    private static boolean isAnsweredByLease(TestCore leader) {
        List<Effect> effects = leader.steps(new Input.Read(List.of(READ), true));
        return !only(Effect.ReadReady.class, effects).isEmpty();
    }

    /** The leader sends a round of heartbeats, which these followers answer at once. */
    private static void sendsHeartbeat(TestCore leader, NodeId... followers) {
        leader.after(HEARTBEAT).ticks();
        for (NodeId follower : followers) {
            answersLatestRound(leader, follower);
        }
    }

    private static void answersLatestRound(TestCore leader, NodeId follower) {
        long last = leader.status().lastIndex();
        long term = leader.status().term();
        leader.receives(follower, acceptedInRound(term, leader.latestRound(), last + "@" + term));
    }

    @Test
    void aLeaderWithALeaseAnswersReadsAtOnce() {
        assertThat(isAnsweredByLease(leader)).as("no heartbeat yet").isFalse();
        leader.after(HEARTBEAT).ticks();
        assertThat(isAnsweredByLease(leader)).as("no answer yet").isFalse();
        answersLatestRound(leader, N2);
        assertThat(leader.steps(new Input.Read(List.of(READ), true)))
                .containsExactly(new Effect.ReadReady(List.of(READ), 2));
    }

    @Test
    void anAnswerToAnInquiryGrantsNoLease() {
        sendsHeartbeat(leader);
        leader.receives(N2, acceptedInRound(2, Inquiry.ROUND, "2@2"));
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    @Test
    void readsThatMayNotUseTheLeaseNeedARound() {
        sendsHeartbeat(leader, N2);
        assertThat(only(Effect.Replicate.class, leader.reads(READ))).hasSize(1);
    }

    @Test
    void withoutALeaseInTheConfigurationEveryReadIsAnsweredByARound() {
        TestCore plain = setup(configuration(3), 0).start().leads();
        sendsHeartbeat(plain, N2, N3);
        List<Effect> effects = plain.steps(new Input.Read(List.of(READ), true));
        assertThat(effects).hasSize(1).hasOnlyElementsOfType(Effect.Replicate.class);
        assertThat(plain.latestRound()).as("and heartbeats count no rounds").isEqualTo(1);
    }

    /** It may not know the latest commit index. */
    @Test
    void aLeaderThatHasCommittedNothingInItsTermDoesNotAnswer() {
        TestCore fresh = setup(THREE, 0).start();
        fresh.wins();
        fresh.timesOut();
        fresh.receives(N2, acceptedInRound(2, fresh.latestRound(), "1@1"));
        assertThat(fresh.steps(new Input.Read(List.of(READ), true))).isEmpty();
        fresh.persistsEverything();
        answersLatestRound(fresh, N2);
        answersLatestRound(fresh, N2);
        assertThat(isAnsweredByLease(fresh)).isTrue();
    }

    // Duration

    /** A follower's promise begins when it receives the heartbeat, which is later. */
    @Test
    void theLeaseCountsFromTheBeginningOfTheRound() {
        leader.timesOut();
        leader.after(90);
        answersLatestRound(leader, N2);
        leader.after(VALID - 90 - 1);
        assertThat(isAnsweredByLease(leader)).isTrue();
        leader.after(1);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    /** The leader's clock may be slow and the follower's clock fast, each by the maximum drift. */
    @ParameterizedTest
    @CsvSource({
        // drift, first millisecond in which a lease of 1000 ms is over
        "0, 1000",
        "0.25, 600",
        "0.05, 905",
        "0.999, 1"
    })
    void theLeaseIsShortenedByTheMaximumClockDrift(double drift, int over) {
        TestCore drifting = setup(THREE, drift).start().leads();
        sendsHeartbeat(drifting, N2, N3);
        assertThat(isAnsweredByLease(drifting.after(over - 1))).isTrue();
        assertThat(isAnsweredByLease(drifting.after(1))).isFalse();
    }

    @Test
    void everyRoundThatIsAnsweredRenewsTheLease() {
        for (int i = 0; i < 50; i++) {
            sendsHeartbeat(leader, N2);
            assertThat(isAnsweredByLease(leader)).isTrue();
        }
        leader.after(VALID);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    /** A response to an earlier round only confirms the promise of that round. */
    @Test
    void aLateAnswerRenewsTheLeaseOnlyFromItsOwnRound() {
        leader.timesOut();
        long first = leader.latestRound();
        leader.timesOut();
        leader.receives(N2, acceptedInRound(2, first, "2@2"));
        leader.after(VALID - 101);
        assertThat(isAnsweredByLease(leader)).isTrue();
        assertThat(isAnsweredByLease(leader.after(1))).isFalse();
    }

    /** The response was sent before the pause and processed after it. */
    @Test
    void aPausedLeaderDoesNotAnswerByAnExpiredLease() {
        leader.timesOut();
        leader.after(5_000);
        answersLatestRound(leader, N2);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    /** Its monotonic clock stood still meanwhile. The followers' promises ended long ago. */
    @Test
    void aLeaderThatWasSuspendedDoesNotAnswerByAnExpiredLease() {
        leader.wallClock(1_700_000_000_000L);
        sendsHeartbeat(leader, N2);
        assertThat(isAnsweredByLease(leader)).isTrue();
        leader.wallClock(1_700_000_000_000L + VALID - 2);
        assertThat(isAnsweredByLease(leader)).as("suspended for a moment").isTrue();
        leader.wallClock(1_700_000_000_000L + VALID);
        assertThat(isAnsweredByLease(leader))
                .as("suspended for the duration of the lease")
                .isFalse();
        leader.wallClock(1_600_000_000_000L);
        assertThat(isAnsweredByLease(leader))
                .as("the wall clock was set back, which may hide a suspension")
                .isFalse();
    }

    @Test
    void aSmallStepBackOfTheWallClockOnlyShortensTheLease() {
        leader.wallClock(1_700_000_000_000L);
        sendsHeartbeat(leader, N2);
        leader.wallClock(1_700_000_000_000L - 10);
        assertThat(isAnsweredByLease(leader)).isTrue();
        leader.wallClock(1_700_000_000_000L - VALID - 2);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    /** The real time that has passed is unknown. */
    @Test
    void aLeaderWhoseClockWentBackHasNoLease() {
        sendsHeartbeat(leader, N2, N3);
        assertThat(isAnsweredByLease(leader)).isTrue();
        leader.after(-1).ticks();
        assertThat(isAnsweredByLease(leader)).isFalse();
        sendsHeartbeat(leader.after(1), N2, N3);
        assertThat(isAnsweredByLease(leader)).as("for good").isFalse();
    }

    // Which promises count

    @Test
    void aMinorityOfPromisesIsNoLease() {
        TestCore five =
                setup(configuration(5).withLeaseMillis(LEASE), 0).start().leads();
        sendsHeartbeat(five, N2);
        assertThat(isAnsweredByLease(five)).isFalse();
        answersLatestRound(five, N4);
        assertThat(isAnsweredByLease(five)).isTrue();
    }

    /** It may have a later configuration without this lease after the entries that are known to match. */
    @Test
    void aFollowerWithoutTheLeadersFirstEntryHasPromisedNothing() {
        TestCore fresh = setup(THREE, 0).start();
        fresh.wins();
        fresh.persistsEverything();
        fresh.acknowledgesEverything(N2);
        fresh.timesOut();
        fresh.receives(N3, acceptedInRound(2, fresh.latestRound(), "1@1"));
        assertThat(isAnsweredByLease(fresh)).isFalse();
        answersLatestRound(fresh, N3);
        assertThat(isAnsweredByLease(fresh)).isTrue();
    }

    /** A follower promises the lease of the configuration that it has. */
    @Test
    void aFollowerWithoutTheConfigurationHasPromisedNothing() {
        TestCore plain = setup(configuration(3), 0).start().leads();
        plain.changesTo(THREE);
        plain.persistsEverything();
        plain.acknowledgesEverything(N2);
        plain.timesOut();
        plain.receives(N3, acceptedInRound(2, plain.latestRound(), "2@2"));
        assertThat(isAnsweredByLease(plain)).isFalse();
        plain.receives(N3, acceptedInRound(2, plain.latestRound(), "3@2"));
        assertThat(isAnsweredByLease(plain)).isTrue();
    }

    @Test
    void theLeadersOwnDiskCountsLikeAFollowers() {
        TestCore fresh = setup(THREE, 0).start();
        fresh.wins();
        fresh.acknowledgesEverything(N2);
        fresh.acknowledgesEverything(N3);
        sendsHeartbeat(fresh, N2);
        assertThat(isAnsweredByLease(fresh)).as("its entry is not durable").isFalse();
        answersLatestRound(fresh, N3);
        assertThat(isAnsweredByLease(fresh)).isTrue();
    }

    /** A truncation could restore the configuration before, which promises another lease. */
    @Test
    void anUncommittedLeaseIsNotValid() {
        sendsHeartbeat(leader, N2, N3);
        leader.changesTo(THREE.withLeaseMillis(2 * LEASE));
        assertThat(isAnsweredByLease(leader)).isFalse();
        leader.persistsEverything();
        leader.acknowledgesEverything(N2);
        assertThat(isAnsweredByLease(leader.after(1)))
                .as("no follower has promised it yet")
                .isFalse();
        sendsHeartbeat(leader, N2, N3);
        assertThat(isAnsweredByLease(leader)).isTrue();
    }

    @Test
    void aLeaseEndsWhenItIsDisabled() {
        sendsHeartbeat(leader, N2, N3);
        leader.changesTo(configuration(3));
        leader.persistsEverything();
        leader.acknowledgesEverything(N2);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    // Revocation

    /** Followers vote for the target in spite of their promise, and its vote request may arrive late. */
    @Test
    void timeoutNowRevokesTheLeaseForTheRestOfTheTerm() {
        sendsHeartbeat(leader, N2, N3);
        assertThat(leader.transfersTo(N3)).contains(send(N3, timeoutNow(2)));
        assertThat(isAnsweredByLease(leader)).isFalse();
        for (int i = 0; i < 30; i++) {
            sendsHeartbeat(leader, N2, N3);
        }
        assertThat(leader.proposes("x")).as("it leads again").hasAtLeastOneElementOfType(Effect.Accept.class);
        assertThat(isAnsweredByLease(leader)).isFalse();
    }

    /** TimeoutNow has not been sent yet. */
    @Test
    void aTransferWhoseTargetLagsKeepsTheLease() {
        leader.proposes("x");
        leader.persistsEverything();
        sendsHeartbeat(leader, N2);
        leader.transfersTo(N3);
        assertThat(isAnsweredByLease(leader)).isTrue();
    }

    /** Another server may have led in between. */
    @Test
    void aNewLeadershipBeginsWithoutALease() {
        sendsHeartbeat(leader, N2, N3);
        leader.receives(N2, Given.noVote(3));
        leader.persistsEverything();
        assertThat(leader.status().isLeader()).isFalse();
        leader.leads();
        assertThat(leader.status().term()).isEqualTo(4);
        assertThat(isAnsweredByLease(leader)).isFalse();
        sendsHeartbeat(leader, N2);
        assertThat(isAnsweredByLease(leader)).isTrue();
    }

    @Test
    void aServerAloneIsItsOwnMajority() {
        TestCore alone = setup(configuration(1).withLeaseMillis(LEASE), 0).start();
        alone.timesOut();
        alone.persistsEverything();
        alone.persistsEverything();
        assertThat(alone.status().leader()).isEqualTo(N1);
        assertThat(isAnsweredByLease(alone)).as("by a round of its own").isTrue();
    }

    /** Only the leader can tell whether its lease is valid. */
    @Test
    void aFollowerForwardsWhetherTheLeaseMayBeUsed() {
        TestCore follower = setup(THREE, 0).start();
        follower.receives(N2, heartbeat(1, "1@1", 1));
        for (boolean mayUseLease : new boolean[] {true, false}) {
            assertThat(follower.steps(new Input.Read(List.of(READ), mayUseLease)))
                    .containsExactly(send(N2, new Message.ReadIndex(List.of(READ), mayUseLease)));
        }
    }
}
