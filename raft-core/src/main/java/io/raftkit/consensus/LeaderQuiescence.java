package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * The leader's side of {@link Quiescence}. The leader sends {@link QuietMessage.Mark} instead of heartbeats while the
 * group is idle, and is quiet once all reachable followers have acknowledged the mark. A member that is down does not
 * keep the group awake.
 */
final class LeaderQuiescence {
    /** Heartbeat intervals without a new entry before the first {@link QuietMessage.Mark}. */
    private static final int IDLE_HEARTBEATS = 3;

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

    private long appendedAt;
    private boolean isQuiet;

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
        appendedAt = server.now();
    }

    /**
     * Whether the leader may send a {@link QuietMessage.Mark}: no entry is recent, no entry or read is pending, a
     * majority is reachable, and each reachable follower is up to date and runs on a host that sends heartbeats.
     */
    boolean mayMark() {
        long idleTime = IDLE_HEARTBEATS * server.config.heartbeatInterval().toNanos();
        return server.quiescence.isIdle()
                && server.now() - appendedAt >= idleTime
                && reads.isEmpty()
                && server.quorum().holds(followers::isReachable)
                && followers.reachablePeers().stream().allMatch(this::mayMark);
    }

    private boolean mayMark(NodeId follower) {
        return followers.matchIndex(follower) == server.log.lastIndex() && server.quiescence.isBeating(follower);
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
            followers.forEachPeer((id, follower) -> follower.wake(followers.lastContact(id)));
        }
    }

    /** Wakes the followers when this server steps down. Its host's heartbeats would otherwise keep them quiet. */
    void abandon() {
        marked.forEach(id -> server.outbox.send(id, new QuietMessage.Wake()));
    }
}
