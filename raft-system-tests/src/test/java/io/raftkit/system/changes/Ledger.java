package io.raftkit.system.changes;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;

/** A generated application. Each result and answer is the sum of the field {@code worth} of all commands so far. */
public interface Ledger {
    StateMachine stateMachine();

    /**
     * A command for a positive number. No state machine reads its {@code worth}.
     *
     * @param isEarly whether it may use a type or constant that the application later retires
     */
    Bytes command(int n, boolean isEarly);
}
