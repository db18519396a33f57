package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.LogStore;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import io.raftkit.testkit.contract.LogStoreKillContract;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/**
 * Kills the process while it begins, reuses, truncates, compacts and resets segments. A kill causes no damage, and an
 * inspection of the log reports none.
 */
@Tag("full")
@Tag("kills") // the stage slow runs it with 1,000 kills
class MapDbLogStoreKillIT extends LogStoreKillContract {
    private static final AtomicInteger REUSED = new AtomicInteger();

    @AfterAll
    static void killsHitReusedSegments() {
        assertThat(REUSED).as("logs with a reused segment after a kill").hasPositiveValue();
    }

    @Override
    protected LogStore open(Path directory) {
        if (Files.exists(directory.resolve("identity"))) {
            LogReport report = LogInspection.of(directory);
            assertThat(report.damages()).isEmpty();
            if (report.segments().stream().anyMatch(each -> isReused(each.file()))) {
                REUSED.incrementAndGet();
            }
        }
        return MapDbLogStore.open(directory, MapDbOptions.defaults().withSegmentBytes(1 << 13));
    }

    private static boolean isReused(Path segment) {
        try {
            return Harness.kind(segment) == SegmentKind.REUSED;
        } catch (UncheckedIOException | AssertionError e) {
            return false; // a child that still runs has compacted it
        }
    }
}
