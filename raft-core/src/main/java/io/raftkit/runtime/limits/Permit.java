package io.raftkit.runtime.limits;

import org.jspecify.annotations.Nullable;

/** One node's claim to one of its host's {@link Permits}. Thread-safe. */
public final class Permit {
    /** A permit that is always granted at once, for a node that does not run on a host. */
    static final Permit ALWAYS = new Permit(null);

    private final @Nullable Permits host;

    // The following fields are used by Permits.
    Runnable onTurn = () -> {};
    volatile long progressAt;
    volatile boolean isClosed;

    Permit(@Nullable Permits host) {
        this.host = host;
    }

    /**
     * Takes a permit, or keeps it. If none is free, joins the queue or stays in it.
     *
     * @param onTurn runs on any thread when the node has got the permit after waiting, and must not block. The node
     *     then uses or releases it
     * @return whether the node holds a permit
     */
    public boolean acquire(Runnable onTurn) {
        return host == null || host.acquire(this, onTurn);
    }

    /**
     * Reports progress, so that the permit is not revoked. The work will now pause for {@code pauseNanos}, which does
     * not count as a stall.
     */
    public void progress(long pauseNanos) {
        if (host != null) {
            host.progress(this, pauseNanos);
        }
    }

    /** Gives the permit back, or leaves the queue. */
    public void release() {
        if (host != null) {
            host.release(this);
        }
    }

    /** Releases the permit permanently. */
    void close() {
        if (host != null) {
            isClosed = true;
            host.release(this);
        }
    }
}
