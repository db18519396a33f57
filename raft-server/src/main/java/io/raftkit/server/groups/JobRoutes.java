package io.raftkit.server.groups;

import io.raftkit.client.admin.DeploymentText;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.admin.OtherHosts;
import io.raftkit.deployment.Step;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.server.routes.HttpAuthorizer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The routes with which jobs (administrative operations on many groups, such as a drain) collect the state of all
 * hosts, and run a {@link Step} on one host. Other hosts may serve HTTP only to their own machines, so this host asks
 * them at their client ports, with the token of the request.
 */
final class JobRoutes {
    private static final String FACTS = "facts";

    /** If a step finishes between two polls, its outcome is kept this long for the next poll. */
    private static final Executor FORGETTING = CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Runnable::run);

    private record Attempt(String name, NodeId host, Step step) {}

    private final NodeId self;
    private final HostOperations operations;
    private final Map<Attempt, CompletableFuture<HttpResponse>> unanswered = new ConcurrentHashMap<>();

    JobRoutes(NodeId self, HostOperations operations) {
        this.self = self;
        this.operations = operations;
    }

    static boolean asksForFacts(HttpRequest request) {
        return String.valueOf(request.rawQuery()).startsWith(FACTS + "=");
    }

    /** {@code GET /groups?facts=own} returns this host's {@code HostFacts}; {@code facts=all} asks all hosts. */
    CompletableFuture<HttpResponse> facts(HttpRequest request) {
        CompletableFuture<Bytes> text = switch (Input.query(request, FACTS).text(FACTS)) {
            case "own" -> CompletableFuture.completedFuture(DeploymentText.encode(operations.facts()));
            case "all" -> others(request).relay(hosts -> hosts.survey()).thenApply(DeploymentText::encode);
            default -> throw new IllegalArgumentException("facts must be own or all");
        };
        return text.thenApply(body -> HttpResponse.text(body.toUtf8()));
    }

    /**
     * {@code POST /groups?host=ID&attempt=NAME}: runs the {@link Step} in the body on that host. If the client repeats
     * the request after a 202 response, the new request waits for the step that is already running instead of starting
     * it again.
     */
    CompletableFuture<HttpResponse> run(HttpRequest request) {
        Input query = Input.query(request, "host", "attempt");
        NodeId host = query.has("host") ? NodeId.of(query.text("host")) : self;
        Step step = DeploymentText.step(request.body());
        Attempt attempt = new Attempt(query.text("attempt"), host, step);
        CompletableFuture<HttpResponse> run = unanswered.computeIfAbsent(attempt, any -> start(host, step, request));
        return GroupChanges.orAccepted(run.copy(), "the step continues: repeat the request")
                .thenApply(answer -> {
                    if (answer.status() == HttpResponse.ACCEPTED) {
                        var _ = run.thenRunAsync(() -> unanswered.remove(attempt, run), FORGETTING);
                    } else {
                        unanswered.remove(attempt, run);
                    }
                    return answer;
                });
    }

    private CompletableFuture<HttpResponse> start(NodeId host, Step step, HttpRequest request) {
        return CodedResponses.answered(() -> GroupChanges.noContent(
                host.equals(self) ? operations.run(step) : others(request).relay(hosts -> hosts.run(host, step))));
    }

    private OtherHosts others(HttpRequest request) {
        return operations.atClientPorts(HttpAuthorizer.token(request));
    }
}
