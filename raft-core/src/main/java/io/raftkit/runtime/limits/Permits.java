package io.raftkit.runtime.limits;

import io.raftkit.spi.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets a few nodes at a time do long work, and the others in the order in which they asked. Thread-safe.
 *
 * <p>While others wait, a holder loses its permit when it has reported no progress for 5 s. A state machine that blocks
 * in a snapshot, or a source that has died, therefore holds up no other group for longer.
 */
public final class Permits {
    static final long STALL_NANOS = 5_000_000_000L;

    private static final long CHECK_NANOS = 1_000_000_000L;

    private final int count;
    private final EventLoop clock;

    // Guarded by this object.
    private final Set<Permit> holders = new LinkedHashSet<>();
    private final Set<Permit> waiting = new LinkedHashSet<>();
    private boolean isChecked;

    /** Creates {@code count} permits. {@code clock} has a timer only while a node waits. */
    public Permits(int count, EventLoop clock) {
        this.count = count;
        this.clock = clock;
    }

    /** Creates the handle by which one node acquires a permit. */
    public Permit open() {
        return new Permit(this);
    }

    synchronized boolean acquire(Permit permit, Runnable onTurn) {
        if (permit.isClosed) {
            return false;
        }
        if (holders.contains(permit)) {
            return true;
        }
        if (holders.size() < count) {
            grant(permit);
            return true;
        }
        permit.onTurn = onTurn;
        waiting.add(permit);
        if (!isChecked) {
            isChecked = true;
            clock.schedule(CHECK_NANOS, this::check);
        }
        return false;
    }

    private void grant(Permit permit) {
        holders.add(permit);
        progress(permit, 0);
    }

    void progress(Permit permit, long pauseNanos) {
        permit.progressAt = clock.nanoTime() + pauseNanos;
    }

    void release(Permit permit) {
        List<Runnable> turns;
        synchronized (this) {
            waiting.remove(permit);
            holders.remove(permit);
            turns = grantFree();
        }
        turns.forEach(Runnable::run);
    }

    private List<Runnable> grantFree() {
        List<Runnable> turns = new ArrayList<>();
        while (holders.size() < count && !waiting.isEmpty()) {
            Permit next = waiting.iterator().next();
            waiting.remove(next);
            grant(next);
            turns.add(next.onTurn);
        }
        return turns;
    }

    private void check() {
        List<Runnable> turns;
        synchronized (this) {
            long now = clock.nanoTime();
            holders.removeIf(holder -> !waiting.isEmpty() && now - holder.progressAt >= STALL_NANOS);
            turns = grantFree();
            isChecked = !waiting.isEmpty();
            if (isChecked) {
                clock.schedule(CHECK_NANOS, this::check);
            }
        }
        turns.forEach(Runnable::run);
    }
}
