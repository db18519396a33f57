package io.raftkit.machines;

import io.raftkit.error.StateMachineException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Checked;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides on the data of a state machine that {@code StateMachines} lacks: only that of a removed one is dropped. */
public final class UnknownNames {
    private final Set<MachinePrefix> removed;

    /** Whether the node refuses commands with unknown names. It cannot see the names of nested state machines. */
    private volatile boolean areChecked;

    /** The name in a skipped command since the last restore, which may belong to an omitted state machine. */
    private @Nullable MachinePrefix skipped;

    public UnknownNames(Set<MachinePrefix> removed) {
        this.removed = removed;
    }

    /** Says that the server lacks a state machine, and what to do. */
    public static String lack(String name) {
        return "the cluster's data has the state machine " + Endpoint.printable(name) + ", which this server lacks: add"
                + " it under that name, or declare StateMachines.removed(name) in a higher applicationVersion (in the"
                + " Spring Boot starter: raftkit.coordination.replicate-bean=false)";
    }

    boolean isRemoved(MachinePrefix address) {
        return removed.contains(address);
    }

    void areChecked() {
        areChecked = true;
    }

    /** Refuses a new command for an unknown state machine, unless the node does that. */
    public void check(MachinePrefix address) {
        if (!areChecked) {
            throw new IllegalArgumentException(address.missing());
        }
    }

    /**
     * Answers a logged command. If the member that accepted it has verified the name, other members apply it, so this
     * one may skip it only for a removed state machine. Otherwise the name may be a client's mistake.
     */
    public Bytes skip(ApplyContext context, MachinePrefix address) {
        if (context.features() >= Levels.SHAPES && (areChecked || context.checked() != Checked.NO)) {
            requireRemoved(address);
            return MachinePrefix.LOST;
        }
        if (!isRemoved(address) && address.isValid()) {
            skipped = MachinePrefix.of(address.name());
        }
        return MachinePrefix.refused(address.missing());
    }

    public void requireRemoved(MachinePrefix address) {
        if (!isRemoved(address)) {
            throw new StateMachineException(lack(address.name()));
        }
    }

    /** Fails a capture, which would replace the skipped commands. */
    public void requireNoneSkipped() {
        if (skipped != null) {
            requireRemoved(skipped);
        }
    }

    public void restored() {
        skipped = null;
    }
}
