package io.raftkit.host.loops;

import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Spinner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread pool that runs {@link Lane}s in turns, in the order in which they became ready.
 *
 * <p>A thread is <i>active</i> unless it is parked for lack of work. An active thread without a lane is
 * <i>searching</i>. While one searches, no other is woken, so that a burst of tasks costs one wake-up; once it has a
 * lane, it wakes the next if more wait. A thread stops searching before it checks the queue for the last time, and
 * {@link #submit} adds to the queue before it looks for a searching one: no wake-up is lost.
 *
 * <p>A watchdog inspects the active threads every 25 ms, and allows one extra thread for each blocked thread. The
 * watchdog counts ticks instead of elapsed time, so that a process pause does not make threads look blocked. Threads
 * end after 5 s without work.
 */
final class Pool {
    static final long TICK_NANOS = 25_000_000;

    private static final Log LOG = Log.of(Pool.class);

    /**
     * A task counts as blocked after this many whole ticks of the watchdog, or at once if its thread waits or sleeps.
     */
    private static final int BLOCKED_TICKS = 2;

    private static final long KEEP_ALIVE_NANOS = 5_000_000_000L;
    private static final long MAX_END_MILLIS = 1_000;
    private static final int NAMED_LANES = 5;

    private final String name;
    private final int parallelism;
    private final int maxThreads;
    private final EventLoop clock;
    private final Executor handover;
    private final Runnable wake = this::wakeIfNeeded;
    private final Queue<Lane> ready = new ConcurrentLinkedQueue<>();
    private final AtomicInteger searching = new AtomicInteger();

    // Written under the lock of this object.
    private volatile int active;
    private volatile int allowed;
    private volatile boolean isClosed;
    private volatile boolean isWatched;

    // Guarded by this object.
    private final List<Worker> workers = new ArrayList<>();

    /** The most recently parked worker is woken first: its caches are warm, and the others can end. */
    private final Deque<Worker> parked = new ArrayDeque<>();

    private boolean wasUsed;
    private boolean cannotStartThreads;

    // Used by the watchdog.
    private int blockedBefore;
    private boolean isAtLimit;

    /**
     * Creates a pool without threads.
     *
     * @param parallelism the maximum number of active threads while none is blocked
     * @param clock runs the watchdog; its tasks never block
     * @param handover wakes a thread for a lane, perhaps later
     */
    Pool(String name, int parallelism, int maxThreads, EventLoop clock, Executor handover) {
        this.name = name;
        this.parallelism = Math.min(parallelism, maxThreads);
        this.maxThreads = maxThreads;
        this.clock = clock;
        this.handover = handover;
        this.allowed = this.parallelism;
    }

    /**
     * Queues a lane to run on a thread, behind the lanes that wait already. The wake-up may be delayed only while the
     * watchdog runs, whose next tick makes up for a handover that is blocked or closed.
     */
    void submit(Lane lane) {
        ready.add(lane);
        if (!isWatched) {
            wakeIfNeeded();
        } else if (needsThread()) {
            handover.execute(wake);
        }
    }

    private boolean needsThread() {
        return searching.get() == 0 && active < allowed && !ready.isEmpty();
    }

    private void wakeIfNeeded() {
        if (needsThread()) {
            Worker woken = activate();
            if (woken != null) {
                LockSupport.unpark(woken.thread);
            }
        }
    }

    /**
     * Activates a thread if one is needed. Returns the worker to unpark; null if none was taken from {@link #parked}.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
    private synchronized @Nullable Worker activate() {
        if (!needsThread() || isClosed) {
            return null;
        }
        wasUsed = true;
        if (!isWatched) {
            isWatched = true;
            clock.schedule(TICK_NANOS, this::tick);
        }
        active++;
        searching.incrementAndGet();
        Worker worker = parked.pollFirst();
        if (worker != null) {
            worker.isParked = false;
        } else if (!startThread()) {
            // No thread could be started. Do not try again until the watchdog's next tick resets the limit.
            allowed = --active;
            searching.decrementAndGet();
        }
        return worker;
    }

    private boolean startThread() {
        try {
            Worker worker = new Worker();
            worker.thread.start();
            workers.add(worker);
            cannotStartThreads = false;
        } catch (OutOfMemoryError e) {
            if (!cannotStartThreads) {
                LOG.error("{} cannot start a further thread, and keeps trying: {}", name, e.getMessage());
            }
            cannotStartThreads = true;
        }
        return !cannotStartThreads;
    }

    private void tick() {
        List<Worker> present;
        synchronized (this) {
            present = List.copyOf(workers);
            isWatched = !isClosed && (wasUsed || active > 0 || !ready.isEmpty());
            wasUsed = active > 0;
            if (isWatched) {
                clock.schedule(TICK_NANOS, this::tick);
            }
        }
        List<Lane> blocked = new ArrayList<>();
        for (Worker worker : present) {
            Lane lane = worker.inspect();
            if (lane != null) {
                blocked.add(lane);
            }
        }
        // Each blocked task allows one extra thread. A newly blocked task allows two, so that the pool grows quickly
        // while tasks keep blocking.
        int more = Math.max(0, blocked.size() - blockedBefore);
        blockedBefore = blocked.size();
        synchronized (this) {
            allowed = (int) Math.min(maxThreads, (long) parallelism + blocked.size() + more);
        }
        wakeIfNeeded();
        reportLimit(blocked, present.stream().allMatch(worker -> worker.ticks >= BLOCKED_TICKS));
    }

    private void reportLimit(List<Lane> blocked, boolean areAllStuck) {
        if (!isAtLimit && blocked.size() >= maxThreads && areAllStuck && !ready.isEmpty()) {
            isAtLimit = true;
            LOG.warn(
                    "all {} threads of {} are blocked, among others by {}. Other groups wait until one of these tasks"
                            + " ends. Keep state machines, listeners and callbacks from blocking, or raise maxThreads"
                            + " in HostLimits (for queries, also threads)",
                    maxThreads,
                    name,
                    blocked.subList(0, Math.min(NAMED_LANES, blocked.size())));
        } else if (isAtLimit && ready.isEmpty()) {
            isAtLimit = false;
            LOG.info("no group waits for a thread of {} any more", name);
        }
    }

    /** The number of threads. */
    synchronized int threads() {
        return workers.size();
    }

    /** Stops the threads, and waits up to a second for all but the calling thread. Close the lanes first. */
    void close() {
        List<Worker> ending;
        synchronized (this) {
            isClosed = true;
            ending = List.copyOf(workers);
        }
        ending.forEach(worker -> LockSupport.unpark(worker.thread));
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_END_MILLIS);
        try {
            for (Worker worker : ending) {
                if (!worker.thread.equals(Thread.currentThread())) {
                    TimeUnit.NANOSECONDS.timedJoin(worker.thread, deadline - clock.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Worker {
        // Does not inherit thread-locals, which belong to whichever group happened to trigger the thread's start.
        final Thread thread = new Thread(null, this::work, name, 0, false);
        final Spinner spinner = new Spinner();
        final AtomicLong begunTasks = new AtomicLong();
        final Runnable countTask = () -> begunTasks.lazySet(begunTasks.get() + 1);
        volatile @Nullable Lane lane;
        volatile boolean isParked;

        // Used by the watchdog: the task that it saw last, and for how many ticks.
        long seenTask = -1;
        int ticks;
        long seenProgress;
        int progressTick;
        boolean isReported;

        Worker() {
            thread.setDaemon(true);
        }

        /** The worker's main loop. The thread counts as searching when it starts and each time it is unparked. */
        private void work() {
            do {
                Lane next = search();
                while (next != null) {
                    next = serve(next);
                }
            } while (rest());
        }

        /** Polls briefly for a ready lane, and then decrements {@code searching}. Returns null if no lane is ready. */
        private @Nullable Lane search() {
            Lane found = ready.poll();
            while (found == null && spinner.spin()) {
                found = ready.poll();
            }
            searching.decrementAndGet();
            if (found != null) {
                spinner.reset();
                wakeIfNeeded();
            }
            return found;
        }

        /** Runs a batch of the lane's tasks. Returns the next lane, or null if this thread should park. */
        private @Nullable Lane serve(Lane current) {
            lane = current;
            boolean hasMore = current.takeTurn(countTask);
            lane = null;
            if (hasMore) {
                ready.add(current);
            }
            if (active > allowed) {
                return null;
            }
            Lane next = ready.poll();
            if (next == null) {
                return searching.compareAndSet(0, 1) ? search() : null;
            }
            if (hasMore) {
                wakeIfNeeded();
            }
            return next;
        }

        /** Parks until this thread is needed. Returns false if it should end. */
        @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
        private boolean rest() {
            synchronized (Pool.this) {
                active--;
                isParked = true;
                parked.addFirst(this);
            }
            wakeIfNeeded();
            long end = clock.nanoTime() + KEEP_ALIVE_NANOS;
            for (long left = KEEP_ALIVE_NANOS; isParked && !isClosed && left > 0; left = end - clock.nanoTime()) {
                Thread.interrupted(); // an interrupted thread would not park
                LockSupport.parkNanos(Pool.this, left);
            }
            return !isParked || !retire();
        }

        private boolean retire() {
            synchronized (Pool.this) {
                return parked.removeLastOccurrence(this) && workers.remove(this);
            }
        }

        /**
         * Returns the lane whose task blocks this thread, if any. Renames a blocked thread after its lane, for thread
         * dumps.
         */
        @Nullable
        Lane inspect() {
            Lane current = lane;
            long task = begunTasks.get();
            if (current == null || task != seenTask) {
                if (ticks >= BLOCKED_TICKS) {
                    thread.setName(name);
                }
                ticks = 0;
                isReported = false;
                seenTask = current == null ? -1 : task;
            } else if (++ticks == BLOCKED_TICKS) {
                thread.setName("raftkit-" + current);
            }
            if (current == null) {
                return null;
            }
            long progress = current.progress();
            if (ticks == 0 || progress != seenProgress) {
                seenProgress = progress;
                progressTick = ticks;
                isReported = false;
            } else if (!isReported) {
                isReported = current.reportIfHeldUp((ticks - progressTick) * TICK_NANOS);
            }
            Thread.State state = thread.getState();
            boolean waits = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
            return waits || ticks >= BLOCKED_TICKS ? current : null;
        }
    }
}
