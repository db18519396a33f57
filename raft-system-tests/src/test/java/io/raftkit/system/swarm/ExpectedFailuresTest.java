package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class ExpectedFailuresTest {
    private static final int MAX_SEEDS = 300;

    @ParameterizedTest
    @EnumSource(ExpectedFailure.class)
    void theSimulationStillFinds(ExpectedFailure bug) {
        OptionalLong seed = bug.feature
                .seedsFrom(bug.knownSeed)
                .limit(MAX_SEEDS)
                .filter(each -> finds(each, bug))
                .findFirst();
        assertThat(seed)
                .as("a seed that finds %s. If that bug is fixed, remove the constant", bug)
                .isPresent();
        System.out.println(bug + " is found by seed " + seed.getAsLong());
    }

    private static boolean finds(long seed, ExpectedFailure bug) {
        try {
            var unused = Swarm.ofNodes(seed, new Coverage()).run();
            return false;
        } catch (AssertionError failure) {
            return ExpectedFailure.matching(seed, failure).orElseThrow(() -> failure) == bug;
        }
    }
}
