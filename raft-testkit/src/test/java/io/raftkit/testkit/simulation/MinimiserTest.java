package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.minimiser.Reduction;
import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import io.raftkit.testkit.simulation.oracle.OracleSelection;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The minimiser keeps only the faults that a run needs to fail. */
@Tag("soak")
class MinimiserTest {
    private static final Pattern KEPT = Pattern.compile("-Draftkit\\.only=(\\S+)");
    private static final String VOTES_TWICE = "One Vote per Term";
    private static final long EARLY_NANOS = 4_000_000_000L;

    private static long seed;

    @TempDir
    private Path directory;

    @BeforeAll
    static void findSeed() {
        seed = LongStream.range(0, 3_000)
                .filter(MinimiserTest::votesTwiceEarly)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no seed makes a node vote twice"));
    }

    /** An early failure is quick to minimise. It must have faults to spare, but few enough for the limit of runs. */
    private static boolean votesTwiceEarly(long candidate) {
        SimulationRun run = voteless(candidate).prepare();
        return failsWithin(run, EARLY_NANOS, VOTES_TWICE)
                && faultsOf(run).size() >= 10
                && faultsOf(run).size() <= 40;
    }

    /** A node that forgets its vote needs only a restart between the requests of two candidates to vote twice. */
    @Test
    void unneededFaultsAreLeftOut() {
        SimulationFailure first = failureOf(voteless(seed));

        SimulationFailure reported = failureOf(voteless(seed).report(directory, line -> {}));

        List<InjectedFault> all = faultsUntilFailure(voteless(seed));
        List<InjectedFault> kept = faultsUntilFailure(voteless(seed).only(Reduction.parse(kept(reported))));
        String summary = kept.size() + " of " + all.size() + " faults";
        Path page = directory.resolve("seed-" + seed + ".html");
        assertThat(kept).isNotEmpty().hasSizeLessThan(all.size());
        assertThat(first).hasMessageNotContaining("minimised");
        assertThat(reported.property()).isEqualTo(first.property()).isEqualTo(VOTES_TWICE);
        assertThat(reported)
                .hasMessageStartingWith(String.valueOf(first.getMessage()))
                .hasMessageContaining("minimised to " + summary)
                .hasMessageContaining("timeline of the minimised run: " + page);
        assertThat(page).content().contains(VOTES_TWICE + ": ", "\"minimised\":\"" + summary);
        for (InjectedFault fault : kept) {
            assertThat(reported).hasMessageContaining(String.format("%-10s %s", fault.id(), fault.what()));
            assertThat(page).content().contains(fault.what());
        }
    }

    @Test
    void theMinimisedRunFailsInTheSameWayAndNeedsEachOfItsFaults() {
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
            assertThat(failsWithin(run, reported.at(), reported.property()))
                    .as("without " + fault)
                    .isFalse();
        }
    }

    private static boolean failsWithin(SimulationRun run, long nanos, String property) {
        try {
            run.runAtMost(nanos);
            return false;
        } catch (SimulationFailure failure) {
            return failure.property().equals(property);
        }
    }

    private static List<InjectedFault> faultsUntilFailure(Simulation simulation) {
        SimulationRun run = simulation.prepare();
        assertThatThrownBy(run::run).isInstanceOf(SimulationFailure.class);
        return faultsOf(run);
    }

    private static List<InjectedFault> faultsOf(SimulationRun run) {
        return List.copyOf(run.cluster().schedule().faults());
    }

    /** A run that fails by chance cannot be minimised, and the report says so. */
    @Test
    void aFailureThatIsNotReproducibleIsReportedAsSuch() {
        int[] runs = {0};
        Simulation moody = voteless(seed).plan(swarm -> {
            runs[0]++;
            return swarm;
        });
        SimulationFailure failure = failureOf(
                moody.logs(log -> runs[0] == 1 ? new VotelessLog(log) : log).report(directory, line -> {}));

        assertThat(failure).hasMessageContaining("not reproducible");
    }

    private static Simulation voteless(long of) {
        return Simulation.of(of).sessions(0).logs(VotelessLog::new).oracles(OracleSelection::findsConsequences);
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
