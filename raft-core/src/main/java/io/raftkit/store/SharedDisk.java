package io.raftkit.store;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.Verifiable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The recovered storage for the logs of many groups, each called a replica. Its methods may block. {@link SharedStore}
 * adds a write queue for each replica, fair scheduling among the replicas, and reports to the disk listeners.
 *
 * <p>Each replica is a {@link BlockingLog} that allows concurrent reads. Its changes wait for the next {@link #sync},
 * which makes those of all replicas durable. A replica is compacted only while there are no unsynced changes. All other
 * calls come one at a time, and not while there are unsynced changes. Exceptions mean what they mean for a
 * {@link BlockingLog}.
 */
public interface SharedDisk extends LogSpace, IdleMark, Verifiable {
    /** Receives what {@link #preallocate} finds. */
    interface Events {
        /** A part of the log was deleted: writes that found no space may find it now. */
        void spaceFreed();

        /**
         * The group's replica retains old entries that are costly or impossible to copy when space is reclaimed. Its
         * node should compact the log.
         */
        void shouldCompact(GroupId group);
    }

    /** Sets the receiver of events. Called once, before {@link #preallocate}. */
    void reportTo(Events events);

    /** The most bytes of entries that one sync should take. */
    long batchBytes();

    /** The groups that have a log here, each with that log's {@link Incarnation}. Called on any thread, at any time. */
    Map<GroupId, Incarnation> replicas();

    /** The log of a group; null if there is none. Called on any thread, at any time. */
    @Nullable
    BlockingLog replica(GroupId group);

    /** Calls {@link DiskListener#droppedCorruptWrite} if that applies to the group. From any thread. */
    default void reportDroppedWrite(GroupId group, DiskListener listener) {}

    /** Durably creates replicas for groups that have none, with one sync. */
    void create(Map<GroupId, Incarnation> created) throws IOException;

    /** Durably removes the replica of a group that has one. */
    void remove(GroupId group) throws IOException;

    /** Makes the changes of all replicas durable. */
    void sync() throws IOException;

    /** Whether any change of a file has failed, including a change made by {@link #preallocate}. */
    boolean hasFailed();

    /** Releases all resources. */
    void close() throws IOException;
}
