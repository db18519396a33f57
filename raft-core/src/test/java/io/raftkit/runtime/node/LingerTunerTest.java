package io.raftkit.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class LingerTunerTest {
    private final LingerTuner trials = new LingerTuner();
    private long now = -5_000_000_000L;
    private boolean stretches;

    /** Answers so many requests in each millisecond, and returns the part of the time with stretched waits. */
    private double run(int seconds, int usually, int ifStretched) {
        int stretched = 0;
        for (int i = 0; i < seconds * 1000; i++) {
            now += 1_000_000;
            stretches = trials.stretchesAfter(stretches ? ifStretched : usually, now);
            stretched += stretches ? 1 : 0;
        }
        return stretched / (seconds * 1000.0);
    }

    @Test
    void waitsStretchIfThatRaisesTheRate() {
        assertThat(run(20, 20, 25)).isGreaterThan(0.9);
    }

    /** As measured with 64 remote clients: the rate of each 100 ms scatters by a tenth. */
    @Test
    void gainIsFoundAlthoughTheTrialsScatter() {
        Random random = new Random(1);
        int stretched = 0;
        double speed = 1;
        for (int i = 0; i < 600_000; i++) {
            now += 1_000_000;
            speed = i % 100 == 0 ? Math.exp(0.1 * random.nextGaussian()) : speed;
            stretches = trials.stretchesAfter((int) (speed * (stretches ? 1150 : 1000)), now);
            stretched += stretches ? 1 : 0;
        }
        assertThat(stretched / 600_000.0).isGreaterThan(0.85);
    }

    @Test
    void requestsAtAFixedRateAreRarelyDelayed() {
        run(15, 20, 20);
        assertThat(run(130, 20, 20)).isLessThan(0.01);
    }

    @Test
    void aSlowClientEndsTheStretchingWithinTwoSeconds() {
        run(60, 20, 25);
        run(2, 20, 5);
        assertThat(run(60, 20, 5)).isLessThan(0.03);
    }

    @Test
    void stretchingReturnsWhenItPaysAgain() {
        run(600, 20, 20);
        run(15, 20, 25);
        assertThat(run(20, 20, 25)).isGreaterThan(0.9);
    }
}
