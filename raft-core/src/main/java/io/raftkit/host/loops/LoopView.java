package io.raftkit.host.loops;

import io.raftkit.model.ClockReading;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One group's use of a loop that all groups share. Tasks that have not begun when it is closed are dropped. */
final class LoopView implements GroupLoop {
    private static final Log LOG = Log.of(LoopView.class);

    private final String name;
    private final EventLoop shared;
    private final Timers timers = new Timers();

    /** Held while a task runs. */
    private final ReentrantLock running = new ReentrantLock();

    private volatile boolean isClosed;

    LoopView(String name, EventLoop shared) {
        this.name = name;
        this.shared = shared;
    }

    @Override
    public void execute(Runnable task) {
        if (!isClosed) {
            shared.execute(() -> run(task));
        }
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        timers.schedule(shared, delayNanos, () -> run(task));
    }

    private void run(Runnable task) {
        running.lock();
        try {
            if (!isClosed) {
                task.run();
            }
        } finally {
            running.unlock();
        }
    }

    @Override
    public void executeApart(Runnable task) {
        shared.executeApart(task);
    }

    @Override
    public long nanoTime() {
        return shared.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return shared.currentTimeMillis();
    }

    @Override
    public ClockReading clocks() {
        return shared.clocks();
    }

    /**
     * Also returns true within another group's task on the shared loop, because this group's tasks cannot run until
     * that task ends.
     */
    @Override
    public boolean isCurrentThread() {
        return shared.isCurrentThread();
    }

    /**
     * Does nothing. Views are used only for loops that are supplied to the host, as in a simulation, where tasks never
     * block.
     */
    @Override
    public void watch(Duration limit, LongSupplier progress, Consumer<@Nullable Throwable> onHeldUp) {}

    @Override
    public boolean close(long mostNanos) {
        long deadline = nanoTime() + mostNanos;
        isClosed = true;
        timers.close();
        boolean isInterrupted = false;
        while (true) {
            try {
                if (running.tryLock(deadline - nanoTime(), TimeUnit.NANOSECONDS)) {
                    running.unlock();
                } else {
                    LOG.warn("{} is still running a task after the timeout for closing", name);
                }
                return isInterrupted;
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
    }
}
