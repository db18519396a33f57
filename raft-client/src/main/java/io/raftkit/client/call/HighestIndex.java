package io.raftkit.client.call;

import io.raftkit.model.ClusterId;

/**
 * The highest index in any answer of a group, and the cluster in which it is valid. Each value has a single writer
 * thread.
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

    /** The client has chosen this cluster for the group. */
    void belongTo(ClusterId chosen) {
        cluster = chosen;
    }

    /** {@code NONE} until the first choice. */
    ClusterId cluster() {
        return cluster;
    }

    /** The cluster has ended. From any thread. */
    void end() {
        hasEnded = true;
    }

    /** Whether this object can be forgotten, because its cluster has ended or no index was seen. */
    boolean isVoid() {
        return hasEnded || index == 0;
    }
}
