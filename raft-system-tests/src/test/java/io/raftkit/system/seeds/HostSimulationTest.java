package io.raftkit.system.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.HostSimulation;
import io.raftkit.testkit.simulation.HostSimulationReport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs seeds of hosts with many groups. {@code -Draftkit.hostSeeds=N} sets their number in the full tier, and {@code
 * -Draftkit.from=S} the first one. {@code -Draftkit.seed=S} runs a single seed.
 */
class HostSimulationTest {
    private static final long SEEDS = 24;

    @Test
    @Tag("full")
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large, and each has a limit of events
    void everyPropertyHoldsInEverySeed() {
        long from = Long.getLong("raftkit.from", 0);
        long seeds = Long.getLong("raftkit.seed") == null ? Long.getLong("raftkit.hostSeeds", 4) : 1;
        check(from, seeds);
    }

    @Test
    @Tag("full")
    @Tag("rigs")
    void firstSeedsReachEveryFeatureAndCause() {
        check(0, SEEDS);
    }

    private static void check(long from, long seeds) {
        AtomicLong done = new AtomicLong();

        Coverage coverage = new Coverage();
        LongStream all = seeds < SEEDS
                ? LongStream.range(from, from + seeds)
                : LongStream.of(Swarm.seedsForAllFeatures(from, seeds));
        List<HostSimulationReport> reports = all.parallel()
                .mapToObj(seed -> {
                    HostSimulationReport report = run(Long.getLong("raftkit.seed", seed), coverage);
                    long count = done.incrementAndGet();
                    if (count % 200 == 0) {
                        System.out.println(count + " of " + seeds + " seeds of hosts are clean");
                    }
                    return report;
                })
                .toList();
        System.out.print(coverage.exemptions());

        assertThat(reports).allMatch(report -> report.acknowledged() > 0);
        if (seeds >= SEEDS) {
            assertThat(coverage.missedByHosts())
                    .as("features and causes that no seed reaches")
                    .isEmpty();
            long[] acknowledged = reports.stream()
                    .mapToLong(HostSimulationReport::acknowledged)
                    .sorted()
                    .toArray();
            assertThat(acknowledged[acknowledged.length / 2])
                    .as("requests that the median seed acknowledges")
                    .isGreaterThanOrEqualTo(1_000);
            assertThat(reports).as("seeds with many groups").anyMatch(report -> report.groups() > 15);
            assertThat(reports).as("seeds with crashes").anyMatch(report -> report.crashes() > 15);
            assertThat(reports).as("seeds with failing state machines").anyMatch(report -> report.failures() > 1);
            assertThat(reports).as("seeds that install snapshots").anyMatch(report -> report.snapshotsInstalled() > 5);
            assertThat(reports).as("seeds that remove replicas").anyMatch(report -> report.removals() > 3);
            assertThat(reports).as("seeds that create groups again").anyMatch(report -> report.recreations() > 1);
            assertThat(reports).as("seeds that move replicas").anyMatch(report -> report.moves() > 2);
            assertThat(reports).as("seeds that drain hosts").anyMatch(report -> report.drains() > 0);
            assertThat(reports).as("seeds that wake quiet groups").anyMatch(report -> report.wakeUps() > 3);
        }
    }

    static HostSimulationReport run(long seed, Coverage coverage) {
        HostSimulation simulation = Swarm.ofHosts(seed, coverage)
                .replayedBy("mvn -pl raft-system-tests -am test"
                        + " -Dtest=HostSimulationTest#everyPropertyHoldsInEverySeed"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.seed=" + seed);
        return simulation.run();
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameRun() {
        assertThat(HostSimulation.of(1000).groups(3).run())
                .isEqualTo(HostSimulation.of(1000).groups(3).run());
        assertThat(run(1002, new Coverage())).isEqualTo(run(1002, new Coverage()));
    }
}
