package io.raftkit.coordination;

import java.util.concurrent.CompletableFuture;

/**
 * A lock, a permit of a semaphore, or the leadership, held by this process until it is closed or lost.
 *
 * <p>It is lost when the cluster has heard nothing from this process for the session timeout. This process reports the
 * loss before the cluster grants the lock to another one, provided that the process and its clocks keep running. Pass
 * the {@link #token} to the protected resource: only that is always safe.
 */
public final class Held implements AutoCloseable {
    private final Connection connection;
    private final long request;
    private final long token;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private Runnable onLoss = () -> {};

    // Guarded by this object.
    private boolean isOver;

    Held(Connection connection, long request, long token) {
        this.connection = connection;
        this.request = request;
        this.token = token;
    }

    /**
     * The fencing token: greater than that of every earlier holder. A resource that remembers the greatest token it has
     * seen, and refuses lower ones, is never changed by a former holder.
     */
    public long token() {
        return token;
    }

    /**
     * Whether this process is certain to still hold the lock. Once false, it stays false. Call it before each step that
     * others must not repeat. It sends no message and relies on this machine's clocks, so it is wrong if the whole
     * machine was paused and its clocks missed the pause. The lock may be lost right after the call.
     */
    public boolean isSurelyMine() {
        if (!connection.isSure()) {
            lose();
        }
        synchronized (this) {
            return !isOver;
        }
    }

    /** Completes when the lock is lost, but not when you close it. Callbacks run on the common pool. */
    public CompletableFuture<Void> lost() {
        return lost.copy();
    }

    /** Runs a short action when the lock is lost, or at once if it was. */
    synchronized void onLoss(Runnable action) {
        onLoss = action;
        if (isOver) {
            action.run();
        }
    }

    /** Marks the lock as lost: others may get it from now on. Also releases it, in case the session is still open. */
    void lose() {
        synchronized (this) {
            if (isOver) {
                return;
            }
            isOver = true;
            onLoss.run();
        }
        var unused = connection.release(request);
        lost.completeAsync(() -> null);
    }

    /** Releases the lock, and completes when others can acquire it. */
    public CompletableFuture<Void> release() {
        synchronized (this) {
            isOver = true;
        }
        return connection.release(request);
    }

    /** Releases the lock without waiting for the cluster. */
    @Override
    public void close() {
        var unused = release();
    }
}
