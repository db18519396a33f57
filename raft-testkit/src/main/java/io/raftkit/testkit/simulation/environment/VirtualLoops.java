package io.raftkit.testkit.simulation.environment;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.SkippingLoops;
import io.raftkit.runtime.request.LendingLoop;
import io.raftkit.spi.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * The event loops of one node process. All run on the simulation's thread; each runs its tasks in order, with a small
 * random delay.
 */
public final class VirtualLoops implements SkippingLoops {
    /**
     * The limit for how far the clock of a running task may be ahead of virtual time. Virtual time stands still during
     * a task, so the task's loop adds the simulated {@linkplain VirtualTime#work(long) work} to its clock, which lets
     * the task measure its own duration. 25 ms is enough to make a node end a batch of commands.
     */
    private static final long MAX_CLOCK_LEAD_NANOS = 25_000_000;

    private final VirtualTime time;
    private final VirtualTime.Owner owner;
    private final LocalClock clock;
    private final RandomGenerator random;
    private final long jitterNanos;
    private final List<VirtualLoop> loops = new ArrayList<>();
    private Consumer<LongFunction<CompletableFuture<?>>> skipping = skipTo -> {};
    private int thresholdDivisor = 1;
    private int newestFeatures = Levels.NEWEST;
    private long pauseNanos;
    private int timers;
    private boolean closed;

    /**
     * Creates loops whose tasks belong to {@code owner}.
     *
     * @param jitterNanos largest delay of a task, which stands for scheduling delays of real threads
     */
    public VirtualLoops(
            VirtualTime time, VirtualTime.Owner owner, LocalClock clock, RandomGenerator random, long jitterNanos) {
        this.time = time;
        this.owner = owner;
        this.clock = clock;
        this.random = random;
        this.jitterNanos = jitterNanos;
    }

    /** Makes the node on these loops advance its log timestamps whenever {@code skipped} grows. */
    public VirtualLoops following(SkippedTime skipped, NodeId id) {
        skipping = skipTo -> skipped.connect(id, skipTo);
        return this;
    }

    /** Sets the divisor for the node's fixed thresholds, such as an hour, so that a short run reaches them. */
    public VirtualLoops dividingThresholdsBy(int divisor) {
        thresholdDivisor = divisor;
        return this;
    }

    /** Makes the node on these loops support no feature level above {@code features}. */
    public VirtualLoops upToFeatures(int features) {
        newestFeatures = features;
        return this;
    }

    @Override
    public int newestFeatures() {
        return newestFeatures;
    }

    @Override
    public int thresholdDivisor() {
        return thresholdDivisor;
    }

    @Override
    public void connect(LongFunction<CompletableFuture<?>> skipTo) {
        skipping.accept(skipTo);
    }

    @Override
    public EventLoop open(String name) {
        VirtualLoop loop = new VirtualLoop();
        loops.add(loop);
        return loop;
    }

    /**
     * Pauses the next thread that reads the wall clock, just before that read. The pause thus falls between the
     * thread's readings of the monotonic clock and the wall clock.
     */
    public void pauseBetweenClocks(long nanos) {
        pauseNanos = nanos;
    }

    /** The number of waiting tasks and timers. */
    public int backlog() {
        int backlog = timers;
        for (VirtualLoop loop : loops) {
            backlog += loop.given.size();
        }
        return backlog;
    }

    @Override
    public void close() {
        boolean busy = !closed;
        while (busy) {
            busy = false;
            for (VirtualLoop loop : loops) {
                busy |= loop.runNext();
            }
        }
        closed = true;
    }

    private final class VirtualLoop implements LendingLoop {
        private final Queue<Runnable> given = new ArrayDeque<>();
        private long lastTurn;
        private long busyUntil;
        private boolean isRunning;

        @Override
        public void execute(Runnable task) {
            if (closed) {
                return;
            }
            given.add(task);
            long turn = time.now() + (jitterNanos == 0 ? 0 : random.nextLong(jitterNanos));
            lastTurn = Math.max(lastTurn, turn);
            time.at(lastTurn, owner, () -> whenIdle(this::runNext));
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            if (delayNanos <= 0) {
                execute(task);
                return;
            }
            timers++;
            long due = clock.nanoTime() + delayNanos;
            time.schedule(clock.trueDelay(delayNanos), owner, () -> {
                timers--;
                if (clock.nanoTime() < due) {
                    schedule(due - clock.nanoTime(), task); // the machine was suspended meanwhile
                } else {
                    whenIdle(task);
                }
            });
        }

        @Override
        public boolean tryBorrow() {
            boolean isIdle = given.isEmpty() && !isRunning && time.now() >= busyUntil && !closed;
            return isIdle && !owner.isTerminated() && owner.pausedUntil() <= time.now();
        }

        @Override
        public void giveBack() {}

        private void whenIdle(Runnable task) {
            if (time.now() < busyUntil) {
                time.at(busyUntil, owner, () -> whenIdle(task));
            } else if (!closed) {
                isRunning = true;
                task.run();
                isRunning = false;
                busyUntil = time.now() + clock.trueDelay(time.work());
            }
        }

        private boolean runNext() {
            Runnable task = given.poll();
            if (task == null) {
                return false;
            }
            task.run();
            return true;
        }

        @Override
        public long nanoTime() {
            return clock.nanoTime() + (isRunning ? Math.min(time.work(), MAX_CLOCK_LEAD_NANOS) : 0);
        }

        @Override
        public long currentTimeMillis() {
            time.stall(pauseNanos);
            pauseNanos = 0;
            return clock.currentTimeMillis();
        }
    }
}
