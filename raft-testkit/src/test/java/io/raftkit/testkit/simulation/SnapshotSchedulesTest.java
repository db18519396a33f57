package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.run.RunPlan;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Simulated nodes follow the default schedule of snapshots, if their seed says so. */
class SnapshotSchedulesTest {
    @Test
    void seedsChooseBetweenTheDefaultScheduleAndAPolicy() {
        assertThat(LongStream.range(0, 10)
                        .mapToObj(seed -> RunPlan.draw(new SplittableRandom(seed))
                                .settings()
                                .snapshotPolicy()
                                .isPresent()))
                .contains(true, false);
    }

    @Test
    void theDefaultScheduleWaitsUntilTheLogHasOutgrownTheSnapshot() {
        assertThat(snapshotsWith(4)).isPositive().isLessThan(snapshotsWith(0) / 2);
    }

    private static long snapshotsWith(double growth) {
        Cluster cluster = Simulation.cluster(
                1,
                1,
                RaftConfig.builder().snapshotEntries(1).snapshotGrowth(growth).build());
        Set<Long> indexes = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            cluster.propose("x".repeat(200));
            cluster.runFor(Duration.ofMillis(1));
            indexes.add(cluster.status(cluster.leader()).snapshotIndex());
        }
        return indexes.size() - 1L;
    }
}
