package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Exponential backoff for leadership transfers to preferred members (usually those of higher priority), kept across
 * terms. A member that only the leader can reach never wins the election that it is asked to start. If every new leader
 * asked it at once, elections would never end.
 */
final class HandoverBackoff {
    /** Election timeouts until a member is again asked to take over; doubles with each failure, up to a limit. */
    private static final int FIRST_PAUSE = 10;

    private static final int MAX_DOUBLINGS = 6;

    /** The same for a leader that should not lead. Its pauses stay short, because it may serve no client meanwhile. */
    private static final int FIRST_URGENT_PAUSE = 2;

    private static final int MAX_URGENT_DOUBLINGS = 2;

    private record Attempts(int count, long retryAt, long urgentRetryAt) {}

    private final Map<NodeId, Attempts> asked = new TreeMap<>();

    boolean mayAsk(NodeId member, long now, boolean isUrgent) {
        Attempts last = asked.get(member);
        return last == null || now >= (isUrgent ? last.urgentRetryAt() : last.retryAt());
    }

    void asked(NodeId member, long now, long electionTimeout) {
        int before = asked.containsKey(member) ? asked.get(member).count() : 0;
        long pause = (FIRST_PAUSE * electionTimeout) << Math.min(before, MAX_DOUBLINGS);
        long urgentPause = (FIRST_URGENT_PAUSE * electionTimeout) << Math.min(before, MAX_URGENT_DOUBLINGS);
        asked.put(member, new Attempts(before + 1, now + pause, now + urgentPause));
    }

    /** Records that a member has won an election. */
    void leads(NodeId member) {
        asked.remove(member);
    }
}
