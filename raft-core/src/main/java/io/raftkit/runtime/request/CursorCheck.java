package io.raftkit.runtime.request;

import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.RaftException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Fails a request for the events after an index that this cluster has not committed. Such a cursor comes from another
 * cluster, and waiting for it would silently skip all events up to it.
 *
 * <p>A cursor beyond the local commit index usually comes from a member that is further ahead, so only a read index
 * that the leader has confirmed can refute it.
 */
final class CursorCheck {
    private final StartedNode node;
    private final long cursor;
    private final CompletableFuture<?> request;
    private final Duration pause;

    CursorCheck(StartedNode node, long cursor, CompletableFuture<?> request, Duration pause) {
        this.node = node;
        this.cursor = cursor;
        this.request = request;
        this.pause = pause;
    }

    void run() {
        if (request.isDone() || cursor <= node.status().commitIndex()) {
            return;
        }
        try {
            var _ = IndexedAnswer.withIndex(node.reads().catchUp()).whenComplete((confirmed, failure) -> {
                if (failure != null) {
                    repeat();
                } else if (confirmed.index() < cursor) {
                    request.completeExceptionally(new EventsDroppedException(cursor, confirmed.index()));
                }
            });
        } catch (RaftException overloaded) {
            repeat();
        }
    }

    /**
     * The request outlasts an election or a slow catch-up. If the node finds no leader, its health check fails the
     * request, like every other one that waits for events.
     */
    private void repeat() {
        if (!request.isDone()) {
            node.loops().raft().schedule(pause.toNanos(), this::run);
        }
    }
}
