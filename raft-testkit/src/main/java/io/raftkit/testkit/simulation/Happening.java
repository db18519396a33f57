package io.raftkit.testkit.simulation;

import java.time.Duration;

/**
 * A change of leadership, a fault or the end of a fault in a running simulation.
 *
 * @param at virtual time since the start of the run
 * @param kind what changed
 * @param what description of the event
 */
public record Happening(Duration at, Kind kind, String what) {
    /** Kind of event. */
    public enum Kind {
        /** A node became leader, or stopped being the leader. */
        LEADERSHIP,
        /** The simulation injected a fault. */
        FAULT,
        /** A fault ended. */
        RECOVERY
    }
}
