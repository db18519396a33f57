package io.raftkit.spi;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The logs of all Raft groups on one host (a process that runs many groups). Their writes share a sync. The log of one
 * group is a <i>replica</i>.
 *
 * <p>Methods are called on any thread. Those that change the store block until the change is durable, and must not
 * wait for a task of the disk loop. Failures are exceptions, as with {@link LogStore}; a failed sync fails the later
 * writes of all replicas.
 */
public interface SharedLog extends AutoCloseable {
    /**
     * Opens the store. Called once, before any other method but {@link #isDurable}.
     *
     * @return the incarnation of the store, which changes if the disk is lost
     * @throws io.raftkit.error.StorageException if durable data cannot be read, or the store is locked or belongs to
     *     another host
     */
    Incarnation recover(Context context);

    /** The groups whose log was created and not removed, open or not, each with that log's {@link Incarnation}. */
    Map<GroupId, Incarnation> replicas();

    /**
     * Creates an empty replica, that is, a log for the group.
     *
     * @return its new, random incarnation
     * @throws IllegalStateException if the group has a replica
     */
    Incarnation create(GroupId group);

    /**
     * Opens the group's log, its replica. Closing the returned store keeps the replica, which can then be opened again.
     * The store reports to the listener that it is given by {@link LogStore#recover}, but writes on the disk loop of
     * this log. While this log stays open, {@code recover} may report a compaction that is not durable yet.
     *
     * @throws IllegalStateException if the group has no replica, or it is open
     */
    LogStore open(GroupId group);

    /**
     * Removes the group's log, its replica, permanently.
     *
     * @throws IllegalStateException if the group has no replica, or it is open
     */
    void remove(GroupId group);

    /**
     * The approximate total size of all replicas' uncompacted entries, in bytes. A host calls this after each
     * {@link DiskListener#synced} to enforce its {@code maxLogBytes}, so this must be cheap. With the default, 0, only
     * the settings of each group bound the log.
     */
    default long entryBytes() {
        return 0;
    }

    /** One group's share of {@link #entryBytes()}; 0 if it has no replica. */
    default long entryBytes(GroupId group) {
        return 0;
    }

    /** Whether the replicas outlast the process, as for {@link LogStore#isDurable}. */
    default boolean isDurable() {
        return true;
    }

    /** Makes queued writes durable and releases all resources. */
    @Override
    void close();

    /**
     * The host and the environment of a shared log.
     *
     * @param deployment the name that all hosts share
     * @param self this host's id; a store that was made for another host must be refused
     * @param disk the loop on which the store does its blocking work
     * @param listener receives reports about the disk as a whole
     * @param random the source of the random {@link Incarnation} of each new log
     */
    record Context(GroupId deployment, NodeId self, EventLoop disk, DiskListener listener, RandomGenerator random) {}
}
