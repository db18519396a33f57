package io.raftkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A caller that holds a lock has five periods of a second to write its checkpoints. */
class ParallelClosingTest {
    private final VirtualLoop loop = new VirtualLoop();
    private boolean isCallerWriting;
    private int writesOfWorkers;

    @Test
    void callerThatWillFinishInTimeWritesAlone() {
        close(450, 450, 450, 450, 450, 450, 450, 450, 450, 450);

        assertThat(writesOfWorkers).isZero();
    }

    @Test
    void workersHelpAfterTheFirstPeriodIfTheCallerIsTooSlow() {
        close(600, 600, 600, 600, 600, 600, 600, 600, 600, 600);

        assertThat(writesOfWorkers).isEqualTo(8);
    }

    @Test
    void workersHelpWhenLargeStatesFollowSmallOnes() {
        close(1, 1, 1, 2500, 2500, 2500);

        assertThat(writesOfWorkers).isEqualTo(2);
    }

    private void close(int... millis) {
        ParallelClosing writes = new ParallelClosing(IntStream.of(millis)
                .<Runnable>mapToObj(each -> () -> write(each))
                .toList());
        writes.helpIfLate(loop, loop.nanoTime(), Duration.ofSeconds(1).toNanos(), 4);
        writes.finish(loop);
    }

    private void write(int millis) {
        if (isCallerWriting) {
            writesOfWorkers++;
        } else {
            isCallerWriting = true;
            loop.pass(Duration.ofMillis(millis));
            isCallerWriting = false;
        }
    }
}
