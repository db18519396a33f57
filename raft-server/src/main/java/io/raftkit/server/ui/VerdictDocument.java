package io.raftkit.server.ui;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link Verdict} as JSON, so that the web pages need no health logic of their own. */
public final class VerdictDocument {
    /** How long to wait for each server's answer. Shorter than the web page's request timeout. */
    private static final int ANSWER_SECONDS = 3;

    private VerdictDocument() {}

    /** The verdict's text, and whether the majority is lost, for the cluster page and the hosts page. */
    public static Map<String, Object> fields(String subject, Verdict verdict) {
        return Map.of("text", subject + " " + verdict.text(), "isBad", verdict.kind() == Verdict.Kind.NO_MAJORITY);
    }

    /** A new {@code GET} request with the {@code Authorization} header of {@code caller}. */
    public static HttpRequest get(String path, @Nullable String query, HttpRequest caller) {
        String token = caller.header("Authorization");
        return new HttpRequest(
                "GET", path, query, token == null ? Map.of() : Map.of("Authorization", token), Bytes.EMPTY);
    }

    /** Asks all servers at once, and records a 503 response for each that has not answered within 3 s. */
    public static <T> CompletableFuture<Map<T, HttpResponse>> askAll(
            List<T> ids, Function<T, CompletableFuture<HttpResponse>> ask) {
        HttpResponse late = HttpResponse.problem(HttpResponse.UNAVAILABLE, "no answer in time");
        CompletableFuture<Map<T, HttpResponse>> all = completedFuture(new LinkedHashMap<>());
        for (T id : ids) {
            all = all.thenCombine(
                    ask.apply(id).completeOnTimeout(late, ANSWER_SECONDS, TimeUnit.SECONDS), (answers, answer) -> {
                        answers.put(id, answer);
                        return answers;
                    });
        }
        return all;
    }

    /**
     * {@code GET /ui/verdict}: the {@link Verdict} on the cluster, and the members that keep the newest application
     * version from becoming active.
     */
    static CompletableFuture<HttpResponse> of(LiveNodes nodes, HttpRequest request) {
        return askAll(nodes.ids(), id -> nodes.view(id, get("/ui/nodes/" + id, null, request)))
                .thenApply(answers -> {
                    NodeViews views = views(answers, nodes);
                    Map<String, String> holds = new TreeMap<>();
                    for (String id : answers.keySet()) {
                        views.hold(id)
                                .ifPresent(hold ->
                                        holds.put(id, "holds back " + views.newestVersion() + ": " + hold.text()));
                    }
                    Map<String, Object> document =
                            new TreeMap<>(fields("the cluster", views.verdict(nodes.configuration())));
                    document.put("holds", holds);
                    return HttpResponse.json(Json.write(document));
                });
    }

    private static NodeViews views(Map<String, HttpResponse> answers, LiveNodes nodes) {
        Map<String, ServerView> views = new TreeMap<>();
        answers.forEach((id, answer) -> {
            if (answer.status() == HttpResponse.OK) {
                parse(answer).ifPresent(view -> views.put(id, view));
            } else {
                nodes.seen(id).ifPresent(view -> views.put(id, view));
            }
        });
        return new NodeViews(views);
    }

    private static Optional<ServerView> parse(HttpResponse answer) {
        try {
            return Json.readObject(answer.body().toByteArray()).map(ServerView::fromJson);
        } catch (IOException e) {
            return Optional.empty(); // not JSON: a different program listens at that address
        }
    }
}
