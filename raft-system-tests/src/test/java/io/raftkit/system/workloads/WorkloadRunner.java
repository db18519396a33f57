package io.raftkit.system.workloads;

import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** Runs the workload of a seed with the library of its own class loader, until 12 s after the disturbance. */
public final class WorkloadRunner implements LongFunction<Outcome> {
    @Override
    public Outcome apply(long seed) {
        WorkloadRun run = new WorkloadRun(Workload.draw(seed));
        run.disturb();
        return run.finishAt(run.now() + TimeUnit.SECONDS.toNanos(12));
    }
}
