package io.raftkit.bench.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Periodically reports the stack trace of the thread that created it, until it is closed. This shows where an adapter
 * hangs while a node starts.
 */
final class StartWatch {
    private final Thread starting = Thread.currentThread();
    private final Executor later;
    private final Consumer<Throwable> report;
    private volatile boolean isClosed;

    StartWatch(Duration interval, Consumer<Throwable> report) {
        this.later = CompletableFuture.delayedExecutor(interval.toMillis(), TimeUnit.MILLISECONDS);
        this.report = report;
        later.execute(this::check);
    }

    private void check() {
        Throwable place = new Throwable(starting.getName() + " is " + starting.getState());
        place.setStackTrace(starting.getStackTrace());
        if (!isClosed) {
            report.accept(place);
            later.execute(this::check);
        }
    }

    void close() {
        isClosed = true;
    }
}
