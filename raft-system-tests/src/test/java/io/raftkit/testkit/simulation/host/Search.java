package io.raftkit.testkit.simulation.host;

import io.raftkit.fixtures.FreshSeeds;
import io.raftkit.system.swarm.Coverage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@linkplain FreshSeeds Fresh seeds} of jobs on hosts. */
@Timeout(value = 365, unit = TimeUnit.DAYS) // the search has its own limit
class Search {
    @Test
    void hostJobs() throws InterruptedException {
        Coverage coverage = new Coverage();
        FreshSeeds.search(
                "hostJobs",
                8,
                seed -> JobsSimulationTest.prepare(seed, coverage).run());
        System.out.print(coverage.exemptions());
    }
}
