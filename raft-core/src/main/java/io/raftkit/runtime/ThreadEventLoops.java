package io.raftkit.runtime;

import io.raftkit.phrases.Durations;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Event loops with a thread each, which carries the name of the loop. */
public final class ThreadEventLoops implements EventLoops {
    private static final Log LOG = Log.of(ThreadEventLoops.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(60);

    /** The loops, from the most recently opened to the oldest. */
    private final Deque<ThreadLoop> loops = new ConcurrentLinkedDeque<>();

    @Override
    public EventLoop open(String name) {
        ThreadLoop loop = new ThreadLoop("raftkit-" + name);
        loops.addFirst(loop);
        return loop;
    }

    @Override
    public void await(CompletionStage<?> stage, Duration most) {
        if (loops.stream().anyMatch(ThreadLoop::isCurrentThread)) {
            return;
        }
        CountDownLatch completed = new CountDownLatch(1);
        var _ = stage.whenComplete((result, failure) -> completed.countDown());
        try {
            if (!completed.await(most.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.debug("the awaited stage has not completed within {}", Durations.text(most));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean pause(Duration time) {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Uses a new daemon thread. An interrupt does not end the wait.
     */
    @Override
    public boolean runWithin(Runnable task, Duration most) {
        ThreadLoop loop = new ThreadLoop("raftkit-closing");
        loop.execute(task);
        loop.close();
        if (loop.awaitEnd(System.nanoTime() + most.toNanos())) {
            Thread.currentThread().interrupt();
        }
        return !loop.isAlive();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Ends one loop after the other, the last opened first: its last tasks can still add tasks to the loops opened
     * earlier. An interrupt does not end the wait, because the caller goes on to close what the tasks use.
     */
    @Override
    public void close() {
        boolean isInterrupted = false;
        long end = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        for (ThreadLoop loop : loops) {
            loop.close();
            isInterrupted |= loop.awaitEnd(end);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
