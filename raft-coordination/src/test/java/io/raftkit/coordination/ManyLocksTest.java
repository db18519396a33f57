package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What 10,000 locks and 1,000 waiters for one of them cost. */
class ManyLocksTest {
    private static final int LOCKS = 10_000;
    private static final int WAITERS = 1_000;
    private static final int MOST_BYTES = 1_000;

    private final CoordinationState state = new CoordinationState();
    private final List<Bytes> events = new ArrayList<>();

    private long apply(long session, Bytes command) {
        return state.apply(new ApplyContext(1, 1, 1, session, 0, events::add), command)
                .longAt(0);
    }

    private void acquire(long session, String lock) {
        var _ = apply(session, Messages.acquire(1, new PermitRequest(lock, 1, true, "")));
    }

    private static long allocated(Runnable task) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        task.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Each is held by a session of its own. Includes what the state machine allocates and drops again. */
    @Test
    void eachLockAndEachWaiterCostsLittleMemory() {
        long locks = allocated(() -> IntStream.rangeClosed(1, LOCKS).forEach(i -> acquire(i, "lock " + i)));
        assertThat(locks / LOCKS).isLessThan(2 * MOST_BYTES);
        long waiters = allocated(() -> IntStream.rangeClosed(1, WAITERS).forEach(i -> acquire(LOCKS + i, "lock 1")));
        assertThat(waiters / WAITERS).isLessThan(2 * MOST_BYTES);
        assertThat(events).isEmpty();
    }

    @Test
    void eachReleaseWakesOneWaiter() {
        IntStream.rangeClosed(1, LOCKS).forEach(i -> acquire(i, "lock " + i));
        IntStream.rangeClosed(1, WAITERS).forEach(i -> acquire(LOCKS + i, "lock 1"));
        long holder = 1;
        for (int i = 1; i <= WAITERS; i++) {
            long released = holder;
            events.clear();
            long bytes = allocated(() -> apply(released, Messages.release(1)));
            assertThat(events).hasSize(1);
            holder = events.get(0).longAt(1);
            assertThat(holder).isEqualTo(LOCKS + i);
            if (i > 1) {
                assertThat(bytes).as("bytes for release " + i).isLessThan(4 * MOST_BYTES);
            }
        }
    }
}
