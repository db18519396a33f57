package io.raftkit.machines;

import io.raftkit.model.Risk;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import java.util.AbstractList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The state machines that {@code StateMachines} wraps. A node finds this list through {@link MachineStack}. */
public final class NamedMachines extends AbstractList<StateMachine> implements RiskSource {
    private final StateMachine owner;
    private final List<NamedMachine> parts;
    private final Runnable share;
    private final UnknownNames unknown;
    private final boolean isRestoredByName;

    public NamedMachines(
            StateMachine owner,
            Collection<NamedMachine> parts,
            Runnable share,
            UnknownNames unknown,
            boolean isRestoredByName) {
        this.owner = owner;
        this.parts = List.copyOf(parts);
        this.share = share;
        this.unknown = unknown;
        this.isRestoredByName = isRestoredByName;
    }

    /**
     * Makes later captures contain all state machines, not only the first. Returns the lowest application version in
     * which all of them are active.
     */
    public int captureAll() {
        share.run();
        return parts.stream().mapToInt(NamedMachine::since).max().orElse(0);
    }

    /**
     * Whether {@code machine} is the {@code StateMachines} that owns this list, rather than a wrapper that returns the
     * same list.
     */
    boolean belongTo(StateMachine machine) {
        return owner.equals(machine);
    }

    List<NamedMachine> parts() {
        return parts;
    }

    @Override
    public StateMachine get(int index) {
        return parts.get(index).machine();
    }

    @Override
    public int size() {
        return parts.size();
    }

    /** The state machines by name, in the order in which they were added. */
    public Map<String, StateMachine> byName() {
        Map<String, StateMachine> named = new LinkedHashMap<>();
        parts.forEach(part -> named.put(part.address().name(), part.machine()));
        return named;
    }

    /** The names of the state machines that an application version has, beginning with the first. */
    public List<String> namesActiveIn(int applicationVersion) {
        return parts.stream()
                .filter(part -> part.since() <= applicationVersion)
                .map(part -> part.address().name())
                .toList();
    }

    /** Whether the application has declared that the state machine with this name is gone. */
    public boolean isRemoved(String name) {
        return unknown.isRemoved(MachinePrefix.of(name));
    }

    /** Whether the application accepts another first state machine. */
    public boolean isRestoredByName() {
        return isRestoredByName;
    }

    /**
     * Records that nodes check the state machine's name in each command, and refuse an unknown name before the command
     * reaches the log.
     */
    void namesAreChecked() {
        unknown.areChecked();
    }

    boolean hasInForce(MachinePrefix address, int applicationVersion) {
        for (NamedMachine part : parts) {
            if (part.address().equals(address)) {
                return applicationVersion >= part.since();
            }
        }
        return false;
    }

    /** See {@link NamedMachine#resetUnlessInForce}. */
    public void resetUnlessInForce(int applicationVersion) {
        parts.forEach(part -> part.resetUnlessInForce(applicationVersion));
    }

    @Override
    public List<Risk> risks() {
        return parts.stream().flatMap(part -> part.risks().stream()).toList();
    }
}
