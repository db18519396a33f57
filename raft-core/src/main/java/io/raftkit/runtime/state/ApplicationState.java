package io.raftkit.runtime.state;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The application's state machine, and whether its state is on the heap or on disk. Only {@link #of} looks at the type
 * of a state machine; the builder, the runtime and recovery ask this class.
 *
 * <p>A wrapper, such as {@code StateMachines} or that of a {@code Protocol}, counts as a state machine of its own: its
 * type decides where the state is, and its identity whether a node has used it.
 */
public final class ApplicationState {
    private final StateMachine machine;

    /** Commits the state; null if that is on the heap. */
    private final @Nullable DurableStateMachine durable;

    private ApplicationState(StateMachine machine, @Nullable DurableStateMachine durable) {
        this.machine = machine;
        this.durable = durable;
    }

    /** Decides where the state of a state machine is. Calls none of its methods. */
    public static ApplicationState of(StateMachine machine) {
        return new ApplicationState(machine, machine instanceof DurableStateMachine durable ? durable : null);
    }

    /** Applies commands, answers queries, and captures and restores snapshots. */
    public StateMachine machine() {
        return machine;
    }

    /** Whether the state outlasts a restart, so that commits of it, not snapshots, let the node compact its log. */
    public boolean isOnDisk() {
        return durable != null;
    }

    /** Commits the state; empty if that is on the heap. */
    public Optional<DurableStateMachine> durable() {
        return Optional.ofNullable(durable);
    }

    /** The position stored by the last commit; empty if the state is new or on the heap. */
    public Bytes storedPosition() {
        return durable == null ? Bytes.EMPTY : durable.position();
    }

    /**
     * Reserves the state machine for a node that starts, until {@link #release}.
     *
     * @param node the name of the node, for the error
     * @param hasSnapshot whether the node has a snapshot, which replaces a state on the heap
     * @throws IllegalStateException if another node uses the state machine, or it would keep that node's state
     */
    public void claim(String node, boolean hasSnapshot) {
        boolean keepsItsState = !hasSnapshot || isOnDisk();
        if (keepsItsState && UsedStateMachines.contains(machine)) {
            throw new IllegalStateException(node + ": the state machine object holds the state of another node,"
                    + " to which this one would add its own: create a new object for each node");
        }
        if (!UsedStateMachines.claim(machine)) {
            throw new IllegalStateException(node + ": another node that runs in this process has the same state"
                    + " machine object: create a new object for each node");
        }
    }

    /** Notes that the state machine holds the state of a node from now on. */
    public void markUsed() {
        UsedStateMachines.add(machine);
    }

    /** Ends a {@link #claim} that succeeded. */
    public void release() {
        UsedStateMachines.release(machine);
    }
}
