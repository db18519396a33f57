package io.raftkit.system.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs seeds of {@link SmallDiskRun}. To run other ones: {@code -Draftkit.from=1000 -Draftkit.seeds=100}. */
@Tag("full")
class SmallDiskSimulationTest {
    private static final long SEEDS = 6;

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void writesResumeAfterTheLogHasFilledItsDisk() {
        long from = Long.getLong("raftkit.from", 0);
        long seeds = Long.getLong("raftkit.seeds", SEEDS);

        long filled = LongStream.range(from, from + seeds)
                .filter(seed -> new SmallDiskRun(seed).run())
                .count();

        if (seeds >= SEEDS) {
            assertThat(filled)
                    .as("seeds in which a disk was full while a voter was down")
                    .isGreaterThan(seeds / 4);
        }
    }
}
