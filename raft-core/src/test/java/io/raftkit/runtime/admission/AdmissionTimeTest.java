package io.raftkit.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.RaftConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The relations that the times of admission must keep. */
class AdmissionTimeTest {
    private static final Duration TIMEOUT = RaftConfig.DEFAULTS.requestTimeout();

    private static Duration of(AdmissionTime time) {
        return Duration.ofNanos(time.of(TIMEOUT.toNanos()));
    }

    @Test
    void aFollowerAllowsMoreThanTwiceTheLatencyOfTheLeader() {
        assertThat(of(AdmissionTime.FORWARDED_BACKLOG))
                .isGreaterThan(of(AdmissionTime.SHORT_BACKLOG).multipliedBy(2));
    }

    @Test
    void theSaturationOutlastsTheLongestSync() {
        assertThat(of(AdmissionTime.LONGEST_SYNC))
                .isLessThan(of(AdmissionTime.SATURATION))
                .isLessThan(of(AdmissionTime.STALL));
    }

    @Test
    void noTimeOverflowsWithTheLongestTimeout() {
        assertThat(AdmissionTime.values())
                .allMatch(time -> time.of(Duration.ofDays(365).toNanos()) > 0);
    }
}
