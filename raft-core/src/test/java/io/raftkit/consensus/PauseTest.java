package io.raftkit.consensus;

import static io.raftkit.consensus.Given.accepted;
import static io.raftkit.consensus.Given.append;
import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.messages;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * When a leader on a host must not pause its heartbeats, and how long a pause lasts. Heartbeats are 100 ms apart, and
 * the election timeout is 1000 ms. {@link QuietTest} has the ordinary cases.
 */
class PauseTest {
    private static final Levels LEVELS = new Levels(Levels.REVISED_RULES, 0);
    private static final Configuration MEMBERS = configuration(3).with(LEVELS);

    private long lastBeat = Long.MAX_VALUE;
    private boolean isDiskHung;

    private final HostHeartbeats beats = new HostHeartbeats() {
        @Override
        public long silence(NodeId peer, long now) {
            return now - Math.min(now, lastBeat);
        }

        @Override
        public long roundTrip(NodeId peer) {
            return ReadRounds.ASK_ALL_AFTER_NANOS + 1;
        }

        @Override
        public boolean isDiskHung() {
            return isDiskHung;
        }
    };

    private TestCore.Setup hosted(Configuration members) {
        return TestCore.of(3).configuration(1, members).understands(LEVELS).hosted(beats);
    }

    private static void assertSendsNextHeartbeats(TestCore leader) {
        assertThat(only(Effect.Replicate.class, leader.timesOut()))
                .extracting(Effect.Replicate::to)
                .contains(N2, N3);
        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void aLeaderWithoutAReachableMajorityDoesNotPause() {
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.steps(new Input.Disconnected(N2));
        leader.steps(new Input.Disconnected(N3));

        assertSendsNextHeartbeats(leader);
        assertSendsNextHeartbeats(leader);
    }

    @Test
    void aLeaderDoesNotPauseWhileItProbesAFollower() {
        TestCore leader = hosted(MEMBERS).start();
        leader.wins();
        leader.commitsWith(N2);

        assertSendsNextHeartbeats(leader);
        assertSendsNextHeartbeats(leader);
    }

    @Test
    void aLeaderWhoseDiskHangsDoesNotPause() {
        TestCore leader = hosted(MEMBERS).start().leads();
        isDiskHung = true;
        leader.timesOut();

        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void aStandaloneOnlyVoterDoesNotPause() {
        TestCore leader = TestCore.of(1)
                .configuration(1, configuration(1).with(LEVELS))
                .understands(LEVELS)
                .start()
                .leads();
        leader.timesOut();

        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void aPendingWriteOfTheLeaderAllowsOnlyOnePause() {
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.proposes("x");
        leader.after(90);
        leader.others().forEach(leader::acknowledgesEverything);

        assertThat(leader.timesOut()).isEmpty();
        assertThat(leader.millisUntilDeadline()).isEqualTo(300);
        assertSendsNextHeartbeats(leader);
    }

    @Test
    void aCommitThatAPauseWithholdsWaitsNoLongerAndNoShorterThanWithoutIt() {
        TestCore paused = hosted(MEMBERS).start().leads();
        paused.timesOut();
        paused.after(100);

        for (TestCore leader : List.of(paused, hosted(MEMBERS).start().leads())) {
            leader.proposes("x");
            leader.proposes("y");
            leader.persistsEverything();
            leader.receives(N2, accepted(2, at("3@2")));

            assertThat(leader.millisUntilDeadline()).isEqualTo(100);
        }
    }

    @Test
    void aRefusalEndsAPause() {
        TestCore leader = hosted(MEMBERS).start().leads();
        leader.timesOut();
        leader.proposes("x");

        leader.receives(N2, Given.refused(2, "2@2", 3));

        assertThat(leader.millisUntilDeadline()).isEqualTo(100);
    }

    @Test
    void withoutEntriesInFlightAPauseCountsFromTheLastAnswer() {
        TestCore leader = hosted(MEMBERS).start().leads().after(90);
        leader.reads(Given.request("n1", "a"));
        leader.others().forEach(id -> leader.receives(id, Given.acceptedInRound(2, leader.latestRound(), "2@2")));

        assertThat(leader.timesOut()).isEmpty();
        assertThat(leader.millisUntilDeadline()).isEqualTo(390);
    }

    @Test
    void anUnreachableFollowerIsProbedDuringAPauseAsWithoutIt() {
        TestCore leader = hosted(MEMBERS).start();
        leader.wins();
        leader.commitsWith(N2);
        leader.steps(new Input.Disconnected(N3));
        List<Effect.Replicate> usual = only(Effect.Replicate.class, leader.timesOut());

        assertThat(only(Effect.Replicate.class, leader.timesOut()))
                .hasSizeGreaterThan(1)
                .isEqualTo(usual.stream().filter(each -> each.to().equals(N3)).toList());
    }

    @Test
    void anOlderBeatDoesNotShortenTheContactOfAMessage() {
        TestCore leader = hosted(MEMBERS).start().leads();
        long answered = leader.now();
        lastBeat = answered - 500_000_000;
        assertThat(leader.timesOut()).isEmpty();

        for (int i = 0; i < 30 && leader.status().isLeader(); i++) {
            leader.timesOut();
        }

        assertThat(leader.now() - answered).isEqualTo(1_000_000_000L);
    }

    @Test
    void aFollowerExpectsNoPauseOfALeaderWithALease() {
        TestCore follower = hosted(MEMBERS.withLeaseMillis(500)).start();
        follower.receives(N2, heartbeat(1, "1@1", 1));

        assertThat(follower.millisUntilDeadline()).isEqualTo(1_000);
    }

    @Test
    void aFollowerRecordsWhenItHasLeftACommitUnanswered() {
        TestCore follower = hosted(MEMBERS).start();
        follower.receives(N2, append(1, "1@1", 1, "2@1"));
        follower.persistsEverything();

        assertThat(messages(follower.after(7).receives(N2, heartbeat(1, "2@1", 2))))
                .isEmpty();
        assertThat(follower.committedAt()).isEqualTo(follower.now());
    }

    @Test
    void aFollowerWithANewAddressDoesNotBecomeQuietBeforeItIsRecorded() {
        TestCore follower = hosted(MEMBERS).reachableAt("elsewhere:7000").start();
        follower.receives(N2, heartbeat(1, "1@1", 1));
        follower.receives(N2, new QuietMessage.Mark(1, 7, at("1@1")));

        assertThat(follower.isQuiet()).isFalse();
    }
}
