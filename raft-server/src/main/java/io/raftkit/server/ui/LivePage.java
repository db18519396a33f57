package io.raftkit.server.ui;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Failures;
import io.raftkit.server.routes.RouteRoles;
import io.raftkit.server.setup.Json;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A page that shows a cluster at work. It draws its time line like the page of a simulation.
 *
 * <ul>
 *   <li>{@code GET /ui} is the page;
 *   <li>{@code GET /ui/nodes} lists the nodes, and {@code /ui/nodes/{id}} describes one: the page asks twice a second;
 *   <li>{@code GET /ui/verdict} says whether the cluster serves and how many failures it tolerates, like {@code raftkit
 *       status};
 *   <li>{@code POST /ui/nodes/{id}/{action}} crashes, restarts, disconnects or reconnects a node, in the demo only.
 * </ul>
 */
public final class LivePage implements RequestHandler {
    private static final String PAGE = "/ui";
    private static final String NODES = PAGE + "/nodes";

    private final LiveNodes nodes;
    private final RequestHandler others;

    /**
     * Shows {@code nodes}.
     *
     * @param others answers requests for all other paths
     */
    public LivePage(LiveNodes nodes, RequestHandler others) {
        this.nodes = nodes;
        this.others = others;
    }

    /** Whether the path is the page itself, which contains no data. */
    private static boolean isPage(String path) {
        return path.equals(PAGE);
    }

    @Override
    public int maxValueBytes() {
        return others.maxValueBytes();
    }

    @Override
    public HttpResponse tooLarge() {
        return others.tooLarge();
    }

    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        String path = request.rawPath();
        return RouteRoles.isOfLivePage(path)
                ? answer(path, request).exceptionally(Failures::response)
                : others.route(request);
    }

    private CompletableFuture<HttpResponse> answer(String path, HttpRequest request) {
        if (isPage(path) || path.equals(NODES)) {
            return completedFuture(
                    !request.method().equals("GET")
                            ? HttpResponse.methodNotAllowed(request, "GET")
                            : isPage(path) ? Pages.CLUSTER : HttpResponse.json(list()));
        }
        if (path.equals(PAGE + "/verdict") && request.method().equals("GET")) {
            return VerdictDocument.of(nodes, request);
        }
        String[] parts = path.startsWith(NODES + "/")
                ? path.substring(NODES.length() + 1).split("/", -1)
                : new String[0];
        if (parts.length == 1) {
            return request.method().equals("GET")
                    ? nodes.view(parts[0], request)
                    : completedFuture(HttpResponse.methodNotAllowed(request, "GET"));
        }
        if (parts.length == 2 && nodes.canControl()) {
            return request.method().equals("POST")
                    ? nodes.control(parts[0], parts[1])
                    : completedFuture(HttpResponse.methodNotAllowed(request, "POST"));
        }
        return completedFuture(HttpResponse.problem(HttpResponse.NOT_FOUND, "there is no " + path));
    }

    private byte[] list() {
        return Json.write(Map.of("nodes", nodes.ids(), "canControl", nodes.canControl(), "notice", nodes.notice()));
    }
}
