package io.raftkit.testkit.simulation;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.fault.GreyFailures;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.fault.MembershipChurn;
import io.raftkit.testkit.simulation.fault.Nemesis;
import io.raftkit.testkit.simulation.fault.StateTriggeredFaults;
import io.raftkit.testkit.simulation.run.Pace;
import io.raftkit.testkit.simulation.run.RunPlan;
import io.raftkit.testkit.simulation.run.SessionPlan;
import java.time.Duration;

/** Which faults occur in a simulation, and how often. */
public enum FaultProfile {
    /** No faults. */
    NONE,
    /** Occasional crashes, partitions, pauses and hanging disks; each kind every 8 to 20 virtual seconds on average. */
    GENTLE,
    /**
     * Swarm testing: the seed disables each kind of fault, or makes it rare or frequent. Periods without faults lie in
     * between.
     */
    SWARM;

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long THINK = Duration.ofMillis(100).toNanos();

    /** Adapts the {@link RunPlan} that was drawn from the seed to this profile. */
    RunPlan applyTo(RunPlan plan) {
        return switch (this) {
            case NONE -> withFaults(plan, new Nemesis.Rates(0, 0, 0, 0, SECOND, false), GreyFailures.Rates.NONE);
            case GENTLE ->
                withFaults(
                        plan,
                        new Nemesis.Rates(8 * SECOND, 10 * SECOND, 15 * SECOND, 0, 2 * SECOND, false),
                        new GreyFailures.Rates(15 * SECOND, 20 * SECOND, 0, 0.5, 0));
            case SWARM -> plan;
        };
    }

    private static RunPlan withFaults(RunPlan plan, Nemesis.Rates faults, GreyFailures.Rates grey) {
        return new RunPlan(
                ClusterSettings.healthy(plan.settings().members()),
                faults,
                grey,
                MembershipChurn.Plan.NONE,
                0,
                plan.clients(),
                THINK,
                plan.durationNanos() + plan.stateTriggered().extraNanos(),
                StateTriggeredFaults.Plan.NONE,
                HardwareFaults.Rates.NONE,
                new SessionPlan(plan.sessions().share(), 0, 0),
                Pace.NONE);
    }
}
