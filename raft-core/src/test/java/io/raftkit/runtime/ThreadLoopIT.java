package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class ThreadLoopIT {
    private static final int MANY = 20_000;
    private static final long LIMIT_SECONDS = 60;
    private static final long MILLISECOND = Duration.ofMillis(1).toNanos();

    /** Looks at an empty queue before the loop parks: one before each yield, and two after the last. */
    private static final int MOST_LOOKS = 22;

    private final ThreadLoop loop = new ThreadLoop("test");
    private final List<Integer> done = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void close() {
        end();
    }

    private void end() {
        loop.close();
        awaitEnd();
    }

    private void awaitEnd() {
        loop.awaitEnd(System.nanoTime() + Duration.ofSeconds(60).toNanos());
    }

    private static List<Integer> upTo(int last) {
        return IntStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    void tasksRunInTheOrderInWhichTheyWereAdded() {
        for (int i = 1; i <= MANY; i++) {
            int number = i;
            loop.execute(() -> done.add(number));
        }
        end();
        assertThat(done).isEqualTo(upTo(MANY));
    }

    /** Adds each task 0 to 30 us after the loop ran dry: while its thread spins, is about to park, or is parked. */
    @Test
    void noWakeUpIsLost() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 1; i <= MANY; i++) {
            CountDownLatch ran = new CountDownLatch(1);
            spin(random.nextLong(30_000));
            loop.execute(ran::countDown);
            assertThat(ran.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("task %d ran", i)
                    .isTrue();
        }
    }

    /** Adds a task just after each of the loop's looks at an empty queue, the last of which comes before it parks. */
    @Test
    void taskThatTheLoopHasJustMissedIsRun() throws Exception {
        for (int look = 1; look <= MOST_LOOKS; look++) {
            MissedTask tasks = new MissedTask(look);
            tasks.loop.execute(() -> tasks.thread.complete(Thread.currentThread()));
            Thread thread = tasks.thread.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            // On a busy machine, the loop parks after fewer looks.
            for (awaitParked(thread); tasks.looks.get() < look; awaitParked(thread)) {
                int before = tasks.looks.get();
                LockSupport.unpark(thread);
                tasks.awaitLookAfter(before);
            }
            assertThat(tasks.ran.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("a task that arrives after look %d at the queue runs", look)
                    .isTrue();
            tasks.loop.close();
        }
    }

    /** A queue to which a task is added when the loop has found it empty for the {@code missedBy}th time. */
    @SuppressWarnings("serial") // it is never serialized
    private static final class MissedTask extends ConcurrentLinkedQueue<Runnable> {
        private final ThreadLoop loop = new ThreadLoop("test", this);
        private final CountDownLatch ran = new CountDownLatch(1);
        private final int missedBy;
        private final AtomicInteger looks = new AtomicInteger();
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();

        MissedTask(int missedBy) {
            this.missedBy = missedBy;
        }

        @Override
        public boolean isEmpty() {
            boolean isEmpty = super.isEmpty();
            if (isEmpty && looks.incrementAndGet() == missedBy) {
                loop.execute(ran::countDown);
            }
            return isEmpty;
        }

        void awaitLookAfter(int look) {
            Eventually.holds("the loop looks again", () -> looks.get() != look);
        }
    }

    /** The loop is busy when {@code execute} is called, and parks before the task is in its queue. */
    @Test
    void taskThatArrivesWhileTheLoopParksIsRun() throws Exception {
        AtomicReference<Thread> thread = new AtomicReference<>();
        AtomicBoolean isAdding = new AtomicBoolean();
        CountDownLatch ran = new CountDownLatch(1);
        ThreadLoop slow = new ThreadLoop("test", new ConcurrentLinkedQueue<>() {
            @Override
            public boolean add(Runnable task) {
                if (thread.get() != null) {
                    isAdding.set(true);
                    awaitParked(thread.get());
                }
                return super.add(task);
            }
        });
        CountDownLatch isBusy = new CountDownLatch(1);
        slow.execute(() -> {
            thread.set(Thread.currentThread());
            isBusy.countDown();
            while (!isAdding.get()) {
                Thread.onSpinWait();
            }
        });
        isBusy.await();
        slow.execute(ran::countDown);
        assertThat(ran.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                .as("a task that was added after the loop has parked runs")
                .isTrue();
        slow.close();
    }

    private static void awaitParked(Thread thread) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (thread.getState() != Thread.State.WAITING) {
            assertThat(System.nanoTime())
                    .as("the loop parks within %d s", LIMIT_SECONDS)
                    .isLessThan(end);
            Thread.onSpinWait();
        }
    }

    private static void spin(long nanos) {
        long end = System.nanoTime() + nanos;
        while (System.nanoTime() < end) {
            Thread.onSpinWait();
        }
    }

    @Test
    void tasksOfManyThreadsRunOnceEachAndOneAtATime() throws Exception {
        int[] count = new int[1];
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Thread thread = new Thread(() -> {
                for (int task = 0; task < MANY; task++) {
                    loop.execute(() -> count[0]++);
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        end();
        assertThat(count[0]).isEqualTo(4 * MANY);
    }

    @Test
    void timersRunInTheOrderOfTheirTimesWhileTheLoopIsBusy() throws Exception {
        keepBusy();
        while (!setTimers()) {
            done.clear();
        }
        assertThat(done).isEqualTo(upTo(4));
    }

    /**
     * Runs a task and three timers. Returns false if the thread was paused so long that some were due in another order.
     */
    private boolean setTimers() throws InterruptedException {
        long last = 30 * MILLISECOND;
        AtomicLong firstRanAt = new AtomicLong();
        AtomicLong nestedAt = new AtomicLong();
        AtomicLong lastRanAt = new AtomicLong();
        CountDownLatch ran = new CountDownLatch(4);
        loop.execute(() -> {
            long start = loop.nanoTime();
            loop.schedule(last, () -> {
                lastRanAt.set(loop.nanoTime() - start);
                run(4, ran);
            });
            loop.schedule(10 * MILLISECOND, () -> {
                loop.schedule(MILLISECOND, () -> run(3, ran));
                nestedAt.set(loop.nanoTime() + MILLISECOND - start);
                run(2, ran);
            });
            loop.schedule(0, () -> {
                firstRanAt.set(loop.nanoTime() - start);
                run(1, ran);
            });
        });
        assertThat(ran.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                .as("all timers ran")
                .isTrue();
        assertThat(lastRanAt.get()).isGreaterThanOrEqualTo(last);
        return nestedAt.get() < last && firstRanAt.get() < 10 * MILLISECOND;
    }

    private void run(int number, CountDownLatch ran) {
        done.add(number);
        ran.countDown();
    }

    /** Adds a task that adds itself again. */
    private void keepBusy() {
        loop.execute(this::keepBusy);
    }

    @Test
    void loopContinuesAfterATaskThatFailsOrInterruptsTheThread() throws Exception {
        loop.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        loop.execute(() -> Thread.currentThread().interrupt());
        CountDownLatch ran = new CountDownLatch(1);
        loop.schedule(MILLISECOND, ran::countDown);
        assertThat(ran.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void closedLoopRunsOnlyTheTasksAddedBefore() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        loop.execute(() -> {
            await(closed);
            done.add(1);
        });
        loop.execute(() -> done.add(2));
        loop.schedule(MILLISECOND, () -> done.add(-1));
        loop.close();
        loop.execute(() -> done.add(-2));
        closed.countDown();
        awaitEnd();
        assertThat(done).isEqualTo(upTo(2));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A loop without a task has not started its thread. */
    @Test
    void unusedLoopCanBeClosed() throws Exception {
        end();
        loop.execute(() -> done.add(1));
        assertThat(done).isEmpty();
    }

    @Test
    void workThatContinuesItselfDoesNotKeepATimerWaiting() {
        loop.execute(() -> {
            loop.schedule(1, () -> done.add(1));
            long scheduled = loop.nanoTime();
            Eventually.holds("the timer is due", () -> loop.nanoTime() > scheduled);
            loop.execute(() -> done.add(2));
        });
        Eventually.holds("both have run", () -> done.size() == 2);

        assertThat(done).containsExactly(1, 2);
    }
}
