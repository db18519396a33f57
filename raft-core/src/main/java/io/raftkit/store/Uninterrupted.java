package io.raftkit.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a change of shared files on a short-lived thread of its own, while the caller waits. An interrupt during I/O
 * closes a {@link java.nio.channels.FileChannel} for all threads, and an application may interrupt its threads at any
 * time.
 */
final class Uninterrupted implements Runnable {
    /** A change of files. */
    interface Step {
        void run() throws IOException;
    }

    private final Step step;
    private @Nullable Throwable failure;

    private Uninterrupted(Step step) {
        this.step = step;
    }

    /**
     * Runs the step on a new thread, waits for it, and rethrows its exception. Keeps the interrupt status of the
     * caller.
     */
    static void perform(Step step) throws IOException {
        Uninterrupted task = new Uninterrupted(step);
        Thread thread = new Thread(null, task, "raftkit-shared-log", 0, false);
        thread.start();
        join(thread);
        if (task.failure instanceof IOException e) {
            throw e;
        } else if (task.failure instanceof RuntimeException e) {
            throw e;
        } else if (task.failure instanceof Error e) {
            throw e;
        }
    }

    private static void join(Thread thread) {
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        try {
            step.run();
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        }
    }
}
