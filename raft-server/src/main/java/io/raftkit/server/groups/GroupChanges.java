package io.raftkit.server.groups;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.admin.Restores;
import io.raftkit.client.admin.WholeGroups;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.server.routes.GroupPath;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.Json;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Decodes the requests for {@link HostOperations} and {@link WholeGroups}, and encodes their results. */
record GroupChanges(HostView view, OtherServers others, HostOperations operations) {
    static final String LOCAL = "local";

    private static final String FORM = "{\"members\": [\"n1\", \"n2\", \"n9=host9:7000\"]} or {\"join\": [\"n1\"]}";

    /**
     * A change that takes longer than this gets a 202 response and continues, because many clients wait only 10 s for
     * an answer.
     */
    private static final long ANSWER_SECONDS = 8;

    /** {@code PUT /groups/NAME}. */
    CompletableFuture<HttpResponse> create(GroupId group, HttpRequest request) {
        boolean isLocal = Input.query(request, LOCAL).flag(LOCAL);
        Input body = Input.body(request, FORM, "members", "join");
        if (body.has("members") == body.has("join")) {
            throw body.wrong("name either the members or a host to join");
        }
        if (body.has("join")) {
            return done(operations.join(group, endpoints(body, "join"), hosts(request)), List.of(self()));
        }
        List<Endpoint> members = endpoints(body, "members");
        List<NodeId> ids = members.stream().map(Endpoint::id).toList();
        return isLocal
                ? done(operations.create(group, members, hosts(request)), List.of(self()))
                : done(new WholeGroups(self(), hosts(request)).create(group, members), ids);
    }

    /**
     * {@code DELETE /groups/NAME}: removes the group from all members that this replica knows, or with {@code ?local}
     * only from this host.
     */
    CompletableFuture<HttpResponse> remove(GroupId group, HttpRequest request) {
        if (Input.query(request, LOCAL).flag(LOCAL)) {
            return done(operations.remove(group), List.of(self()));
        }
        List<NodeId> members = operations.members(group);
        NodeHealth.Cause cause = GroupRow.of(view.host(), group).health().cause();
        if (!members.contains(self()) || cause == NodeHealth.Cause.REMOVED || cause == NodeHealth.Cause.NOT_A_MEMBER) {
            throw FailureCode.CONFLICT.failure("host " + self() + " does not know the members of group " + group
                    + ": ask a member, or remove only this replica with ?local=true");
        }
        return done(new WholeGroups(self(), hosts(request)).remove(group, members), members);
    }

    /** {@code POST /groups/NAME/start}. */
    CompletableFuture<HttpResponse> start(GroupId group) {
        return noContent(operations.start(group));
    }

    /** {@code POST /groups/NAME/move}. */
    CompletableFuture<HttpResponse> move(GroupId group, HttpRequest request) {
        Input body =
                Input.body(request, "{\"to\": \"n4\"} or {\"from\": \"n2\", \"to\": \"n4=host4:7000\"}", "from", "to");
        if (!body.has("to")) {
            throw body.wrong("\"to\" is missing");
        }
        NodeId from = body.has("from") ? NodeId.of(body.text("from")) : self();
        if (!from.equals(self())) {
            return others.passOn(from, request)
                    .orElseThrow(() -> FailureCode.NO_ADDRESS.failure(
                            "the HTTP address of host " + from + " is not known: send the request there"));
        }
        return orAccepted(
                noContent(operations.move(group, view.resolve(body.text("to")))),
                "the move continues: see GET " + GroupPath.to(group) + " on " + from);
    }

    /** {@code POST /drain}. */
    CompletableFuture<HttpResponse> drain(HttpRequest request) {
        Input body = Input.body(request, "no body, or {\"to\": [\"n4\", \"n5=host5:7000\"]}", "to");
        CompletableFuture<Void> drain = body.has("to")
                ? operations.drain(endpoints(body, "to"))
                : operations
                        .lastDrain()
                        .filter(last -> !last.isDone())
                        .orElseGet(() -> operations.drain(view.others().values()));
        return orAccepted(noContent(drain), "the drain continues: see GET /status");
    }

    /** {@code PUT /groups/NAME/restore?offset=N}. */
    CompletableFuture<HttpResponse> upload(GroupId group, HttpRequest request) {
        long offset = Input.query(request, "offset").number("offset", 0, Long.MAX_VALUE, 0);
        return noContent(operations.restores().upload(group, offset, request.body()));
    }

    /** {@code POST /groups/NAME/restore}. */
    CompletableFuture<HttpResponse> restore(GroupId group, HttpRequest request, Supplier<HttpResponse> row) {
        Restores restores = operations.restores();
        Restores.Format archive =
                file -> new SnapshotStream(SnapshotArchive.describe(file), SnapshotArchive.open(file));
        return orAccepted(
                restores.restore(group, archive, hosts(request)).thenApply(done -> row.get()),
                "the restore continues, " + restores.restoredBytes(group) + " bytes were done: repeat the request");
    }

    private List<Endpoint> endpoints(Input body, String field) {
        return body.texts(field).stream().map(view::resolve).toList();
    }

    private HostsOverHttp hosts(HttpRequest request) {
        return new HostsOverHttp(view, others, operations, request);
    }

    /** Returns {@code answer}, which completes as a 202 with the text {@code advice} if it takes more than 8 s. */
    static CompletableFuture<HttpResponse> orAccepted(CompletableFuture<HttpResponse> answer, String advice) {
        return answer.completeOnTimeout(
                CodedResponses.of(FailureCode.UNDER_WAY, advice), ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    static CompletableFuture<HttpResponse> noContent(CompletableFuture<?> change) {
        return change.thenApply(done -> HttpResponse.noContent());
    }

    private static CompletableFuture<HttpResponse> done(CompletableFuture<?> change, List<NodeId> hosts) {
        List<Object> ids = hosts.stream().sorted().map(ClusterNode::json).toList();
        return change.thenApply(done -> HttpResponse.json(Json.write(Map.of("hosts", ids))));
    }

    private NodeId self() {
        return view.host().id();
    }
}
