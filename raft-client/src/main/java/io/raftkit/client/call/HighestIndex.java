package io.raftkit.client.call;

import io.raftkit.model.ClusterId;

/**
 * The highest log index in any answer that a client has received from a group, and the cluster in which it is valid.
 * Each value has a single writer thread.
 */
final class HighestIndex {
    private volatile ClusterId cluster = ClusterId.NONE;
    private volatile long index;
    private volatile boolean hasEnded;

    long get() {
        return index;
    }

    void saw(long seen) {
        if (seen > index) {
            index = seen;
        }
    }

    /** Records the cluster that the client has chosen for the group. */
    void belongTo(ClusterId chosen) {
        cluster = chosen;
    }

    /** The cluster in which the index is valid; {@code NONE} until {@link #belongTo} is called. */
    ClusterId cluster() {
        return cluster;
    }

    /** Records that the client has closed the group, so the index is no longer needed. Thread-safe. */
    void end() {
        hasEnded = true;
    }

    /** Whether this object can be discarded, because the group was closed or no index was seen. */
    boolean isVoid() {
        return hasEnded || index == 0;
    }
}
