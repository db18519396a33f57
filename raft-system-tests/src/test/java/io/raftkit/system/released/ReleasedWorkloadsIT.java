package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.workloads.Comparison;
import io.raftkit.system.workloads.Library;
import io.raftkit.system.workloads.Outcome;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the same random workloads on the last release and on this build, in virtual time, and prints those that have
 * become worse. {@code -Draftkit.workloads=N} sets the number of seeds, and {@code -Draftkit.from=S} the first one.
 */
@Tag("releases")
class ReleasedWorkloadsIT {
    private static final int SEEDS = 200;

    @Test
    @Timeout(value = 365, unit = TimeUnit.DAYS) // the number of seeds may be large, and each has a limit
    void workloadsThatTheReleaseServesStillSucceed() throws IOException, URISyntaxException {
        Release release = Release.last();
        long from = Long.getLong("raftkit.from", 0);
        int seeds = Integer.getInteger("raftkit.workloads", SEEDS);
        List<String> regressions = new ArrayList<>();
        int binding = 0;

        try (Library old = new Library(release.build().jar("raft-core"));
                Library current = new Library(Build.CURRENT.jar("raft-core"))) {
            for (long seed = from; seed < from + seeds; seed++) {
                IntFunction<Outcome> onRelease = old.workload(seed);
                IntFunction<Outcome> onBuild = current.workload(seed);
                Comparison comparison = new Comparison(seed, onRelease.apply(0), onBuild.apply(0));
                binding += comparison.isBinding() ? 1 : 0;
                if (!comparison.isRegression()) {
                    if (comparison.isWorse()) {
                        System.out.printf(
                                "Worse than %s. Slower loads: %s%n%s%n%n",
                                release, comparison.slowerLoads(), comparison);
                    }
                } else if (Comparison.isChance(onRelease, onBuild)) {
                    System.out.printf("Fails, as %s does with other timings:%n%s%n%n", release, comparison);
                } else {
                    regressions.add(comparison + "\nReplay: " + replay(seed));
                }
            }
        }

        System.out.printf("%s served %d of %d workloads without a failure%n", release, binding, seeds);
        assertThat(regressions).as("workloads that fail only in this build").isEmpty();
        if (seeds >= SEEDS) {
            assertThat(binding).as("workloads that the release serves").isGreaterThan(seeds / 3);
        }
    }

    private static String replay(long seed) {
        return ".ci/run releases -Dit.test=ReleasedWorkloadsIT -Dfailsafe.failIfNoSpecifiedTests=false"
                + " -Draftkit.workloads=1 -Draftkit.from=" + seed;
    }
}
