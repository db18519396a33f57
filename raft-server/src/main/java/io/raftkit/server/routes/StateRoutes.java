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
 * {@code POST /members/{id}/rebuild[/{source}]} and {@code /members/{id}/accept}, which rebuild or accept the state of
 * a member's state machine ({@link StateRepairs}). They are forwarded to that member's server.
 *
 * @param next answers all other paths
 */
record StateRoutes(RaftNode node, OtherServers others, RequestHandler next) implements RequestHandler {

    private static final Pattern PATH = Pattern.compile("/members/([^/=]+)/(accept|rebuild(?:/([^/=]+))?)");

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
                        .orElseGet(() -> repair(member, path)))
                .exceptionally(CodedResponses::ofChange);
    }

    private CompletableFuture<HttpResponse> repair(NodeId member, Matcher path) {
        NodeId source = path.group(3) == null ? null : NodeId.of(path.group(3));
        StateRepairs repairs = new StateRepairs(node);
        return (path.group(2).equals("accept") ? repairs.accept(member) : repairs.rebuild(member, source))
                .thenApply(index -> HttpResponse.text("up to entry " + index + "\n"));
    }
}
