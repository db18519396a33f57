package io.raftkit.spi;

import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * How a {@code Session} reaches the cluster: the part of a node or a client that only sessions and {@code
 * RaftAccess.machine} use. Applications do not call it.
 */
public interface SessionLink {
    /**
     * Proposes an encoded request of a session. Requests reach a leader in the order of the calls, unless one fails.
     */
    CompletableFuture<Applied> applyRequest(Bytes request);

    /** Proposes a request like {@link #applyRequest(Bytes)}, but sends it only to the cluster {@code only}. */
    CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only);

    /**
     * Like {@code RaftAccess.events}, but returns the events of all state machines, each with the internal prefix that
     * identifies its state machine. By default, it fails with {@link UnsupportedOperationException}.
     */
    default CompletableFuture<List<Published>> eventsOfAll(long index) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(getClass().getName()
                        + " has no events of named state machines: delegate eventsOfAll to the SessionLink of a node"));
    }

    /** Like {@link #eventsOfAll(long)}, but may leave out events, as {@code RaftAccess.events} with prefixes does. */
    default CompletableFuture<List<Published>> eventsOfAll(long index, List<Bytes> prefixes) {
        return eventsOfAll(index);
    }

    /** The cluster that requests go to; {@link ClusterId#NONE} until it is known. */
    ClusterId cluster();

    /**
     * Checks the length of a command before the session assigns it a sequence number.
     *
     * @throws IllegalArgumentException if it is too long for a request of a session
     */
    void check(Bytes command);

    /** The limit on the total bytes of unanswered commands: the {@code maxPendingBytes} of the node or client. */
    long maxPendingBytes();

    /** The time after which an attempt to open a session is given up. */
    Duration requestTimeout();

    /** Whether the node was removed from its cluster, so that it reaches no leader any more. */
    boolean isRemoved();

    /** Whether the latest answer to {@link #applyRequest} was that this client may only read. */
    default boolean isReadOnly() {
        return false;
    }

    /** Whether the latest request has failed because no host has the group, so that a retry is of no use. */
    default boolean isGroupUnknown() {
        return false;
    }

    /** The monotonic clock behind {@link #schedule}. */
    long nanoTime();

    /** The monotonic and the wall clock. */
    ClockReading clocks();

    /** Runs a task after a delay, on a thread that the application cannot block. A closed link runs no tasks. */
    void schedule(Duration delay, Runnable task);

    /**
     * Schedules another attempt after a failure. Clients vary the delay, so that they do not retry at the same time.
     */
    default void scheduleRetry(Duration delay, Runnable task) {
        schedule(delay, task);
    }

    /**
     * Runs a task that calls the application, such as failing a future at its deadline, so that it holds up neither the
     * timers nor other such tasks. By default, the caller runs it.
     */
    default void executeApart(Runnable task) {
        task.run();
    }

    /** Runs a task that calls listeners on the thread that delivers answers, after the answers that are due. */
    default void deliver(Runnable task) {
        executeApart(task);
    }

    /** Whether the caller runs on a thread that delivers answers, and so must not wait. See {@link RequestFuture}. */
    default boolean isOwnThread() {
        return false;
    }

    /** Calls {@code action} when the link is closed, or at once if it was; perhaps several times. */
    void onClose(Runnable action);

    /** Removes an action that was registered with {@link #onClose}. */
    void forget(Runnable action);
}
