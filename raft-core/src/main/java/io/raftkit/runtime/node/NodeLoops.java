package io.raftkit.runtime.node;

import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * The event loops of a node, except the one that calls the listener. Their number, and the work that shares a loop, is
 * decided here only.
 */
@NodeScope
public final class NodeLoops {
    private final EventLoop disk;
    private final EventLoop bulk;
    private final EventLoop snapshot;
    private final EventLoop commit;
    private final EventLoop apply;
    private final EventLoop raft;
    private final IntFunction<EventLoop> queries;
    private final BooleanSupplier isOwnThread = this::deliversAnswers;

    @Inject
    public NodeLoops(EventLoops loops, Transport transport, NodeSettings settings) {
        this(loops, transport, settings, UnaryOperator.identity());
    }

    /** Opens the loops, and passes the apply loop through {@code ofApply} unless it is the raft loop. */
    public NodeLoops(EventLoops loops, Transport transport, NodeSettings settings, UnaryOperator<EventLoop> ofApply) {
        // Loops are closed in reverse order, so a loop must be opened after those to which it submits tasks.
        disk = loops.open(settings + "-disk");
        bulk = loops.open(settings + "-bulk");
        snapshot = loops.open(settings + "-snapshot");
        commit = loops.open(settings + "-commit");
        EventLoop ofApplication = settings.isNonBlocking() ? null : ofApply.apply(loops.open(settings + "-apply"));
        raft = transport.openLoop(settings + "-raft").orElseGet(() -> loops.open(settings + "-raft"));
        apply = ofApplication == null ? raft : ofApplication;
        queries = number -> loops.open(settings + "-" + number + "-query");
    }

    /** Steps the Raft core, if possible on the transport's thread that receives its messages. Its tasks never block. */
    public EventLoop raft() {
        return raft;
    }

    /** Writes and syncs the log. */
    public EventLoop disk() {
        return disk;
    }

    /**
     * Runs the state machine, and completes the futures of clients. Both are code of the application, which may block.
     */
    public EventLoop apply() {
        return apply;
    }

    /**
     * Sends and receives snapshots, and reads entries that are no longer on the heap. Each task is short. Also runs the
     * timers of sessions. Futures that have timed out are failed on another thread, because their callbacks may block.
     */
    public EventLoop bulk() {
        return bulk;
    }

    /** Writes snapshots of the node's own state; one task takes as long as one snapshot. */
    public EventLoop snapshot() {
        return snapshot;
    }

    /** Runs the commits of a state machine that keeps its state on disk. */
    public EventLoop commit() {
        return commit;
    }

    /**
     * Opens a further loop that runs the part of queries that needs no apply loop; one task takes as long as one query.
     */
    public EventLoop openForQueries(int number) {
        return queries.apply(number);
    }

    /**
     * Tells whether the caller runs on a loop that is needed to answer requests. Waiting for an answer on such a loop
     * would deadlock.
     */
    public BooleanSupplier isOwnThread() {
        return isOwnThread;
    }

    private boolean deliversAnswers() {
        return apply.isCurrentThread() || raft.isCurrentThread() || bulk.isCurrentThread();
    }
}
