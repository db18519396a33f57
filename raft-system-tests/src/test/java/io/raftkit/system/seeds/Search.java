package io.raftkit.system.seeds;

import io.raftkit.coordination.CoordinationSimulation;
import io.raftkit.examples.jobs.JobQueueSimulation;
import io.raftkit.fixtures.FreshSeeds;
import io.raftkit.system.links.SlowLinkSeedRunner;
import io.raftkit.system.planted.SmallDiskSeedRunner;
import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.system.workloads.Twins;
import io.raftkit.testkit.simulation.SimulationReport;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of nodes, hosts, small disks, slow links, twins, locks and the job queue. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    /** A failed seed is minimised only by its replay, so that the search keeps its time. */
    @Test
    void nodes() throws InterruptedException {
        Queue<SimulationReport> reports = new ConcurrentLinkedQueue<>();
        searchWithFeatures(
                "nodes",
                22,
                (seed, coverage) -> reports.add(Swarm.ofNodes(seed, coverage)
                        .replayedBy(kept -> SimulationTest.replay(seed, kept))
                        .run()));
        SimulationTest.assertManySeedsReachRareCases(reports);
    }

    @Test
    void hosts() throws InterruptedException {
        searchWithFeatures("hosts", 17, HostSimulationTest::run);
    }

    private static void searchWithFeatures(String name, int percentOfTime, BiConsumer<Long, Coverage> simulation)
            throws InterruptedException {
        Coverage coverage = new Coverage();
        try {
            FreshSeeds.search(name, percentOfTime, seed -> simulation.accept(seed, coverage));
        } finally {
            System.out.print(coverage.exemptions());
        }
    }

    @Test
    void smallDisks() throws InterruptedException {
        FreshSeeds.search("smallDisks", 5, seed -> new SmallDiskSeedRunner().accept(seed));
    }

    @Test
    void slowLinks() throws InterruptedException {
        FreshSeeds.search("slowLinks", 2, new SlowLinkSeedRunner());
    }

    @Test
    void twins() throws InterruptedException {
        FreshSeeds.search("twins", 3, Twins::check);
    }

    @Test
    void locks() throws InterruptedException {
        FreshSeeds.search("locks", 4, seed -> new CoordinationSimulation().accept(seed));
    }

    @Test
    void jobQueue() throws InterruptedException {
        FreshSeeds.search("jobQueue", 3, seed -> new JobQueueSimulation().accept(seed));
    }
}
