package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A state machine that keeps its state in a {@link RocksDbState}. Subclasses apply commands and answer queries.
 * Close it after the node.
 */
public abstract class RocksDbStateMachine
        implements DurableStateMachine, DurableStateMachine.AnyThread, StateRows, AutoCloseable, Verifiable {
    private final RocksDbState state;

    /** Takes ownership of {@code state}: closing this state machine closes it. */
    protected RocksDbStateMachine(RocksDbState state) {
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
