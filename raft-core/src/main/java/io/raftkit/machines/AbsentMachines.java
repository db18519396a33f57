package io.raftkit.machines;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Checked;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part {@link #MISSED} of a snapshot. Up to release 0.10.0, a server could run without some of the state machines,
 * and stored their last states with the entries that they had missed since.
 *
 * @param isShared whether the snapshot would have had several parts even without the absent state machines
 */
public record AbsentMachines(boolean isShared, Map<MachinePrefix, Absence> byName) {
    public static final MachinePrefix MISSED = MachinePrefix.of("io.raftkit.missed");

    /** For a snapshot without that part. */
    public static final AbsentMachines NONE = new AbsentMachines(true, Map.of());

    private static final int NO_COMMAND = -1;

    /** A command without its {@link MachinePrefix} or, if that is null, the end of the context's session. */
    public record Missed(ApplyContext context, @Nullable Bytes command) {}

    /**
     * The entries that one state machine has missed.
     *
     * @param version the application version that has written its last state
     * @param firstLost the index from which the entries were not kept; 0 if all were
     */
    public record Absence(int version, long firstLost, List<Missed> entries) {
        /** Replays the entries outside the {@link SnapshotScope}, so that they are applied as on the other members. */
        public void replay(Consumer<Missed> applier) {
            SnapshotScope.outside(() -> {
                entries.forEach(applier);
                return this;
            });
        }
    }

    public static AbsentMachines read(DataInputStream source) throws IOException {
        boolean isShared = source.readBoolean();
        Map<MachinePrefix, Absence> byName = new LinkedHashMap<>();
        for (int machines = source.readInt(); machines > 0; machines--) {
            MachinePrefix name = MachinePrefix.of(source.readUTF());
            Absence absence = new Absence(source.readInt(), source.readLong(), new ArrayList<>());
            for (int left = source.readInt(); left > 0; left--) {
                absence.entries().add(readEntry(source));
            }
            byName.put(name, absence);
        }
        return new AbsentMachines(isShared, byName);
    }

    /** Never {@link Checked#BY_EARLIER_VERSION}: a version that lacks a field of the command must not apply it. */
    private static Missed readEntry(DataInputStream source) throws IOException {
        ApplyContext context = new ApplyContext(
                source.readLong(),
                source.readLong(),
                source.readLong(),
                source.readLong(),
                source.readInt(),
                event -> {},
                source.readInt(),
                source.readBoolean() ? Checked.YES : Checked.NO);
        int length = source.readInt();
        if (length == NO_COMMAND) {
            return new Missed(context, null);
        }
        byte[] command = source.readNBytes(Math.max(0, length));
        if (command.length != length) {
            throw new EOFException("the snapshot is damaged: a command of " + length + " bytes cannot be read");
        }
        return new Missed(context, Bytes.wrap(command));
    }

    /** Restores a state under the application version that wrote it, which may precede that of the snapshot. */
    public void restore(NamedMachine part, InputStream state) throws IOException {
        SnapshotScope scope = SnapshotScope.current();
        Absence absence = byName.get(part.address());
        if (scope == null || absence == null) {
            part.toChange().restore(state);
        } else {
            new SnapshotScope(absence.version(), scope.ownVersion(), scope.recorded()).restore(part.toChange(), state);
        }
    }
}
