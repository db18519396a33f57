package io.raftkit.consensus;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How long each member has left this leader's heartbeats unanswered. The time since the last contact would include the
 * leader's own pauses, so this adds up only the planned waits between its heartbeats. A new leader begins at zero.
 *
 * <p>A voter whose disk hangs counts as silent, although it answers.
 */
final class FailureDetector {
    private static final int MIN_TIMEOUTS = 2;

    /**
     * Silence after a snapshot transfer counts this many times slower, because a state machine on the Raft core's
     * thread keeps its node from responding during the restore.
     */
    private static final int FACTOR_AFTER_SNAPSHOT = 5;

    /** How long one member has been unresponsive. Reset by each contact, and when it gains or loses its vote. */
    private record Silence(long lastContact, boolean isOfVoter, long nanos) {}

    private final Server server;
    private final Followers followers;
    private final Map<NodeId, Silence> silences = new TreeMap<>();
    private long countedAt;

    FailureDetector(Server server, Followers followers) {
        this.server = server;
        this.followers = followers;
        this.countedAt = server.now();
    }

    /**
     * Adds the planned wait to the silence of each unresponsive member, so that the leader's own delays do not count.
     * Called before each heartbeat, with the time at which it was due.
     */
    void count(long dueAt) {
        long planned = Math.max(0, dueAt - countedAt);
        // An implausibly long wait includes a pause of this process, after which a quiet leader was woken. Ignore it.
        long waited = planned <= server.quiescence.longestRest() ? planned : 0;
        countedAt = server.now();
        silences.keySet().removeIf(id -> followers.get(id) == null);
        followers.forEachPeer((id, follower) -> {
            Silence before = lasting(id);
            boolean mayBeRestoring = follower.wasInstalling(server.electionTimeout()) && !follower.isDiskHung();
            long counted = mayBeRestoring ? waited / FACTOR_AFTER_SNAPSHOT : waited;
            long nanos = before == null ? 0 : before.nanos() + counted;
            silences.put(id, new Silence(lastContact(id), server.configuration().isVoter(id), nanos));
        });
    }

    /**
     * Whether the member has been unresponsive for {@code limit}, or will have been after another {@code aheadNanos}. A
     * limit below two election timeouts is raised to that. Always false if the last contact was less than an election
     * timeout ago.
     */
    boolean reaches(NodeId id, Duration limit, long aheadNanos) {
        Silence silence = lasting(id);
        long needed = Math.max(limit.toNanos(), MIN_TIMEOUTS * server.electionTimeout());
        return silence != null
                && server.now() - silence.lastContact() >= server.electionTimeout()
                && silence.nanos() + aheadNanos >= needed;
    }

    private long lastContact(NodeId id) {
        return server.configuration().isVoter(id) ? followers.lastWorking(id) : followers.lastContact(id);
    }

    private @Nullable Silence lasting(NodeId id) {
        Silence silence = silences.get(id);
        boolean lasts = silence != null
                && silence.lastContact() == lastContact(id)
                && silence.isOfVoter() == server.configuration().isVoter(id);
        return lasts ? silence : null;
    }
}
