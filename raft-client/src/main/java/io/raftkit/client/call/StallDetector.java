package io.raftkit.client.call;

import io.raftkit.client.protocol.ExecutingQueries;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.ServerReports;
import io.raftkit.error.RaftException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds servers that leave calls waiting although another server could answer them. While calls wait, it asks all
 * servers for their status, in rounds, and compares them. Waiting alone proves nothing: the link, the query or the
 * whole cluster may be slow. Servers of all releases report their status. Used on the event loop.
 */
final class StallDetector {
    /**
     * The maximum {@link #patience}, in {@link Router} checks (2.5 s). Also the time between probe rounds while only
     * event watches are pending.
     */
    static final int LONGEST_PATIENCE = 25;

    private static final int SHORTEST_PATIENCE = 4;

    /**
     * The {@link #patience} is at most the session timeout divided by this. An idle session may have used half of its
     * timeout before it sends a request, and an election needs time too.
     */
    private static final int PATIENCES_PER_SESSION = 6;

    private static final int PATIENCES_PER_REQUEST = 4;

    /** A lagging server is tolerated if it would catch up within this many probe rounds: about 5 s by default. */
    private static final int ROUNDS_TO_CATCH_UP = 4;

    /** A stalled server, the reason for leaving it, and a {@code better} server that can take its calls. */
    record Stall(GroupAttachment server, String reason, GroupAttachment better) {}

    private final Servers servers;
    private final ServerList list;
    private final Runnable onLeader;
    private final AtomicInteger patience = new AtomicInteger(LONGEST_PATIENCE);

    /** The reports of the current round. Each round has a new map, so that late reports do not enter it. */
    private Map<GroupAttachment, NodeStatus> reports = new HashMap<>();

    private Map<GroupAttachment, NodeStatus> earlier = Map.of();
    private final Map<GroupAttachment, Probe> probes = new HashMap<>();
    private int checksSinceRound = LONGEST_PATIENCE;
    private int checksWithoutLeader;

    /** {@code onLeader} is called for each report that names a leader. */
    StallDetector(Servers servers, ServerList list, Runnable onLeader) {
        this.servers = servers;
        this.list = list;
        this.onLeader = onLeader;
        shorten(servers.options().requestTimeout().dividedBy(PATIENCES_PER_REQUEST));
    }

    /** The number of {@link Router} checks after which a server with an outstanding reply counts as unresponsive. */
    int patience() {
        return patience.get();
    }

    /** Shortens the {@link #patience} so that a session with this timeout survives a failover. Thread-safe. */
    void sessionOpens(Duration timeout) {
        shorten(timeout.dividedBy(PATIENCES_PER_SESSION));
    }

    private void shorten(Duration time) {
        int checks = (int) Math.max(SHORTEST_PATIENCE, time.dividedBy(Router.CHECK_INTERVAL));
        patience.accumulateAndGet(checks, Math::min);
    }

    /** Returns the stalled servers, and starts a probe round if one is due. Called once per router check. */
    List<Stall> check(GroupAttachment present, boolean hasTimedOut) {
        List<Stall> stalls = new ArrayList<>();
        if (checksSinceRound++ < LONGEST_PATIENCE && !reports.isEmpty()) {
            for (GroupAttachment server : list.all()) {
                stall(server)
                        .filter(found ->
                                server.equals(present) || server.hasWaiting(1, true) || server.hasWaiting(1, false))
                        .ifPresent(stalls::add);
            }
        }
        checksWithoutLeader = present.isUsable() && !present.leader().isEmpty() ? 0 : checksWithoutLeader + 1;
        if (isRoundDue(hasTimedOut)) {
            beginRound(server -> true);
        } else if (checksSinceRound >= LONGEST_PATIENCE
                && list.all().stream().anyMatch(each -> each.hasWaiting(patience() / 2, true))) {
            // Only event requests are waiting, perhaps just because there are no events. So probe less often, and back
            // off from servers that the load balancer does not lead to.
            beginRound(servers.client().balancer()::allowsOptionalSearch);
        }
        return stalls;
    }

    /**
     * Whether over {@link #LONGEST_PATIENCE} checks have passed since the last probe round began, so that its reports
     * are no longer evaluated.
     */
    boolean isAtRest() {
        return checksSinceRound > LONGEST_PATIENCE;
    }

