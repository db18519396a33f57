package io.raftkit.bench;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a fixed number of operations in flight: starts the next as soon as one completes. For one client thread. */
final class ClosedLoop {
    private static final long TIMEOUT_SECONDS = 30;

    /** The reaction to failed operations. */
    @FunctionalInterface
    interface Recovery {
        /** Waits until operations can succeed again, or throws. Called by the client thread. */
        void recoverFrom(Throwable failure) throws InterruptedException;
    }

    private final Supplier<? extends CompletableFuture<?>> operation;
    private final int concurrent;
    private final Recovery recovery;
    private final Semaphore completed = new Semaphore(0);
    private volatile @Nullable Throwable failure;

    /** Completions taken from the semaphore in advance, which is faster than one at a time. */
    private int drained;

    /** A loop that ends when an operation fails. */
    ClosedLoop(Supplier<? extends CompletableFuture<?>> operation, int concurrent) {
        this(operation, concurrent, ClosedLoop::fail);
    }

    /** A loop that continues after a recovery. The operations that failed count as completed. */
    ClosedLoop(Supplier<? extends CompletableFuture<?>> operation, int concurrent, Recovery recovery) {
        this.operation = operation;
        this.concurrent = concurrent;
        this.recovery = recovery;
    }

    static void fail(Throwable failure) {
        throw new IllegalStateException("an operation failed, so there is no valid result", failure);
    }

    /** Starts all concurrent operations. */
    void fill() {
        for (int i = 0; i < concurrent; i++) {
            begin();
        }
    }

    /** Waits until any operation completes, and starts the next. */
    void completeOne() throws InterruptedException {
        awaitOne();
        begin();
    }

    /** Waits until all operations in flight have completed. */
    void drain() throws InterruptedException {
        for (int i = 0; i < concurrent; i++) {
            awaitOne();
        }
    }

    private void begin() {
        var unused = operation.get().whenComplete((result, thrown) -> {
            if (thrown != null) {
                failure = thrown;
            }
            completed.release();
        });
    }

    private void awaitOne() throws InterruptedException {
        if (drained == 0) {
            drained = completed.drainPermits();
        }
        if (drained > 0) {
            drained--;
        } else if (!completed.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no operation has completed for " + TIMEOUT_SECONDS + " s");
        }
        Throwable thrown = failure;
        if (thrown != null) {
            failure = null;
            recovery.recoverFrom(thrown);
        }
    }
}
