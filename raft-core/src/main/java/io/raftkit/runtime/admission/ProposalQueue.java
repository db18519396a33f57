package io.raftkit.runtime.admission;

import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.limits.Budget;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.session.SessionRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The proposals that wait outside the log. Those of one server keep their order, and the servers take turns: a follower
 * has its own queue, and its commands must not wait as long again at the leader. Not thread-safe.
 */
final class ProposalQueue {
    record Waiting(Proposal proposal, long since) {}

    /** By the server of their clients. The first server has its turn. */
    private final Map<NodeId, Deque<Waiting>> waiting = new LinkedHashMap<>();

    /** How many requests of each session wait. */
    private final Map<Long, Integer> sessions = new HashMap<>();

    private final NodeId self;
    private final long maxBytes;
    private final long maxLeadNanos;

    /** The forwarded proposals. {@link PendingRequests} counts those of this node's clients. */
    private final Budget forwardedBytes;

    private volatile long bytes;

    ProposalQueue(NodeSettings settings) {
        this.self = settings.self();
        this.maxBytes = settings.config().maxPendingBytes();
        this.maxLeadNanos =
                AdmissionTime.SERVER_LEAD.of(settings.config().requestTimeout().toNanos());
        this.forwardedBytes = settings.limits().forRequests();
    }

    /** False for the requests that open, renew or end a session, or skip one of its commands. */
    static boolean hasCommand(Proposal proposal) {
        return !proposal.isOfSession() || SessionRequest.hasCommand(proposal.command());
    }

    /** The id of the proposal's session; 0 if it has none. */
    static long sessionOf(Proposal proposal) {
        return proposal.isOfSession() ? SessionRequest.sessionOf(proposal.command()) : 0;
    }

    /** From any thread. */
    boolean isEmpty() {
        return bytes == 0;
    }

    /** From any thread. */
    long bytes() {
        return bytes;
    }

    boolean hasRequestOf(long session) {
        return sessions.containsKey(session);
    }

    /** Whether the proposal comes from this node's clients, and no other server has more proposals waiting. */
    boolean exceedsOwnShare(Proposal proposal) {
        Deque<Waiting> own = waiting.get(self);
        int count = own == null ? 0 : own.size();
        return proposal.id().origin().equals(self) && waiting.values().stream().allMatch(each -> each.size() <= count);
    }

    boolean hasRoomFor(Proposal proposal) {
        long size = forwardedSize(proposal);
        return size == 0 || (forwardedBytes.used() < maxBytes && forwardedBytes.allows(size));
    }

    void add(Proposal proposal, long now) {
        waiting.computeIfAbsent(proposal.id().origin(), origin -> new ArrayDeque<>())
                .add(new Waiting(proposal, now));
        count(proposal, 1);
    }

    /** The proposal that has its turn, unless another is much older. The queue must not be empty. */
    Waiting next() {
        Waiting turn = waiting.values().iterator().next().getFirst();
        Waiting oldest = oldest();
        return turn.since() - oldest.since() > maxLeadNanos ? oldest : turn;
    }

    /** Removes the {@link #next} proposal. */
    Proposal remove() {
        Proposal next = next().proposal();
        Deque<Waiting> ofServer =
                Objects.requireNonNull(waiting.remove(next.id().origin()));
        ofServer.remove();
        if (!ofServer.isEmpty()) {
            waiting.put(next.id().origin(), ofServer);
        }
        count(next, -1);
        return next;
    }

    /** How long the oldest proposal has waited; 0 if there is none. */
    long longestWait(long now) {
        return waiting.isEmpty() ? 0 : now - oldest().since();
    }

    private Waiting oldest() {
        Waiting oldest = waiting.values().iterator().next().getFirst();
        for (Deque<Waiting> ofServer : waiting.values()) {
            oldest = ofServer.getFirst().since() - oldest.since() < 0 ? ofServer.getFirst() : oldest;
        }
        return oldest;
    }

    private void count(Proposal proposal, int change) {
        long before = bytes; // only one thread at a time writes
        bytes = before + change * Inbox.sizeOf(proposal);
        forwardedBytes.add(change * forwardedSize(proposal));
        long session = sessionOf(proposal);
        if (session != 0) {
            sessions.merge(session, change, (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    private long forwardedSize(Proposal proposal) {
        return proposal.id().origin().equals(self) ? 0 : Inbox.sizeOf(proposal);
    }
}
