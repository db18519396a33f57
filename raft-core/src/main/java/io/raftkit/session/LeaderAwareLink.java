package io.raftkit.session;

import java.util.concurrent.CompletableFuture;

/** A {@code SessionLink} that knows when it cannot reach a leader. */
public interface LeaderAwareLink {
    /** Whether the link is known to reach no leader at present; false if it has not tried yet. Sends no message. */
    CompletableFuture<Boolean> isLeaderless();
}
