package io.raftkit.transport.netty.tls;

import io.raftkit.spi.CallbackThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One timer for all certificate reloads in this process, so that each client does not need its own thread. A reload
 * that blocks delays no other. Thread-safe.
 */
final class ReloadTimer {
    /** Static, because clients have no common owner. It has no thread while there is nothing to reload. */
    static final ReloadTimer OF_PROCESS = new ReloadTimer("raftkit-tls");

    private final String name;
    private final CallbackThreads workers;

    // Guarded by this object.
    private @Nullable ScheduledThreadPoolExecutor timer;
    private int users;

    ReloadTimer(String name) {
        this.name = name;
        this.workers = new CallbackThreads(name + "-reload");
    }

    /** Runs {@code reload} once a period, with the caller's context class loader. Run the result to cancel. */
    synchronized Runnable repeat(Duration period, Runnable reload) {
        if (timer == null) {
            timer = new ScheduledThreadPoolExecutor(1, this::newThread);
            timer.setRemoveOnCancelPolicy(true);
        }
        Job job = new Job(reload);
        long nanos = period.toNanos();
        Future<?> ticks = timer.scheduleWithFixedDelay(job::begin, nanos, nanos, TimeUnit.NANOSECONDS);
        users++;
        return () -> {
            job.stop();
            release(ticks);
        };
    }

    private synchronized void release(Future<?> ticks) {
        if (ticks.cancel(false) && --users == 0 && timer != null) {
            timer.shutdownNow();
            timer = null;
        }
    }

    private Thread newThread(Runnable work) {
        Thread thread = new Thread(null, work, name, 0, false);
        thread.setContextClassLoader(ReloadTimer.class.getClassLoader());
        thread.setDaemon(true);
        return thread;
    }

    private final class Job {
        private final Runnable reload;
        private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

        // Guarded by this object.
        private Future<?> last = CompletableFuture.completedFuture(true);
        private boolean isStopped;

        Job(Runnable reload) {
            this.reload = reload;
        }

        synchronized void begin() {
            if (isStopped || !last.isDone()) {
                return;
            }
            FutureTask<Boolean> next = new FutureTask<>(this::run, true);
            last = next;
            try {
                workers.execute(next);
            } catch (OutOfMemoryError noThread) {
                // No thread can be started, so reload on the timer's thread. That delays other reloads, but is better
                // than letting the certificate expire.
                next.run();
            }
        }

        private void run() {
            Thread.currentThread().setContextClassLoader(loader);
            reload.run();
        }

        synchronized void stop() {
            isStopped = true;
            last.cancel(true);
        }
    }
}
