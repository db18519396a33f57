package io.raftkit.runtime.limits;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the commands that all groups of a host have on the way to a commit, over the same links and disk. Thread-safe. */
public final class SharedPipeline {
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger busyGroups = new AtomicInteger();
    private final AtomicLong settledBytes = new AtomicLong();
    private volatile long settledAt;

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

    /** The time since commands last left the pipeline. */
    public long quietNanos(long now) {
        return settledBytes() == 0 ? Long.MAX_VALUE : Math.max(0, now - settledAt);
    }
}
