package io.raftkit.host.loops;

import io.raftkit.spi.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * The timers that one group has set on a shared loop. A loop cannot cancel a timer, so {@link #close} clears each
 * timer's task, which lets the group be garbage-collected. Thread-safe.
 */
public final class Timers {
    /** The pending timers, as a doubly linked list. Guarded by this object. */
    private @Nullable Timer first;

    private boolean isClosed;

    /** Runs {@code task} on {@code shared} after the delay, unless these timers are closed by then. */
    public void schedule(EventLoop shared, long delayNanos, Runnable task) {
        Timer timer = new Timer();
        synchronized (this) {
            if (isClosed) {
                return;
            }
            timer.task = task;
            timer.next = first;
            if (first != null) {
                first.previous = timer;
            }
            first = timer;
        }
        shared.schedule(delayNanos, timer);
    }

    /** Drops the pending timers, and ignores further ones. */
    public synchronized void close() {
        isClosed = true;
        while (first != null) {
            remove(first);
        }
    }

    /** Returns the timer's task; null if it was removed before. */
    private synchronized @Nullable Runnable remove(Timer timer) {
        Runnable task = timer.task;
        if (task == null) {
            return null;
        }
        if (timer.previous == null) {
            first = timer.next;
        } else {
            timer.previous.next = timer.next;
        }
        if (timer.next != null) {
            timer.next.previous = timer.previous;
        }
        timer.task = null;
        timer.previous = null;
        timer.next = null;
        return task;
    }

    private final class Timer implements Runnable {
        @Nullable
        Runnable task;

        @Nullable
        Timer previous;

        @Nullable
        Timer next;

        @Override
        public void run() {
            Runnable due = remove(this);
            if (due != null) {
                due.run();
            }
        }
    }
}
