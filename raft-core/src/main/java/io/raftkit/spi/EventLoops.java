package io.raftkit.spi;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Creates the event loops of one node, and closes them. */
public interface EventLoops extends AutoCloseable {
    /**
     * Creates an event loop.
     *
     * @param name the node and the purpose, for example {@code n1-raft}; used as the thread's name
     */
    EventLoop open(String name);

    /**
     * Blocks until {@code stage} has completed or failed, but no longer than {@code most}. Returns at once if it is
     * called by a task of these loops, because the stage may depend on that task. The default implementation never
     * blocks, because a task cannot wait in virtual time.
     */
    default void await(CompletionStage<?> stage, Duration most) {}

    /**
     * Blocks the calling event loop for {@code time}, to limit the rate of its work. Does nothing by default: in
     * virtual time, a task cannot wait.
     *
     * @return whether any time has passed
     */
    default boolean pause(Duration time) {
        return false;
    }

    /**
     * Runs a task that may never return, such as closing a file on a disk that hangs, and waits for it no longer than
     * {@code most}. Works also after {@link #close}. By default, runs it on the calling thread, without a limit.
     *
     * @return whether the task has ended; otherwise it goes on in the background
     */
    default boolean runWithin(Runnable task, Duration most) {
        task.run();
        return true;
    }

    /**
     * Runs the queued tasks, and ends the loops in reverse order of opening, because a loop's tasks may still add tasks
     * to loops opened earlier. Blocks until all loops have ended, even if the thread is interrupted.
     */
    @Override
    void close();
}
