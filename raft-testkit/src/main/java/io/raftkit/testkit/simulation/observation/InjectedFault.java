package io.raftkit.testkit.simulation.observation;

import java.util.function.Supplier;

/**
 * A fault that was injected into a run.
 *
 * @param id kind and number, by which the command line that replays the run can refer to this fault
 * @param at virtual time in nanoseconds
 * @param text describes the fault; evaluated only when a report needs it
 */
public record InjectedFault(FaultId id, long at, Supplier<String> text) {
    /** The description. */
    public String what() {
        return text.get();
    }
}
