package io.raftkit.runtime.request;

import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads that wait for the same log index to be applied. The batch stays pending until all are answered, so that they
 * time out if a query or a callback blocks. Guarded by {@link #pending} until it is being answered; then its reads keep
 * their positions.
 */
final class ReadBatch implements PendingRequests.Request {
    /** How the index is found that the state must have applied. */
    enum Source {
        /** A quorum confirms that the leader still leads (ReadIndex). */
        QUORUM,
        /** The leader relies on its lease. */
        LEASE,
        /** The current state will do. */
        NONE,
        /** The client names the index. */
        CLIENT
    }

    /** Takes the position of an answered read. */
    private static final Read ANSWERED = new Read(null, () -> false);

    static {
        ANSWERED.complete(0, Bytes.EMPTY);
    }

    final RequestId id;
    final Source source;
    final ClockReading receivedAt;
    final List<Read> reads = new ArrayList<>();

    /** The index that the state must have applied; 0 until a leader has named it. */
    volatile long index;

    private final PendingRequests<ReadBatch> pending;
    private long bytes;
    private boolean isReady;
    private boolean isBeingAnswered;

    /** A reference count: one for the apply loop, and one for each query in the {@link QueryPool}. */
    private int users;

    ReadBatch(PendingRequests<ReadBatch> pending, Source source, long index, ClockReading receivedAt) {
        this.pending = pending;
        this.id = pending.nextId();
        this.source = source;
        this.index = index;
        this.receivedAt = receivedAt;
    }

    void add(Read read) {
        reads.add(read);
        read.batch = this;
        bytes += read.bytes();
    }

    @Override
    public RequestId id() {
        return id;
    }

    @Override
    public long receivedAt() {
        return receivedAt.nanos();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public RaftException timeoutException(Duration timeout) {
        return new ReadTimeoutException(
                index == 0
                        ? "no leader has confirmed its leadership within " + timeout.toMillis()
                                + " ms: there is no quorum, or the state machine or a callback blocks"
                        : "entry " + index + " was not applied here within " + timeout.toMillis() + " ms");
    }

    @Override
    public RaftException timeoutException(Duration timeout, CompletableFuture<?> future) {
        String late = "the state machine has not answered within " + timeout.toMillis() + " ms: ";
        if (future instanceof Read read && read.isBegun()) {
            return new ReadTimeoutException(
                    late + "it is still executing this query. Make the query faster, or raise requestTimeout", true);
        }
        return isReady
                ? new ReadTimeoutException(late + "it is busy with other queries, or a callback blocks")
                : timeoutException(timeout);
    }

    @Override
    public List<Read> futures() {
        return reads;
    }

    /**
     * Removes a read whose caller no longer waits, unless the batch is being answered. Removes the batch from the
     * pending requests if no read is left.
     */
    void giveUp(Read read) {
        synchronized (pending) {
            if (isBeingAnswered || !isPending() || !reads.remove(read)) {
                return;
            }
            bytes -= read.bytes();
            pending.release(read.bytes());
            if (reads.isEmpty()) {
                pending.remove(id);
            }
        }
    }

    /**
     * Completes a read, and drops the reference to it: the batch would keep all results until the last one, and for as
     * long as any caller holds its future. Needs no lock, because other threads skip a completed read like
     * {@link #ANSWERED}.
     */
    void answer(int position, long appliedIndex, Bytes result) {
        reads.get(position).complete(appliedIndex, result);
        reads.set(position, ANSWERED);
    }

    boolean isPending() {
        return pending.contains(id);
    }

    /** Records that the state has reached the index. False if that was noted before: messages may arrive twice. */
    boolean markReady() {
        boolean isFirst = !isReady;
        isReady = true;
        return isFirst;
    }

    /** The reads that have no answer yet. */
    List<Read> unanswered() {
        synchronized (pending) {
            return isPending() ? reads.stream().filter(read -> !read.isDone()).toList() : List.of();
        }
    }

    /**
     * Marks the batch as being answered, and keeps it pending until {@link #release}. Returns false if it is no longer
     * pending, for example after its timeout.
     */
    boolean retain() {
        synchronized (pending) {
            users++;
            if (!isPending()) {
                return false;
            }
            isBeingAnswered = true;
            pending.release(bytes);
            bytes = 0;
            return true;
        }
    }

    void release() {
        synchronized (pending) {
            if (--users == 0) {
                pending.remove(id);
            }
        }
    }
}
