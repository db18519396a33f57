package io.raftkit.server.routes;

import io.raftkit.RaftNode;
import io.raftkit.client.admin.MemberChanges;
import io.raftkit.client.admin.VersionChanges;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.setup.Spelling;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Assembles the routes of a node: once for a standalone node, and for each request to a group of a host. */
public final class NodeRoutes {
    /**
     * The time limit for answering a membership request, because many clients wait only 10 s for an answer. The change
     * itself continues after that.
     */
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(8);

    private final Semaphore backups = BackupRoute.slots();
    private final Duration electionTimeout;
    private final Spelling spelling;

    public NodeRoutes(Duration electionTimeout, Spelling spelling) {
        this.electionTimeout = electionTimeout;
        this.spelling = spelling;
    }

    public Duration electionTimeout() {
        return electionTimeout;
    }

    /** The routes of a started node; {@code next} answers all other paths. */
    public RequestHandler of(
            RaftNode node,
            NodeEvents events,
            Supplier<ServerMetrics> meters,
            OtherServers others,
            RequestHandler next) {
        MemberRoutes members = new MemberRoutes(MemberChanges.at(node), () -> events.status(node), CHANGE_LIMIT);
        RequestHandler changes = new StateRoutes(
                node, others, new VersionRoute(new VersionChanges(node), new LeaderRequests(node, others, members)));
        return new ServerRoutes(
                Map.of(
                        "/status",
                        () -> events.document(node, spelling),
                        "/metrics",
                        () -> meters.get().scrape()),
                node::snapshot,
                new BackupRoute(node.administration(), new InitRoute(node, changes), backups),
                next);
    }
}
