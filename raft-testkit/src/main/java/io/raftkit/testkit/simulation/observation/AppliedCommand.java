package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;

/**
 * A command that a node applied.
 *
 * @param context index, term and timestamp of the command
 * @param previousIndex index of the command that this node applied before; 0 for none
 * @param request number of the client request that proposed the command, or {@link #TIMER}
 * @param position number of commands that the node's state contains, including this one
 * @param digest hash of all commands up to this one and of their results
 * @param command the command, beginning with the eight bytes of {@code request}
 */
public record AppliedCommand(
        StateMachine.ApplyContext context,
        long previousIndex,
        long request,
        long position,
        long digest,
        Bytes command) {
    /** The value of {@link #request} for a command that a timer of the state machine proposed, not a client. */
    public static final long TIMER = -1;
}
