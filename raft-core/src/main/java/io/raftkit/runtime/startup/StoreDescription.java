package io.raftkit.runtime.startup;

import io.raftkit.damage.SnapshotHeaders;
import io.raftkit.damage.StateDamage;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.session.StatePosition;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A read-only description of a node's stores: the input of {@link StoreAssessment}. */
public record StoreDescription(Log log, Snapshots snapshots, State state) {

    /** The corruption that was found so far in the state or the snapshots. */
    Optional<String> damage() {
        return Optional.ofNullable(state.damage()).or(snapshots::damage);
    }

    /** Looks up the timestamps of a log's entries. */
    @FunctionalInterface
    public interface Timestamps {

        /** The timestamp of an entry; empty if the entry was compacted. */
        OptionalLong at(long index) throws IOException;
    }

    /** A log and its owner. */
    public record Log(GroupId group, NodeId self, RecoveredLog content, Timestamps timestamps) {

        /**
         * Whether the log's entries can be applied after this position. Two clusters often have an entry with the same
         * index and term, but hardly from the same millisecond.
         */
        public boolean continues(SnapshotMetadata position) throws IOException {
            LogId last = position.lastIncluded();
            return content.contains(last)
                    && (last.equals(content.base())
                            || timestamps.at(last.index()).orElse(position.timestamp()) == position.timestamp());
        }
    }

    /** A node's snapshots. They are described on demand, because most starts need only the latest one. */
    public interface Snapshots {

        /** The snapshot to assess, whose content may be corrupt; null if there is none. */
        @Nullable
        Snapshot latest() throws IOException;

        /** All snapshots, the newest first. */
        List<Snapshot> list() throws IOException;

        /** The incarnation of the log beside which a snapshot was stored, which may be unknown. */
        Incarnation incarnationOf(Snapshot snapshot) throws IOException;

        /** The newest snapshot up to {@code latest} whose content is not found corrupt; null if there is none. */
        @Nullable
        Snapshot newestIntact(Snapshot latest) throws IOException;

        /** The corruption that was found so far. */
        Optional<String> damage();

        /** The intact headers, including those of corrupt files, the newest first. */
        List<SnapshotHeaders.Header> headers() throws IOException;

        /**
         * Whether the group and node in the snapshots' headers must be compared with the log's.
         * {@code SnapshotStore.claim} already does that.
         */
        boolean needsOwnerCheck();

        /** Whether the node must not start from this snapshot because it is less durable than the log. */
        boolean isIgnored(Snapshot latest);

        /** The marker of a diverged replica or of a moved store; empty if there is none. */
        Bytes note() throws IOException;
    }

    /**
     * The application's state.
     *
     * @param isUnread whether it is on disk but was not opened, so that its position is unknown
     * @param position null if the state is new, unread or on the heap
     * @param lastCommit a position that was recorded outside the state, and may be out of date
     */
    public record State(
            boolean isOnDisk,
            boolean isUnread,
            @Nullable StatePosition position,
            @Nullable String damage,
            @Nullable Snapshot lastCommit) {

        /** A state that is rebuilt from a snapshot and the log at each start. */
        public static State onHeap() {
            return new State(false, false, null, null, null);
        }

        /** An intact state on disk that has stored this encoded {@link StatePosition}. */
        public static State at(Bytes position) {
            return new State(true, false, StatePosition.of(position), null, null);
        }

        /** A state on disk that was not opened, for example because a running server has locked it. */
        public static State unread(@Nullable Snapshot lastCommit) {
            return new State(true, true, null, null, lastCommit);
        }

        /** The state of an open state machine. */
        public static State of(ApplicationState application) {
            StatePosition position = StatePosition.of(application);
            Verifier verifier = application.verifier();
            Snapshot lastCommit =
                    verifier instanceof StateDamage files ? files.lastCommit().orElse(null) : null;
            return new State(
                    application.isOnDisk(), false, position, verifier.damage().orElse(null), lastCommit);
        }
    }
}
