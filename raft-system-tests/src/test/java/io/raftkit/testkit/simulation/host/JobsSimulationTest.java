package io.raftkit.testkit.simulation.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.swarm.Coverage;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code -Draftkit.hostSeeds=N} sets the number of seeds, and {@code -Draftkit.from=S} the first one. */
@Tag("full")
class JobsSimulationTest {
    private static final long SEEDS = 12;

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large, and each has a limit of events
    void jobsKeepEveryVoteAndEveryNeededReplicaWhileHostsDie() {
        long from = Long.getLong("raftkit.from", 0);
        long seeds = Long.getLong("raftkit.hostSeeds", SEEDS);
        Coverage coverage = new Coverage();

        Map<JobsRun.Event, Long> events = LongStream.range(from, from + seeds)
                .boxed()
                .flatMap(seed -> prepare(seed, coverage).run().stream())
                .collect(Collectors.groupingBy(event -> event, TreeMap::new, Collectors.counting()));

        System.out.println(seeds + " seeds of jobs are clean: " + events);
        System.out.print(coverage.exemptions());
        if (seeds >= SEEDS) {
            assertThat(events).containsKeys(JobsRun.Event.values());
        }
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        JobsRun first = prepare(0, new Coverage());
        JobsRun second = prepare(0, new Coverage());

        assertThat(first.run()).isEqualTo(second.run());
        assertThat(first.traceHash()).isEqualTo(second.traceHash());
    }

    static JobsRun prepare(long seed, Coverage coverage) {
        return new JobsRun(
                seed,
                "mvn -pl raft-system-tests -am test -Dtest=JobsSimulationTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.hostSeeds=1 -Draftkit.from=" + seed,
                coverage);
    }
}
