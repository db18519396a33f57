package io.raftkit.host.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimeoutScalerTest {
    private static final long MILLI = 1_000_000;

    private final TimeoutScaler pace =
            new TimeoutScaler(NodeId.of("n1"), RaftConfig.builder().build());
    private long now;

    private int afterRounds(int rounds, long delayMillis, int groups) {
        IntStream.range(0, rounds).forEach(round -> pace.update(now += 100 * MILLI, delayMillis * MILLI, 1, groups));
        return pace.heartbeatFactor();
    }

    @Test
    void anElectionTimeoutOutlastsFourRoundTrips() {
        assertThat(afterRounds(5, 249, 1_000)).isOne();
        assertThat(afterRounds(5, 2_000, 1_000)).isEqualTo(9);
        assertThat(afterRounds(5, 3_600_000, 1_000)).isEqualTo(TimeoutScaler.MAX_FACTOR);
    }

    @Test
    void theNumberOfGroupsLimitsTheFactor() {
        assertThat(afterRounds(5, 60_000, 20)).isOne();
        assertThat(afterRounds(5, 60_000, 22)).isEqualTo(12);
    }

    @Test
    void oneLongPauseIsSoonForgotten() {
        assertThat(afterRounds(1, 60_000, 1_000)).isEqualTo(4);
        assertThat(afterRounds(9, 0, 1_000)).isOne();
    }

    @Test
    void theTimeoutOutlastsAHeartbeatThatWasPlannedBeforeTheLoadFell() {
        afterRounds(5, 60_000, 1_000);
        assertThat(afterRounds(TimeoutScaler.MAX_FACTOR, 0, 1_000)).isEqualTo(48);
        assertThat(afterRounds(240, 0, 1_000)).isOne();
    }

    @Test
    void theSlowHeartbeatsOfAnotherHostLengthenOnlyTheTimeouts() {
        pace.update(0, 0, 7, 1);
        assertThat(pace.heartbeatFactor()).isOne();
        assertThat(pace.timeoutFactor()).isEqualTo(7);
    }
}
