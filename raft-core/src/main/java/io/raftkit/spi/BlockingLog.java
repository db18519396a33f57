package io.raftkit.spi;

import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * A log whose methods may block: the simplest way to implement a log store. {@link BlockingLogStore} adds the queue,
 * group commit and threads.
 *
 * <p>Calls come one at a time, so that an implementation needs no locks, with one exception: {@link #read} is called
 * while {@link #sync} runs, and while any method runs if {@link #allowsConcurrentReads} returns true.
 *
 * <p>Changes may stay in memory until {@link #sync}. After a crash, {@link #recover} must find the effect of all calls
 * before the last {@link #sync} that returned, and of a prefix of the later calls. A single file to which each call
 * appends a record has this property.
 *
 * <p>A change that finds no space may throw {@link NoSpaceException} if it leaves the log as it was: the store then
 * waits for space and makes the same call again. After any other exception from a method that changes the log, or from
 * {@link #sync}, the store calls nothing but {@link #read} and {@link #close}.
 *
 * <p>A log may also implement {@link RiskSource} and {@link Verifiable}. Their methods, and those of the verifier, are
 * called from other threads while any method of the log runs.
 *
 * <pre>{@code
 * BlockingLog log = new MyLog(directory); // your implementation
 * RaftNodeBuilder builder = RaftNode.builder().log(new BlockingLogStore(log));
 * }</pre>
 */
public interface BlockingLog extends AutoCloseable {
    /**
     * Opens the log, or creates it if there is none, and makes everything durable that it finds: the previous process
     * may have been killed before its last {@link #sync}, and the node acknowledges all entries in the log.
     *
     * @param self this server's id; a log that was made for another server must be refused
     * @throws io.raftkit.error.StorageException if the log is corrupt, in use, or belongs to another server; the
     *     message says what to do. {@link io.raftkit.error.DamagedLogException} if it is known which entries are lost
     */
    RecoveredLog recover(GroupId group, NodeId self) throws IOException;

    /** Replaces term and vote atomically: a crash keeps both changes or neither. */
    void hardState(HardState state) throws IOException;

    /** Removes the entries after {@code index}, of which there is at least one. */
    void truncateAfter(long index) throws IOException;

    /** Appends one or more entries. The first of them follows the last entry of the log. */
    void append(List<LogEntry> entries) throws IOException;

    /** Removes all entries and restarts the log after {@code lastIncluded}; term and vote stay. */
    void reset(LogId lastIncluded) throws IOException;

    /**
     * Allows the log to delete the entries up to {@code upTo}, now, later, or never. It must keep the term of {@code
     * upTo}. Writes wait meanwhile, so leave long work to {@link #preallocate}.
     */
    void compact(LogId upTo) throws IOException;

    /**
     * Reads the entries in {@code (after, upTo]}, up to {@code maxBytes} in total but at least one entry; none if
     * {@code after + 1} is not in the log. Must verify the checksum that is part of each entry, see
     * {@link LogEntry#parse}.
     */
    List<LogEntry> read(long after, long upTo, long maxBytes) throws IOException;

    /** Makes all changes so far durable before it returns. */
    void sync() throws IOException;

    /** Releases all resources, also after {@link #recover} has failed. Changes since the last sync may be lost. */
    @Override
    void close() throws IOException;

    /**
     * Does a part of the work that later writes would otherwise wait for, such as allocating the next file. Called
     * after writes have become durable, and again while it returns true, with queued writes in between: a part should
     * take no longer than a large write.
     *
     * <p>An exception does not fail the log: the store calls this method again after a second. After a
     * {@link NoSpaceException} it also calls {@link DiskListener#full}, so that the node stops accepting commands while
     * there is still space for terms and votes.
     *
     * <p>Without this method and {@link #runsShort}, the node learns of a full disk only when a write finds no space.
     *
     * @return whether there is more to do
     */
    default boolean preallocate() throws IOException {
        return false;
    }

    /**
     * Whether disk space is low: the last {@link #preallocate} succeeded, but another allocation of that size would
     * not. The store then calls {@link DiskListener#runsShort}, so that the node compacts the log before the disk is
     * full.
     */
    default boolean runsShort() {
        return false;
    }

    /**
     * The free space of the log's disk, for {@link DiskListener#usable}; by default, empty for unknown. An exception
     * counts as 0, and does not fail the log.
     *
     * <p>If the free space is unknown, the node keeps a shorter log, and takes more snapshots of a large state. With a
     * state on disk, a full log may stay full until you free space.
     */
    default OptionalLong usableBytes() throws IOException {
        return OptionalLong.empty();
    }

    /**
     * Whether {@link #read} may be called while any other method runs, from several threads. Readers then never wait
     * for writers, nor writers for readers.
     */
    default boolean allowsConcurrentReads() {
        return false;
    }
}
