package io.raftkit.system.workloads;

import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Runs the workload of a seed with the library of its own class loader, until 12 s after the disturbance. */
public record WorkloadRunner(long seed) implements IntFunction<Outcome> {
    @Override
    public Outcome apply(int timing) {
        WorkloadRun run = new WorkloadRun(Workload.draw(seed).withTiming(timing));
        run.disturb();
        return run.finishAt(run.now() + TimeUnit.SECONDS.toNanos(12));
    }
}
