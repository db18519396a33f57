package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateRows;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a durable state machine under test. Each commit also stores the last applied index, the number of applied
 * commands and their hash, in front of the bytes that the node passes to {@link #commit}.
 */
public final class ObservedDurableStateMachine extends ObservedStateMachine
        implements DurableStateMachine, DurableStateMachine.AnyThread, AutoCloseable {
    private static final int HEADER_BYTES = 3 * Long.BYTES;

    private final DurableStateMachine machine;
    private final Bytes nodePosition;

    /** The commit of the state to disk that has begun and not finished; null if there is none. */
    private @Nullable Commit pending;

    /** Wraps the state machine of one node, and restores the counters that its last commit to disk has stored. */
    public ObservedDurableStateMachine(
            DurableStateMachine machine, NodeView view, Observer observer, UnaryOperator<Bytes> commonPart) {
        super(machine, view, observer, commonPart);
        this.machine = machine;
        Bytes stored = machine.position();
        if (stored.isEmpty()) {
            nodePosition = stored;
        } else {
            nodePosition = stored.slice(HEADER_BYTES);
            ByteBuffer header = stored.asByteBuffer();
            this.lastIndex = header.getLong();
            position = header.getLong();
            this.digest = header.getLong();
            observer.restored(view, lastIndex, digest);
        }
    }

    @Override
    public Bytes position() {
        return nodePosition;
    }

    @Override
    public Commit commit(Bytes next) {
        observer.stateCommitted(view, lastIndex);
        ByteBuffer stored = ByteBuffer.allocate(HEADER_BYTES + next.length())
                .putLong(lastIndex)
                .putLong(position)
                .putLong(digest);
        next.writeTo(stored);
        Commit commit = machine.commit(Bytes.wrap(stored.array()));
        pending = commit;
        return () -> {
            pending = null;
            commit.finish();
            observer.stateSaved(view);
        };
    }

    /** Tries to finish a pending commit to disk during a simulated power failure. An exception is only traced. */
    public void finishQuietly() {
        Commit interrupted = pending;
        pending = null;
        if (interrupted != null) {
            try {
                interrupted.finish();
            } catch (IOException | RuntimeException e) {
                observer.noted(view.id() + " could not finish a commit when the power failed");
            }
        }
    }

    /** This wrapper has no rows of its own. The node asks an exposed state machine directly. */
    @Override
    public Optional<Frozen> freezeRows() {
        if (wrappedStateMachines().isEmpty()) {
            return machine instanceof StateRows rows ? rows.freezeRows() : Optional.empty();
        }
        return Optional.of(new Frozen() {
            @Override
            public boolean list(BiConsumer<Bytes, Bytes> rows) {
                return false;
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public boolean isCommitDue() {
        return machine.isCommitDue();
    }

    @Override
    public boolean isBacklogFull() {
        return machine.isBacklogFull();
    }

    @Override
    public Duration commitInterval() {
        return machine.commitInterval();
    }

    @Override
    public long sizeBytes() {
        return machine.sizeBytes();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        super.restore(source);
    }

    /** Closes the state machine under test, if it can be closed. */
    @Override
    public void close() {
        if (machine instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("the state cannot be closed", e);
            }
        }
    }
}
