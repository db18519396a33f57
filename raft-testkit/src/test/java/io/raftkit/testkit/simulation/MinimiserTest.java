package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.minimiser.Reduction;
import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.oracle.OracleSelection;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The minimiser keeps only the faults that a run needs to fail. */
@Tag("soak")
class MinimiserTest {
    private static final Pattern KEPT = Pattern.compile("-Draftkit\\.only=(\\S+)");

    @TempDir
    private Path directory;

    /** A node that forgets its vote needs only two candidates at the same time to vote twice. */
    @Test
    void unneededFaultsAreLeftOut() {
        SimulationFailure first = failureOf(voteless(177));

        SimulationFailure reported = failureOf(voteless(177).report(directory, line -> {}));

        assertThat(first).hasMessageNotContaining("minimised");
        assertThat(reported.property()).isEqualTo(first.property()).isEqualTo("One Vote per Term");
        assertThat(reported)
                .hasMessageStartingWith(String.valueOf(first.getMessage()))
                .hasMessageContaining("minimised to 2 of ")
                .hasMessageContaining("line1      the connection from n1 to n5 is half-open")
                .hasMessageContaining("timeline of the minimised run: " + directory.resolve("seed-177.html"));
        assertThat(directory.resolve("seed-177.html"))
                .content()
                .contains("One Vote per Term: ", "\"minimised\":\"2 of ", "from n1 to n5 is half-open");
    }

    @Test
    void theMinimisedRunFailsInTheSameWayAndNeedsEachOfItsFaults() {
        long seed = failing(137); // has 22 faults, but needs few of them and fails early
        SimulationFailure reported = failureOf(voteless(seed).report(directory, line -> {}));
        Reduction kept = Reduction.parse(kept(reported));

        SimulationFailure again = failureOf(voteless(seed).only(kept));

        assertThat(again.property()).isEqualTo(reported.property());
        Set<FaultId> faults = Objects.requireNonNull(kept.faults());
        assertThat(faults).isNotEmpty().hasSizeLessThan(40);
        for (FaultId fault : faults) {
            Set<FaultId> fewer = new HashSet<>(faults);
            fewer.remove(fault);
            SimulationRun run = voteless(seed).only(kept.keeping(fewer)).prepare();
            assertThat(failsSoon(run, reported)).as("without " + fault).isFalse();
        }
    }

    /** Returns the next seed in which a node votes twice. */
    private static long failing(long from) {
        return LongStream.range(from, from + 300)
                .filter(seed -> failureOf(voteless(seed)) != null)
                .findFirst()
                .orElseThrow();
    }

    private static boolean failsSoon(SimulationRun run, SimulationFailure reported) {
        try {
            run.runAtMost(reported.at());
            return false;
        } catch (SimulationFailure failure) {
            return failure.property().equals(reported.property());
        }
    }

    /** A run that fails by chance cannot be minimised, and the report says so. */
    @Test
    void aFailureThatIsNotReproducibleIsReportedAsSuch() {
        int[] runs = {0};
        Simulation moody = voteless(207).plan(swarm -> {
            runs[0]++;
            return swarm;
        });
        SimulationFailure failure = failureOf(
                moody.logs(log -> runs[0] == 1 ? new VotelessLog(log) : log).report(directory, line -> {}));

        assertThat(failure).hasMessageContaining("not reproducible");
    }

    private static Simulation voteless(long seed) {
        return Simulation.of(seed).sessions(0).logs(VotelessLog::new).oracles(OracleSelection::findsConsequences);
    }

    private static SimulationFailure failureOf(Simulation simulation) {
        return catchThrowableOfType(SimulationFailure.class, simulation::run);
    }

    private static String kept(SimulationFailure reported) {
        Matcher matcher = KEPT.matcher(String.valueOf(reported.getMessage()));
        assertThat(matcher.find()).isTrue();
        return matcher.group(1);
    }
}
