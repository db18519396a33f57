package io.raftkit.runtime.request;

import io.raftkit.spi.EventLoop;

/** An event loop that lets another thread take its place while it is idle, which saves two context switches. */
public interface LendingLoop extends EventLoop {
    /**
     * Returns whether the caller now counts as this loop, until it calls {@link #giveBack}: it overlaps with no task,
     * and sees the effects of all earlier ones. Never waits, and is false while a task runs or waits.
     */
    boolean tryBorrow();

    /** Ends a successful {@link #tryBorrow}, on the same thread. */
    void giveBack();
}
