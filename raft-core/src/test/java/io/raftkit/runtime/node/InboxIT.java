package io.raftkit.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Input;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.ThreadEventLoops;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Inputs that arrive while the raft loop, on its own thread, takes those before. */
@Timeout(600)
class InboxIT {
    private static final int ROUNDS = 20_000;
    private static final long LONGEST_PAUSE_NANOS = 10_000;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final NodeSettings settings = SingleNode.settings();
    private final Inbox inbox = new Inbox(
            new NodeLoops(loops, new MemoryNetwork().transport(settings.self()), settings),
            new Lifecycle(settings),
            new Measurements(settings),
            settings);
    private final AtomicLong durable = new AtomicLong();
    private final AtomicLong ticks = new AtomicLong();

    @AfterEach
    void close() {
        loops.close();
    }

    private void drain() {
        for (Input input : inbox.take()) {
            if (input instanceof Input.Persisted write) {
                durable.set(write.sequence());
            } else {
                ticks.incrementAndGet();
            }
        }
    }

    private static void spin(long nanos) {
        long end = System.nanoTime() + nanos;
        while (System.nanoTime() < end) {
            Thread.onSpinWait();
        }
    }

    @Test
    void writeThatBecomesDurableWhileTheInboxIsDrainedIsNoticed() {
        SplittableRandom random = new SplittableRandom(1);
        inbox.onWork(this::drain);
        for (long i = 1; i <= ROUNDS; i++) {
            inbox.offer(new Input.Tick());
            spin(random.nextLong(LONGEST_PAUSE_NANOS));
            inbox.persisted(i);
            long end = System.nanoTime() + LIMIT.toNanos();
            while (durable.get() < i || ticks.get() < i) {
                assertThat(System.nanoTime())
                        .as("write %d is taken within %s", i, LIMIT)
                        .isLessThan(end);
                Thread.onSpinWait();
            }
        }
    }
}
