package io.raftkit.examples.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.examples.kv.KeyValues;
import io.raftkit.examples.kv.Pair;
import io.raftkit.examples.kv.PairList;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP routes of the key-value store.
 *
 * <ul>
 *   <li>{@code GET /} lists every pair, or a page of them ({@link PageQuery}); {@code POST /key=value} sets one;
 *   <li>{@code GET|PUT|DELETE /kv/{key}} reads, sets or deletes one value.
 * </ul>
 */
final class Routes implements RequestHandler {
    private static final String ONE_PAIR = "/kv/";
    private static final String PATHS = "there are GET /, POST /key=value, GET|PUT|DELETE /kv/{key}, GET /status, GET"
            + " /metrics, POST /snapshot, GET|POST /members, DELETE /members/{id}, POST /members/{id}/readmit and POST"
            + " /leader";

    private final KeyValues store;
    private final int maxValueBytes;

    /** Routes to {@code store}, for values of up to {@code maxValueBytes}. */
    Routes(KeyValues store, int maxValueBytes) {
        this.store = store;
        this.maxValueBytes = maxValueBytes;
    }

    @Override
    public int maxValueBytes() {
        return maxValueBytes;
    }

    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        String path = request.rawPath();
        if (request.rawQuery() != null && path.equals("/") && request.method().equals("GET")) {
            return page(PageQuery.parse(request.rawQuery()));
        }
        if (request.rawQuery() != null) {
            return problem(
                    HttpResponse.BAD_REQUEST,
                    "only GET / has query parameters: write a question mark in a key or value as %3F");
        }
        if (path.startsWith(ONE_PAIR)) {
            return onePair(request, PercentCoding.decodeText(path.substring(ONE_PAIR.length())));
        }
        return switch (request.method()) {
            case "POST" -> setFromPath(request);
            case "GET" -> path.equals("/") ? list() : unknown(request);
            default ->
                path.equals("/")
                        ? completedFuture(HttpResponse.methodNotAllowed(request, "GET, POST"))
                        : unknown(request);
        };
    }

    private static CompletableFuture<HttpResponse> unknown(HttpRequest request) {
        if (request.rawPath().indexOf('=') > 0) {
            return completedFuture(HttpResponse.methodNotAllowed(request, "POST"));
        }
        return problem(HttpResponse.NOT_FOUND, "there is no " + request.rawPath() + ": " + PATHS);
    }

    private CompletableFuture<HttpResponse> list() {
        PairList all = store.list();
        return all.next().thenApply(pairs -> {
            HttpResponse first = HttpResponse.text(Listing.of(pairs));
            return all.isComplete() ? first : first.followedBy(new ListedRest(all));
        });
    }

    private record ListedRest(PairList pairs) implements HttpResponse.Rest {
        @Override
        public CompletableFuture<Bytes> next() {
            return pairs.isComplete()
                    ? completedFuture(Bytes.EMPTY)
                    : pairs.next().thenApply(part -> Bytes.utf8(Listing.of(part)));
        }

        @Override
        public void close() {
            pairs.close();
        }
    }

    private CompletableFuture<HttpResponse> page(PageQuery query) {
        return store.page(query.prefix(), query.after(), query.limit()).thenApply(pairs -> {
            HttpResponse page = HttpResponse.text(query.etags() ? Listing.withTags(pairs) : Listing.of(pairs));
            return pairs.isEmpty()
                    ? page
                    : page.with("Link", query.linkAfter(pairs.getLast().key()));
        });
    }

    private CompletableFuture<HttpResponse> setFromPath(HttpRequest request) {
        String pair = request.rawPath().substring(1);
        int separator = pair.indexOf('=');
        if (separator < 1) {
            return problem(HttpResponse.BAD_REQUEST, "expected POST /key=value, not POST " + request.rawPath());
        }
        if (!request.body().isEmpty()) {
            return problem(
                    HttpResponse.BAD_REQUEST,
                    "POST /key=value takes its value from the path: send a body with PUT /kv/{key}");
        }
        String key = PercentCoding.decodeText(pair.substring(0, separator));
        Bytes value = PercentCoding.decode(pair.substring(separator + 1));
        return write(request, key, value, HttpResponse.text(Listing.line(new Pair(key, value))));
    }

    private CompletableFuture<HttpResponse> onePair(HttpRequest request, String key) {
        return switch (request.method()) {
            case "GET" ->
                store.pair(key).thenApply(pair -> pair.map(Routes::value).orElseGet(Routes::missing));
            case "PUT" -> write(request, key, request.body(), HttpResponse.noContent());
            case "DELETE" -> write(request, key, null, HttpResponse.noContent());
            default -> completedFuture(HttpResponse.methodNotAllowed(request, "GET, PUT, DELETE"));
        };
    }

    private CompletableFuture<HttpResponse> write(
            HttpRequest request, String key, @Nullable Bytes value, HttpResponse done) {
        if (value != null && value.length() > maxValueBytes) {
            return completedFuture(tooLarge());
        }
        return store.write(WriteHeaders.read(request, key, value))
                .thenApply(written -> WriteHeaders.response(written, done));
    }

    private static HttpResponse value(Pair pair) {
        return new HttpResponse(
                HttpResponse.OK, Map.of("Content-Type", "application/octet-stream", "ETag", pair.tag()), pair.value());
    }

    /** The answer to a request for a key without a value. */
    static HttpResponse missing() {
        return HttpResponse.problem(HttpResponse.NOT_FOUND, "there is no such key");
    }

    private static CompletableFuture<HttpResponse> problem(int status, String line) {
        return completedFuture(HttpResponse.problem(status, line));
    }
}
