package io.raftkit.testkit.upgrade.run;

import io.raftkit.model.Bytes;
import java.util.function.UnaryOperator;

/**
 * The circumstances of a scenario.
 *
 * @param commands the number of commands that clients send in one step of the scenario
 * @param hasSnapshots whether nodes take snapshots between steps, compact their logs, and save their state at a clean
 *     stop
 * @param hasFaults whether nodes also crash and are cut off
 * @param sendsEarly whether clients send the new version's commands before it is active
 * @param compared the part of a result, event or answer that must be equal
 */
public record Conditions(
        long seed,
        int commands,
        boolean hasSnapshots,
        boolean hasFaults,
        boolean sendsEarly,
        UnaryOperator<Bytes> compared) {
    @Override
    public String toString() {
        return (hasSnapshots ? "with" : "without") + " snapshots, " + (hasFaults ? "with faults, " : "") + "seed "
                + seed;
    }
}
