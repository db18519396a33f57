package io.raftkit.runtime.admission;

import io.raftkit.model.LogEntry;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.limits.Budget;
import io.raftkit.runtime.limits.SharedPipeline;
import io.raftkit.runtime.node.HeapBytes;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Counts the commands that wait for links and disks, and limits them by the {@link CommitPace}, as {@link Backlog} does
 * for the state machine. A leader counts its commands until they are committed, and a follower those that it has
 * forwarded until they are answered; then they are <i>settled</i>. On a host, the limit applies to all groups together.
 *
 * <p>Thread-safe. While there is room, the lock is taken for batches only.
 */
final class CommitBacklog {
    /** Longer batches are split, so that a slow link makes room steadily. */
    private static final long MAX_BATCH_BYTES = 64 << 10;

    private static final long MAX_POLL_NANOS = 500_000_000;

    /**
     * Commands that were appended or forwarded together.
     *
     * @param key the log index or the request number of the last one
     * @param sendNanos how long before them the last settled batch had been added
     * @param settledBefore {@link SharedPipeline#settledBytes} at {@code addedAt}
     * @param bytesAhead the bytes of this group that were on the way then
     */
    private record Batch(
            long key, long bytes, long addedAt, long sendNanos, long settledBefore, long bytesAhead, boolean isAlone) {}

    /** When a follower has learned that the entries up to {@code index} are committed. */
    private record Commit(long index, long at) {}

    final CommitPace pace;

    /** How often waiting commands look for room, at least. */
    final long pollNanos;

    private final long timeoutNanos;
    private final boolean isOnHost;
    private final Inbox inbox;
    private final EventLoop clock;
    private final SharedPipeline pipeline;

    /** The bytes of this node that {@link #pipeline} counts. They lag by less than {@link Budget#SHARE}. */
    private final AtomicLong counted = new AtomicLong();

    /** The keys of the forwarded {@link #batches}. */
    private final Set<Long> awaited = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    // Written under the lock of this object.
    private final Deque<Batch> batches = new ArrayDeque<>(0);
    private final Deque<Commit> commits = new ArrayDeque<>(0);
    private volatile long bytes;
    private long lastSettledAddedAt;
    private long lastSettledAt;
    private boolean isExpiryScheduled;

    CommitBacklog(NodeSettings settings, Inbox inbox, EventLoop clock) {
        this.timeoutNanos = settings.config().requestTimeout().toNanos();
        this.pace = new CommitPace(timeoutNanos, clock.nanoTime());
        this.pollNanos = Math.min(MAX_POLL_NANOS, AdmissionTime.TICK.of(timeoutNanos));
        this.isOnHost = settings.limits().isShared();
        this.inbox = inbox;
        this.clock = clock;
        this.pipeline = settings.limits().pipeline();
        this.lastSettledAt = clock.nanoTime();
    }

    /**
     * Returns whether one more command may enter the inbox, while the oldest one has waited for so long. If there is no
     * room, tells the pace and the other groups of the host.
     */
    boolean tryAdmit(long waitedNanos) {
        if (bytes() - counted.get() >= Budget.SHARE) {
            recount();
        }
        if (isWithin(pace.limits()) && !(isOnHost && yields(waitedNanos))) {
            return true;
        }
        long now = clock.nanoTime();
        if (bytes > 0) {
            pace.full(now);
        }
        if (isOnHost) {
            pipeline.waiting(waitedNanos, now, pollNanos);
        }
        return !pace.isLeader() && needsProbe();
    }

    /**
     * Whether a group with much older commands competes for the same links or disk. Its burst must end in time. A group
     * whose own commands are fast has its own turns on the links, so it would gain that burst little by yielding.
     */
    private boolean yields(long waitedNanos) {
        if (!pace.hasQueued() || pace.limits().proven() > 0) {
            return false;
        }
        long now = clock.nanoTime();
        return pace.state(now) != CommitPace.State.LIGHT
                && pipeline.longestWait(now) - waitedNanos > AdmissionTime.GROUP_LEAD.of(timeoutNanos);
    }

