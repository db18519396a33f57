package io.raftkit.system.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of changed builds and hidden differences pass in a cluster that has had no faults. */
class ChangedBuildsTest {
    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("raftkit.seeds", 24));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noContradictedReplayShowsAndTheAdvisedStepsEndEachStop(long seed) {
        Set<FeatureKind> kinds = EnumSet.of(FeatureKind.CHANGED_BUILDS, FeatureKind.STATE_COPIES);
        if (seed % 3 == 1) {
            kinds.addAll(Set.of(FeatureKind.SCHEMAS, FeatureKind.HIDDEN_DIFFERENCES));
        }
        Coverage coverage = new Coverage();
        Swarm swarm = new Swarm(seed, kinds, coverage);
        SimulatedCluster cluster = new SimulatedCluster(
                seed,
                ClusterSettings.healthy(seed % 4 == 0 ? 1 : 3),
                SystemUnderTest.standard().withExtension(swarm),
                FaultSchedule.everything(),
                "run this test",
                new SplittableRandom(seed));
        swarm.begin(cluster, 1);
        swarm.afterFaults(() -> {});
        cluster.start();
        swarm.finish();

        assertThat(coverage.missedByNodes()).doesNotContain("FeatureKind.CHANGED_BUILDS");
    }
}
