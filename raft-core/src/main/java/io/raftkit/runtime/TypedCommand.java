package io.raftkit.runtime;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.CommandProbe;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.List;

/**
 * Internal: a command as a typed state machine receives it, for the testkit.
 *
 * @param receiver the application's {@code TypedStateMachine}
 * @param value the decoded command
 */
public record TypedCommand(Object receiver, Object value) {
    /**
     * Decodes a command for each typed state machine in {@code machine} that it reaches, without applying it.
     *
     * @throws IllegalArgumentException if the command cannot be decoded
     */
    public static List<TypedCommand> in(StateMachine machine, ApplyContext context, Bytes command) {
        return CommandProbe.arrivals(machine, command).stream()
                .map(each -> new TypedCommand(
                        ((StateMachine) each.layer()).wrappedStateMachines().getFirst(),
                        each.layer().decode(context, each.command())))
                .toList();
    }
}
