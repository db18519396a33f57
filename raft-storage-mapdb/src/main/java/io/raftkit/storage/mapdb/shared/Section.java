package io.raftkit.storage.mapdb.shared;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.format.Batch;
import org.jspecify.annotations.Nullable;

/**
 * The part of a batch that belongs to one replica.
 *
 * @param replica the replica's number, which is not reused while the log has a section with it
 * @param change see {@link Kind}
 * @param state the replica's metadata; null if this section does not rewrite it
 */
record Section(
        int replica, Kind kind, Batch change, @Nullable State state) {
    /** The effect of a section. The order is part of the format. */
    enum Kind {
        /** Changes the replica as a {@link Batch} changes a standalone node's log. */
        WRITE,
        /** Holds entries that the replica has already, and changes only where they are stored. */
        COPY,
        /** Removes the replica. */
        REMOVAL
    }

    /**
     * A replica's metadata. Term, vote and last index are not included, because every {@link Kind#WRITE} has them.
     *
     * @param base the entry just before the first one in the replica's log
     */
    record State(GroupId group, Incarnation incarnation, LogId base) {}
}
