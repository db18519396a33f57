package io.raftkit.spi;

import io.raftkit.model.Bytes;
import java.time.Duration;

/** A {@link ForwardingStateMachine} for a state on disk. It also delegates the methods that commit the state. */
public abstract class ForwardingDurableStateMachine extends ForwardingStateMachine implements DurableStateMachine {
    private final DurableStateMachine durable;

    /** Wraps a state machine. To wrap a typed one, pass the result of {@code Protocol.durableStateMachine}. */
    protected ForwardingDurableStateMachine(DurableStateMachine delegate) {
        super(delegate);
        this.durable = delegate;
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
}
