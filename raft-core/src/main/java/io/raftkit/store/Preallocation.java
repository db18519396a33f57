package io.raftkit.store;

import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.NoSpaceException;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * Lets the log prepare space for later writes, one part at a time, see {@link LogSpace#preallocate}.
 *
 * <p>Has no lock: {@link #advance} runs only on the disk loop, and {@code state} is volatile.
 */
final class Preallocation {
    private enum State {
        /** Nothing to do, as far as is known: the next batch of writes may change that. */
        DONE,
        /** There is more to do, also while no write is queued. */
        DUE,
        /** The last step of preallocation has failed, and the next waits for {@link Preallocation#retry}. */
        FAILED
    }

    private static final long MEASURE_NANOS = 1_000_000_000;

    private final DiskSpace space;
    private volatile State state = State.DONE;
    private boolean isMeasured;
    private long measuredAt;

    Preallocation(DiskSpace space) {
        this.space = space;
    }

    /** Whether there is work, also while no write is queued. Called on any thread. */
    boolean isDue() {
        return state == State.DUE;
    }

    /** Whether the last step of preallocation has failed, so that the next step must wait for {@link #retry}. */
    boolean hasFailed() {
        return state == State.FAILED;
    }

    void retry() {
        state = State.DUE;
    }

    /**
     * Does the next step of preallocation, and reports the free disk space at most once a second. An exception does not
     * fail the log.
     */
    void advance(LogSpace log, Context context) {
        measure(log, context);
        State next = State.FAILED;
        try {
            next = log.preallocate() ? State.DUE : State.DONE;
            if (next == State.DONE) {
                space.available(context, log.runsShort());
            }
        } catch (NoSpaceException e) {
            space.missing(context, e);
        } catch (IOException | RuntimeException e) {
            space.postponed(context, e);
        }
        state = next;
    }

    /** Reports the free space, at most once a second. */
    void measure(LogSpace log, Context context) {
        long now = context.disk().nanoTime();
        if (!isMeasured || now - measuredAt >= MEASURE_NANOS) {
            isMeasured = true;
            measuredAt = now;
            usableBytes(log).ifPresent(bytes -> space.measured(context, bytes));
        }
    }

    /** The free space; 0 after an exception, so that the node keeps its log short. */
    static OptionalLong usableBytes(LogSpace log) {
        try {
            return log.usableBytes();
        } catch (IOException | RuntimeException e) {
            return OptionalLong.of(0);
        }
    }
}
