package io.raftkit.host.loops;

import io.raftkit.runtime.WatchedLoop;

/** An event loop of one group. Closing it does not stop the shared threads that run its tasks. */
interface GroupLoop extends WatchedLoop {
    /**
     * Ignores further tasks, drops the timers, and waits until running tasks have finished, except the calling task.
     * Gives up after {@code mostNanos}.
     *
     * @return whether the caller was interrupted meanwhile
     */
    boolean close(long mostNanos);
}