    /** Discards the reports before the checks pause, because they would be stale when checks resume. */
    void forget() {
        reports = new HashMap<>();
        earlier = Map.of();
        checksSinceRound = LONGEST_PATIENCE;
        checksWithoutLeader = 0;
    }

    private boolean isRoundDue(boolean hasTimedOut) {
        int half = patience() / 2;
        if (checksSinceRound < half) {
            return false;
        }
        if (hasTimedOut
                || list.all().stream().anyMatch(each -> each.hasWaiting(half, false) || each.isSilentFor(half))) {
            return true;
        }
        // Abandoned calls count too: a caller with a short timeout gives up before its call looks stalled.
        return checksSinceRound >= LONGEST_PATIENCE
                && (checksWithoutLeader >= half || list.all().stream().anyMatch(GroupAttachment::takeGivenUp));
    }

    private void beginRound(Predicate<Endpoint> mayAsk) {
        earlier = reports;
        reports = new HashMap<>();
        checksSinceRound = 0;
        for (GroupAttachment server : list.all()) {
            if (!probes.containsKey(server) && mayAsk.test(server.server())) {
                Probe probe = new Probe(server);
                probes.put(server, probe);
                server.add(probe);
            }
        }
    }

    private Optional<Stall> stall(GroupAttachment server) {
        for (GroupAttachment other : list.all()) {
            NodeStatus theirs = reports.get(other);
            if (!other.equals(server)
                    && other.isUsable()
                    && theirs != null
                    && hasLeader(theirs)
                    && !other.isSilentFor(patience())) {
                String reason = compare(server, theirs, earlier.get(other));
                if (!reason.isEmpty()) {
                    return Optional.of(new Stall(server, reason, other));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Why {@code server} counts as stalled, compared with a server that knows a leader and has reported {@code theirs};
     * empty if it does not.
     */
    private String compare(GroupAttachment server, NodeStatus theirs, @Nullable NodeStatus theirsBefore) {
        NodeStatus own = reports.get(server);
        if (server.isSilentFor(patience())) {
            return "it does not answer";
        } else if (own == null) {
            return "";
        }
        // The status report may be older than the server's latest leader update, so check both.
        if ((!hasLeader(own) && server.leader().isEmpty())
                || (own.term() < theirs.term() && isUnchanged(server, own))) {
            return "it has lost contact with the leader";
        }
        NodeStatus ownBefore = earlier.get(server);
        return ownBefore == null || theirsBefore == null
                ? ""
                : lag(ownBefore.lastApplied(), own.lastApplied(), theirsBefore.lastApplied());
    }

    /**
     * Describes the lag of a server that will not soon reach the index that another server had applied in the previous
     * round; otherwise empty. A restarted server replays its log, which may take longer than any call waits.
     */
    static String lag(long appliedBefore, long applied, long theirsBefore) {
        long missing = theirsBefore - applied;
        if (missing <= 0 || missing <= (applied - appliedBefore) * ROUNDS_TO_CATCH_UP) {
            return "";
        }
        return applied == appliedBefore ? "it applies no entries" : "it is at least " + missing + " entries behind";
    }

    private static boolean isUnchanged(GroupAttachment server, NodeStatus report) {
        return server.leader().equals(String.valueOf(report.leader()));
    }

    private static boolean hasLeader(NodeStatus status) {
        return status.leader() != null && status.configuration().concerns(status.id());
    }

    /** Asks one server for its status. At most one probe per server is outstanding. */
    private final class Probe extends Call {
        private final GroupAttachment server;
        private final Map<GroupAttachment, NodeStatus> round = reports;
        private final CompletableFuture<Void> never = new CompletableFuture<>();

        Probe(GroupAttachment server) {
            super(
                    ExecutingQueries.STATUS_REQUEST,
                    servers.nanoTime() + Duration.ofMinutes(1).toNanos(),
                    server);
            this.server = server;
        }

        @Override
        CompletableFuture<?> answer() {
            return never;
        }

        @Override
        void answered(Frame reply) {
            probes.remove(server);
            server.executes(reply.text());
            NodeStatus status = ServerReports.decode(reply.body()).report().status();
            // A probe that had to wait for its connection, and was only sent in this round, counts for this round.
            (checksWaited <= checksSinceRound ? reports : round).put(server, status);
            if (server.isUsable() && hasLeader(status)) {
                onLeader.run();
            }
        }

        @Override
        void failed(RaftException failure) {
            probes.remove(server);
        }
    }
}
