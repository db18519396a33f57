package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.List;

/** A command or a commit of the state blocks its thread for a while. The oracle "Honest Health" checks the report. */
final class BlockedCalls extends Feature {
    BlockedCalls(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        block(application.onApply, "the next command blocks", 10);
        block(application.onCommit, "the next commit of a state blocks", 20);
    }

    private void block(List<Runnable> calls, String what, int timeouts) {
        long[] nanos = {0};
        during(3, () -> swarm.inject(FaultKind.HANG, what, () -> nanos[0] = timeouts * swarm.timeout()));
        calls.add(() -> {
            if (nanos[0] > 0 && swarm.hasFaults()) {
                swarm.time()
                        .work(Math.min(
                                nanos[0], swarm.faultNanos() - swarm.time().now()));
                swarm.coverage.add(FeatureKind.BLOCKED_CALLS);
                nanos[0] = 0;
            }
        });
    }
}
