package io.raftkit.host;

import io.raftkit.runtime.Closing;
import io.raftkit.runtime.NodeRuntime;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Closes many nodes in parallel, so that their waits for a leadership transfer or for a blocked state machine do not
 * add up.
 */
final class ParallelClosing {
    private static final Duration MAX_CLOSING_TIME = Duration.ofMinutes(5);
    private static final int MAX_THREADS = 64;

    /** The progress of a caller that writes checkpoints alone is checked this often in the remaining time. */
    private static final int PERIODS = 5;

    private final Queue<Runnable> open;
    private final AtomicInteger remaining;
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();
    private @Nullable RuntimeException firstFailure;

    ParallelClosing(List<Runnable> tasks) {
        open = new ConcurrentLinkedQueue<>(tasks);
        remaining = new AtomicInteger(tasks.size());
    }

    /** Closes all nodes even if some fail, and then throws the first failure. */
    static void close(List<NodeRuntime> nodes, EventLoops loops, EventLoop loop, Duration handoverTime) {
        if (nodes.isEmpty()) {
            return;
        }
        CompletableFuture<?>[] handovers =
                nodes.stream().map(NodeRuntime::beginHandover).toArray(CompletableFuture<?>[]::new);
        loops.await(CompletableFuture.allOf(handovers), handoverTime);

        Closing closing = new Closing();
        List<NodeRuntime> locked = new ArrayList<>();
        List<Runnable> independent = new ArrayList<>();
        for (NodeRuntime node : nodes) {
            if (node.isOwnThread()) {
                closing.run(node::close); // a worker would wait for the caller
            } else if (node.isLockedByCaller()) {
                locked.add(node);
            } else {
                independent.add(node::close);
            }
        }
        ParallelClosing others = new ParallelClosing(independent);
        others.startWorkers(loop, locked.isEmpty() ? independent.size() - 1 : independent.size());
        closeLocked(locked, closing, loops, loop);
        closing.run(() -> others.finish(loops));
        closing.finish();
    }

    /**
     * Closes nodes whose state machines may need a lock that the caller holds. Whether they do is unknown, so the
     * caller takes and releases all captures. It also writes them, and workers help only if it would not finish in
     * time: a worker whose capture needs that lock loses its checkpoint.
     */
    private static void closeLocked(List<NodeRuntime> nodes, Closing closing, EventLoops loops, EventLoop loop) {
        List<NodeRuntime.Rest> rests = new ArrayList<>();
        nodes.forEach(node -> closing.run(() -> rests.add(node.beginClose())));
        ParallelClosing writes =
                new ParallelClosing(rests.stream().map(NodeRuntime.Rest::write).toList());
        rests.stream()
                .mapToLong(rest -> rest.nanosLeft().getAsLong() / PERIODS)
                .filter(period -> period > 0)
                .min()
                .ifPresent(period -> writes.helpIfLate(loop, loop.nanoTime(), period, PERIODS - 1));
        closing.run(() -> writes.finish(loops));
        rests.forEach(rest -> closing.run(rest.finish()));
    }

    /** Starts workers at the end of a period whose rate would not complete the tasks in the later periods. */
    void helpIfLate(EventLoop loop, long begun, long period, int laterPeriods) {
        int before = remaining.get();
        loop.schedule(Math.max(0, begun + period - loop.nanoTime()), () -> {
            int left = remaining.get();
            if ((before - left) * laterPeriods < left) {
                startWorkers(loop, open.size());
            } else if (left > 0) {
                helpIfLate(loop, begun + period, period, laterPeriods - 1);
            }
        });
    }

    private void startWorkers(EventLoop loop, int count) {
        for (int thread = 0; thread < Math.min(MAX_THREADS - 1, count); thread++) {
            loop.executeApart(this::work);
        }
    }

    void finish(EventLoops loops) {
        work(); // the caller works too, because in a simulation it cannot wait for workers
        if (remaining.get() > 0) {
            loops.await(allClosed, MAX_CLOSING_TIME);
        }
        throwFailure();
    }

    private void work() {
        for (Runnable task = open.poll(); task != null; task = open.poll()) {
            run(task);
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            if (remaining.decrementAndGet() == 0) {
                allClosed.complete(null);
            }
        }
    }

    private synchronized void failed(RuntimeException failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
    }

    private synchronized void throwFailure() {
        if (firstFailure != null) {
            throw firstFailure;
        }
    }
}
