package io.raftkit.runtime.admission;

import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.session.Bottleneck;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Admits commands while the {@link CommitBacklog} and a leader's {@link Backlog} have room. For a command without room,
 * each {@link Bottleneck} is in one of two states. Thread-safe.
 *
 * <ul>
 *   <li><i>Queuing:</i> the command waits, so that a peak or a wrong estimate fails none. This ends when one is
 *       {@linkplain #nanosUntilOverdue overdue}; all queued commands are then refused.
 *   <li><i>Refusing:</i> the command is refused at once. This ends 2 s after the last refusal for the state machine,
 *       and {@linkplain CommitBacklog#refused before the links or disks become idle}.
 * </ul>
 */
public final class ProposalLoadShedder {

    /** The longest request that counts as small, such as the release of a lock. */
    private static final int SMALL_BYTES = 1024;

    private final Backlog backlog;
    private final CommitBacklog commits;
    private final long timeoutNanos;
    private final long tickNanos;
    private final EventLoop apply;
    private final Inbox inbox;
    private final Availability availability;
    private final BiConsumer<Proposal, Bottleneck> refuse;
    private final Runnable advance;
    private final Runnable check;
    private final AtomicLong shed = new AtomicLong();

    // Written under the lock of this object.
    private final ProposalQueue waiting;
    private boolean isCheckScheduled;

    /** Where the last command without room lacked it. */
    private volatile Bottleneck bottleneck = Bottleneck.STATE_MACHINE;

    private volatile long awaitedCommitsAt;

    /** The bytes of the small commands that have passed the queue since {@link #passedSince}. */
    private long passedBytes;

    private long passedSince;

    /** {@code refuse} is called with the reason, by {@link #offer} or on the apply loop, without the lock. */
    public ProposalLoadShedder(
            NodeSettings settings,
            EventLoop raft,
            EventLoop apply,
            Inbox inbox,
            Availability availability,
            Lifecycle lifecycle,
            BiConsumer<Proposal, Bottleneck> refuse) {
        this.timeoutNanos = settings.config().requestTimeout().toNanos();
        this.tickNanos = AdmissionTime.TICK.of(timeoutNanos);
        this.backlog = Backlog.ofCommands(timeoutNanos, apply.nanoTime());
        this.commits = new CommitBacklog(settings, inbox, raft);
        this.apply = apply;
        this.inbox = inbox;
        this.availability = availability;
        this.refuse = refuse;
        this.advance = lifecycle.guard(this::advance);
        this.check = lifecycle.guard(this::check);
        this.waiting = new ProposalQueue(settings);
        this.passedSince = apply.nanoTime();
        this.awaitedCommitsAt = passedSince;
    }

    /** Admits, queues or refuses a proposal. Returns whether it was admitted at once. */
    public boolean offer(Proposal proposal) {
        if ((waiting.isEmpty() && takeRoom(proposal, 0)) || tryPass(proposal)) {
            inbox.offer(proposal);
            return true;
        }
        if (!hold(proposal)) {
            refuse.accept(proposal, bottleneck);
        }
        return false;
    }

    /** Requests that open, renew or end sessions need no room: an overload must not cost a client its locks. */
    private boolean takeRoom(Proposal proposal, long waitedNanos) {
        if (!ProposalQueue.hasCommand(proposal)) {
            return true;
        }
        if (!commits.tryAdmit(waitedNanos)) {
            bottleneck = Bottleneck.COMMITS;
            awaitedCommitsAt = apply.nanoTime();
            return false;
        }
        if (takeRoomInStateMachine()) {
            return true;
        }
        bottleneck = Bottleneck.STATE_MACHINE;
        return false;
    }

    private boolean takeRoomInStateMachine() {
        return backlog.tryAdmit() || !availability.isLeader();
    }

    /**
     * Lets a session's request pass the queue if it has no command, or a small one within the budget of this tick.
     * Only a renewal passes the session's own commands: after any other answer, the session would take them for lost.
     */
    private synchronized boolean tryPass(Proposal request) {
        long session = ProposalQueue.sessionOf(request);
        if (waiting.hasRequestOf(session) && !SessionRequest.renews(request.command())) {
            return false;
        }
        if (!ProposalQueue.hasCommand(request)) {
            return true;
        }
        long now = apply.nanoTime();
        if (now - passedSince >= tickNanos) {
            passedBytes = 0;
            passedSince = now;
        }
        boolean passes = session != 0
                && bottleneck == Bottleneck.COMMITS
                && request.command().length() <= SMALL_BYTES
                && passedBytes <= commits.pace.limits().host() / 8 // many sessions must not starve the queue
                && commits.hasRoomToPass()
                && takeRoomInStateMachine();
        passedBytes += passes ? Inbox.sizeOf(request) : 0;
        return passes;
    }

    private synchronized boolean hold(Proposal proposal) {
        long now = apply.nanoTime();
        boolean awaitsCommits = bottleneck == Bottleneck.COMMITS;
        // Followers limit what they forward. If the leader refused that, their further tries would fill the links.
        boolean mayRefuse = ProposalQueue.hasCommand(proposal) && (!awaitsCommits || waiting.exceedsOwnShare(proposal));
        boolean isRefusing = awaitsCommits ? commits.isRefusing(now) : backlog.isRefusing(now);
        if (mayRefuse && (isRefusing || isOverdue(now))) {
            refusing(now);
            return false;
        }
        if (!waiting.hasRoomFor(proposal)) {
            return false;
        }
        waiting.add(proposal, now);
        admitWaiting(now); // there may be room meanwhile
        return true;
    }

    /**
     * A command waits for links and disks as long as it can still be answered in time. For the state machine, it waits
     * a tick, and until the backlog is three ticks old: a session accumulates commands until one is refused.
     */
    private long nanosUntilOverdue(long now) {
        long waited = waiting.longestWait(now);
        long left = timeoutNanos - Math.max(tickNanos, commits.expectedNanos()) - waited;
        if (bottleneck == Bottleneck.COMMITS) {
            return left;
        }
        long forStateMachine = Math.min(waited, now - awaitedCommitsAt);
        return Math.min(left, Math.max(tickNanos - forStateMachine, backlog.begunAt() + 3 * tickNanos - now));
    }

    private boolean isOverdue(long now) {
        return !waiting.isEmpty() && nanosUntilOverdue(now) <= 0;
    }

    private void refusing(long now) {
        if (bottleneck == Bottleneck.COMMITS) {
            commits.refused(now);
        } else {
            backlog.refused(now);
        }
    }

    /** Calls {@link Backlog#served}, and then admits or refuses queued commands. On the apply loop. */
    public void served(int count, long left, long begun, long now) {
        backlog.served(count, left, begun, now);
        if (!waiting.isEmpty()) {
            advance();
        }
    }

    /** Lifts the state machine's limit after a snapshot, because no further entry may come. On the apply loop. */
    public void skipped() {
        backlog.ended();
        if (!waiting.isEmpty()) {
            advance();
        }
    }

    /** Records entries that this node begins to write. On the raft loop. */
    public void appended(List<LogEntry> entries) {
        commits.appended(entries);
    }

    /** Records a new commit index. On the raft loop. */
    public void committed(long index) {
        commits.committed(index);
    }

    public void forwarded(List<Proposal> proposals) {
        commits.forwarded(proposals);
    }

    /** Records the leader's answer to a forwarded request; {@code index} is 0 unless it was applied. */
    public void answered(long number, long index) {
        if (commits.answered(number, index)) {
            advanceSoon();
        }
    }

    /** Records that the core has rejected admitted proposals. */
    public void rejected() {
        commits.recount();
        advanceSoon();
    }

    public void leaderChanged(boolean isLeader, int followers) {
        commits.restart(isLeader, followers);
        advanceSoon();
    }

    public void close() {
        commits.close();
    }

    private void advanceSoon() {
        if (!waiting.isEmpty()) {
            apply.execute(advance);
        }
    }

    /** The number of commands that the apply loop has refused for an overload. */
    public long shedCommands() {
        return shed.get();
    }

    /** The bytes of the proposals that wait for room. */
    public long waitingBytes() {
        return waiting.bytes();
    }

    /** The {@link CommitBacklog} and its present limit. On a host, both are this group's part. */
    public NodeGauges.Queue admitted() {
        return new NodeGauges.Queue(
                "admitted",
                Optional.empty(),
                commits.bytes(),
                commits.pace.limits().group());
    }

    private void check() {
        synchronized (this) {
            isCheckScheduled = false;
        }
        advance();
    }

    /** Admits queued commands while there is room. If the oldest is overdue, refuses all. */
    private void advance() {
        List<Proposal> refused = new ArrayList<>();
        Bottleneck reason = bottleneck;
        synchronized (this) {
            long now = apply.nanoTime();
            if (isOverdue(now)) {
                refusing(now);
                while (!waiting.isEmpty()) {
                    refused.add(waiting.remove());
                }
            }
            admitWaiting(now);
        }
        for (Proposal proposal : refused) {
            shed.incrementAndGet();
            if (ProposalQueue.hasCommand(proposal)) {
                refuse.accept(proposal, reason);
            } else {
                inbox.offer(proposal);
            }
        }
    }

    private void admitWaiting(long now) {
        while (!waiting.isEmpty() && takeRoom(waiting.next().proposal(), waiting.longestWait(now))) {
            ProposalQueue.Waiting next = waiting.next();
            inbox.offer(next.proposal(), now - next.since());
            waiting.remove(); // last, because new commands bypass an empty queue
        }
        if (!waiting.isEmpty() && !isCheckScheduled) {
            isCheckScheduled = true;
            apply.schedule(Math.min(commits.pollNanos, nanosUntilOverdue(now)), check);
        }
    }
}
