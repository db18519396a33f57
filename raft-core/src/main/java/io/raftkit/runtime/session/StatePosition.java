package io.raftkit.runtime.session;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.DurableStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The position that the node stores in each commit of a {@link DurableStateMachine}: the last entry that the state
 * contains, and the sessions of clients if the cluster uses them. Both must be captured at the same moment as the
 * state. The {@link StateOwner} follows at the end, where earlier releases neither write nor read it.
 * {@code MapDbState} reads the configuration, to learn the feature level.
 */
public final class StatePosition {
    private static final int VERSION = 1;

    private final SnapshotMetadata metadata;
    private final SessionTable sessions;
    private final @Nullable StateOwner owner;

    /**
     * The encoded byte counts of the applied log, from {@code TrailingLog}. They are stored after {@link #owner}, where
     * earlier releases stop reading.
     */
    private final Bytes logSizes;

    StatePosition(SnapshotMetadata metadata, SessionTable sessions, @Nullable StateOwner owner, Bytes logSizes) {
        this.metadata = metadata;
        this.sessions = sessions;
        this.owner = owner;
        this.logSizes = logSizes;
    }

    /**
     * The position of the state on disk; null if the state machine has none.
     *
     * @throws StorageException if the state machine returns bytes that are not an encoded position
     */
    public static @Nullable StatePosition of(ApplicationState application) {
        return of(application.storedPosition());
    }

    /** Like {@link #of(ApplicationState)}, for the bytes that the state has stored. */
    public static @Nullable StatePosition of(Bytes stored) {
        if (stored.isEmpty()) {
            return null;
        }
        try {
            return decode(stored);
        } catch (IOException | RuntimeException e) {
            throw new StorageException("the position stored by the state machine is damaged: " + e.getMessage(), e);
        }
    }

    SnapshotMetadata metadata() {
        return metadata;
    }

    Bytes logSizes() {
        return logSizes;
    }

    SessionTable sessions() {
        return sessions;
    }

    /** The node that has committed the state; null if none was stored, as by earlier releases of RaftKit. */
    public @Nullable StateOwner owner() {
        return owner;
    }

    /** The position as a snapshot without content. */
    public Snapshot asSnapshot() {
        return new Snapshot(metadata, 0, 0);
    }

    Bytes encode() {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(encoded)) {
            target.writeByte(VERSION);
            target.writeLong(metadata.lastIncluded().term());
            target.writeLong(metadata.lastIncluded().index());
            target.writeLong(metadata.timestamp());
            target.writeLong(metadata.configurationIndex());
            Bytes configuration = metadata.configuration().encode();
            target.writeInt(configuration.length());
            configuration.writeTo(target);
            if (hasSessions(metadata)) {
                sessions.encode(metadata.configuration().levels()).writeTo(target);
            }
            if (owner != null) {
                owner.writeTo(target);
                target.writeInt(logSizes.length());
                logSizes.writeTo(target);
            }
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return Bytes.wrap(encoded.toByteArray());
    }

    private static StatePosition decode(Bytes encoded) throws IOException {
        DataInputStream source = new DataInputStream(encoded.asInputStream());
        int version = source.readByte();
        if (version != VERSION) {
            throw new IOException("its version is " + version + ", and this release reads only version " + VERSION);
        }
        LogId last = new LogId(source.readLong(), source.readLong());
        long timestamp = source.readLong();
        long configurationIndex = source.readLong();
        Configuration configuration = Configuration.decode(Bytes.wrap(source.readNBytes(source.readInt())));
        SnapshotMetadata metadata = new SnapshotMetadata(last, configurationIndex, configuration, timestamp);
        SessionTable sessions =
                hasSessions(metadata) ? SessionTable.decode(source, configuration.levels()) : new SessionTable();
        StateOwner owner = source.available() > 0 ? StateOwner.readFrom(source) : null;
        Bytes logSizes = source.available() > 0 ? Bytes.wrap(source.readNBytes(source.readInt())) : Bytes.EMPTY;
        return new StatePosition(metadata, sessions, owner, logSizes);
    }

    private static boolean hasSessions(SnapshotMetadata metadata) {
        return metadata.configuration().levels().features() >= Levels.SESSIONS;
    }
}
