package io.raftkit.host.loops;

import io.raftkit.spi.EventLoop;
import java.util.concurrent.Executor;

/** An event loop that gets each task through {@code handover}, which may delay it. */
record DeferredLoop(EventLoop loop, Executor handover) implements EventLoop {
    @Override
    public void execute(Runnable task) {
        handover.execute(() -> loop.execute(task));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        loop.schedule(delayNanos, task);
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return loop.currentTimeMillis();
    }

    @Override
    public boolean isCurrentThread() {
        return loop.isCurrentThread();
    }

    @Override
    public void executeApart(Runnable task) {
        loop.executeApart(task);
    }
}
