package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import io.raftkit.typed.DurableTypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A {@link RocksDbStateMachine} whose commands, queries and results are Java objects. Give the node
 * {@code protocol.stateMachine(this)}, and close this object after the node.
 *
 * @param <C> the type of commands, usually a sealed interface of records
 * @param <Q> the type of queries
 * @param <R> the result type of commands and queries
 */
public abstract class RocksDbTypedStateMachine<C, Q, R>
        implements DurableTypedStateMachine<C, Q, R>,
                DurableStateMachine.AnyThread,
                StateRows,
                AutoCloseable,
                Verifiable {
    private final RocksDbState state;

    /** Takes ownership of {@code state}: closing this state machine closes it. */
    protected RocksDbTypedStateMachine(RocksDbState state) {
        this.state = state;
    }

    /** The column families. */
    protected final RocksDbState state() {
        return state;
    }

    @Override
    public Verifier verifier() {
        return state.verifier();
    }

    @Override
    public boolean listRows(BiConsumer<Bytes, Bytes> rows) {
        state.listRows(rows);
        return true;
    }

    @Override
    public Optional<Frozen> freezeRows() {
        return Optional.of(state.freezeRows());
    }

    @Override
    public Bytes position() {
        return state.position();
    }

    @Override
    public Commit commit(Bytes position) {
        return state.commit(position);
    }

    @Override
    public boolean isCommitDue() {
        return state.isCommitDue();
    }

    @Override
    public boolean isBacklogFull() {
        return state.isBacklogFull();
    }

    @Override
    public Duration commitInterval() {
        return state.commitInterval();
    }

    @Override
    public long sizeBytes() {
        return state.sizeBytes();
    }

    @Override
    public Capture capture() {
        return state.capture();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        state.restore(source);
    }

    @Override
    public void close() {
        state.close();
    }
}
