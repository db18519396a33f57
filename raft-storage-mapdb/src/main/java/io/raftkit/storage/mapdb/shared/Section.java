package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.format.Batch;
import org.jspecify.annotations.Nullable;

/**
 * The part of a batch that belongs to one replica.
 *
 * @param replica its number, which is not used again while the log has a section with it
 * @param change see {@link Kind}
 * @param state null if an earlier section has it
 */
record Section(
        int replica, Kind kind, Batch change, @Nullable State state) {
    /** The effect of a section. The order is part of the format. */
    enum Kind {
        /** Changes the replica as a {@link Batch} changes a standalone node's log. */
        WRITE,
        /** Holds entries that the replica has already, and changes only their place. */
        COPY,
        /** Removes the replica. */
        REMOVAL
    }

    /**
     * A replica's metadata. Term, vote and last index are not included, because every {@link Kind#WRITE} has them.
     *
     * @param base the entry before the first
     */
    record State(GroupId group, Incarnation incarnation, LogId base) {}
}
