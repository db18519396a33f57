package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.time.Duration;

/** A {@link DurableTypedStateMachine} as the state machine of a node. */
// AutoCloseable, because contract tests, the simulator and TestCluster close a state machine to release its files.
@SuppressWarnings("try") // close() rethrows the exceptions of the application's close()
final class DurableProtocolStateMachine<C, Q, R> extends ProtocolStateMachine<C, Q, R>
        implements DurableStateMachine, AutoCloseable {
    private final DurableTypedStateMachine<C, Q, R> durable;

    DurableProtocolStateMachine(
            Protocol<C, Q, R> protocol, DurableTypedStateMachine<C, Q, R> durable, Answering<?, ?> answering) {
        super(protocol, durable, answering);
        this.durable = durable;
    }

    @Override
    public Bytes position() {
        return durable.position();
    }

    @Override
    public Commit commit(Bytes position) {
        return durable.commit(position);
    }

    @Override
    public boolean isCommitDue() {
        return durable.isCommitDue();
    }

    @Override
    public boolean isBacklogFull() {
        return durable.isBacklogFull();
    }

    @Override
    public Duration commitInterval() {
        return durable.commitInterval();
    }

    @Override
    public long sizeBytes() {
        return durable.sizeBytes();
    }

    @Override
    public void close() throws Exception {
        if (durable instanceof AutoCloseable closeable) {
            closeable.close();
        }
    }
}
