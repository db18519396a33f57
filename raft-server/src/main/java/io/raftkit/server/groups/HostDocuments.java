package io.raftkit.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.admin.DeploymentText;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.jobs.Survey;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.deployment.HostFacts;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.phrases.Causes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.StatusDocument;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.server.setup.Json;
import io.raftkit.server.ui.VerdictDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a host and its groups as JSON. Only the {@link HostFacts} document grows with the number of groups. */
record HostDocuments(HostView view, HostHealth health, HostOperations operations, OtherServers others) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int ROWS_OF_PAGE = 50;

    /** {@code GET /status}. */
    HttpResponse status() {
        return json(summary(view.census()));
    }

    private Map<String, @Nullable Object> summary(Census census) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("id", ClusterNode.json(view.host().id()));
        document.put("groups", census.rows.size());
        document.put("leaders", census.leaders);
        document.put("quiet", census.quiet);
        document.put("troubled", census.troubled);
        document.put("degraded", census.degraded);
        document.put("missing", census.missing);
        document.put("starting", health.starting());
        document.put("causes", census.causes);
        document.put(
                "hosts",
                view.others().values().stream()
                        .map(other -> host(other, census))
                        .toList());
        operations.lastDrain().ifPresent(drain -> document.put("drain", drain(drain, census)));
        view.host().failure().ifPresent(cause -> document.put("failure", ErrorText.of(cause)));
        census.toleratedFailures.ifPresent(count -> document.put("toleratedFailures", count));
        document.put("version", RaftKitVersion.current());
        document.put("risks", StatusDocument.risks(census.risks));
        return document;
    }

    private Map<String, Object> host(Endpoint other, Census census) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("id", ClusterNode.json(other.id()));
        document.put("addr", other.address());
        others.address(other.id()).ifPresent(http -> document.put("http", http.toString()));
        Census.Neighbour neighbour = census.neighbours.get(other.id());
        if (neighbour != null) {
            document.put("connected", neighbour.isConnected());
        }
        document.put("groups", neighbour == null ? 0 : neighbour.groups());
        return document;
    }

    /** {@code GET /groups/NAME}. */
    HttpResponse group(GroupId group) {
        return view.has(group) ? json(row(GroupRow.of(view.host(), group))) : view.absent(group);
    }

    private Map<String, @Nullable Object> row(GroupRow row) {
        Map<String, @Nullable Object> document = row.json();
        operations.lastMove(row.name()).ifPresent(move -> {
            if (move.result().isDone()) {
                failure(move.result()).ifPresent(text -> document.put("moveFailure", text));
            } else {
                document.put("moving", ClusterNode.json(move.target()));
            }
        });
        return document;
    }

    private static Map<String, Object> drain(CompletableFuture<Void> drain, Census census) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("remaining", drain.isDone() && !drain.isCompletedExceptionally() ? 0 : census.rows.size());
        failure(drain).ifPresent(text -> document.put("failure", text));
        return document;
    }

    private static Optional<String> failure(CompletableFuture<Void> work) {
        return work.isCompletedExceptionally()
                ? Optional.of(work.handle((done, failure) -> ErrorText.of(Causes.of(failure)))
                        .join())
                : Optional.empty();
    }

    /** {@code GET /groups}. Paginates by name, so that a page starts at the right group even if groups have changed. */
    HttpResponse list(HttpRequest request) {
        Input query = Input.query(request, "after", "limit", "trouble", "find");
        long limit = query.number("limit", 1, MAX_LIMIT, DEFAULT_LIMIT);
        boolean isOnlyTrouble = query.flag("trouble");
        String after = query.text("after");
        String find = query.text("find");
        List<GroupRow> rows = view.host().stored().stream()
                .filter(name -> name.value().compareTo(after) > 0 && GroupRow.matches(name, find))
                .map(name -> GroupRow.of(view.host(), name))
                .filter(row -> !isOnlyTrouble || row.isTroubled() || row.isDegraded() || row.isAtRisk())
                .limit(limit + 1)
                .toList();
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("groups", rows.stream().limit(limit).map(this::row).toList());
        if (rows.size() > limit) {
            document.put("next", rows.get(rows.size() - 2).name().value());
        }
        return json(document);
    }

    /** {@code GET /ui/hosts}. */
    HttpResponse hosts() {
        List<String> ids = Stream.concat(Stream.of(view.host().id()), view.others().keySet().stream())
                .map(NodeId::value)
                .toList();
        return json(Map.of("hosts", ids));
    }

    /** {@code GET /ui/hosts?verdict}: asks all hosts, and returns the {@link Verdict} of the least healthy group. */
    CompletableFuture<HttpResponse> verdict(HttpRequest request) {
        return VerdictDocument.askAll(List.copyOf(view.others().keySet()), id -> facts(id, request))
                .thenApply(answers -> {
                    List<HostFacts> facts = new ArrayList<>(List.of(operations.facts()));
                    answers.values().stream()
                            .filter(answer -> answer.status() == HttpResponse.OK)
                            .forEach(answer -> facts.add(DeploymentText.facts(answer.body())));
                    Survey survey = Survey.of(facts, Map.of());
                    String subject = survey.silent().isEmpty()
                            ? "the weakest, "
                            : "counting only hosts that answer, the weakest, ";
                    return json(Verdict.weakest(survey.verdicts())
                            .map(weakest ->
                                    VerdictDocument.fields(subject + weakest.getKey() + ",", weakest.getValue()))
                            .orElse(Map.of()));
                });
    }

    private CompletableFuture<HttpResponse> facts(NodeId id, HttpRequest request) {
        return passOn(id, VerdictDocument.get("/groups", "facts=own", request));
    }

    private CompletableFuture<HttpResponse> passOn(NodeId id, HttpRequest request) {
        return others.passOn(id, request)
                .orElseGet(() -> completedFuture(HttpResponse.problem(
                        HttpResponse.NOT_FOUND, "this server does not know the HTTP address of host " + id)));
    }

    /**
     * {@code GET /ui/hosts/ID}: the summary of that host and up to 50 of its groups, those with problems first. With
     * {@code ?facts}, fetches the {@link HostFacts} of that host instead; this works only for other hosts.
     */
    CompletableFuture<HttpResponse> forPage(NodeId id, HttpRequest request) {
        if ("facts".equals(request.rawQuery())) {
            return facts(id, request);
        }
        String find = Input.query(request, "find").text("find");
        if (!id.equals(view.host().id())) {
            return passOn(id, request);
        }
        Census census = view.census();
        List<GroupRow> matches = census.rows.stream()
                .filter(row -> GroupRow.matches(row.name(), find))
                .toList();
        Map<String, @Nullable Object> document = summary(census);
        document.put("at", TimeUnit.NANOSECONDS.toMillis(census.takenAt));
        document.put("applied", census.applied);
        document.put("share", Map.of("groups", census.shareOfGroups, "degraded", census.shareOfDegraded));
        document.put("matches", matches.size());
        document.put("maxRows", ROWS_OF_PAGE);
        document.put("rows", matches.stream().limit(ROWS_OF_PAGE).map(this::row).toList());
        return completedFuture(json(document));
    }

    private static HttpResponse json(Object document) {
        return HttpResponse.json(Json.write(document));
    }
}
