package io.raftkit.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetransmissionTimerTest {
    private final VirtualLoop loop = new VirtualLoop();
    private long oldest;
    private int suspicions;
    private int timers;
    private final RetransmissionTimer watch = new RetransmissionTimer(this::schedule, () -> oldest, () -> suspicions++);

    private void schedule(Duration delay, Runnable task) {
        timers++;
        loop.schedule(delay.toNanos(), task);
    }

    private void pass(Duration time) {
        loop.runFor(time.toNanos());
    }

    private void propose(long number) {
        oldest = number;
        watch.begin();
    }

    @Test
    void aCommandWithoutAnAnswerIsSuspectedSoonAndThenMoreAndMoreRarely() {
        propose(1);
        pass(Duration.ofMillis(400));
        assertThat(suspicions).isEqualTo(1);
        pass(Duration.ofMinutes(1));
        assertThat(suspicions).isBetween(10, 20);
    }

    @Test
    void aClusterThatAnswersSlowlyIsRarelySuspected() {
        for (int number = 1; number <= 600; number++) {
            propose(number);
            pass(Duration.ofSeconds(1));
        }
        assertThat(suspicions).as("in 10 minutes").isLessThan(100);
    }

    @Test
    void commandsThatAreAnsweredCostNothing() {
        for (int number = 1; number <= 1_000; number++) {
            propose(number);
            pass(Duration.ofMillis(50));
            oldest = 0;
        }
        pass(Duration.ofSeconds(1));
        assertThat(suspicions).isZero();
        int before = timers;
        pass(Duration.ofDays(1));
        assertThat(timers).as("when nothing is proposed").isEqualTo(before);
    }
}
