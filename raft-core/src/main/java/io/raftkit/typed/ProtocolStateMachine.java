package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** A {@link TypedStateMachine} as the state machine of a node: decodes commands and queries, and encodes results. */
class ProtocolStateMachine<C, Q, R> implements StateMachine {
    private final Protocol<C, Q, R> protocol;
    private final TypedStateMachine<C, Q, R> machine;

    ProtocolStateMachine(Protocol<C, Q, R> protocol, TypedStateMachine<C, Q, R> machine) {
        this.protocol = protocol;
        this.machine = machine;
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        C value;
        try {
            value = protocol.commands().decodeLegacy(command);
        } catch (IllegalArgumentException e) {
            return Answers.refused("the command cannot be read: " + e.getMessage());
        }
        return Answers.done(protocol.results().encode(machine.apply(context, value)));
    }

    @Override
    public Bytes query(Bytes query) {
        R result = machine.query(protocol.queries().decode(query));
        return Answers.done(protocol.results().encode(result));
    }

    @Override
    public List<?> wrappedStateMachines() {
        return List.of(machine);
    }

    @Override
    public Capture capture() {
        return machine.capture();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        machine.restore(source);
    }

    @Override
    public void sessionEnded(ApplyContext context, long session) {
        machine.sessionEnded(context, session);
    }
}
