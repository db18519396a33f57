package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.MemberChanges;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP routes for members and leadership. A node that does not lead forwards changes to the leader.
 *
 * <ul>
 *   <li>{@code GET /members} lists the members that this node knows;
 *   <li>{@code POST /members} adds one: {@code {"id": 4, "addr": "host:port"}};
 *   <li>{@code DELETE /members/{id}} removes one, also the leader itself;
 *   <li>{@code POST /members/{id}/readmit} re-adds a member that has lost its data;
 *   <li>{@code POST /members/{id}/replace} replaces a member by the one in the body, in two calls: the first adds the
 *       successor, and the second promotes it and removes the old member;
 *   <li>{@code POST /leader} or {@code /leader/{id}} transfers leadership.
 * </ul>
 */
public final class MemberRoutes implements RequestHandler {
    private static final String MEMBERS = "/members";
    private static final String LEADER = "/leader";
    private static final String READMIT = "/readmit";
    private static final String REPLACE = "/replace";

    private final MemberChanges changes;
    private final Supplier<NodeStatus> view;

    private final Duration limit;

    /** Routes that answer after {@code limit} at the latest. A change that takes longer continues. */
    public MemberRoutes(MemberChanges changes, Supplier<NodeStatus> view, Duration limit) {
        this.changes = changes;
        this.view = view;
        this.limit = limit;
    }

    /** Whether the path is one of these routes. A path with an equals sign is the application's. */
    public static boolean includes(String path) {
        boolean isBelow = path.startsWith(MEMBERS + "/") || path.startsWith(LEADER + "/");
        return path.indexOf('=') < 0 && (isBelow || path.equals(MEMBERS) || path.equals(LEADER));
    }

    static boolean isReadmission(String path) {
        return path.endsWith(READMIT);
    }

    /** Answers a request for a path that {@link #includes} accepts. A failure becomes an error response. */
    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        try {
            return dispatch(request)
                    .exceptionally(failure -> FailureCode.of(failure) == FailureCode.UNDER_WAY
                            ? stillRunning()
                            : CodedResponses.ofChange(failure))
                    .completeOnTimeout(stillRunning(), limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RuntimeException e) {
            return completedFuture(CodedResponses.ofChange(e));
        }
    }

    private HttpResponse stillRunning() {
        return CodedResponses.of(
                FailureCode.UNDER_WAY, "the change is not complete yet, and continues: see GET /members");
    }

    private CompletableFuture<HttpResponse> dispatch(HttpRequest request) {
        String path = request.rawPath();
        if (path.equals(MEMBERS)) {
            return switch (request.method()) {
                case "GET" -> completedFuture(HttpResponse.json(MembersDocument.of(view.get())));
                case "POST" -> changed(changes.add(MembersDocument.parse(request.body())));
                default -> notAllowed(request, "GET, POST");
            };
        }
        if (path.startsWith(LEADER)) {
            return request.method().equals("POST")
                    ? transfer(path.equals(LEADER) ? null : NodeId.of(path.substring(LEADER.length() + 1)))
                    : notAllowed(request, "POST");
        }
        if (path.equals(MEMBERS + READMIT) && request.method().equals("POST")) {
            throw FailureCode.INVALID.failure("name the member: POST /members/{id}/readmit");
        }
        if (path.endsWith(READMIT) && !path.equals(MEMBERS + READMIT)) {
            NodeId id = NodeId.of(path.substring(MEMBERS.length() + 1, path.length() - READMIT.length()));
            return request.method().equals("POST") ? changed(changes.readmit(id)) : notAllowed(request, "POST");
        }
        if (path.endsWith(REPLACE) && !path.equals(MEMBERS + REPLACE)) {
            NodeId old = NodeId.of(path.substring(MEMBERS.length() + 1, path.length() - REPLACE.length()));
            return request.method().equals("POST")
                    ? changed(changes.replace(
                            old, MembersDocument.parse(request.body()).endpoint()))
                    : notAllowed(request, "POST");
        }
        NodeId id = NodeId.of(path.substring(MEMBERS.length() + 1));
        return request.method().equals("DELETE") ? changed(changes.remove(id)) : notAllowed(request, "DELETE");
    }

    private static CompletableFuture<HttpResponse> notAllowed(HttpRequest request, String allowed) {
        return completedFuture(HttpResponse.methodNotAllowed(request, allowed));
    }

    private static CompletableFuture<HttpResponse> changed(CompletableFuture<Long> change) {
        return change.thenApply(index -> HttpResponse.json(MembersDocument.changed(index)));
    }

    private CompletableFuture<HttpResponse> transfer(@Nullable NodeId target) {
        return changes.transfer(target).thenApply(done -> HttpResponse.noContent());
    }
}