    /** Whether a command that passes the waiting ones may enter the inbox. */
    boolean hasRoomToPass() {
        long limit = pace.limits().host() / 2 * 3 + Budget.SHARE;
        return isWithin(new CommitPace.Limits(limit, limit, 0));
    }

    /**
     * Records a refusal. Further commands without room are refused at once for the time that a full backlog takes.
     * So a refusal can lead to the next one only while the links or disks are never idle.
     */
    synchronized void refused(long now) {
        if (pace.hasQueued()) { // otherwise the commands were lost or have stalled, which shows no overload
            pipeline.refusingUntil(now + pace.allowedNanos());
        }
    }

    /** Whether this group refuses commands, or another of this host does and probably has the same bottleneck. */
    boolean isRefusing(long now) {
        return pace.hasQueued() && pipeline.isRefusing(now);
    }

    /** See {@link CommitPace#expectedNanos}. */
    long expectedNanos() {
        return pace.expectedNanos(pipeline.bytes());
    }

    /**
     * The other groups of a host must not starve this one, so it may use its share of the limit even if they have taken
     * the rest. That is at least one command, which is too much if there are many groups: they then take turns, as
     * their measurements expire.
     */
    private boolean isWithin(CommitPace.Limits limits) {
        long own = bytes();
        long all = pipeline.bytes() - counted.get() + own;
        long limit = limits.host();
        if (own < limits.proven() || (own <= limits.group() && all <= limit)) {
            return true;
        }
        return own <= limit / Math.max(1, pipeline.busyGroups())
                && (all <= limit + limit / 2 || pace.state(clock.nanoTime()) != CommitPace.State.TOO_SLOW);
    }

    /**
     * Whether to forward one more command although there is no room. The others may be lost, and only an answer to a
     * later one shows that. The pauses between such probes double.
     */
    private synchronized boolean needsProbe() {
        if (batches.isEmpty() || inbox.proposalBytes() > 0) {
            return false;
        }
        long lastAt = batches.getLast().addedAt();
        long pause =
                Math.max(2 * pace.lastLatency(), lastAt - batches.getFirst().addedAt());
        return clock.nanoTime() - lastAt >= Math.max(pollNanos, pause);
    }

