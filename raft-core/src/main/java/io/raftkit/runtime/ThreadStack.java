package io.raftkit.runtime;

import java.util.stream.Stream;

/** The current stack of a thread, as a throwable so that it can be logged. */
public final class ThreadStack extends Throwable {
    private static final long serialVersionUID = 1;

    public ThreadStack(Thread thread) {
        super(thread.getName() + " is " + thread.getState(), null, false, true);
        setStackTrace(thread.getStackTrace());
    }

    /**
     * Whether a thread has called {@code System.exit}. That call never returns, and waits for the shutdown hooks, so a
     * hook that closes a node must not wait for the thread.
     */
    public static boolean isExiting(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")
                        && frame.getMethodName().equals("exit"));
    }
}
