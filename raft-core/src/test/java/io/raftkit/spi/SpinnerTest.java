package io.raftkit.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpinnerTest {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;
    private static final long TIME_SLICE = 3 * MILLISECOND;

    private long now;
    private long yieldNanos = MICROSECOND;
    private final Spinner spinner = new Spinner(() -> now, () -> now += yieldNanos);

    /** Counts the yields of waits in which the next work arrives 100 us after the loop has parked. */
    private int yieldsIn(int waits) {
        int yields = 0;
        for (int i = 0; i < waits; i++) {
            while (spinner.spin()) {
                yields++;
            }
            now += 100 * MICROSECOND;
        }
        return yields;
    }

    @Test
    void everyWaitSpinsOnAnIdleProcessor() {
        assertThat(yieldsIn(1000)).isEqualTo(20 * 1000);
    }

    @Test
    void workBeginsANewWait() {
        assertThat(spinner.spin()).isTrue();
        spinner.reset();
        assertThat(yieldsIn(1)).isEqualTo(20);
    }

    @Test
    void hardlyAnyWaitLosesATimeSliceOnABusyProcessor() {
        yieldNanos = TIME_SLICE;
        assertThat(yieldsIn(1)).isOne();
        assertThat(yieldsIn(100_000)).isBetween(1, 20);
    }

    @Test
    void slowYieldCountsAlthoughWorkHasArrivedMeanwhile() {
        yieldNanos = TIME_SLICE;
        assertThat(spinner.spin()).isTrue();
        spinner.reset();
        assertThat(spinner.spin()).isFalse();
    }

    @Test
    void spinningResumesWhenTheProcessorIsFreeAgain() {
        yieldNanos = TIME_SLICE;
        yieldsIn(100_000);
        yieldNanos = MICROSECOND;
        yieldsIn(10_000);
        assertThat(yieldsIn(1)).isEqualTo(20);
    }

    @Test
    void occasionalPausesOfTheProcessInterruptSpinningOnlyBriefly() {
        for (int pause = 0; pause < 10; pause++) {
            yieldNanos = 50 * MILLISECOND;
            yieldsIn(1);
            yieldNanos = MICROSECOND;
            assertThat(yieldsIn(1000)).isGreaterThan(20 * 900);
        }
    }

    @Test
    void heartbeatsDoNotSpinButTheNextLoadDoes() {
        for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
            now += 100 * MILLISECOND;
            assertThat(yieldsIn(5)).isZero();
        }
        assertThat(yieldsIn(10)).isPositive();
    }
}
