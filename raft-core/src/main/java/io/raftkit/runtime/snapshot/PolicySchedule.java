package io.raftkit.runtime.snapshot;

import io.raftkit.spi.SnapshotPolicy;
import java.util.function.Supplier;

/**
 * Follows a {@link SnapshotPolicy}. Each node delays its first snapshot after a start by a part of the interval that
 * depends on its rank among the members; the following ones are taken as soon as they are due.
 */
final class PolicySchedule implements SnapshotSchedule {
    /** The fractional parts of this number's multiples are spread evenly over [0, 1), for any number of members. */
    private static final double GOLDEN_RATIO = 0.618_033_988_749_895;

    private final SnapshotPolicy policy;
    private boolean isFirst = true;

    PolicySchedule(SnapshotPolicy policy) {
        this.policy = policy;
    }

    @Override
    public boolean isDue(Backlog backlog, Supplier<Place> place) {
        SnapshotPolicy.Since since = backlog.since();
        return policy.isDue(since) && (!isFirst || policy.isDue(since.dividedBy(1 + delay(place.get()))));
    }

    @Override
    public boolean isEverDue() {
        return policy.isDue(new SnapshotPolicy.Since(Integer.MAX_VALUE, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, 0));
    }

    /** The part of an interval by which the first snapshot is delayed: in [0, 1), different for each member. */
    private static double delay(Place place) {
        return place.rank() * GOLDEN_RATIO % 1;
    }

    @Override
    public void followed() {
        isFirst = false;
    }

    @Override
    public void restored() {
        isFirst = true;
    }
}
