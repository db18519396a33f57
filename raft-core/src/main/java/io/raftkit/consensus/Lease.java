package io.raftkit.consensus;

import io.raftkit.model.ClockReading;
import io.raftkit.model.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader answer reads without a round of heartbeats, as long as a majority has promised not to elect another
 * leader (diss. 6.4.1).
 *
 * <p>A follower that has received a message from the leader keeps its promise for the duration of the lease by its own
 * monotonic clock. The leader counts from the <em>beginning</em> of the latest round that a majority has answered, and
 * ends its lease earlier to allow for clocks that run at different speeds. It counts by both of its clocks, because the
 * monotonic one stands still while the machine is suspended:
 *
 * <pre>
 *   leader     round 7 begins ├──── lease * (1 - drift) / (1 + drift) ────┤ asks again
 *   follower          hears of round 7 ├──────────────── lease ─────────────────┤ may vote for another
 * </pre>
 */
final class Lease {
    private record Round(long number, ClockReading begunAt) {}

    private final Server server;
    private final Followers followers;
    private final long firstIndex;
    private final Deque<Round> rounds = new ArrayDeque<>();
    private @Nullable ClockReading countsFrom;
    private boolean isRevoked;

    /** Called before the leader appends its first entry. */
    Lease(Server server, Followers followers) {
        this.server = server;
        this.followers = followers;
        this.firstIndex = server.log.lastIndex() + 1;
    }

    /** Whether the configuration has a lease. */
    boolean isWanted() {
        return server.configuration().leaseMillis() > 0;
    }

    /** Records that a round of heartbeats begins now. */
    void began(long round) {
        rounds.addLast(new Round(round, server.clocks()));
    }

    /** Ends the lease: the majority of the new configuration has not promised anything yet. */
    void configured() {
        rounds.clear();
        countsFrom = null;
    }

    /** Lets the lease count from the start of the latest heartbeat round that a majority has answered. */
    void answered() {
        if (rounds.isEmpty()) {
            return;
        }
        long confirmed = server.quorum().reached(this::promisedRound);
        while (!rounds.isEmpty() && rounds.getFirst().number() <= confirmed) {
            countsFrom = rounds.removeFirst().begunAt();
        }
    }

    /**
     * The last round that the voter has answered, or 0 if its answers do not count for the lease yet. A follower takes
     * the duration of its promise from the latest configuration in its log. That is known to be the current
     * configuration only once the follower has both that configuration and this leader's first entry.
     */
    private long promisedRound(NodeId voter) {
        boolean hasPromised = followers.matchIndex(voter) >= Math.max(server.configurationIndex(), firstIndex);
        return hasPromised ? followers.round(voter) : 0;
    }

    /**
     * The lease, which may have expired; null if there is none. Before an entry of its own term is committed, a leader
     * may not know the latest commit index, and so has none.
     */
    @Nullable
    ReadLease current() {
        boolean isActive = isWanted() && server.isConfigurationCommitted() && server.hasCommittedInItsTerm();
        if (!isActive || isRevoked || server.hasClockJumped() || countsFrom == null) {
            return null;
        }
        double drift = server.config.maxClockDrift();
        double nanos = server.configuration().leaseMillis() * 1e6 * (1 - drift) / (1 + drift);
        return new ReadLease(server.commitIndex(), countsFrom, (long) nanos, server.now());
    }

    /**
     * Ends the lease for the rest of this term: TimeoutNow lets a follower start an election in spite of its promise.
     */
    void revoke() {
        isRevoked = true;
    }
}
