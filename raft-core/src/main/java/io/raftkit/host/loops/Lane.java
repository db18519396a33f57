package io.raftkit.host.loops;

import io.raftkit.phrases.Log;
import io.raftkit.runtime.ThreadStack;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * An event loop without a thread: a queue whose tasks run in order on the threads of a {@link Pool}. A task added
 * while others wait or run costs one insertion into the queue.
 */
final class Lane implements GroupLoop {
    /** The SLF4J MDC key that holds the group name while a task runs. */
    static final String MDC_KEY = "raftkit.group";

    private static final Log LOG = Log.of(Lane.class);

    /** How often {@link #close} checks whether the running task has called {@code System.exit}. */
    private static final long EXIT_CHECK_NANOS = 20_000_000;

    /**
     * A lane gives its thread back to the pool after this many tasks, or after the first task that ends at least
     * {@link #TURN_NANOS} after the lane got the thread.
     */
    private static final int TURN_TASKS = 64;

    private static final long TURN_NANOS = 1_000_000;

    private record Watch(long limitNanos, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp) {}

    private final String name;
    private final String group;
    private final Pool pool;
    private final EventLoop clock;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Timers timers = new Timers();

    /** Whether this lane is queued in the pool or running. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private volatile @Nullable Thread thread;
    private volatile @Nullable Watch watch;
    private volatile boolean isClosed;

    /** Creates a lane whose timers wait on {@code clock}. */
    Lane(String name, String group, Pool pool, EventLoop clock) {
        this.name = name;
        this.group = group;
        this.pool = pool;
        this.clock = clock;
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            return;
        }
        tasks.add(task);
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            pool.submit(this);
        }
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        if (delayNanos <= 0) {
            execute(task);
        } else {
            timers.schedule(clock, delayNanos, () -> execute(task));
        }
    }

    @Override
    public void executeApart(Runnable task) {
        clock.executeApart(task);
    }

    /**
     * Runs one turn on the calling thread: queued tasks, up to {@link #TURN_TASKS} or {@link #TURN_NANOS}.
     *
     * @param beforeTask runs before each of them
     * @return whether this lane needs another turn
     */
    boolean takeTurn(Runnable beforeTask) {
        thread = Thread.currentThread();
        long begun = clock.nanoTime();
        int count = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            beforeTask.run();
            run(task, count == 0);
            if (++count == TURN_TASKS || tasks.isEmpty() || clock.nanoTime() - begun >= TURN_NANOS) {
                break;
            }
        }
        thread = null;
        if (!tasks.isEmpty()) {
            return true;
        }
        // Clear the flag, then check the queue again: execute does not submit the lane while the flag is set.
        isScheduled.set(false);
        if (!tasks.isEmpty()) {
            return isScheduled.compareAndSet(false, true);
        }
        if (isClosed) {
            synchronized (this) {
                notifyAll();
            }
        }
        return false;
    }

    private void run(Runnable task, boolean beginsTurn) {
        Thread.interrupted(); // a leftover interrupt would close this task's file channels
        try {
            if (beginsTurn) {
                MDC.put(MDC_KEY, group);
            }
            task.run();
        } catch (Throwable e) {
            report(e);
        }
    }

    private void report(Throwable failure) {
        try {
            LOG.error("a task of {} threw an exception", name, failure);
        } catch (Throwable another) {
            // Out of memory, or an exception whose methods throw. The thread serves other groups, and must go on.
        }
    }

    @Override
    public void watch(Duration limit, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp) {
        watch = new Watch(limit.toNanos(), progress, onHeldUp);
    }

    /** A counter that changes while a long task makes progress. */
    long progress() {
        Watch present = watch;
        return present == null ? 0 : present.progress().getAsLong();
    }

    /**
     * Reports the current task as blocked if {@code nanos}, its time without progress, has reached the limit given to
     * {@link #watch}. Returns whether it was reported.
     */
    boolean reportIfHeldUp(long nanos) {
        Watch present = watch;
        Thread heldUp = thread;
        if (present == null || heldUp == null || nanos < present.limitNanos()) {
            return false;
        }
        present.onHeldUp().accept(new ThreadStack(heldUp));
        return true;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return clock.currentTimeMillis();
    }

    @Override
    public boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Closes the lane. Queued tasks still run, unless {@code mostNanos} elapses first, or a task ends the process. */
    @Override
    public boolean close(long mostNanos) {
        isClosed = true;
        watch = null;
        timers.close();
        return !isCurrentThread() && awaitEnd(nanoTime() + mostNanos);
    }

    private synchronized boolean awaitEnd(long deadline) {
        boolean isInterrupted = false;
        while (isScheduled.get() || !tasks.isEmpty()) {
            long left = deadline - nanoTime();
            if (left <= 0) {
                tasks.clear();
                Thread heldUp = thread;
                LOG.warn(
                        "{} is still running a task after the timeout for closing",
                        name,
                        heldUp == null ? null : new ThreadStack(heldUp));
                break;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, EXIT_CHECK_NANOS));
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
            Thread running = thread;
            if (running != null && ThreadStack.isExiting(running)) {
                break;
            }
        }
        return isInterrupted;
    }

    @Override
    public String toString() {
        return name;
    }
}
