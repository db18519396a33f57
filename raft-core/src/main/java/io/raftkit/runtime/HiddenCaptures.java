package io.raftkit.runtime;

import io.raftkit.machines.MachineStack;
import io.raftkit.spi.StateMachine;
import java.util.List;

/** Forwards to {@link MachineStack#warnings}. */
final class HiddenCaptures {
    private HiddenCaptures() {}

    static List<String> warningsFor(StateMachine machine) {
        return MachineStack.of(machine).warnings();
    }
}
