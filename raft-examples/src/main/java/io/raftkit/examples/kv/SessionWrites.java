package io.raftkit.examples.kv;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands through a {@link Session}, which applies each once and reports its outcome even if the leader
 * fails. While no session can be opened, for instance because a member runs a version without sessions, commands are
 * proposed directly.
 */
final class SessionWrites {
    private static final long PAUSE_SECONDS = 5;

    private final RaftNode node;

    /** The open session, or the attempt to open one, which completes with null if it fails. Guarded by this object. */
    private @Nullable CompletableFuture<@Nullable Session> present;

    SessionWrites(RaftNode node) {
        this.node = node;
    }

    /** Fails if the command is not applied within {@code limit}; the exception says whether it may be later. */
    CompletableFuture<Bytes> propose(Bytes command, Duration limit) {
        CompletableFuture<@Nullable Session> opening = session();
        Session open = opening.getNow(null);
        // The session is open, so there is no wait to time out. thenCompose turns an exception from propose into a
        // failed future.
        if (open != null) {
            return opening.thenCompose(same -> open.propose(command, limit));
        }
        long start = System.nanoTime();
        return opening.copy()
                .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(late -> CompletableFuture.failedFuture(
                        new NotLeaderException("no session could be opened within " + limit.toMillis() + " ms", null)))
                .thenCompose(session -> {
                    Duration left = limit.minusNanos(System.nanoTime() - start);
                    return session == null
                            ? Attempts.write(() -> node.propose(command), left)
                            : session.propose(command, left);
                });
    }

    private synchronized CompletableFuture<@Nullable Session> session() {
        if (present == null) {
            present = open();
        }
        return present;
    }

    /** Opens a session. If that fails, commands are proposed directly until a later attempt succeeds. */
    private CompletableFuture<@Nullable Session> open() {
        return Session.open(node).handle((opened, failure) -> {
            if (opened != null) {
                use(CompletableFuture.completedFuture(opened));
                var _ = opened.ended().thenRun(() -> use(null));
            } else if (!(failure instanceof NodeStoppedException)) {
                var _ = CompletableFuture.runAsync(
                        this::openAgain, CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS));
            }
            return opened;
        });
    }

    private void openAgain() {
        var _ = open();
    }

    private synchronized void use(@Nullable CompletableFuture<@Nullable Session> next) {
        present = next;
    }
}
