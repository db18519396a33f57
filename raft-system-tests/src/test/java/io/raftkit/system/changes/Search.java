package io.raftkit.system.changes;

import io.raftkit.fixtures.FreshSeeds;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@linkplain FreshSeeds Fresh seeds} of upgrades with crashes and partitions. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    @Test
    void changes(@TempDir Path directory) throws Exception {
        ChangesTest test = new ChangesTest();
        try (Builds builds = new Builds(directory)) {
            FreshSeeds.search("changes", 6, seed -> test.playWithFaults(builds, seed));
        }
    }
}
