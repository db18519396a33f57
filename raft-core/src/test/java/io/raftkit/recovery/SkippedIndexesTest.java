package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.model.LogId;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SkippedIndexesTest {
    @Test
    void countersAndDistancesIgnoreAnyNumberOfGaps() {
        SplittableRandom random = new SplittableRandom(1);
        LogId last = new LogId(3, 100);
        for (int i = 0; i < 900; i++) {
            LogId next = SkippedIndexes.beyond(last, new UUID(random.nextLong(), random.nextLong()));
            assertThat(next.index() - last.index()).isBetween(1_000_000_000_000L, 9_999_000_000_000L);
            assertThat(SkippedIndexes.counter(next.index())).isEqualTo(100);
            assertThat(SkippedIndexes.distance(90, next.index())).isEqualTo(10);
            assertThat(SkippedIndexes.distance(110, next.index())).isEqualTo(-10);
            last = next;
        }
        assertThat(SkippedIndexes.distance(1, 2_000_000_001L)).isEqualTo(2_000_000_000L);
    }
}
