package io.raftkit.coordination.spring;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The session that the beans of an application share. It is opened on demand, and again after it has ended. */
final class CurrentSession implements AutoCloseable {
    private final RaftAccess access;

    /** Guarded by this object. */
    private @Nullable CompletableFuture<Session> latest;

    CurrentSession(RaftAccess access) {
        this.access = access;
    }

    /** Returns the shared session. If none is open, opens one and waits for up to the request timeout. */
    Session get() {
        try {
            return openOrReuse().join();
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    "no session could be opened. To start without the cluster, inject ObjectProvider<Session> or a"
                            + " TypedClient instead of a Session",
                    e);
        }
    }

    private synchronized CompletableFuture<Session> openOrReuse() {
        if (latest == null
                || latest.isCompletedExceptionally()
                || (latest.isDone() && latest.join().hasEnded())) {
            latest = Session.open(access);
        }
        return latest;
    }

    @Override
    public synchronized void close() {
        if (latest != null) {
            var _ = latest.thenAccept(Session::close);
        }
    }
}
