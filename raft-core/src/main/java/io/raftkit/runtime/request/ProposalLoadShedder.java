package io.raftkit.runtime.request;

import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Admits commands to a leader's log while the {@link Backlog} has room. Further commands first queue here in order,
 * because a few slow commands or a cold JVM can distort the backlog's estimate. If a command is still queued at its
 * deadline, the overload is real: all queued commands are refused, and for a while new commands are refused
 * immediately. Thread-safe.
 */
final class ProposalLoadShedder {
    private record Waiting(Proposal proposal, long deadline) {}

    private final Backlog backlog;
    private final long maxWaitNanos;
    private final EventLoop apply;
    private final Inbox inbox;
    private final Availability availability;
    private final Consumer<Proposal> refuse;
    private final Runnable check;
    private final AtomicLong shed = new AtomicLong();

    // Written under the lock of this object.
    private final Deque<Waiting> waiting = new ArrayDeque<>(0);
    private volatile boolean hasWaiting;
    private boolean isCheckScheduled;
    private long refusingUntil;

    /** {@code refuse} is called by {@link #offer} or on the apply loop, without the lock. */
    ProposalLoadShedder(
            Duration requestTimeout,
            EventLoop apply,
            Inbox inbox,
            Availability availability,
            Lifecycle lifecycle,
            Consumer<Proposal> refuse) {
        this.backlog = Backlog.ofCommands(requestTimeout);
        this.maxWaitNanos = requestTimeout.toNanos() / 20;
        this.apply = apply;
        this.inbox = inbox;
        this.availability = availability;
        this.refuse = refuse;
        this.check = lifecycle.guard(() -> advanceAtDeadline().forEach(this::shed));
        this.refusingUntil = apply.nanoTime();
    }

    /** Requests that open, renew or end sessions always pass: an overload must not cost a client its locks. */
    void offer(Proposal proposal) {
        boolean isExempt = proposal.isOfSession() && !SessionRequest.hasCommand(proposal.command());
        if (isExempt || (!hasWaiting && takeRoom())) {
            inbox.offer(proposal);
        } else if (!hold(proposal)) {
            refuse.accept(proposal);
        }
    }

    private boolean takeRoom() {
        return backlog.admits() || !availability.isLeader();
    }

    private synchronized boolean hold(Proposal proposal) {
        long now = apply.nanoTime();
        if (now - refusingUntil < 0 || isOverdue(now)) {
            refusing(now);
            return false;
        }
        // With the defaults: at least 0.5 s, and until the backlog is 1.5 s old. The wait is kept short because a
        // session accumulates commands until one is refused.
        long wait = Math.max(maxWaitNanos, backlog.begunAt() + 3 * maxWaitNanos - now);
        waiting.add(new Waiting(proposal, now + wait));
        hasWaiting = true;
        admitWaiting(now); // the apply loop may have made room meanwhile
        return true;
    }

    private boolean isOverdue(long now) {
        return !waiting.isEmpty() && now - waiting.getFirst().deadline() >= 0;
    }

    private void refusing(long now) {
        refusingUntil = now + 4 * maxWaitNanos;
        backlog.refused();
    }

    /** Calls {@link Backlog#served}, and then admits or refuses queued commands. On the apply loop. */
    void served(int count, long left, long begun, long now) {
        backlog.served(count, left, begun, now);
        if (hasWaiting) {
            advance().forEach(this::shed);
        }
    }

    private void shed(Proposal proposal) {
        shed.incrementAndGet();
        refuse.accept(proposal);
    }

    long shedCommands() {
        return shed.get();
    }

    private synchronized List<Proposal> advanceAtDeadline() {
        isCheckScheduled = false;
        return advance();
    }

    /** Admits queued commands while there is room. If the oldest is overdue, removes and returns all, to be refused. */
    private synchronized List<Proposal> advance() {
        long now = apply.nanoTime();
        List<Proposal> refused = List.of();
        if (isOverdue(now)) {
            refused = waiting.stream().map(Waiting::proposal).toList();
            waiting.clear();
            refusing(now);
        }
        admitWaiting(now);
        return refused;
    }

    private void admitWaiting(long now) {
        while (!waiting.isEmpty() && takeRoom()) {
            inbox.offer(waiting.remove().proposal());
        }
        hasWaiting = !waiting.isEmpty();
        if (hasWaiting && !isCheckScheduled) {
            isCheckScheduled = true;
            apply.schedule(waiting.getFirst().deadline() - now, check);
        }
    }
}