    /** A statement alone is not counted: its small batch would distort the pace of the commands. */
    void appended(List<LogEntry> entries) {
        if (!pace.isLeader() || (entries.size() == 1 && SessionRequest.compares(entries.getFirst()))) {
            return;
        }
        long now = clock.nanoTime();
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            size += HeapBytes.of(entry);
            if (size >= MAX_BATCH_BYTES || i == entries.size() - 1) {
                add(entry.index(), size, entries.size() == 1, now);
                size = 0;
            }
        }
        recount();
    }

    /** Counts only commands, because the leader may answer other requests ahead of them. */
    void forwarded(List<Proposal> proposals) {
        List<Proposal> commands =
                proposals.stream().filter(ProposalQueue::hasCommand).toList();
        long now = clock.nanoTime();
        long size = 0;
        for (int i = 0; i < commands.size(); i++) {
            Proposal command = commands.get(i);
            size += Inbox.sizeOf(command);
            if (size >= MAX_BATCH_BYTES || i == commands.size() - 1) {
                awaited.add(command.id().number());
                add(command.id().number(), size, commands.size() == 1, now);
                size = 0;
            }
        }
        recount();
    }

    private synchronized void add(long key, long size, boolean isSingle, long now) {
        lastSettledAddedAt = batches.isEmpty() ? now : lastSettledAddedAt;
        boolean isAlone = isSingle && batches.isEmpty() && pipeline.bytes() == counted.get();
        batches.add(new Batch(key, size, now, now - lastSettledAddedAt, pipeline.settledBytes(), bytes, isAlone));
        bytes += size;
        if (!pace.isLeader() && !isExpiryScheduled) {
            isExpiryScheduled = true;
            clock.schedule(timeoutNanos, this::expire);
        }
    }

    /**
     * Stops counting forwarded commands after a timeout without any answer. No later answer may come to show that they
     * were lost. While answers arrive, commands that have timed out still fill the links, and so they still count.
     */
    private synchronized void expire() {
        long now = clock.nanoTime();
        while (!pace.isLeader() && !batches.isEmpty() && untilFirstIsLost(now) <= 0) {
            Batch lost = batches.remove();
            awaited.remove(lost.key());
            bytes -= lost.bytes();
        }
        recount();
        isExpiryScheduled = !pace.isLeader() && !batches.isEmpty();
        if (isExpiryScheduled) {
            clock.schedule(untilFirstIsLost(now), this::expire);
        }
    }

    private long untilFirstIsLost(long now) {
        return timeoutNanos - Math.min(now - batches.getFirst().addedAt(), now - lastSettledAt);
    }

    void committed(long index) {
        if (pace.isLeader()) {
            settleWhile(() -> batches.getFirst().key() <= index, clock.nanoTime());
        } else if (bytes > 0) {
            remember(index);
        }
    }

    private synchronized void remember(long index) {
        long now = clock.nanoTime();
        commits.add(new Commit(index, now));
        while (now - commits.getFirst().at() > timeoutNanos) {
            commits.remove();
        }
    }

    /**
     * When the links and disks were done with a command that is answered now. The rest of its latency is that of the
     * leader's state machine, whose backlog the leader limits for the callers of all nodes alike.
     */
    private synchronized long committedAt(long index) {
        while (!commits.isEmpty() && commits.getFirst().index() < index) {
            commits.remove();
        }
        return index == 0 || commits.isEmpty()
                ? clock.nanoTime()
                : commits.getFirst().at();
    }

    /** Records the leader's answer to a forwarded request, and returns whether that has made room. */
    boolean answered(long number, long index) {
        boolean endsBatch = awaited.contains(number);
        if (endsBatch) {
            settleWhile(() -> awaited.contains(number), committedAt(index));
        }
        return endsBatch;
    }

    private synchronized void settleWhile(BooleanSupplier isFirstSettled, long at) {
        Batch first = batches.peekFirst();
        Batch last = null;
        long size = 0;
        while (!batches.isEmpty() && isFirstSettled.getAsBoolean()) {
            last = batches.remove();
            size += last.bytes();
            if (!pace.isLeader()) {
                awaited.remove(last.key());
            }
        }
        if (first == null || last == null) {
            return;
        }
        long now = clock.nanoTime();
        long longest = at - first.addedAt();
        long gap = Math.min(longest, pipeline.quietNanos(now));
        long settled = pipeline.settled(size, now) - last.settledBefore();
        long own = last.bytesAhead() + last.bytes();
        pace.measure(
                new CommitPace.Sample(
                        Math.max(0, at - last.addedAt()), longest, last.isAlone(), settled, own, last.sendNanos(), gap),
                pipeline.isRefusing(now),
                now);
        lastSettledAddedAt = last.addedAt();
        lastSettledAt = now;
        bytes -= size;
        recount();
        if (isRefusing(now) && pipeline.bytes() > pace.limits().host() / 2) { // the links or disks stay busy
            pipeline.refusingUntil(now + pace.allowedNanos() / 2);
        }
    }

    /** Forgets the backlog, because the leader has changed. */
    synchronized void restart(boolean isLeader, int followers) {
        batches.clear();
        awaited.clear();
        bytes = 0;
        pace.restart(isLeader, followers, clock.nanoTime());
        recount();
    }

    /** The bytes of this group that are admitted, and not settled. */
    long bytes() {
        return bytes + inbox.proposalBytes();
    }

    /** Tells the other groups of the host how many bytes this one has on the way. */
    void recount() {
        long own = bytes();
        pipeline.changed(counted.getAndSet(own), own);
        if (isClosed) {
            pipeline.changed(counted.getAndSet(0), 0);
        }
    }

    void close() {
        isClosed = true;
        recount();
    }
}
