package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.error.RaftException;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Log;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs changes that block on the disk or the application, so that they stay off the ports' event loops. */
final class Workers {
    /** Many threads, because concurrent group creations share their disk syncs. */
    private static final int THREADS = 16;

    private static final Log LOG = Log.of(Workers.class);

    /** The limit for queued changes. High, because a client may request a change to every group of a host at once. */
    private static final int MAX_WAITING = 100_000;

    private static final long IDLE_SECONDS = 1;
    private static final long CLOSE_SECONDS = 60;

    private final ThreadPoolExecutor pool;

    /** The most recently queued change of each group. The group's next change waits for it. */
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
        var _ = result.whenComplete((done, failure) -> {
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
                "this server is stopping, or has too many queued changes: nothing was changed");
    }

    /** Long-running tasks poll this, and abort when it is true. */
    boolean isClosed() {
        return pool.isShutdown();
    }

    /** Starts no further tasks. Running tasks are not interrupted, because an interrupt would close their files. */
    void close() {
        pool.shutdown();
    }

    void awaitEnd() {
        try {
            if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("stopping although a change to a group is still running after {} s", CLOSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
