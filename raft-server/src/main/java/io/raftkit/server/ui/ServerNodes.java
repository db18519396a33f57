package io.raftkit.server.ui;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftNode;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.server.setup.Json;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The nodes on a server's {@link LivePage}: the local node, and the other members as their servers report them. */
public record ServerNodes(RaftNode node, Supplier<ServerMetrics> metrics, OtherServers others) implements LiveNodes {
    @Override
    public List<String> ids() {
        List<String> members = node.status().configuration().endpoints().stream()
                .map(Endpoint::id)
                .map(NodeId::value)
                .toList();
        return members.isEmpty() ? List.of(node.id().value()) : members;
    }

    @Override
    public Configuration configuration() {
        return node.status().configuration();
    }

    @Override
    public Optional<ServerView> seen(String id) {
        NodeId member = NodeId.of(id);

        return others.address(member).isEmpty()
                        && NodeView.connected(node.gauges()).contains(id)
                ? Optional.of(ServerView.seen(
                        node.id().value(), member.equals(node.status().leader())))
                : Optional.empty();
    }

    @Override
    public String notice() {
        NodeHealth health = node.health();
        boolean hasCard = health.cause() != NodeHealth.Cause.REMOVED
                && ids().contains(node.id().value());
        return hasCard ? "" : health.reason();
    }

    @Override
    public boolean canControl() {
        return false;
    }

    @Override
    public CompletableFuture<HttpResponse> view(String id, HttpRequest request) {
        if (id.equals(node.id().value())) {
            return completedFuture(
                    HttpResponse.json(Json.write(NodeView.of(node, metrics.get().registry()))));
        }
        return !ids().contains(id)
                ? completedFuture(HttpResponse.problem(HttpResponse.NOT_FOUND, "node " + id + " is not a member"))
                : others.passOn(NodeId.of(id), request)
                        .orElseGet(() -> completedFuture(CodedResponses.of(
                                FailureCode.NO_ADDRESS, "this server does not know the HTTP address of node " + id)));
    }

    @Override
    public CompletableFuture<HttpResponse> control(String id, String action) {
        throw new IllegalStateException("a server's live page cannot crash, restart or disconnect nodes");
    }
}
