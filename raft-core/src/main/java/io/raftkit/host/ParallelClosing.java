package io.raftkit.host;

import io.raftkit.runtime.NodeRuntime;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;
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

    private final Queue<NodeRuntime> open;
    private final AtomicInteger remaining;
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();
    private @Nullable RuntimeException firstFailure;

    private ParallelClosing(List<NodeRuntime> nodes) {
        open = new ConcurrentLinkedQueue<>(nodes);
        remaining = new AtomicInteger(nodes.size());
    }

    /** Closes all nodes even if some fail, and then throws the first failure. */
    static void close(List<NodeRuntime> nodes, EventLoops loops, EventLoop loop, Duration handoverTime) {
        if (nodes.isEmpty()) {
            return;
        }
        CompletableFuture<?>[] handovers =
                nodes.stream().map(NodeRuntime::beginHandover).toArray(CompletableFuture<?>[]::new);
        loops.await(CompletableFuture.allOf(handovers), handoverTime);

        ParallelClosing closing = new ParallelClosing(nodes);
        // Close here the nodes for which a worker would block waiting for the caller.
        List<NodeRuntime> callers =
                nodes.stream().filter(NodeRuntime::dependsOnCaller).toList();
        closing.open.removeAll(callers);
        callers.forEach(closing::close);
        for (int thread = 1; thread < Math.min(MAX_THREADS, nodes.size()); thread++) {
            loop.executeApart(closing::work);
        }
        closing.work(); // the caller works too, because in a simulation it cannot wait for workers
        loops.await(closing.allClosed, MAX_CLOSING_TIME);
        closing.throwFailure();
    }

    private void work() {
        for (NodeRuntime node = open.poll(); node != null; node = open.poll()) {
            close(node);
        }
    }

    private void close(NodeRuntime node) {
        try {
            node.close();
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
