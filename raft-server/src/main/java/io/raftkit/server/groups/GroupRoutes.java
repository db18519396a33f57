package io.raftkit.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftNode;
import io.raftkit.metrics.HostMetrics;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.GroupPath;
import io.raftkit.server.routes.Health;
import io.raftkit.server.routes.NodeRoutes;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.server.ui.LivePage;
import io.raftkit.server.ui.Pages;
import io.raftkit.server.ui.ServerNodes;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The routes of a node for each group of a host, below {@code /groups/NAME}. */
public final class GroupRoutes {
    private static final String NODES = "/ui/nodes";
    private static final Set<String> OF_ANY_MEMBER = Set.of(NODES, "/ui/verdict");

    private final HostView view;
    private final ServedGroups groups;
    private final OtherServers others;
    private final GroupMetrics metrics;
    private final NodeRoutes nodeRoutes;

    public GroupRoutes(
            HostView view, ServedGroups groups, OtherServers others, HostMetrics metrics, NodeRoutes nodeRoutes) {
        this.view = view;
        this.groups = groups;
        this.others = others;
        this.metrics = new GroupMetrics(metrics);
        this.nodeRoutes = nodeRoutes;
    }

    /** Answers a request whose path continues with {@code rest} after the name of the group. */
    CompletableFuture<HttpResponse> route(GroupId group, String rest, HttpRequest request) {
        if (rest.equals("/ui")) { // needs no token, so it must not tell whether the group exists
            return completedFuture(
                    request.method().equals("GET") ? Pages.CLUSTER : HttpResponse.methodNotAllowed(request, "GET"));
        }
        RaftNode node = view.host().node(group).orElse(null);
        if (node == null) {
            boolean isOfPage =
                    request.method().equals("GET") && (OF_ANY_MEMBER.contains(rest) || rest.startsWith(NODES + "/"));
            return isOfPage ? askOthers(group, rest, request) : completedFuture(view.absent(group));
        }
        if (rest.startsWith(Health.PATHS)) {
            return Health.answer(rest, node.health(), nodeRoutes.electionTimeout(), node::readIndex);
        }
        RequestHandler application = groups.application(group);
        Supplier<ServerMetrics> meters = () -> metrics.of(group, node);
        OtherServers ofGroup = others.below(GroupPath.to(group));
        RequestHandler page = new LivePage(new ServerNodes(node, meters, ofGroup), application);
        RequestHandler routes = nodeRoutes.of(node, groups.eventsOfRunning(group), meters, ofGroup, page);
        return request.body().length() > routes.maxValueBytes()
                ? completedFuture(routes.tooLarge())
                : routes.route(
                        new HttpRequest(request.method(), rest, request.rawQuery(), request.headers(), request.body()));
    }

    /**
     * Forwards a request of the web page {@code /ui} to other hosts, for a group that does not run here, and returns
     * the first successful answer. The browser may be unable to reach those hosts itself.
     */
    private CompletableFuture<HttpResponse> askOthers(GroupId group, String rest, HttpRequest request) {
        Collection<NodeId> hosts = OF_ANY_MEMBER.contains(rest)
                ? view.others().keySet()
                : List.of(NodeId.of(rest.substring(NODES.length() + 1)));
        CompletableFuture<HttpResponse> first = new CompletableFuture<>();
        CompletableFuture<?>[] asked = hosts.stream()
                .flatMap(id -> others.passOn(id, request).stream())
                .map(answer -> answer.thenApply(each -> each.status() == HttpResponse.OK && first.complete(each)))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(asked).thenRun(() -> first.complete(view.absent(group)));
        return first;
    }

    int maxValueBytes() {
        return groups.maxValueBytes();
    }

    void closed(GroupId group) {
        metrics.forget(group);
    }
}
