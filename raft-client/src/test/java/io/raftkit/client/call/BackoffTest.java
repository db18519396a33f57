package io.raftkit.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void pausesDoubleUpToTheirLimit() {
        Backoff backoff = new Backoff(0);

        assertThat(IntStream.range(0, 130).filter(second -> backoff.tryAttempt(TimeUnit.SECONDS.toNanos(second))))
                .containsExactly(2, 6, 14, 30, 62, 94, 126);
    }
}
