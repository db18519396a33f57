package io.raftkit.system.seeds;

import io.raftkit.coordination.CoordinationSimulation;
import io.raftkit.examples.jobs.JobQueueSimulation;
import io.raftkit.fixtures.FreshSeeds;
import io.raftkit.system.planted.SmallDiskSeedRunner;
import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.SimulationReport;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of nodes, hosts, small disks, locks and the job queue. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    /** A failed seed is minimised only by its replay, so that the search keeps its time. */
    @Test
    void nodes() throws InterruptedException {
        Queue<SimulationReport> reports = new ConcurrentLinkedQueue<>();
        FreshSeeds.search(
                "nodes",
                30,
                seed -> reports.add(Swarm.ofNodes(seed, new Coverage())
                        .replayedBy(kept -> SimulationTest.replay(seed, kept))
                        .run()));
        SimulationTest.assertManySeedsReachRareCases(reports);
    }

    @Test
    void hosts() throws InterruptedException {
        FreshSeeds.search("hosts", 20, seed -> HostSimulationTest.run(seed, new Coverage()));
    }

    @Test
    void smallDisks() throws InterruptedException {
        FreshSeeds.search("smallDisks", 5, seed -> new SmallDiskSeedRunner().accept(seed));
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
