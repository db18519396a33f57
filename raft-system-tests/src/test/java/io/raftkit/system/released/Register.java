package io.raftkit.system.released;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;

/** Holds the last command, and answers each command with the one before. */
final class Register implements StateMachine {
    private Bytes value = Bytes.EMPTY;

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        Bytes before = value;
        value = command;
        return before;
    }

    @Override
    public Bytes query(Bytes any) {
        return value;
    }

    @Override
    public Capture capture() {
        return value::writeTo;
    }

    @Override
    public void restore(InputStream source) throws IOException {
        value = Bytes.wrap(source.readAllBytes());
    }
}
