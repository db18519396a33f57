package io.raftkit.typed;

import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.ToLongFunction;

/** Adds up the amounts of its commands. */
class Ledger<C> implements TypedStateMachine<C, String, Long> {
    private final ToLongFunction<C> amount;
    long balance;

    Ledger(ToLongFunction<C> amount) {
        this.amount = amount;
    }

    static <C> Protocol<C, String, Long> protocol(Codec<C> commands) {
        return new Protocol<>(commands, Codec.TEXT, JsonCodec.of(Long.class));
    }

    @Override
    public Long apply(ApplyContext context, C command) {
        balance += amount.applyAsLong(command);
        return balance;
    }

    @Override
    public Long query(String query) {
        return balance;
    }

    @Override
    public Capture capture() {
        long captured = balance;
        return target -> new DataOutputStream(target).writeLong(captured);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        balance = new DataInputStream(source).readLong();
    }
}
