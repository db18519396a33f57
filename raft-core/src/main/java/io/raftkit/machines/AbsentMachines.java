package io.raftkit.machines;

import io.raftkit.machines.AbsentMachine.Missed;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachine.Checked;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machines that the log or a snapshot has, and this server lacks. The server must not fail because of them,
 * because earlier releases removed a state machine by leaving it out. Instead, the server carries their states and
 * missed entries from snapshot to snapshot, and a server that has the state machine applies those entries when it
 * restores such a snapshot. Used on the apply loop.
 */
public final class AbsentMachines implements RiskSource {
    /**
     * The name of the snapshot part that holds the entries which absent state machines have missed.
     */
    public static final MachinePrefix MISSED = MachinePrefix.of("io.raftkit.missed");

    private static final Log LOG = Log.of(AbsentMachines.class);
    private static final long MAX_MISSED_BYTES = 16 << 20;

    /**
     * Limits the tracked names. If a wrapper hides {@code StateMachines}, names are not validated, and clients can put
     * any name into the log.
     */
    private static final int MAX_NAMES = 256;

    private final Predicate<MachinePrefix> isRemoved;
    private final Map<MachinePrefix, AbsentMachine> parts = new LinkedHashMap<>();
    private volatile List<Risk> risks = List.of();
    private volatile boolean areNamesChecked;

    public AbsentMachines(Predicate<MachinePrefix> isRemoved) {
        this.isRemoved = isRemoved;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    List<String> names() {
        return parts.keySet().stream().map(MachinePrefix::name).toList();
    }

    /** Whether this state machine is tracked as absent, or was declared with {@code StateMachines.removed}. */
    public boolean knows(MachinePrefix address) {
        return parts.containsKey(address) || isRemoved.test(address);
    }

    boolean isRemoved(MachinePrefix address) {
        return isRemoved.test(address);
    }

    void namesAreChecked() {
        areNamesChecked = true;
    }

    /**
     * Whether the command is known to take effect on other members, because the member that accepted it verified that
     * its state machine is active.
     */
    public boolean countsElsewhere(ApplyContext context) {
        return context.features() >= Levels.SHAPES && (areNamesChecked || context.checked() != Checked.NO);
    }

    /** Keeps a command for a state machine that this server lacks. */
    public void missCommand(ApplyContext context, MachinePrefix address, Bytes command) {
        if (!knows(address) && parts.size() < MAX_NAMES && address.isValid() && !address.equals(MISSED)) {
            parts.put(MachinePrefix.of(address.name()), new AbsentMachine(context.applicationVersion()));
            report();
        }
        AbsentMachine part = parts.get(address);
        if (part != null) {
            miss(part, context, address.contentOf(command));
        }
    }

    /** Records a session end for each absent state machine. */
    public void missSessionEnd(ApplyContext context) {
        parts.values().forEach(part -> miss(part, context, null));
    }

    private void miss(AbsentMachine part, ApplyContext context, @Nullable Bytes command) {
        long lost = part.firstLost();
        long used =
                parts.values().stream().mapToLong(AbsentMachine::missedBytes).sum();
        part.add(Missed.copyOf(context, command), MAX_MISSED_BYTES - used);
        if (part.firstLost() != lost) {
            report();
        }
    }

    /**
     * Captures the snapshot parts for the absent state machines: {@link #MISSED}, and then each state under its own
     * name.
     *
     * @param isShared whether the snapshot would use the multi-machine format even without the absent state machines
     */
    public Map<MachinePrefix, Capture> capture(boolean isShared) {
        if (parts.isEmpty()) {
            return Map.of();
        }
        Map<MachinePrefix, Capture> missed = new LinkedHashMap<>();
        parts.forEach((address, part) -> missed.put(address, part.captureMissed()));
        Map<MachinePrefix, Capture> all = new LinkedHashMap<>();
        all.put(MISSED, stream -> {
            DataOutputStream target = new DataOutputStream(stream);
            target.writeBoolean(isShared);
            target.writeInt(missed.size());
            for (Map.Entry<MachinePrefix, Capture> each : missed.entrySet()) {
                target.writeUTF(each.getKey().name());
                each.getValue().writeTo(target);
            }
        });
        parts.forEach((address, part) -> part.captureState().ifPresent(state -> all.put(address, state)));
        return Collections.unmodifiableMap(all);
    }

    /** Forgets all absent state machines. Called before a snapshot is restored. */
    public void clear() {
        parts.clear();
    }

    /** Reads the part {@link #MISSED}, and returns the flag {@code isShared} that {@link #capture} stored in it. */
    public boolean restoreMissed(DataInputStream source) throws IOException {
        boolean isShared = source.readBoolean();
        for (int left = source.readInt(); left > 0; left--) {
            parts.put(MachinePrefix.of(source.readUTF()), AbsentMachine.read(source));
        }
        return isShared;
    }

    /** Restores a state machine of this server, which the writer of the snapshot may have lacked. */
    public void restore(NamedMachine part, InputStream state) throws IOException {
        AbsentMachine carried = parts.get(part.address());
        if (carried == null) {
            part.toChange().restore(state);
        } else {
            carried.restore(part.toChange(), state);
        }
    }

    /** Keeps the state of a state machine that this server lacks, unless it was declared as removed. */
    public void keep(MachinePrefix address, InputStream state) throws IOException {
        if (isRemoved.test(address)) {
            LOG.warn("the snapshot has a state machine {}, which is removed: its state is dropped", address.name());
            return;
        }
        SnapshotScope scope = SnapshotScope.current();
        parts.computeIfAbsent(address, any -> new AbsentMachine(scope == null ? 0 : scope.versionInForce()))
                .keepState(state);
    }

    /**
     * Removes and returns the missed entries for a state machine that this server has. Returns null unless the server
     * that wrote the snapshot lacked that state machine.
     */
    public @Nullable AbsentMachine take(MachinePrefix address) {
        return parts.remove(address);
    }

    /** Called after a snapshot is restored. Drops the removed state machines, and reports the absent ones as risks. */
    public void restored() {
        parts.keySet().removeIf(isRemoved);
        report();
    }

    private void report() {
        List<Risk> present = parts.entrySet().stream()
                .map(each -> risk(each.getKey().name(), each.getValue().firstLost()))
                .toList();
        present.stream().filter(risk -> !risks.contains(risk)).forEach(risk -> LOG.warn("{}", risk.description()));
        risks = present;
    }

    private static Risk risk(String name, long firstLost) {
        String kept = firstLost == 0
                ? ": start the server with it again"
                : " only up to entry " + (firstLost - 1) + ": replace this member by one that has it";
        return new Risk(
                Risk.Kind.SETUP,
                "this server lacks the state machine " + Endpoint.printable(name) + ", and keeps its state" + kept
                        + ", or drop that state with StateMachines.removed(name) (in the Spring Boot starter:"
                        + " raftkit.coordination.replicate-bean=false)");
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
