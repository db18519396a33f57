package io.raftkit.testkit.simulation.observation;

/**
 * Kinds of faults that occur at one moment. A replay can leave out each such fault. The names in lower case are part of
 * replay commands.
 */
public enum FaultKind {
    /** A node crashes or stops gracefully. */
    CRASH(false),
    /** A disk loses its data. */
    WIPE(false),
    /** A node pauses. */
    PAUSE(true),
    /** A disk hangs: writes do not become durable. */
    HANG(true),
    /** Links between nodes are cut. */
    CUT(true),
    /** A connection closes although both nodes are up. */
    ALARM(false),
    /** A message is delayed. */
    LATE(false),
    /** An administrator requests a membership change or a transfer of leadership. */
    REQUEST(true),
    /** A node that is not a member of the cluster starts. */
    POWER(false),
    /** A disk fails to sync, is full, or is corrupted. */
    DISK(true),
    /** A wall clock jumps, or a thread pauses between its readings of the two clocks. */
    CLOCK(true),
    /** A link is slow, or a connection is half-open. */
    LINE(true);

    private final boolean noted;

    FaultKind(boolean noted) {
        this.noted = noted;
    }

    /** Whether the trace gets a line for each fault of this kind; for the others, the node itself writes one. */
    public boolean isNoted() {
        return noted;
    }
}
