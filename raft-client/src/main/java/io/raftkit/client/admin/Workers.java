package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.error.RaftException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs changes that wait for the disk or the application, which the thread of a port must not. */
final class Workers {
    /** Creations that run at the same time share their syncs. */
    private static final int THREADS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

    /** A client may ask for all groups of a large host at once. */
    private static final int MAX_WAITING = 100_000;

    private static final long IDLE_SECONDS = 1;
    private static final long CLOSE_SECONDS = 60;

    private final ThreadPoolExecutor pool;

    /** The last change of each group that has any. */
    private final Map<GroupId, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    Workers(NodeId host) {
        pool = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                new DefaultThreadFactory("raftkit-" + host + "-changes", true),
                (task, full) -> {
                    throw busy();
                });
        pool.allowCoreThreadTimeOut(true);
    }

    /** Runs a task after the earlier ones of its group, unless {@code check} fails. */
    CompletableFuture<Void> run(GroupId group, CompletableFuture<?> check, Runnable task) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(group, turn);
        CompletableFuture<Void> result = (before == null ? check : CompletableFuture.allOf(before, check))
                .thenRunAsync(
                        () -> {
                            if (isClosed()) {
                                throw busy();
                            }
                            task.run();
                        },
                        pool);
        var unused = result.whenComplete((done, failure) -> {
            last.remove(group, turn);
            turn.complete(null);
        });
        return result.copy();
    }

    CompletableFuture<Void> run(GroupId group, Runnable task) {
        return run(group, completedFuture(group), task);
    }

    private static RaftException busy() {
        return FailureCode.UNAVAILABLE.failure(
                "this server stops, or has too many changes to make: nothing was changed");
    }

    /** A long task asks this, and gives up. */
    boolean isClosed() {
        return pool.isShutdown();
    }

    /** Begins no further task. It interrupts none, because that would close the files that they use. */
    void close() {
        pool.shutdown();
    }

    void awaitEnd() {
        try {
            if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a change of the groups has not ended within {} s", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
