package io.raftkit.bench.compare.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OtherLoadTest {
    private static double noProbe() {
        throw new AssertionError("needless probe");
    }

    @Test
    void stolenTimeThatEndsWithTheRequestsIsTheirOwnCost() {
        assertThat(new OtherLoad(2, 30).judge(() -> 1)).isEqualTo(3);
    }

    @Test
    void stolenTimeThatContinuesIsOtherLoad() {
        assertThat(new OtherLoad(2, 30).judge(() -> 25)).isEqualTo(27);
    }

    @Test
    void noMoreCountsThanWasStolenDuringTheMeasurement() {
        assertThat(new OtherLoad(2, 9).judge(() -> 80)).isEqualTo(11);
    }

    @Test
    void otherProcessesAlwaysCount() {
        assertThat(new OtherLoad(40, 30).judge(() -> 0)).isEqualTo(40);
        assertThat(new OtherLoad(40, 0).judge(OtherLoadTest::noProbe)).isEqualTo(40);
    }

    @Test
    void loadWithinTheLimitCountsInFull() {
        assertThat(OtherLoad.of(20, 60, 1000).judge(OtherLoadTest::noProbe)).isEqualTo(8);
    }
}
