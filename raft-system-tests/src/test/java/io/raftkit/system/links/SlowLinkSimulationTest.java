package io.raftkit.system.links;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs seeds of {@link SlowLinkRun}. To run other ones: {@code -Draftkit.from=1000 -Draftkit.seeds=100}. */
@Tag("full")
class SlowLinkSimulationTest {
    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void slowLinksCauseNoElectionsAndCarryNoCopies() {
        long from = Long.getLong("raftkit.from", 0);
        LongStream.range(from, from + Long.getLong("raftkit.seeds", 3)).forEach(new SlowLinkSeedRunner());
    }
}
