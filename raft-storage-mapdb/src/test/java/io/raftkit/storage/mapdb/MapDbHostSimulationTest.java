package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.simulation.HostSimulation;
import io.raftkit.testkit.simulation.HostSimulationReport;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates hosts on the shared log, with small segments, on disks that crash with them. To run other seeds: {@code
 * -Draftkit.from=1000 -Draftkit.hostSeeds=100}.
 */
@Tag("full")
@Tag("stores")
class MapDbHostSimulationTest {
    private static final int SEGMENT_BYTES = 4096;

    /** Three segments, and the files that identify the log. */
    private static final long SPARE_BYTES = 3 * SEGMENT_BYTES + 1024;

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large
    void simulatedHostsKeepAllProperties() {
        long from = Long.getLong("raftkit.from", 0);

        List<HostSimulationReport> reports = LongStream.range(from, from + Long.getLong("raftkit.hostSeeds", 5))
                .parallel()
                .mapToObj(MapDbHostSimulationTest::run)
                .toList();

        assertThat(reports).isNotEmpty().allMatch(report -> report.acknowledged() > 0 && report.crashes() > 0);
    }

    static HostSimulationReport run(long seed) {
        return hosts(seed)
                .log(MapDbHostSimulationTest::open, SPARE_BYTES)
                .replayedBy("mvn -pl raft-storage-mapdb -am test -Dtest=MapDbHostSimulationTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.hostSeeds=1 -Draftkit.from="
                        + seed)
                .run();
    }

    /** In every fourth seed, the states are in MapDB as well. */
    private static HostSimulation hosts(long seed) {
        HostSimulation hosts = HostSimulation.of(seed);
        return seed % 4 == 2
                ? hosts.groups(2)
                        .durableStateMachine(directory -> new Words(MapDbState.open(directory, 1 << 18)))
                        .commands(MapDbStateSimulationTest::anyCommand)
                        .maxCommandBytes(200)
                        .queries(Words::anyQuery)
                : hosts;
    }

    private static SharedLog open(Path directory) {
        return MapDbSharedLog.open(
                directory,
                MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withVolumes(new PathVolumes(directory)));
    }
}
