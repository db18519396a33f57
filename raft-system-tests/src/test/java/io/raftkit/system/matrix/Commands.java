package io.raftkit.system.matrix;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.rocksdb.RocksDbState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The dimension of formats: the state machines of each, and how clients talk to them. */
enum Commands {
    BYTES {
        @Override
        StateMachine onHeap() {
            return new BytesLedgers.OnHeap();
        }

        @Override
        StateMachine onDisk(MapDbState state) {
            return new BytesLedgers.OnDisk(state);
        }

        @Override
        StateMachine onDisk(RocksDbState state) {
            return new RocksLedgers.OfBytes(state);
        }

        @Override
        Bytes encode(Ledger.Deposit deposit) {
            return BytesLedgers.encode(deposit);
        }

        @Override
        String result(Bytes answer) {
            return answer.toUtf8();
        }

        @Override
        CompletableFuture<Teller> openSession(RaftAccess access) {
            return Session.open(access)
                    .thenApply(session -> new Teller(
                            deposit -> session.propose(encode(deposit)).thenApply(this::result), session::close));
        }
    },
    TYPED,

    /** Like {@link #TYPED}, with a declared state instead of hand-written snapshots. It is always on the heap. */
    DECLARED {
        @Override
        StateMachine onHeap() {
            return TypedLedgers.PROTOCOL.stateMachine(new TypedLedgers.Declared());
        }
    };

    /** Makes deposits until it is closed. */
    record Teller(Function<Ledger.Deposit, CompletableFuture<String>> deposits, Runnable end) implements AutoCloseable {
        @Override
        public void close() {
            end.run();
        }
    }

    StateMachine onHeap() {
        return TypedLedgers.PROTOCOL.stateMachine(new TypedLedgers.OnHeap());
    }

    StateMachine onDisk(MapDbState state) {
        return TypedLedgers.PROTOCOL.stateMachine(new TypedLedgers.OnDisk(state));
    }

    StateMachine onDisk(RocksDbState state) {
        return TypedLedgers.PROTOCOL.stateMachine(new RocksLedgers.OfRecords(state));
    }

    Bytes encode(Ledger.Deposit deposit) {
        return TypedLedgers.PROTOCOL.commands().encode(deposit);
    }

    String result(Bytes answer) {
        return TypedLedgers.PROTOCOL.result(answer);
    }

    CompletableFuture<Teller> openSession(RaftAccess access) {
        return TypedLedgers.PROTOCOL.connect(access).thenApply(client -> new Teller(client::propose, client::close));
    }
}
