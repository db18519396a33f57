package io.raftkit.consensus;

import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;

/**
 * The rules of quiet groups that leader and followers share (ADR 0047). An idle group on a host is quiet once it has
 * stopped its own heartbeats, and relies on the heartbeats between hosts (beats). The leader starts this with a special
 * heartbeat, the mark, and repeats the mark at long intervals. Before that, a leader that has just exchanged messages
 * with its followers omits a few heartbeats (a pause). So a group with several requests per second sends none, and yet
 * stays awake.
 *
 * <pre>
 *   leader     entry, commit . pause . entry, commit . . pause . . mark . . . . . . . mark . . entry
 *   follower   ack                     ack                         quiet              quiet    wakes
 *   hosts      beat . beat . beat . beat . beat . beat . beat . beat . beat . beat . beat . beat . beat
 * </pre>
 *
 * <p>Between quiet replicas, and for a leader in a pause, a heartbeat of the host counts as contact. Contact only delays
 * elections and step-downs. It never commits an entry, confirms a read or extends a lease, so a wrong beat cannot affect
 * safety.
 */
final class Quiescence {
    /**
     * Election timeouts between a quiet leader's {@link QuietMessage.Mark}s, which limit the effect of a lost wake-up.
     */
    private static final int TIMEOUTS_PER_MARK = 10;

    /** Election timeouts for which a quiet follower waits for the next {@link QuietMessage.Mark}. */
    private static final int TIMEOUTS_UNTIL_OVERDUE = TIMEOUTS_PER_MARK + 2;

    /** The length of a pause in heartbeat intervals. Also the time without a new entry before the first mark. */
    static final int HEARTBEATS_PER_PAUSE = 4;

    private final Server server;
    private final HostHeartbeats beats;
    private long committedAt = Long.MIN_VALUE;

    Quiescence(Server server, HostHeartbeats beats) {
        this.server = server;
        this.beats = beats;
    }

    /** Whether the input is one that wakes a quiet replica. */
    static boolean wakes(Input input) {
        return !(input instanceof Input.Tick
                || input instanceof Input.Persisted
                || input instanceof Input.SnapshotTaken
                || input instanceof Input.Congested);
    }

    boolean hasHost() {
        return !beats.equals(HostHeartbeats.NONE);
    }

    /** Whether the group can become quiet: it runs on a host, all members support it, and no lease needs heartbeats. */
    boolean isPossible() {
        return hasHost()
                && server.configuration().levels().features() >= Levels.REVISED_RULES
                && server.configuration().leaseMillis() == 0;
    }

    /** Whether {@link #isPossible}, and this server has no hung disk, reason not to lead or new address to report. */
    boolean needsNoHeartbeats() {
        return isPossible()
                && !isDiskHung()
                && !server.isBehind
                && server.unrecordedAddress().isEmpty();
    }

    /** Whether this server may become quiet: it {@link #needsNoHeartbeats}, and its log is committed and durable. */
    boolean isIdle() {
        return server.commitIndex() == server.log.lastIndex()
                && !server.outbox.hasPendingWrites()
                && needsNoHeartbeats();
    }

    int heartbeatFactor() {
        return beats.heartbeatFactor();
    }

    int timeoutFactor() {
        return beats.timeoutFactor();
    }

    boolean isDiskHung() {
        return beats.isDiskHung();
    }

    /** Whether the peer is known to run on a host, because a host heartbeat has arrived from it. */
    boolean isOnHost(NodeId peer) {
        return beats.silence(peer, server.now()) != Long.MAX_VALUE;
    }

    /** Whether the peer's host has sent a heartbeat within the last election timeout. */
    boolean isBeating(NodeId peer) {
        return beats.silence(peer, server.now()) < server.electionTimeout();
    }

    /** See {@link HostHeartbeats#roundTrip}. */
    long roundTrip(NodeId peer) {
        return beats.roundTrip(peer);
    }

    /** The longest time for which a leader omits heartbeats to an awake follower, in nanoseconds. */
    long longestPause() {
        return Math.min(HEARTBEATS_PER_PAUSE * server.heartbeatInterval(), server.electionTimeout() / 2);
    }

    /** Whether a leader on this peer may pause its heartbeats. */
    boolean mayPause(NodeId leader) {
        return isPossible() && isBeating(leader);
    }

    /** Records that the leader has committed all entries of this log, and has this server's acknowledgement of them. */
    void committed() {
        committedAt = server.now();
    }

    /** See {@link RaftCore#committedAt}. */
    long committedAt() {
        return committedAt;
    }

    /**
     * The election deadline of a follower that hears from {@code leader} now. If that leader may pause, the earliest
     * deadline is later by a pause, so that the follower tolerates the same delays as with regular heartbeats. The
     * latest deadline is still two election timeouts away.
     */
    long electionDeadline(NodeId leader) {
        long pause = mayPause(leader) ? longestPause() : 0;
        long timeout = server.electionTimeout();
        return server.now() + timeout + pause + server.random.nextLong(timeout - pause);
    }

    /** The later of {@code time} and the last heartbeat that the peer's host has sent while it started its replicas. */
    long startingUntil(NodeId peer, long time) {
        return server.now() - Math.min(beats.sinceStarting(peer, server.now()), server.now() - time);
    }

    /** The last contact with a quiet peer: its last message, or a later heartbeat of its host. */
    long lastContact(NodeId peer, long lastMessage) {
        long silence = Math.max(0, beats.silence(peer, server.now()));
        return server.now() - Math.min(silence, server.now() - lastMessage);
    }

    /**
     * When a leader that has just become quiet sends its next {@link QuietMessage.Mark}. Random, to spread groups that
     * began together.
     */
    long firstMarkAt() {
        return afterTimeouts(2 + server.random.nextInt(TIMEOUTS_PER_MARK - 1));
    }

    /** An upper bound of the planned time between two {@link QuietMessage.Mark}s of a quiet leader, in nanoseconds. */
    long longestRest() {
        return TIMEOUTS_UNTIL_OVERDUE * server.electionTimeout();
    }

    long nextMarkAt() {
        return afterTimeouts(TIMEOUTS_PER_MARK);
    }

    /** The deadline for the next {@link QuietMessage.Mark}, for a follower that receives one now. */
    long markOverdueAt() {
        return afterTimeouts(TIMEOUTS_UNTIL_OVERDUE);
    }

    /**
     * The time {@code timeouts} election timeouts from now, rounded down to a multiple of the election timeout, so that
     * the timers of many groups wake their thread once.
     */
    private long afterTimeouts(int timeouts) {
        return (Math.floorDiv(server.now(), server.electionTimeout()) + timeouts) * server.electionTimeout();
    }
}
