package io.raftkit.system.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.system.workloads.Load.Batches;
import io.raftkit.system.workloads.Load.Caller;
import io.raftkit.system.workloads.Load.Place;
import io.raftkit.system.workloads.Load.Poisson;
import io.raftkit.system.workloads.Load.Rhythm;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link Twins} for the first seeds, and for two known cases. {@code -Draftkit.seed=S} runs a single seed. */
@Tag("full")
class TwinTest {
    private static final int SEEDS = 5;

    private static final Load SMALL_COMMANDS = atLeader(100, new Poisson(50));

    static LongStream seeds() {
        Long only = Long.getLong("raftkit.seed");
        return only == null ? LongStream.range(0, SEEDS) : LongStream.of(only);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDisturbanceLeavesNothingBehind(long seed) {
        Twins.check(seed);
    }

    @Test
    void batchesAreNotRefusedAfterAnOverload() {
        List<Load> aFifthOfTheCapacity = List.of(SMALL_COMMANDS, atLeader(2000, new Batches(100, 1000)));
        Disturbance twiceTheCapacity = new Disturbance.Surge(atLeader(25_000, new Poisson(100)), 12_000);

        Twins.check(new Workload(1, threeNodes(1_250_000, 1), aFifthOfTheCapacity, twiceTheCapacity));
    }

    @Test
    void batchesAreNotSlowerAfterAStallOfTheDisks() {
        List<Load> light = List.of(SMALL_COMMANDS, atLeader(10_000, new Batches(100, 1000)));

        Twins.check(new Workload(1, threeNodes(125_000_000, 60), light, new Disturbance.DiskStall(false, 400)));
    }

    @Test
    void theSameSeedGivesTheSameOutcome() {
        for (long seed = 1000; seed < 1003; seed++) {
            assertThat(new WorkloadRunner(seed).apply(0)).isEqualTo(new WorkloadRunner(seed).apply(0));
        }
    }

    private static Platform threeNodes(int linkBytesPerSecond, int roundTripMillis) {
        return new Platform(3, 1, Platform.Leaders.ELECTED, linkBytesPerSecond, roundTripMillis, 125_000_000, 4, 0);
    }

    private static Load atLeader(int bytes, Rhythm rhythm) {
        return new Load(0, Place.LEADER, Caller.PLAIN, bytes, rhythm);
    }
}
