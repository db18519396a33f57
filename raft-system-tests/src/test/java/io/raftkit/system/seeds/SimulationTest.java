package io.raftkit.system.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.testkit.simulation.SimulationReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs 20 seeds. {@code -Draftkit.seeds=N} sets their number and {@code
 * -Draftkit.from=S} the first one. {@code -Draftkit.seed=S} runs a single seed, and {@code -Draftkit.only=KEPT} replays
 * its minimised run. A seed that fails is minimised, and its timeline is written as a page.
 */
@Tag("full")
class SimulationTest {
    private static final long SEEDS = 2_000;

    /** So many seeds must reach the common cases; {@link #SEEDS} must also reach the rare ones. */
    private static final long COVERING_SEEDS = 100;

    /** Reaches the risk {@code OTHER_CLUSTER}, as fewer than one in a hundred seeds do. */
    private static final long RARE_SEED = 301;

    private static final long MAX_MINUTES_PER_SEED = 30;
    private static final Path PAGES = Path.of("target", "simulation");

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large, and each has a limit
    void everyPropertyHoldsInEverySeed() throws InterruptedException {
        Long only = Long.getLong("raftkit.seed");
        long from = Long.getLong("raftkit.from", 0);
        long[] seeds = only != null
                ? new long[] {only}
                : LongStream.range(from, from + Long.getLong("raftkit.seeds", 20))
                        .toArray();
        check(seeds);
    }

    @Test
    @Tag("rigs")
    void firstSeedsReachEveryFeatureCauseAndRisk() throws InterruptedException {
        check(LongStream.range(0, COVERING_SEEDS).toArray());
    }

    private static void check(long[] seeds) throws InterruptedException {
        Coverage coverage = new Coverage();
        List<SimulationReport> reports = runAll(seeds, coverage);
        System.out.print(coverage.exemptions());
        assertThat(reports).allMatch(report -> report.acknowledged() > 0);
        if (seeds.length >= COVERING_SEEDS) {
            runAll(new long[] {RARE_SEED}, coverage);
            assertThat(coverage.missedByNodes())
                    .as("features, causes and risks that no seed reaches")
                    .isEmpty();
            assertDepth(reports);
            assertThat(reports).as("seeds with crashes").anyMatch(report -> report.crashes() > 20);
            assertThat(reports).as("seeds that install snapshots").anyMatch(report -> report.snapshotsInstalled() > 5);
            assertThat(reports).as("seeds with many elections").anyMatch(report -> report.elections() > 20);
            assertThat(reports).as("seeds with failing disks").anyMatch(report -> report.breakdowns() > 5);
            assertThat(reports).as("seeds with congested links").anyMatch(report -> report.congestions() > 5);
            assertThat(reports).as("seeds in which only a core recovers").anyMatch(report -> report.leftBroken() > 1);
            assertThat(reports).as("seeds that lose disks").anyMatch(report -> report.wipes() > 1);
            assertThat(reports).as("seeds with lease reads").anyMatch(report -> report.leaseReads() > 100);
        }
        assertManySeedsReachRareCases(reports);
    }

    static void assertManySeedsReachRareCases(Collection<SimulationReport> reports) {
        if (reports.size() >= SEEDS) {
            assertThat(reports).as("seeds that resume transfers").anyMatch(report -> report.snapshotsResumed() > 0);
            assertThat(reports).as("seeds that change members").anyMatch(report -> report.changes() > 20);
            assertThat(reports).as("seeds that transfer leadership").anyMatch(report -> report.transfers() > 5);
        }
    }

    /** Faults find little in a cluster that commits little. */
    private static void assertDepth(List<SimulationReport> reports) {
        long[] committed =
                reports.stream().mapToLong(SimulationReport::committed).sorted().toArray();
        long tenth = committed[committed.length / 10];
        long median = committed[committed.length / 2];
        long refused = reports.stream().mapToLong(SimulationReport::refused).sum();
        long acknowledged =
                reports.stream().mapToLong(SimulationReport::acknowledged).sum();
        System.out.printf(
                "committed entries: 10th percentile %d, median %d; requests: %d acknowledged, %d refused%n",
                tenth, median, acknowledged, refused);

        assertThat(median).as("entries that the median seed commits").isGreaterThanOrEqualTo(1_000);
        assertThat(tenth).as("entries that nine of ten seeds commit").isGreaterThanOrEqualTo(200);
        assertThat(refused).as("refused requests").isPositive().isLessThan(acknowledged / 2);
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        for (long seed = 1000; seed < 1005; seed++) {
            assertThat(run(seed, new Coverage())).isEqualTo(run(seed, new Coverage()));
        }
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        assertThat(Simulation.of(1).run().traceHash())
                .isNotEqualTo(Simulation.of(2).run().traceHash());
    }

    /** Runs a seed with its features. Only a failure is worth the time of the minimiser. */
    static SimulationReport run(long seed, Coverage coverage) {
        Simulation simulation = Swarm.ofNodes(seed, coverage).replayedBy(kept -> replay(seed, kept));
        try {
            return simulation.run();
        } catch (AssertionError unexpected) {
            var _ = simulation.report(PAGES, System.out::println).run();
            throw new AssertionError("seed " + seed + " has failed, but its replay has not", unexpected);
        }
    }

    private static List<SimulationReport> runAll(long[] seeds, Coverage coverage) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<Future<SimulationReport>> runs = new ArrayList<>();
            for (long seed : seeds) {
                runs.add(threads.submit(() -> run(seed, coverage)));
            }
            List<SimulationReport> reports = new ArrayList<>();
            for (int i = 0; i < seeds.length; i++) {
                reports.add(outcome(seeds[i], runs.get(i)));
            }
            return reports;
        } finally {
            threads.shutdownNow();
        }
    }

    /** The command that runs one seed of {@link #everyPropertyHoldsInEverySeed}. */
    static String replay(long seed, String kept) {
        return "mvn -pl raft-system-tests -am test -Dtest=SimulationTest#everyPropertyHoldsInEverySeed"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.seed=" + seed
                + (kept.isEmpty() ? "" : " -Draftkit.only=" + kept);
    }

    private static <R> R outcome(long seed, Future<R> run) throws InterruptedException {
        try {
            return run.get(MAX_MINUTES_PER_SEED, TimeUnit.MINUTES);
        } catch (TimeoutException e) {
            throw new AssertionError(
                    "seed " + seed + " hangs: a step has not ended for " + MAX_MINUTES_PER_SEED + " min");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof AssertionError violation) {
                throw violation;
            }
            throw new AssertionError(failed.getCause());
        }
    }
}
