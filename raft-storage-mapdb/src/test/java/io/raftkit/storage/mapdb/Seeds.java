package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.testkit.simulation.SimulationReport;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Runs a simulation with several seeds. {@code -Draftkit.from=1000 -Draftkit.seeds=100} selects other ones. */
final class Seeds {
    private Seeds() {}

    /** Runs {@code count} seeds by default. That many must include crashes, or no store would have to recover. */
    static void run(long count, LongFunction<Simulation> simulation) {
        long from = Long.getLong("raftkit.from", 0);
        List<SimulationReport> reports = LongStream.range(from, from + Long.getLong("raftkit.seeds", count))
                .mapToObj(seed -> simulation.apply(seed).run())
                .distinct() // a replay runs the same seed each time
                .toList();
        assertThat(reports).isNotEmpty().allMatch(report -> report.acknowledged() > 0);
        if (reports.size() >= count) {
            assertThat(reports).as("seeds with crashes").anyMatch(report -> report.crashes() > 0);
        }
    }
}
