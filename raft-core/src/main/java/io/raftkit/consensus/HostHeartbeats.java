package io.raftkit.consensus;

import io.raftkit.model.NodeId;

/**
 * The heartbeats that this server's host has received from other hosts. The core polls them like a clock, so a host
 * heartbeat does not have to step every group. {@link Input.HostChanged} reports when they stop or resume.
 */
public interface HostHeartbeats {
    /** For a standalone server, which gets no host heartbeats and therefore never becomes quiet. */
    HostHeartbeats NONE = (peer, now) -> Long.MAX_VALUE;

    /** Nanoseconds from the last heartbeat of the peer's host until {@code now}; {@link Long#MAX_VALUE} without one. */
    long silence(NodeId peer, long now);

    /** As {@link #silence}, but for the last heartbeat that the peer's host has sent while it started its replicas. */
    default long sinceStarting(NodeId peer, long now) {
        return Long.MAX_VALUE;
    }

    /** The round-trip time to the peer's host in nanoseconds, as of its last heartbeat; 0 if unknown. */
    default long roundTrip(NodeId peer) {
        return 0;
    }

    /** Whether the last heartbeat of the peer's host showed that it receives those of this host; true if unknown. */
    default boolean isReached(NodeId peer) {
        return true;
    }

    /** The multiplier for the heartbeat interval; more than 1 while overload delays messages between hosts. */
    default int heartbeatFactor() {
        return 1;
    }

    /**
     * The multiplier for the election timeout: at least the {@link #heartbeatFactor} of this host, and that of each
     * other host.
     */
    default int timeoutFactor() {
        return 1;
    }

    /** Whether the disk of this server's log hangs, as the writes of other groups show. */
    default boolean isDiskHung() {
        return false;
    }
}
