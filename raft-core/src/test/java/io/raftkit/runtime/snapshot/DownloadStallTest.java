package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownloadStallTest {
    private static final long SECOND = 1_000_000_000;

    private final DownloadStall stall = new DownloadStall();

    @Test
    void callOfTheStoreHangsOnceItIsSlowerThanAMegabyteASecond() {
        stall.callsStore(60_000_000, 0);
        assertThat(stall.nanos(60 * SECOND)).isZero();
        assertThat(stall.nanos(65 * SECOND)).isEqualTo(5 * SECOND);

        stall.storeReturned();
        assertThat(stall.nanos(600 * SECOND)).as("waits for the next piece").isZero();
    }

    @Test
    void downloadThatBeginsAgainAfterOneFailureProgresses() {
        stall.stored(900);
        stall.failed(SECOND);
        assertThat(stall.nanos(5 * SECOND)).isEqualTo(4 * SECOND);

        stall.stored(100);
        assertThat(stall.nanos(6 * SECOND)).isZero();
    }

    @Test
    void downloadThatKeepsFailingProgressesOnlyBeyondItsFailures() {
        for (int attempt = 1; attempt <= 4; attempt++) {
            stall.stored(900);
            stall.failed(attempt * SECOND);
        }
        stall.stored(900);
        assertThat(stall.nanos(10 * SECOND)).isEqualTo(8 * SECOND);

        stall.stored(901);
        assertThat(stall.nanos(10 * SECOND)).isZero();
    }

    @Test
    void failureIsForgottenWhenTheNodeHasGotFurtherInAnotherWay() {
        stall.offered(7);
        stall.failed(0);
        stall.offered(7);
        assertThat(stall.nanos(SECOND)).isEqualTo(SECOND);

        stall.offered(8);
        assertThat(stall.nanos(SECOND)).isZero();
    }
}
