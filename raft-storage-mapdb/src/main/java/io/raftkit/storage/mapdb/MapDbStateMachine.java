package io.raftkit.storage.mapdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateRows;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A state machine that keeps its state in a {@link MapDbState}. Subclasses apply commands and answer queries. A restore
 * invalidates the collections, so override {@link #restore} to call {@code super.restore} and then get them again.
 */
public abstract class MapDbStateMachine
        implements DurableStateMachine, DurableStateMachine.AnyThread, StateRows, AutoCloseable, Verifiable {
    private final MapDbState state;

    /** Closes {@code state} when this is closed. */
    protected MapDbStateMachine(MapDbState state) {
        this.state = state;
    }

    /** The state that holds this state machine's MapDB collections. */
    protected final MapDbState state() {
        return state;
    }

    @Override
    public Verifier verifier() {
        return state.verifier();
    }

    @Override
    public boolean listRows(BiConsumer<Bytes, Bytes> rows) {
        return CollectionRows.list(state.db(), rows);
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
