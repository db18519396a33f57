package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftNode;
import io.raftkit.client.admin.StateRepairs;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code POST /members/{id}/rebuild} and {@code /members/{id}/accept}, which are passed on to that member's server.
 *
 * @param next answers all other paths
 */
record StateRoutes(RaftNode node, OtherServers others, RequestHandler next) implements RequestHandler {

    private static final Pattern PATH = Pattern.compile("/members/([^/=]+)/(rebuild|accept)");

    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        Matcher path = PATH.matcher(request.rawPath());
        if (!path.matches()) {
            return next.route(request);
        }
        if (!request.method().equals("POST")) {
            return completedFuture(HttpResponse.methodNotAllowed(request, "POST"));
        }
        return completedFuture(path.group(1))
                .thenApply(NodeId::of)
                .thenCompose(member -> Optional.of(member)
                        .filter(id -> !id.equals(node.id()))
                        .flatMap(id -> others.passOn(id, request))
                        .orElseGet(() -> mend(member, path.group(2))))
                .exceptionally(CodedResponses::ofChange);
    }

    private CompletableFuture<HttpResponse> mend(NodeId member, String how) {
        StateRepairs repairs = new StateRepairs(node);
        return (how.equals("rebuild") ? repairs.rebuild(member) : repairs.accept(member))
                .thenApply(index -> HttpResponse.text("up to entry " + index + "\n"));
    }
}
