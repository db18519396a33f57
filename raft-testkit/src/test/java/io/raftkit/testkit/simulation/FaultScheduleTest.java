package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.minimiser.Reduction;
import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All faults pass through the schedule, and each can be left out. */
@Tag("soak")
class FaultScheduleTest {
    private static final int SEEDS = 20;

    @Test
    void faultsAreNumberedByKind() {
        FaultSchedule schedule =
                FaultSchedule.only(Set.of(new FaultId(FaultKind.CRASH, 2), new FaultId(FaultKind.CUT, 1)));

        assertThat(schedule.admit(FaultKind.CRASH, 1, () -> "a")).isEmpty();
        assertThat(schedule.admit(FaultKind.CUT, 2, () -> "b")).isPresent();
        assertThat(schedule.admit(FaultKind.CRASH, 3, () -> "c")).isPresent();
        assertThat(schedule.admit(FaultKind.CRASH, 4, () -> "d")).isEmpty();

        assertThat(schedule.faults()).extracting(InjectedFault::what).containsExactly("b", "c");
        assertThat(schedule.faults()).extracting(fault -> fault.id().toString()).containsExactly("cut1", "crash2");
    }

    @Test
    void equalSetsOfFaultsGiveEqualRuns() {
        int kept = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationRun whole = brief(seed).prepare();
            whole.run();
            SimulationReport report = SimulationReport.of(whole.cluster());
            List<FaultId> faults = faults(whole);
            assertThat(brief(seed)
                            .only(Reduction.NONE.keeping(Set.copyOf(faults)))
                            .run())
                    .isEqualTo(report);

            Set<FaultId> half = Set.copyOf(faults.subList(0, faults.size() / 2));
            SimulationRun harmless =
                    brief(seed).only(Reduction.NONE.keeping(half)).prepare();
            harmless.run();
            assertThat(brief(seed).only(Reduction.NONE.keeping(half)).run())
                    .isEqualTo(SimulationReport.of(harmless.cluster()));
            assertThat(half).containsAll(faults(harmless));
            kept += faults(harmless).size();
        }
        assertThat(kept).as("faults in the runs with half of them").isPositive();
    }

    /** Disks may still fail, and half of the nodes to which that happens crash. */
    @Test
    void withoutFaultsNoNodeWithAGoodDiskCrashesAndNoMemberChanges() {
        List<SimulationReport> withFaults =
                LongStream.range(0, SEEDS).mapToObj(seed -> brief(seed).run()).toList();
        assertThat(withFaults)
                .anyMatch(report -> report.crashes() > report.breakdowns())
                .anyMatch(report -> report.wipes() > 0)
                .anyMatch(report -> report.changes() > 0);

        for (long seed = 0; seed < SEEDS; seed++) {
            SimulationReport report = brief(seed).only("none").run();

            assertThat(report.crashes()).isLessThanOrEqualTo(report.breakdowns());
            assertThat(report.wipes()).isZero();
            assertThat(report.changes()).isZero();
        }
    }

    @Test
    void everyKindOfFaultPassesThroughTheSchedule() {
        Set<FaultKind> seen = new TreeSet<>();
        for (long seed = 0; seed < 60 && seen.size() < FaultKind.values().length; seed++) {
            SimulationRun run = Simulation.of(seed).prepare();
            run.run();
            assertThat(SimulationReport.of(run.cluster()).acknowledged()).isPositive();
            faults(run).forEach(fault -> seen.add(fault.kind()));
        }

        assertThat(seen).isEqualTo(EnumSet.allOf(FaultKind.class));
    }

    /** Has enough faults, and takes a third of the time. */
    private static Simulation brief(long seed) {
        return Simulation.of(seed).duration(Duration.ofSeconds(5));
    }

    private static List<FaultId> faults(SimulationRun run) {
        return run.cluster().schedule().faults().stream().map(InjectedFault::id).toList();
    }
}
