package io.raftkit.server.routes;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards a request to readmit a member that has lost its data to the leader's server. Only the leader knows the
 * member's new incarnation (the identity of its new storage).
 *
 * @param next answers every request that is not forwarded
 */
public record LeaderRequests(RaftNode node, OtherServers others, RequestHandler next) implements RequestHandler {
    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        NodeId leader = node.status().leader();
        boolean isChange =
                MemberRoutes.includes(request.rawPath()) && !request.method().equals("GET");
        if (isChange && MemberRoutes.isReadmission(request.rawPath()) && leader != null && !leader.equals(node.id())) {
            return others.passOn(leader, request).orElseGet(() -> next.route(request));
        }
        return next.route(request);
    }
}
