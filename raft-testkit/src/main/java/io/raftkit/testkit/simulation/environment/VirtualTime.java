package io.raftkit.testkit.simulation.environment;

import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The virtual clock, and the queue of all scheduled tasks: those of event loops, network, disks and fault injectors.
 */
public final class VirtualTime {
    /** Owns scheduled tasks. They are dropped when the owner terminates, and wait while it is paused. */
    public interface Owner {
        /** The simulation itself, which never terminates or pauses. */
        Owner SIMULATION = new Owner() {};

        /** An owner that has terminated. */
        Owner TERMINATED = new Owner() {
            @Override
            public boolean isTerminated() {
                return true;
            }
        };

        /** Whether the owner has terminated. */
        default boolean isTerminated() {
            return false;
        }

        /** The time until which the owner is paused. */
        default long pausedUntil() {
            return Long.MIN_VALUE;
        }
    }

    /**
     * A scheduled task.
     *
     * @param postponed whether the task was due before, while its owner was paused
     */
    private record Event(long at, long order, Owner owner, Runnable task, boolean postponed)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    private static final long FARTHEST = Long.MAX_VALUE / 4;

    private final PriorityQueue<Event> queue = new PriorityQueue<>(1024);
    private long now;
    private long order;
    private long events;
    private long work;

    /** The virtual time in nanoseconds. */
    public long now() {
        return now;
    }

    /** The number of tasks that have run. */
    public long events() {
        return events;
    }

    /**
     * Runs {@code task} after {@code delayNanos}; tasks with equal times run in the order in which they were scheduled.
     */
    public void schedule(long delayNanos, Owner owner, Runnable task) {
        at(now + Math.min(Math.max(0, delayNanos), FARTHEST), owner, task);
    }

    /** Runs {@code task} at {@code time}, or now if that is in the past. */
    void at(long time, Owner owner, Runnable task) {
        add(time, owner, task, false);
    }

    private void add(long time, Owner owner, Runnable task, boolean postponed) {
        queue.add(new Event(Math.max(now, time), order++, owner, task, postponed));
    }

    /** Ends all pauses: tasks that waited for the end of a pause are due now, in their order. */
    public void endPauses() {
        List<Event> late = queue.stream().filter(Event::postponed).sorted().toList();
        queue.removeIf(Event::postponed);
        late.forEach(event -> at(now, event.owner, event.task));
    }

    /** The time of the next task; {@link Long#MAX_VALUE} if there is none. */
    public long next() {
        Event next = queue.peek();
        return next == null ? Long.MAX_VALUE : Math.max(now, next.at);
    }

    /** Moves the clock forward to {@code time}; no task may be due before. */
    public void advanceTo(long time) {
        now = Math.max(now, time);
    }

    /**
     * Lets time pass in the middle of a task. All other tasks wait, as on one processor: those that become due run
     * late.
     */
    void stall(long nanos) {
        now += nanos;
    }

    /** Adds {@code nanos} to the duration of the running task. This delays only the task's own event loop. */
    public void work(long nanos) {
        work += nanos;
    }

    /** Runs an action of another process within the running task, without adding its work to that task. */
    public void runApart(Runnable action) {
        long before = work;
        action.run();
        work = before;
    }

    /** The nanoseconds that {@link #work(long)} has added to the running task so far. */
    long work() {
        return work;
    }

    /**
     * Runs the next task.
     *
     * @return the owner of the task; null if the task was dropped or postponed, or if there is none
     */
    @Nullable
    public Owner step() {
        Event event = queue.poll();
        if (event == null) {
            return null;
        }
        now = Math.max(now, event.at);
        if (event.owner.isTerminated()) {
            return null;
        }
        if (event.owner.pausedUntil() > now) {
            add(event.owner.pausedUntil(), event.owner, event.task, true);
            return null;
        }
        events++;
        work = 0;
        event.task.run();
        return event.owner;
    }
}
