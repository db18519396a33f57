package io.raftkit.runtime.limits;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the commands that all groups of a host have on the way to a commit, over the same links and disk. Thread-safe.
 */
public final class SharedPipeline {
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger busyGroups = new AtomicInteger();
    private final AtomicLong settledBytes = new AtomicLong();
    private volatile long settledAt;
    private volatile OptionalLong refusingUntil = OptionalLong.empty();
    private volatile @Nullable Wait longest;

    /** The oldest command that waits for room, as known until {@code validUntil}. */
    private record Wait(long since, long validUntil) {}

    /** Records that the bytes of one group have changed. */
    public void changed(long before, long after) {
        bytes.addAndGet(after - before);
        if ((before == 0) != (after == 0)) {
            busyGroups.addAndGet(before == 0 ? 1 : -1);
        }
    }

    public long bytes() {
        return bytes.get();
    }

    /** How many groups have commands on the way. */
    public int busyGroups() {
        return busyGroups.get();
    }

    /** Records that commands have reached their end, and returns the new {@link #settledBytes}. */
    public long settled(long moreBytes, long now) {
        settledAt = now;
        return settledBytes.addAndGet(moreBytes);
    }

    /** The bytes of all commands that have ever left the pipeline. */
    public long settledBytes() {
        return settledBytes.get();
    }

    /** Records that a group's oldest command has waited this long for room. Racing calls may lose a report. */
    public void waiting(long nanos, long now, long validNanos) {
        if (nanos >= longestWait(now)) {
            longest = new Wait(now - nanos, now + validNanos);
        }
    }

    /** How long the oldest command of all groups has waited for room. */
    public long longestWait(long now) {
        Wait wait = longest;
        return wait == null || now - wait.validUntil() >= 0 ? 0 : now - wait.since();
    }

    /** Records that a group refuses commands for lack of room, at least until this time. */
    public void refusingUntil(long time) {
        if (!isRefusing(time)) {
            refusingUntil = OptionalLong.of(time);
        }
    }

    public boolean isRefusing(long now) {
        OptionalLong until = refusingUntil;
        return until.isPresent() && now - until.getAsLong() < 0;
    }

    /** The time since commands last left the pipeline. */
    public long quietNanos(long now) {
        return settledBytes() == 0 ? Long.MAX_VALUE : Math.max(0, now - settledAt);
    }
}
