package io.raftkit.machines;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.SnapshotScope;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachine.Checked;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The last state of a state machine that this server lacks, and the entries that it has missed since then. */
public final class AbsentMachine {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int NO_COMMAND = -1;

    /**
     * A missed entry: a command without its {@link MachinePrefix} or, if {@code command} is null, the end of the
     * context's session.
     */
    public record Missed(ApplyContext context, @Nullable Bytes command) {
        private static final int OVERHEAD_BYTES = 128;

        /** Copies an entry for later replay. The copy discards events, and shares no buffer with the log. */
        static Missed copyOf(ApplyContext context, @Nullable Bytes command) {
            return new Missed(
                    context.withPublisher(event -> {}), command == null ? null : Bytes.copyOf(command.toByteArray()));
        }

        long heapBytes() {
            return OVERHEAD_BYTES + (command == null ? 0L : command.length());
        }

        void writeTo(DataOutputStream target) throws IOException {
            target.writeLong(context.index());
            target.writeLong(context.term());
            target.writeLong(context.timestamp());
            target.writeLong(context.session());
            target.writeInt(context.applicationVersion());
            target.writeInt(context.features());
            target.writeBoolean(context.checked() != Checked.NO);
            target.writeInt(command == null ? NO_COMMAND : command.length());
            if (command != null) {
                command.writeTo(target);
            }
        }

        /**
         * Reads an entry. Never marks it {@link Checked#BY_EARLIER_VERSION}: a version that lacks a field of the
         * command must not apply it.
         */
        static Missed read(DataInputStream source) throws IOException {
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
    }

    /**
     * The application version in effect when the state was captured or, without a state, at the first missed command.
     */
    private final int version;

    private final List<Missed> missed = new ArrayList<>();
    private long missedBytes;
    private long firstLost;

    /** The serialized state. Null if no snapshot contained it; the missed entries then apply to the initial state. */
    private @Nullable List<Bytes> state;

    AbsentMachine(int version) {
        this.version = version;
    }

    /**
     * Replays the missed entries outside the {@link SnapshotScope}, so that they are applied as on the other members.
     */
    public void replay(Consumer<Missed> applier) {
        SnapshotScope.outside(() -> {
            missed.forEach(applier);
            return this;
        });
    }

    private List<Missed> missed() {
        return List.copyOf(missed);
    }

    long missedBytes() {
        return missedBytes;
    }

    /** The index from which the missed entries are not kept; 0 if all are. */
    public long firstLost() {
        return firstLost;
    }

    /** Keeps an entry if it fits. Once an entry is dropped, all later entries are dropped too. */
    void add(Missed entry, long freeBytes) {
        if (firstLost != 0) {
            return;
        }
        if (entry.heapBytes() <= freeBytes) {
            missed.add(entry);
            missedBytes += entry.heapBytes();
        } else {
            firstLost = entry.context().index();
        }
    }

    void keepState(InputStream source) throws IOException {
        List<Bytes> chunks = new ArrayList<>();
        for (byte[] next = source.readNBytes(CHUNK_BYTES); next.length > 0; next = source.readNBytes(CHUNK_BYTES)) {
            chunks.add(Bytes.wrap(next));
        }
        state = chunks;
    }

    /**
     * Restores the state under the application version that wrote it, which may be earlier than that of the snapshot.
     */
    void restore(StateMachine machine, InputStream source) throws IOException {
        SnapshotScope scope = SnapshotScope.current();
        if (scope == null) {
            machine.restore(source);
        } else {
            new SnapshotScope(version, scope.ownVersion(), scope.recorded()).restore(machine, source);
        }
    }

    Optional<Capture> captureState() {
        return Optional.ofNullable(state).map(chunks -> target -> {
            for (Bytes chunk : chunks) {
                chunk.writeTo(target);
            }
        });
    }

    Capture captureMissed() {
        List<Missed> entries = missed();
        long lost = firstLost;
        return stream -> {
            DataOutputStream target = new DataOutputStream(stream);
            target.writeInt(version);
            target.writeLong(lost);
            target.writeInt(entries.size());
            for (Missed entry : entries) {
                entry.writeTo(target);
            }
        };
    }

    /** Reads the result of {@link #captureMissed}. */
    static AbsentMachine read(DataInputStream source) throws IOException {
        AbsentMachine part = new AbsentMachine(source.readInt());
        long lost = source.readLong();
        for (int left = source.readInt(); left > 0; left--) {
            part.add(Missed.read(source), Long.MAX_VALUE);
        }
        part.firstLost = lost;
        return part;
    }
}
