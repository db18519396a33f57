package io.raftkit.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The deadlines of commands, in virtual time. */
class DeadlinesTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final Link link = new Link();
    private final Deadlines deadlines = new Deadlines(link);
    private final List<String> passed = new ArrayList<>();

    private final class Link implements SessionLink {
        int timers;

        @Override
        public void schedule(Duration delay, Runnable task) {
            timers++;
            loop.schedule(delay.toNanos(), task);
        }

        @Override
        public long nanoTime() {
            return loop.nanoTime();
        }

        @Override
        public ClockReading clocks() {
            return loop.clocks();
        }

        @Override
        public CompletableFuture<Applied> applyRequest(Bytes request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClusterId cluster() {
            return ClusterId.NONE;
        }

        @Override
        public void check(Bytes command) {}

        @Override
        public long maxPendingBytes() {
            return 0;
        }

        @Override
        public Duration requestTimeout() {
            return Duration.ZERO;
        }

        @Override
        public boolean isRemoved() {
            return false;
        }

        @Override
        public void onClose(Runnable action) {}

        @Override
        public void forget(Runnable action) {}
    }

    private void add(int seconds) {
        var _ = command(seconds);
    }

    private CompletableFuture<String> command(int seconds) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        deadlines.add(Duration.ofSeconds(seconds), answer, () -> passed.add(seconds + "@" + loop.nanoTime() / 1e9));
        return answer;
    }

    @Test
    void eachPassesAtItsTimeUnlessTheAnswerIsThere() {
        add(30);
        add(2);
        CompletableFuture<String> answered = command(3);
        add(2);
        add(5);
        loop.pass(Duration.ofSeconds(2));
        answered.complete("in time");
        add(1);
        loop.pass(Duration.ofSeconds(100));
        assertThat(passed).containsExactly("2@2.0", "2@2.0", "1@3.0", "5@5.0", "30@30.0");
    }

    @Test
    void aTimeWithoutEndNeverPasses() {
        deadlines.add(Duration.ofSeconds(Long.MAX_VALUE), new CompletableFuture<>(), () -> passed.add("never"));
        add(1);
        loop.pass(Duration.ofDays(1));
        assertThat(passed).containsExactly("1@1.0");
    }

    /** Otherwise, a session that answers 10,000 commands a second would keep those of the last 30 seconds. */
    @Test
    void answeredCommandsLeaveNoTimers() {
        for (int i = 0; i < 10_000; i++) {
            command(30).complete("soon");
            loop.pass(Duration.ofMillis(10));
        }
        assertThat(passed).isEmpty();
        assertThat(link.timers).isLessThan(10);
    }
}
