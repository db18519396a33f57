package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.NodeId;

/** A machine that runs a standalone node or a host, as the injector of hardware faults sees it. */
public interface Machine {
    NodeId id();

    /** The injected faults of this machine's disk and clocks. */
    MachineFaults faults();

    /** Whether this machine's process is running. */
    boolean isUp();

    /** Whether this machine's process has ever started. */
    boolean hasEverStarted();

    /** Whether a node on this machine considers itself a leader. */
    boolean isLeading();

    /** Starts this machine's process if it is down. */
    void start();

    /** Suspends this machine until {@code time}: like a pause, but its monotonic clock stands still as well. */
    void suspend(long time);

    /**
     * If the process runs, pauses its next read of the wall clock by {@code nanos}, so that this reading and the
     * preceding one of the monotonic clock are apart.
     */
    void pauseBetweenClocks(long nanos);
}
