package io.raftkit.consensus;

import static io.raftkit.consensus.Given.append;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.requestPreVote;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When a roll call begins and ends, and how long it waits. The election timeout is 1000 ms. */
class RollCallTest {
    /** All other voters run on hosts, which start their replicas during the first 20 s. */
    private static final HostHeartbeats STARTING = new HostHeartbeats() {
        @Override
        public long silence(NodeId peer, long now) {
            return 0;
        }

        @Override
        public long sinceStarting(NodeId peer, long now) {
            return Math.max(0, now - TestCore.START - Duration.ofSeconds(20).toNanos());
        }
    };

    private static TestCore.Setup ofThree() {
        return TestCore.of(3).log(1, 1);
    }

    @Test
    void anEmptyLogNeedsARollCallOnlyIfItsStoreHasDroppedAWrite() {
        assertThat(TestCore.of(3).log().restart(false).trustsLog()).isTrue();
        assertThat(TestCore.of(3).log().restart(true).trustsLog()).isFalse();
        assertThat(TestCore.of(3).log(1).restart(false).trustsLog()).isFalse();
    }

    @Test
    void theLogIsTrustedOnceItDurablyHasAllThatTheLeaderHasCommitted() {
        TestCore server = ofThree().restart(false);

        server.receives(N2, heartbeat(1, "2@1", 3));
        assertThat(server.trustsLog()).as("without entry 3").isFalse();

        server.receives(N2, append(1, "2@1", 3, "3@1"));
        assertThat(server.awaitedVoters()).isEmpty();
        assertThat(server.trustsLog()).as("before the write is durable").isFalse();

        server.persistsEverything();
        assertThat(server.trustsLog()).isTrue();
    }

    /** Such a leader does not know yet which entries its predecessor has committed. */
    @Test
    void aLeaderThatHasCommittedNothingInItsTermConfirmsNoLog() {
        TestCore server = ofThree().restart(false);

        server.receives(N2, heartbeat(2, "2@1", 2));
        server.persistsEverything();

        assertThat(server.trustsLog()).isFalse();
        assertThat(server.awaitedVoters()).containsExactlyInAnyOrder(N2, N3);
    }

    @Test
    void aConfirmedLogStaysTrustedWhileLaterEntriesAreWritten() {
        TestCore server = ofThree().restart(false);
        server.receives(N2, heartbeat(1, "2@1", 2));
        server.wins();
        server.receives(N2, Given.accepted(2, Given.at("3@2")));
        server.receives(N3, Given.accepted(2, Given.at("3@2")));
        server.receives(N2, heartbeat(3, "3@2", 3));
        server.wins();

        assertThat(server.trustsLog()).isTrue();
    }

    @Test
    void afterADroppedWriteOnlyTheVotersOfTheConfigurationAreAwaitedWithoutALimit() {
        TestCore server = ofThree().restart(true);
        server.receives(N2, requestPreVote(2, "2@1"));
        server.receives(N4, requestPreVote(2, "9@1"));
        assertThat(server.awaitedVoters()).containsExactlyInAnyOrder(N3, N4);

        server.after(60_000).ticks();
        assertThat(server.awaitedVoters()).containsExactly(N3);

        server.receives(N3, requestPreVote(2, "2@1"));
        server.after(5_000).ticks();
        assertThat(server.awaitedVoters()).isEmpty();
    }

    @Test
    void anOnlyVoterWaitsForItselfOnlyAfterADroppedWrite() {
        TestCore server = TestCore.of(1).restart(true);
        server.after(60_000).ticks();

        assertThat(server.awaitedVoters()).containsExactly(N1);
        assertThat(TestCore.of(1).restart(false).awaitedVoters()).isEmpty();
    }

    @Test
    void aStartingHostLengthensOnlyTheWaitForAVoterThatIsNotHeard() {
        TestCore server = ofThree().hosted(STARTING).restart(false);
        server.receives(N2, requestPreVote(2, "3@1"));

        server.after(9_999).ticks();
        assertThat(server.awaitedVoters()).containsExactlyInAnyOrder(N2, N3);
        server.after(1).ticks();
        assertThat(server.awaitedVoters()).containsExactly(N3);
        server.after(19_999).ticks();
        assertThat(server.awaitedVoters()).containsExactly(N3);
        server.after(1).ticks();
        assertThat(server.awaitedVoters()).isEmpty();
    }
}
