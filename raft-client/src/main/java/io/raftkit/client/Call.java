package io.raftkit.client;

import io.raftkit.error.RaftException;

/** A request of a client that waits for its reply. */
abstract class Call {
    private static final long OVERHEAD_BYTES = 256;

    final Frame request;

    /** Measured on the event loop's clock. */
    final long deadline;

    /** Whether the request may have reached a server. Used on the event loop. */
    boolean isSent;

    Call(Frame request, long deadline) {
        this.request = request;
        this.deadline = deadline;
    }

    final long bytes() {
        return request.body().length() + OVERHEAD_BYTES;
    }

    /** Whether the request must not be sent any more, for instance because the caller no longer waits. */
    boolean isCancelled() {
        return false;
    }

    /** The server has answered. Either this or {@link #failed} is called once, on the event loop. */
    abstract void answered(Frame reply);

    /** The server has refused the request, or there is no answer. */
    abstract void failed(RaftException failure);
}
