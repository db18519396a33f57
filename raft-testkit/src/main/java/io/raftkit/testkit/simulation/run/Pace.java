package io.raftkit.testkit.simulation.run;

import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * When faults occur during the fault phase of a run, and how fast the log grows in that phase. Periods with faults
 * alternate with calm ones: under constant faults, a cluster has a leader so rarely that the faults meet only short
 * logs and idle nodes.
 *
 * @param faultNanos length of a period with faults
 * @param calmNanos length of a period without new faults, on a good network and fast disks; 0 for none
 * @param nanosPerEntry a {@link BurstClient} tries to have one entry committed in this time; 0 for no such client
 */
public record Pace(long faultNanos, long calmNanos, long nanosPerEntry) {
    /** No periods without faults, and no {@link BurstClient}. */
    public static final Pace NONE = new Pace(0, 0, 0);

    private static final int CALM_TIMEOUTS = 5;

    /**
     * The target for the number of entries in a fault phase. A run commits fewer, because no calm period follows its
     * last faults.
     */
    private static final int ENTRIES_PER_RUN = 1_250;

    /** Draws the pace for a fault phase of this duration, which then has at least two calm periods. */
    public static Pace draw(RandomGenerator random, long timeout, long durationNanos) {
        long faultNanos = Math.min(Draw.one(random, 8, 12, 24) * timeout, durationNanos / 4);
        return new Pace(faultNanos, CALM_TIMEOUTS * timeout, durationNanos / ENTRIES_PER_RUN);
    }

    /** Calls {@code calm} with true at the start of each calm period, and with false at its end, until {@code end}. */
    public void alternate(VirtualTime time, long end, Consumer<Boolean> calm) {
        if (calmNanos == 0) {
            return;
        }
        boolean isCalm = true;
        for (long at = faultNanos; at < end; at += isCalm ? faultNanos : calmNanos) {
            boolean begins = isCalm;
            time.schedule(at - time.now(), VirtualTime.Owner.SIMULATION, () -> calm.accept(begins));
            isCalm = !isCalm;
        }
    }

    /** How many entries should be committed at this virtual time. */
    long entriesDue(long now) {
        return nanosPerEntry == 0 ? 0 : now / nanosPerEntry;
    }

    /** Whether more entries are committed than are due. */
    boolean isAhead(long committed, long now) {
        return nanosPerEntry > 0 && committed > entriesDue(now);
    }
}
