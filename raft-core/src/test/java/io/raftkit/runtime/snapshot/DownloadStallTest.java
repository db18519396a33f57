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

    /** An attempt fails at each of these numbers of bytes, one a second. */
    private void failsAt(long... bytes) {
        for (int attempt = 0; attempt < bytes.length; attempt++) {
            if (bytes[attempt] > 0) {
                stall.stored(bytes[attempt]);
            }
            stall.failed(attempt * SECOND);
        }
    }

    @Test
    void twoFailuresAreNoStall() {
        failsAt(100, 800);
        assertThat(stall.nanos(60 * SECOND)).isZero();
    }

    @Test
    void downloadThatBeginsAgainAfterAnOutageProgresses() {
        failsAt(800, 0, 0, 0);
        assertThat(stall.nanos(10 * SECOND)).isEqualTo(9 * SECOND);

        stall.stored(100);
        assertThat(stall.nanos(10 * SECOND)).isZero();
    }

    @Test
    void downloadThatKeepsFailingProgressesOnlyBeyondItsFailures() {
        failsAt(900, 900, 900);
        stall.stored(900);
        assertThat(stall.nanos(10 * SECOND)).isEqualTo(10 * SECOND);

        stall.stored(901);
        assertThat(stall.nanos(10 * SECOND)).isZero();
    }

    /** Other downloads hold the host's permits, and a failed one would have released its own. */
    @Test
    void waitForThePermitAfterAnOutageIsNoStall() {
        failsAt(0, 0, 0);
        stall.waitsForPermit();
        assertThat(stall.nanos(60 * SECOND)).isZero();

        stall.callsStore(1, 60 * SECOND);
        stall.failed(60 * SECOND);
        assertThat(stall.nanos(61 * SECOND)).isEqualTo(60 * SECOND);
    }

    @Test
    void failuresAreForgottenWhenTheNodeHasGotFurtherInAnotherWay() {
        stall.offered(7);
        failsAt(0, 0, 0);
        stall.offered(7);
        assertThat(stall.nanos(5 * SECOND)).isEqualTo(5 * SECOND);

        stall.offered(8);
        assertThat(stall.nanos(5 * SECOND)).isZero();
    }
}
