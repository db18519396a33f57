package io.raftkit.runtime;

import io.raftkit.phrases.Log;
import io.raftkit.runtime.request.LendingLoop;
import io.raftkit.spi.CallbackThreads;
import io.raftkit.spi.Spinner;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * An event loop on a thread of its own. A task added while others run costs one insertion into a queue; the thread is
 * unparked only if it is parked.
 */
final class ThreadLoop implements LendingLoop, Runnable {
    private static final Log LOG = Log.of(ThreadLoop.class);

    /** The most tasks that run in a row before the timers that are due get to run. */
    private static final int TASKS_BETWEEN_TIMERS = 256;

    /** How often a wait for the thread checks whether the thread can still end. */
    private static final long STUCK_CHECK_NANOS = 20_000_000;

    /** A task with its time. Those for the same time run in the order in which they were scheduled. */
    private record Timer(long at, long number, Runnable task) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
        }
    }

    private final long origin = System.nanoTime();
    private final Queue<Runnable> tasks;

    /** Used by the loop's thread only. */
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();

    /** Held by the loop's thread while it runs tasks and after its end, and otherwise by at most one borrower. */
    private final ReentrantLock turn = new ReentrantLock();

    private final Spinner spinner = new Spinner();
    private final Thread thread;
    private final CallbackThreads apart;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final AtomicBoolean isParked = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isClosed;

    /** The task that the thread runs after the loop has ended. Incomplete from keepThread until runLast. */
    private volatile CompletableFuture<Runnable> lastTask = CompletableFuture.completedFuture(() -> {});

    private long timerCount;

    /**
     * Whether the last task has queued another task on this loop. Long work is split that way, so due timers run next.
     */
    private boolean isContinued;

    ThreadLoop(String name) {
        this(name, new ConcurrentLinkedQueue<>());
    }

    /** Creates a loop that uses {@code tasks}, which must be an empty, thread-safe queue. */
    ThreadLoop(String name, Queue<Runnable> tasks) {
        this.tasks = tasks;
        thread = Thread.ofPlatform().name(name).daemon().unstarted(this);
        apart = new CallbackThreads(name + "-callback");
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            LOG.trace("{} is closed and ignores a task", thread.getName());
            return;
        }
        tasks.add(task);
        if (isLoopThread()) {
            isContinued = true;
        }
        if (isParked.get()) {
            wake();
        } else if (!isStarted.get()) {
            start();
        }
    }

    /** Borrowers cannot starve the loop: they yield to its tasks, and to its thread if that has woken for a timer. */
    @Override
    public boolean tryBorrow() {
        boolean isIdle = tasks.isEmpty() && !turn.hasQueuedThreads() && !turn.isHeldByCurrentThread();
        if (!isIdle || StackDepth.isDeep() || !turn.tryLock()) {
            return false;
        }
        if (isClosed || !isStarted.get()) { // close() might find no thread that waits for the turn
            turn.unlock();
            return false;
        }
        return true;
    }

    @Override
    public void giveBack() {
        turn.unlock();
    }

    @Override
    public void executeApart(Runnable task) {
        apart.execute(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        if (delayNanos <= 0) {
            execute(task);
            return;
        }
        long at = nanoTime() + delayNanos;
        if (isLoopThread()) {
            arm(at, task);
        } else {
            execute(() -> arm(at, task));
        }
    }

    private void arm(long at, Runnable task) {
        timers.add(new Timer(at, timerCount++, task));
    }

    private void wake() {
        if (isParked.compareAndSet(true, false)) {
            LockSupport.unpark(thread);
        }
    }

    private void start() {
        if (isStarted.compareAndSet(false, true)) {
            thread.start();
        }
    }

    @Override
    public void run() {
        turn.lock();
        while (!isClosed || !tasks.isEmpty()) {
            runTasks();
            runTimers();
            turn.unlock();
            park();
            turn.lock();
        }
        ended.countDown();
        Runnable last = lastTask.join();
        Thread.interrupted(); // an interrupt would close the file channels of that task
        run(last);
    }

    private void runTasks() {
        isContinued = false;
        for (int i = 0; i < TASKS_BETWEEN_TIMERS && !isContinued; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            run(task);
        }
    }

    private void runTimers() {
        while (!isClosed && !timers.isEmpty() && timers.element().at() <= nanoTime()) {
            run(timers.remove().task());
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            LOG.error("a task threw an exception; its event loop continues with the next task", e);
        }
    }

    private boolean findsTaskBySpinning() {
        while (tasks.isEmpty()) {
            if (!spinner.spin()) {
                return false;
            }
        }
        spinner.reset();
        return true;
    }

    /**
     * Waits for the next task or timer. {@code isParked} is set before the queue is checked for the last time, and
     * {@link #execute} reads it after adding a task: one of the two sees the other, so that no wake-up is lost.
     */
    private void park() {
        if (findsTaskBySpinning()) {
            return;
        }
        isParked.set(true);
        if (tasks.isEmpty() && !isClosed) {
            if (timers.isEmpty()) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, Math.max(1, timers.element().at() - nanoTime()));
            }
            Thread.interrupted(); // an interrupted thread would not park again
        }
        isParked.set(false);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime() - origin;
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    /** Closes the loop, which then ignores new tasks. Tasks added before still run; timers do not. */
    void close() {
        isClosed = true;
        wake();
    }

    /** Lets the thread outlive the loop until {@link #runLast}, which must follow. Call it before {@link #close}. */
    void keepThread() {
        lastTask = new CompletableFuture<>();
    }

    /**
     * Runs a task on the kept thread, which then ends. Waits no longer than {@code most}, even if interrupted. Drops
     * the task if the thread is still busy with an earlier one. On the thread itself, runs the task at once.
     *
     * @param isStuck tells whether the thread waits for the caller, which then stops waiting
     * @return whether the task has ended
     */
    boolean runLast(Runnable task, Duration most, Predicate<Thread> isStuck) {
        boolean hasEnded = ended.getCount() == 0;
        if (!lastTask.complete(hasEnded ? task : () -> {})) {
            return false;
        }
        boolean isInterrupted;
        if (isCurrentThread()) {
            isInterrupted = Thread.interrupted(); // as after the loop
            task.run();
        } else {
            isInterrupted = hasEnded && awaitLast(System.nanoTime() + most.toNanos(), isStuck);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return isCurrentThread() || (hasEnded && !thread.isAlive());
    }

    /** Like {@link #awaitEnd}, but gives up once two checks in a row find the thread stuck. */
    private boolean awaitLast(long deadline, Predicate<Thread> isStuck) {
        boolean isInterrupted = false;
        int stuck = 0;
        while (stuck < 2 && thread.isAlive() && deadline - System.nanoTime() > STUCK_CHECK_NANOS) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, STUCK_CHECK_NANOS);
                stuck = isStuck.test(thread) ? stuck + 1 : 0;
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        boolean isInterruptedLater = awaitEnd(stuck < 2 ? deadline : System.nanoTime());
        return isInterrupted || isInterruptedLater;
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public boolean isCurrentThread() {
        return isLoopThread() || turn.isHeldByCurrentThread();
    }

    private boolean isLoopThread() {
        return Thread.currentThread().equals(thread);
    }

    /**
     * Waits for the thread to end, until {@link System#nanoTime} is {@code deadline}; not at all if a task of this loop
     * calls it, or has called {@code System.exit}. If the thread is {@linkplain #keepThread kept}, waits only for the
     * loop to end.
     *
     * @return whether the caller was interrupted meanwhile
     */
    boolean awaitEnd(long deadline) {
        boolean isInterrupted = false;
        long left = deadline - System.nanoTime();
        boolean isExiting = false;
        while (isBusyElsewhere() && left > 0 && !isExiting) {
            try {
                if (lastTask.isDone()) {
                    TimeUnit.NANOSECONDS.timedJoin(thread, Math.min(left, STUCK_CHECK_NANOS));
                } else {
                    var _ = ended.await(Math.min(left, STUCK_CHECK_NANOS), TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
            left = deadline - System.nanoTime();
            isExiting = isBusyElsewhere() && ThreadStack.isExiting(thread);
        }
        if (isBusyElsewhere() && !isExiting) {
            LOG.warn(
                    "thread {} has not stopped in time; the stack trace shows what it is running",
                    thread.getName(),
                    new ThreadStack(thread));
        }
        apart.awaitEnd();
        return isInterrupted;
    }

    private boolean isBusyElsewhere() {
        return thread.isAlive() && !isCurrentThread() && (lastTask.isDone() || ended.getCount() > 0);
    }
}
