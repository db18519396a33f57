package io.raftkit.consensus;

import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Suffrage;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n1 leads, n3 falls silent, and n4 is a spare. Ten seconds are a hundred heartbeats. */
class FailureDetectorTest {
    private final TestCore leader = elected();

    private static TestCore elected() {
        Configuration four = TestCore.of(4).start().status().configuration();
        Configuration withSpare = four.with(four.member(N4).orElseThrow().with(Suffrage.LEARNER));
        TestCore core = TestCore.of(4)
                .log(1, 1, 1)
                .compactedTo(3)
                .snapshot("3@1", withSpare)
                .uses(MemberPolicy.NONE.withKeepVoters(3).withReplaceAfter(Duration.ofSeconds(10)))
                .start();
        core.wins();
        core.commitsWith(N2, N4);
        return core;
    }

    private int heartbeatsUntilSwap(long millisBetween) {
        int heartbeats = 0;
        while (!leader.status().configuration().isJoint() && heartbeats++ < 1000) {
            leader.after(millisBetween).ticks();
            leader.acknowledgesEverything(N2);
            leader.acknowledgesEverything(N4);
        }
        return heartbeats;
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 900})
    void pausesOfTheLeaderDoNotCount(long millisBetween) {
        assertThat(heartbeatsUntilSwap(millisBetween)).isEqualTo(101);
    }

    @Test
    void followerThatMayBeRestoringASnapshotHasFiveTimesAsLong() {
        long term = leader.status().term();
        Incarnation sender = Given.incarnation("n3");
        leader.receives(N3, new Message.AppendEntriesResponse(term, 0, false, LogId.ZERO, 3, sender));
        leader.receives(N3, new Message.InstallSnapshotResponse(term, new LogId(1, 3), 0, true, sender));

        assertThat(heartbeatsUntilSwap(100)).isEqualTo(501);
    }
}
