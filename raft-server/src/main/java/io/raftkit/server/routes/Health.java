package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.model.NodeHealth;
import io.raftkit.phrases.Causes;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.ErrorText;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers the probes of Kubernetes or another supervisor. Needs no token.
 *
 * <ul>
 *   <li>{@code /health/live}: this process works, whatever the other nodes do;
 *   <li>{@code /health/serving}: this node reads the latest state, so it knows a leader and has caught up;
 *   <li>{@code /health/ready}: the same, or this node has had no leader for ten election timeouts. It then counts as
 *       ready, so that a supervisor that starts nodes one by one goes on to start the others.
 * </ul>
 */
public final class Health {
    /** A node counts as ready after this many election timeouts without a leader. An election takes a few at most. */
    private static final int MAX_TIMEOUTS_WITHOUT_LEADER = 10;

    /** All paths of probes begin with this. */
    public static final String PATHS = "/health/";

    /** The answer for any other path below {@link #PATHS}. */
    public static final HttpResponse UNKNOWN =
            HttpResponse.problem(HttpResponse.NOT_FOUND, "there are /health/live, /health/serving and /health/ready");

    private static final int READ_LIMIT_SECONDS = 2;

    private Health() {}

    /**
     * Answers a probe. The future never fails.
     *
     * @param node the health of the node
     * @param electionTimeout the node's election timeout
     * @param read reads the state linearizably
     */
    public static CompletableFuture<HttpResponse> answer(
            String path, NodeHealth node, Duration electionTimeout, Supplier<? extends CompletableFuture<?>> read) {
        return switch (path.substring(PATHS.length())) {
            case "live" -> completedFuture(node.isLive() ? HttpResponse.text("live\n") : unavailable(node.reason()));
            case "serving" -> serving(node, read);
            case "ready" ->
                waitsForOthers(node, electionTimeout) ? completedFuture(waiting(node)) : serving(node, read);
            default -> completedFuture(UNKNOWN);
        };
    }

    /** Whether the node is live, and has known no leader for at least ten election timeouts. */
    public static boolean waitsForOthers(NodeHealth node, Duration electionTimeout) {
        Duration limit = electionTimeout.multipliedBy(MAX_TIMEOUTS_WITHOUT_LEADER);
        return node.isLive() && node.withoutLeader().compareTo(limit) >= 0;
    }

    private static HttpResponse waiting(NodeHealth node) {
        return HttpResponse.text("ready, so that the other nodes are started: " + node.reason() + "\n");
    }

    private static CompletableFuture<HttpResponse> serving(
            NodeHealth node, Supplier<? extends CompletableFuture<?>> read) {
        if (!node.isReady()) {
            return completedFuture(unavailable(node.reason()));
        }
        String cause = node.reason().isEmpty() ? "" : "; " + node.reason();
        return read.get()
                .thenApply(value -> HttpResponse.text("serving\n"))
                .completeOnTimeout(
                        unavailable("this node has not caught up" + cause), READ_LIMIT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> unavailable("this node cannot read: " + message(failure) + cause));
    }

    private static String message(Throwable failure) {
        return ErrorText.of(Causes.of(failure));
    }

    private static HttpResponse unavailable(String why) {
        return HttpResponse.problem(HttpResponse.UNAVAILABLE, why);
    }
}
