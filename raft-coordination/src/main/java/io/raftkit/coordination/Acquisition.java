package io.raftkit.coordination;

import io.raftkit.spi.RequestFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The future of a permit request. It outlives a session: if the session expires, the request is resent in the next. */
final class Acquisition extends RequestFuture<Held> {
    private final PermitRequest wanted;

    // Guarded by this object.
    private boolean isOverdue;
    private @Nullable Runnable leaveQueue;

    Acquisition(BooleanSupplier isOwnThread, PermitRequest wanted) {
        super(isOwnThread);
        this.wanted = wanted;
    }

    PermitRequest wanted() {
        return wanted;
    }

    /** Records that the cluster has queued the request. {@code leave} removes the request from that queue. */
    void queued(Runnable leave) {
        synchronized (this) {
            leaveQueue = leave;
            if (!isOverdue) {
                return;
            }
        }
        leave.run();
    }

    synchronized boolean wasQueued() {
        return leaveQueue != null;
    }

    /**
     * Takes the request out of the cluster's queue. Unlike after {@code cancel}, this future still receives a permit
     * that the cluster grants before the request has left the queue. Without such a grant, it fails with
     * {@code TimeoutException}.
     */
    void stopWaiting() {
        Runnable leave;
        synchronized (this) {
            isOverdue = true;
            leave = leaveQueue;
        }
        if (leave != null && !isDone()) {
            leave.run();
        }
    }
}
