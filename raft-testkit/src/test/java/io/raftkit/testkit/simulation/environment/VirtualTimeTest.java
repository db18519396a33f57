package io.raftkit.testkit.simulation.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VirtualTimeTest {
    private final VirtualTime time = new VirtualTime();
    private final List<String> ran = new ArrayList<>();

    /** An owner that the test can pause and terminate. */
    private static final class TestOwner implements VirtualTime.Owner {
        private boolean over;
        private long pausedUntil;

        @Override
        public boolean isTerminated() {
            return over;
        }

        @Override
        public long pausedUntil() {
            return pausedUntil;
        }
    }

    @Test
    void tasksWithEqualTimesRunInTheOrderOfScheduling() {
        time.schedule(20, VirtualTime.Owner.SIMULATION, () -> ran.add("late"));
        time.schedule(10, VirtualTime.Owner.SIMULATION, () -> ran.add("first"));
        time.schedule(10, VirtualTime.Owner.SIMULATION, () -> ran.add("second"));

        runAll();

        assertThat(ran).containsExactly("first", "second", "late");
        assertThat(time.now()).isEqualTo(20);
        assertThat(time.events()).isEqualTo(3);
    }

    @Test
    void tasksOfATerminatedOwnerNeverRun() {
        TestOwner owner = new TestOwner();
        time.schedule(10, owner, () -> ran.add("never"));
        time.schedule(5, VirtualTime.Owner.SIMULATION, () -> owner.over = true);

        runAll();

        assertThat(ran).isEmpty();
    }

    @Test
    void tasksOfAPausedOwnerWaitAndKeepTheirOrder() {
        TestOwner owner = new TestOwner();
        owner.pausedUntil = 100;
        time.schedule(10, owner, () -> ran.add("a at " + time.now()));
        time.schedule(20, owner, () -> ran.add("b at " + time.now()));
        time.schedule(30, VirtualTime.Owner.SIMULATION, () -> ran.add("other"));

        runAll();

        assertThat(ran).containsExactly("other", "a at 100", "b at 100");
    }

    /**
     * If a pause ends early, a leader must send heartbeats at once, although its timer was postponed to the original
     * end of the pause.
     */
    @Test
    void postponedTasksRunAtOnceWhenAPauseEndsEarly() {
        TestOwner owner = new TestOwner();
        owner.pausedUntil = 100;
        time.schedule(10, owner, () -> ran.add("a at " + time.now()));
        time.schedule(20, owner, () -> ran.add("b at " + time.now()));
        time.schedule(90, owner, () -> ran.add("c at " + time.now()));
        time.schedule(50, VirtualTime.Owner.SIMULATION, () -> {
            owner.pausedUntil = 0;
            time.endPauses();
        });

        runAll();

        assertThat(ran).containsExactly("a at 50", "b at 50", "c at 90");
    }

    @Test
    void aDelayedLoopKeepsTheOrderOfItsTasks() {
        EventLoop loop = loops(1.0, 1000).open("loop");
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            int number = i;
            loop.execute(() -> order.add(number));
        }

        runAll();

        assertThat(order).hasSize(100).isSorted();
        assertThat(time.now()).isPositive();
    }

    @Test
    void aTimerIsNeverEarlyByTheClockOfItsNode() {
        for (double rate : new double[] {0.8, 0.999, 1, 1.001, 1.2}) {
            EventLoop loop = loops(rate, 0).open("loop");
            long start = loop.nanoTime();
            loop.schedule(1_000_003, () -> ran.add("after " + (loop.nanoTime() - start >= 1_000_003)));
            runAll();
        }

        assertThat(ran).hasSize(5).containsOnly("after true");
    }

    @Test
    void closingTheLoopsRunsTheTasksThatAreDue() {
        VirtualLoops loops = loops(1, 0);
        EventLoop one = loops.open("one");
        EventLoop other = loops.open("other");
        one.execute(() -> other.execute(() -> ran.add("given on the way")));
        one.schedule(5, () -> ran.add("not yet due"));

        loops.close();
        one.execute(() -> ran.add("too late"));
        runAll();

        assertThat(ran).containsExactly("given on the way");
    }

    private VirtualLoops loops(double rate, long jitter) {
        LocalClock clock = new LocalClock(time, time.now(), -123_456_789, rate, () -> 0, () -> 0);
        return new VirtualLoops(time, VirtualTime.Owner.SIMULATION, clock, new SplittableRandom(1), jitter);
    }

    private void runAll() {
        while (time.next() < Long.MAX_VALUE) {
            var _ = time.step();
        }
    }
}
