package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.runtime.TypedCommand;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tries the empty protobuf message, which is a valid command of every type, but which no test generates. */
final class EmptyMessages {
    private static final Guarantee REFUSED_OR_APPLIED =
            new Guarantee("an empty protobuf command is refused before the log, or applied without an exception");

    private EmptyMessages() {}

    /** Sends the empty message to each typed state machine in {@code machine} that gets protobuf from the log. */
    static void check(CommandLog log, StateMachine machine) {
        Set<Object> tried = Collections.newSetFromMap(new IdentityHashMap<>());
        for (CommandLog.Entry entry : log.entries()) {
            ApplyContext context = entry.as(StateMachine.Checked.YES).context();
            for (Object receiver : receivers(machine, context, entry.command())) {
                if (tried.add(receiver)) {
                    // The shortest start of a command that still arrives: empty, or the name of a state machine.
                    IntStream.rangeClosed(0, entry.command().length())
                            .mapToObj(length -> entry.command().slice(0, length))
                            .filter(start -> receivers(machine, context, start).contains(receiver))
                            .findFirst()
                            .ifPresent(empty -> propose(machine, context, empty));
                }
            }
        }
    }

    private static void propose(StateMachine machine, ApplyContext context, Bytes empty) {
        if (new StateMachineUnderTest(machine).check(empty).isRefused()) {
            return;
        }
        try {
            var _ = machine.apply(context, empty);
        } catch (RuntimeException e) {
            throw REFUSED_OR_APPLIED.violated(
                    "Any client could stop every node with it. Refuse it in TypedStateMachine.checkProposal, or return"
                            + " an error as the result. apply throws",
                    e);
        }
    }

    /** The typed state machines that get the command as a protobuf message. */
    private static List<Object> receivers(StateMachine machine, ApplyContext context, Bytes command) {
        try {
            return TypedCommand.in(machine, context, command).stream()
                    .filter(each -> Stream.<Class<?>>iterate(
                                    each.value().getClass(), Objects::nonNull, Class::getSuperclass)
                            .anyMatch(type -> type.getName().startsWith("com.google.protobuf.")))
                    .map(TypedCommand::receiver)
                    .toList();
        } catch (RuntimeException undecodable) {
            return List.of();
        }
    }
}
