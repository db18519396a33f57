package io.raftkit.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a server is left because of what it has applied in two rounds. */
class StallDetectorTest {
    @Test
    void serverThatHangsOrReplaysALongLogIsLeft() {
        assertThat(StallDetector.lag(10, 10, 11)).isEqualTo("it applies no entries");
        assertThat(StallDetector.lag(500, 5_000, 100_000)).isEqualTo("it is at least 95000 entries behind");
    }

    @Test
    void serverThatIsIdleOrCatchesUpSoonIsKept() {
        assertThat(StallDetector.lag(10, 10, 10)).isEmpty();
        assertThat(StallDetector.lag(500, 5_000, 4_000)).isEmpty();
        assertThat(StallDetector.lag(500, 5_000, 20_000)).isEmpty();
    }
}
