package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The leader's side of {@link Quiescence}. The leader pauses its heartbeats while other messages replace them. It
 * sends {@link QuietMessage.Mark} instead of heartbeats while the group is idle, and is quiet once all reachable
 * followers have acknowledged the mark. A member that is down does not keep the group awake.
 */
final class LeaderQuiescence {
    private static final long NO_ROUND = -1;

    private final Server server;
    private final Followers followers;
    private final ReadRounds reads;

    /** The followers that were sent a {@link QuietMessage.Mark} in this term. Any of them may be quiet. */
    private final Set<NodeId> marked = new TreeSet<>();

    /** The followers that have not acknowledged the {@link QuietMessage.Mark} of {@link #round}. */
    private final Set<NodeId> awaited = new TreeSet<>();

    /**
     * The heartbeat round of the current {@link QuietMessage.Mark}. Reset when the leader wakes, so that a late
     * acknowledgement makes no follower quiet.
     */
    private long round = NO_ROUND;

    /** When the leader last appended an entry, or a read ended its marks. Later reads may be probes of the members. */
    private long activeAt;

    private boolean isQuiet;

    /** Whether a follower may be waiting for a heartbeat, so that the next one must not be omitted. */
    private boolean owesHeartbeat;

    private long pausedUntil = Long.MIN_VALUE;

    LeaderQuiescence(Server server, Followers followers, ReadRounds reads) {
        this.server = server;
        this.followers = followers;
        this.reads = reads;
    }

    boolean isQuiet() {
        return isQuiet;
    }

    /** Whether a follower has not acknowledged the latest {@link QuietMessage.Mark}. */
    boolean isAwaiting() {
        return !awaited.isEmpty();
    }

    void appended() {
        activeAt = server.now();
    }

    /** Records that reads have arrived. Call it before {@link #wake}. */
    void read() {
        if (round != NO_ROUND) {
            activeAt = server.now();
        }
    }

    /**
     * Whether the leader may pause or mark: no read is pending, a majority is reachable, and each reachable follower
     * runs on a host that sends heartbeats.
     */
    boolean mayRelyOnHosts() {
        return server.quiescence.needsNoHeartbeats()
                && reads.isEmpty()
                && server.quorum().holds(followers::isReachable)
                && followers.reachablePeers().stream().allMatch(server.quiescence::isBeating);
    }

    /** Whether the group has been inactive for long enough to become quiet, and no reachable follower lags. */
    boolean isMarkDue() {
        long interval = server.config.heartbeatInterval().toNanos();
        return server.now() - activeAt >= Quiescence.HEARTBEATS_PER_PAUSE * interval
                && server.quiescence.isIdle()
                && followers.reachablePeers().stream()
                        .allMatch(id -> followers.matchIndex(id) == server.log.lastIndex());
    }

    /**
     * Omits the heartbeat that is due for the reachable followers, if the leader has recently sent each of them its
     * commit index, and heard from each. Entries or a write that make no progress for the length of a pause end it, so
     * that they are noticed as early as without pauses. Requires {@link #mayRelyOnHosts}.
     *
     * @return whether a pause has begun, which lasts until {@link #pausedUntil}
     */
    boolean pause() {
        List<NodeId> reachable = followers.reachablePeers();
        long since = server.now() - server.outbox.oldestWriteWaits();
        for (NodeId id : reachable) {
            Progress follower = Objects.requireNonNull(followers.get(id));
            if (follower.state() != Progress.State.REPLICATE || followers.lacksCommit(follower)) {
                return false;
            }
            since = Math.min(since, Math.min(follower.lastSentAt, follower.awaitedSince()));
        }
        long end = since + server.quiescence.longestPause();
        if (owesHeartbeat || end <= server.now()) {
            return false;
        }
        pausedUntil = end;
        reachable.forEach(id -> Objects.requireNonNull(followers.get(id)).pausedUntil = end);
        followers.heartbeatExcept(reachable);
        return true;
    }

    /** Whether a pause delays a commit index that a follower could apply. */
    boolean withholdsCommit() {
        return server.now() < pausedUntil && followers.anyLacksCommit();
    }

    /** When the next heartbeat would be due without the current pause. */
    long nextOmitted() {
        return server.now() + 1 + (pausedUntil - server.now() - 1) % server.heartbeatInterval();
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Keeps the next heartbeat from being omitted. Returns whether that ends a pause, so that it is due at once. */
    boolean demandHeartbeat() {
        boolean wasPaused = server.now() < pausedUntil;
        owesHeartbeat = true;
        pausedUntil = Long.MIN_VALUE;
        return wasPaused;
    }

    void sentHeartbeats() {
        owesHeartbeat = false;
    }

    /**
     * Sends a {@link QuietMessage.Mark} to the reachable followers, and an ordinary heartbeat to the others. Marks are
     * repeated in the same round until the leader is quiet, because an answer may take longer than a heartbeat
     * interval.
     */
    void mark() {
        if (round == NO_ROUND || isQuiet) {
            round = reads.next();
        }
        awaited.clear();
        awaited.addAll(followers.reachablePeers());
        marked.addAll(awaited);
        Message mark = new QuietMessage.Mark(server.currentTerm(), round, server.log.last());
        awaited.forEach(id -> server.outbox.send(id, mark));
        followers.heartbeatExcept(awaited);
        sentHeartbeats();
    }

    /**
     * Records the answer of a follower that has become quiet, and returns whether it was awaited. A late answer still
     * counts as contact: if the leader is woken after each {@link QuietMessage.Mark} that it sends, late answers are
     * the only responses that it gets.
     */
    boolean acknowledged(NodeId from, QuietMessage.Acknowledgement answer) {
        Progress follower = followers.get(from);
        if (follower == null) {
            return false;
        }
        if (answer.round() != round || !awaited.remove(from)) {
            follower.heard(0, server.now());
            return false;
        }
        follower.heard(answer.round(), server.now());
        follower.understands(answer.levels());
        follower.isBehind = false;
        follower.diskReported(false, server.now());
        follower.isQuiet = true;
        followers.matched(follower, server.log.last());
        return true;
    }

    /** Becomes or stays quiet, and returns when the next {@link QuietMessage.Mark} is due. */
    long rest() {
        long next = isQuiet ? server.quiescence.nextMarkAt() : server.quiescence.firstMarkAt();
        isQuiet = true;
        return next;
    }

    /** Leaves the quiet state. From now on, only a follower's own messages count as contact. */
    void wake() {
        if (round != NO_ROUND) {
            round = NO_ROUND;
            isQuiet = false;
            awaited.clear();
            followers.forEachPeer((id, follower) -> {
                if (follower.isQuiet) {
                    follower.wake(followers.lastContact(id));
                }
            });
        }
    }

    /** Wakes the followers when this server steps down. Its host's heartbeats would otherwise keep them quiet. */
    void abandon() {
        marked.forEach(id -> server.outbox.send(id, new QuietMessage.Wake()));
    }
}
