package io.raftkit.client.call;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.client.protocol.Mailbox;
import io.raftkit.transport.netty.wire.Connector;
import io.raftkit.transport.netty.wire.Sockets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that clients share, and the threads that run their {@link Lane}s. The event loop runs no callbacks.
 *
 * <p>Normally one runner gives each ready lane a turn. It is woken once, after the event loop has read all its sockets.
 * A runner that is stuck in the same turn at two consecutive checks is replaced by two new runners, so that n lanes
 * that block at once delay the others by about 2 log n checks. A lane is on one thread at a time, which limits the
 * threads.
 */
final class SharedLoop {
    static final int CLOSE_SECONDS = 5;

    private static final String NAME = "raftkit-clients";
    private static final int CHECK_MILLIS = 10;
    private static final int IDLE_SECONDS = 5;

    private final Sockets sockets = Sockets.forClients(1, SharedLoop::newLoopThread);
    private final EventLoop loop = sockets.group().next();
    private final Mailbox<Runnable> sends = new Mailbox<>(loop, batch -> batch.forEach(Runnable::run));
    private final Connector connector = new Connector(loop, new DefaultThreadFactory(NAME + "-dns", true));
    private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
    private final ExecutorService pool = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            this::newWorker,
            (late, ended) -> newWorker(late).start()); // a request that races with close must still be failed

    // Guarded by this object.
    private final Queue<Lane> ready = new ArrayDeque<>();
    private final List<Runner> runners = new ArrayList<>();
    private boolean isStartDue;

    /** Used on the event loop. */
    private boolean isCheckDue;

    EventLoop loop() {
        return loop;
    }

    Bootstrap bootstrap() {
        return new Bootstrap().group(loop).channelFactory(sockets.connecting());
    }

    Connector connector() {
        return connector;
    }

    /** Runs a task on the event loop after those before it, or on this thread if the loop has ended. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /**
     * Runs a task on the event loop, with the next batch of requests. The task must not throw, and may be dropped once
     * the last client has closed.
     */
    void executeWithBatch(Runnable task) {
        sends.add(task);
    }

    /**
     * Schedules one call of {@link Lane#takeTurn}: on a shared {@link Runner}, or on a separate thread if the lane is
     * slow or the loop is shutting down.
     */
    void submit(Lane lane) {
        if (lane.isSlow() || loop.isShuttingDown()) {
            try {
                pool.execute(lane::takeTurn);
                return;
            } catch (OutOfMemoryError noThread) {
                // Queue the lane for a runner instead: if this turn were dropped, the lane would never run again.
            }
        }
        if (enqueue(lane)) {
            execute(this::start);
        }
    }

    /** Queues a lane, and returns whether the caller must arrange for a runner to start. */
    private synchronized boolean enqueue(Lane lane) {
        ready.add(lane);
        boolean mustStart = runners.isEmpty() && !isStartDue;
        isStartDue |= mustStart;
        return mustStart;
    }

    private void start() {
        synchronized (this) {
            isStartDue = false;
        }
        checkLater();
        addRunners(0);
    }

    /** Starts up to {@code wanted} runners, one per ready lane. Starts one anyway if lanes are ready and none runs. */
    private void addRunners(int wanted) {
        for (int left = wanted; ; left--) {
            Runner runner = new Runner();
            synchronized (this) {
                if (ready.size() <= wanted - left || (left <= 0 && !runners.isEmpty())) {
                    return;
                }
                runners.add(runner);
            }
            try {
                pool.execute(runner);
            } catch (OutOfMemoryError noThread) {
                retire(runner); // the next check tries again
                throw noThread;
            }
        }
    }

    private synchronized void retire(Runner runner) {
        runners.remove(runner);
    }

    private void checkLater() {
        if (!loop.isShuttingDown() && !isCheckDue) {
            isCheckDue = true;
            var _ = loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        isCheckDue = false;
        int stuck;
        synchronized (this) {
            int before = runners.size();
            runners.removeIf(runner -> runner.turns > 0 && runner.turns == runner.turnsAtCheck);
            runners.forEach(runner -> runner.turnsAtCheck = runner.turns);
            stuck = before - runners.size();
            if (runners.isEmpty() && ready.isEmpty()) {
                return;
            }
        }
        checkLater();
        addRunners(2 * stuck);
    }

    /** Replaces the current thread at once if it is a runner, because it is about to wait for another client. */
    static void beforeWaiting() {
        if (Thread.currentThread() instanceof Worker worker && worker.runner != null) {
            worker.runner.handOver();
            worker.runner = null;
        }
    }

    /** The thread may outlive the application that starts it, so it must not retain the application's class loader. */
    private static Thread newLoopThread(Runnable work) {
        Thread thread = new DefaultThreadFactory(NAME, true).newThread(work);
        thread.setContextClassLoader(SharedLoop.class.getClassLoader());
        return thread;
    }

    private Thread newWorker(Runnable work) {
        Thread worker = new Worker(work);
        worker.setDaemon(true);
        workers.removeIf(earlier -> earlier.getState() == Thread.State.TERMINATED);
        workers.add(worker);
        return worker;
    }

    void shutDown() {
        connector.close();
        var _ = sockets.group().shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
        pool.shutdown();
    }

    /** Waits for the threads after {@link #shutDown}, except for the current one. */
    void awaitEnd() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
        sockets.group().terminationFuture().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        try {
            for (Thread worker : workers) {
                if (!worker.equals(Thread.currentThread())) {
                    TimeUnit.NANOSECONDS.timedJoin(worker, deadline - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Calls {@link Lane#takeTurn} on one ready lane after another, until none is ready or this runner is replaced. */
    private final class Runner implements Runnable {
        private long turns;
        private long turnsAtCheck;

        @Override
        public void run() {
            Worker worker = (Worker) Thread.currentThread();
            worker.runner = this;
            for (Lane lane = next(); lane != null; lane = next()) {
                lane.takeTurn();
            }
            worker.runner = null;
        }

        private @Nullable Lane next() {
            synchronized (SharedLoop.this) {
                turns++;
                Lane lane = runners.contains(this) ? ready.poll() : null;
                if (lane == null) {
                    retire(this);
                }
                return lane;
            }
        }

        void handOver() {
            retire(this);
            execute(SharedLoop.this::start);
        }
    }

    /** A thread that runs callbacks. No other thread accesses {@code runner}, so that field needs no lock. */
    private static final class Worker extends Thread {
        private @Nullable Runner runner;

        Worker(Runnable work) {
            super(null, work, NAME + "-callback", 0, false);
        }
    }
}
