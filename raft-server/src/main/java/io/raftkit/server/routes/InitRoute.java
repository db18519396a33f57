package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftNode;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.concurrent.CompletableFuture;

/**
 * {@code POST /members/cluster/init}, which lets a new cluster begin. It answers {@code initialized} or {@code
 * unchanged}. The path is below {@code /members}, because a new top-level path could clash with an application's.
 *
 * @param next answers all other paths
 */
record InitRoute(RaftNode node, RequestHandler next) implements RequestHandler {
    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        if (!request.rawPath().equals("/members/cluster/init")) {
            return next.route(request);
        }
        if (!request.method().equals("POST")) {
            return completedFuture(HttpResponse.methodNotAllowed(request, "POST"));
        }
        return CodedResponses.answered(
                () -> completedFuture(HttpResponse.text(node.init() ? "initialized\n" : "unchanged\n")));
    }
}
