package io.raftkit.spi;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that call the application, such as failing a future at its deadline, so that a task that blocks does not
 * delay the others. One thread starts the tasks in order. If tasks are waiting and none has started for 10 ms, another
 * thread is added, up to 1,000 threads. There are no threads while there are no tasks.
 */
public final class CallbackThreads implements Executor {
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_WAIT_MILLIS = 1_000;
    private static final int MAX_THREADS = 1_000;

    private final String name;

    // Guarded by this object.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Thread> started = new ArrayList<>();
    private int threads;
    private boolean hasProgressed;
    private boolean isWatched;

    /** Creates an executor whose threads have this name. */
    public CallbackThreads(String name) {
        this.name = name;
    }

    @Override
    public synchronized void execute(Runnable task) {
        tasks.add(task);
        if (threads == 0) {
            addThread();
        }
        if (!isWatched) {
            start(this::watch);
            isWatched = true;
        }
    }

    /**
     * Waits until the current threads have ended, so that the executor's owner leaves no threads behind when it closes.
     * Does not wait for the calling thread, and gives up when a task blocks for a second.
     */
    public void awaitEnd() {
        try {
            for (Thread thread : otherThreads()) {
                thread.join(MAX_WAIT_MILLIS);
                if (thread.isAlive()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Thread> otherThreads() {
        return started.stream()
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .toList();
    }

    private void addThread() {
        start(this::work);
        threads++;
    }

    private void start(Runnable loop) {
        Thread thread = Thread.ofPlatform().name(name).daemon().start(loop);
        started.removeIf(earlier -> !earlier.isAlive());
        started.add(thread);
    }

    private void work() {
        for (Runnable next = take(); next != null; next = take()) {
            try {
                next.run();
            } catch (RuntimeException | Error e) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
            Thread.interrupted(); // do not leak an interrupt to the next task
        }
    }

    private synchronized @Nullable Runnable take() {
        Runnable next = tasks.poll();
        if (next == null) {
            threads--;
        } else {
            hasProgressed = true;
        }
        return next;
    }

    private void watch() {
        do {
            LockSupport.parkNanos(STALL_NANOS);
        } while (relieve());
    }

    /** Adds a thread if tasks wait and none has started since the last call. Returns whether tasks still wait. */
    private synchronized boolean relieve() {
        isWatched = false; // reset first, because addThread may throw
        if (!tasks.isEmpty() && !hasProgressed && threads < MAX_THREADS) {
            addThread();
        }
        hasProgressed = false;
        isWatched = !tasks.isEmpty();
        return isWatched;
    }
}
