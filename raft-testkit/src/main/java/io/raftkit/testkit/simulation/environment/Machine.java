package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.NodeId;

/** A machine that runs a standalone node or a host, as the injector of hardware faults sees it. */
public interface Machine {
    NodeId id();

    /** The injected faults of its disk and clocks. */
    MachineFaults faults();

    /** Whether its process is running. */
    boolean isUp();

    /** Whether its process has ever started. */
    boolean hasEverStarted();

    /** Whether one of its nodes considers itself a leader. */
    boolean isLeading();

    /** Starts its process if that is down. */
    void start();

    /** Suspends it until {@code time}: like a pause, but its monotonic clock stands still as well. */
    void suspend(long time);

    /** Pauses the next thread that reads the two clocks between its readings, if the process runs. */
    void pauseBetweenClocks(long nanos);
}
