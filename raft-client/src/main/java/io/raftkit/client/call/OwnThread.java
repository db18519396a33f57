package io.raftkit.client.call;

import io.raftkit.client.call.ClientSettings.Callbacks;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A thread that runs the callbacks of one client, and of no other, until that client is closed. */
final class OwnThread {
    /**
     * Limits how many clients get a dedicated thread by default. With more, almost every answer would wake a thread.
     */
    private static final Semaphore BY_DEFAULT = new Semaphore(8);

    private final String name;
    private final boolean isByDefault;

    /** The executor's queue needs no limit: it serves one {@link Lane}, which submits one task at a time. */
    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            this::newThread,
            (late, ended) -> newThread(late).start()); // a request that races with close must still be failed

    private volatile @Nullable Thread thread;

    private OwnThread(String name, boolean isByDefault) {
        this.name = name;
        this.isByDefault = isByDefault;
    }

    /** Starts the thread of a new client; returns null if the client shares threads. */
    static @Nullable OwnThread startFor(Callbacks wanted, String name) {
        boolean isByDefault = wanted == Callbacks.OWN_THREAD_IF_FEW && BY_DEFAULT.tryAcquire();
        if (!isByDefault && wanted != Callbacks.OWN_THREAD) {
            return null;
        }
        OwnThread own = new OwnThread(name, isByDefault);
        // Start the thread now, so that it inherits its thread context from the client's creator and not from the
        // shared event loop.
        own.executor.prestartCoreThread();
        return own;
    }

    private Thread newThread(Runnable work) {
        Thread created = Thread.ofPlatform().name(name).daemon().unstarted(work);
        thread = created;
        return created;
    }

    /**
     * Schedules one call of {@link Lane#takeTurn} on this thread. The thread is woken once, after the event loop has
     * read all its sockets.
     */
    void submit(Lane lane, SharedLoop shared) {
        if (shared.loop().inEventLoop()) {
            shared.execute(() -> executor.execute(lane::takeTurn));
        } else {
            executor.execute(lane::takeTurn);
        }
    }

    /** Lets the thread end after the tasks that were already submitted. Called once. */
    void shutDown() {
        executor.shutdown();
        if (isByDefault) {
            BY_DEFAULT.release();
        }
    }

    void awaitEnd() {
        try {
            TimeUnit.SECONDS.timedJoin(Objects.requireNonNull(thread), SharedLoop.CLOSE_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
