package io.raftkit.session;

import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The deadlines of a session's commands. Almost all commands are answered long before their deadline, so the answer
 * removes the deadline, and all deadlines share one timer.
 */
final class Deadlines {
    private static final Duration LONGEST = Duration.ofDays(10_000);

    private record Deadline(long at, long number, Runnable task) {}

    private final SessionLink link;

    // Guarded by this object.
    private final TreeSet<Deadline> waiting;
    private long lastNumber;
    private boolean isTimerSet;
    private long timerAt;

    Deadlines(SessionLink link) {
        long start = link.nanoTime(); // the clock's origin is arbitrary
        this.link = link;
        this.waiting = new TreeSet<>(
                Comparator.<Deadline>comparingLong(each -> each.at - start).thenComparingLong(Deadline::number));
    }

    /** The time in nanoseconds, limited so that it can be added to a clock's reading. */
    static long nanos(Duration time) {
        return (time.compareTo(LONGEST) < 0 ? time : LONGEST).toNanos();
    }

    /** Runs the task after this time, unless {@code answer} is complete by then. */
    void add(Duration time, CompletableFuture<?> answer, Runnable task) {
        Deadline added = add(link.nanoTime() + nanos(time), task);
        var _ = answer.whenComplete((result, failure) -> remove(added));
    }

    private synchronized Deadline add(long at, Runnable task) {
        Deadline added = new Deadline(at, ++lastNumber, task);
        waiting.add(added);
        setTimer();
        return added;
    }

    private synchronized void remove(Deadline answered) {
        waiting.remove(answered);
    }

    private void setTimer() {
        if (!waiting.isEmpty() && (!isTimerSet || waiting.first().at - timerAt < 0)) {
            isTimerSet = true;
            timerAt = waiting.first().at;
            long at = timerAt;
            link.schedule(Duration.ofNanos(Math.max(0, at - link.nanoTime())), () -> run(at));
        }
    }

    private void run(long at) {
        takeDue(at).forEach(due -> link.executeApart(due.task));
    }

    private synchronized List<Deadline> takeDue(long timer) {
        // Clear the flag only if the current timer has fired, not one that was replaced for an earlier deadline.
        isTimerSet &= timer != timerAt;
        long now = link.nanoTime();
        List<Deadline> due = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.first().at - now <= 0) {
            due.add(waiting.pollFirst());
        }
        setTimer();
        return due;
    }
}
