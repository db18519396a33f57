package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.StorageException;
import io.raftkit.error.UndecidedException;
import io.raftkit.examples.kv.Pair;
import io.raftkit.examples.kv.Write;
import io.raftkit.examples.kv.Written;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.ServerRoutes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutesTest {
    private static final int MAX_VALUE_BYTES = 16;

    private final MapKeyValues store = new MapKeyValues();
    private final RequestHandler routes = new ServerRoutes(
            Map.of("/status", () -> HttpResponse.json(Bytes.utf8("{}").toByteArray())),
            this::takeSnapshot,
            ServerRoutes.NONE,
            new Routes(store, MAX_VALUE_BYTES));

    @Test
    void postSetsThePairInItsPath() {
        HttpResponse response = send("POST", "/greeting=hello");

        assertThat(response.status()).isEqualTo(200);
        assertThat(store.pairs).containsExactly(entry("greeting", "hello"));
    }

    @ParameterizedTest
    @CsvSource({
        "/a%20b=c%3Dd, a b, c=d",
        "/a=b=c, a, b=c",
        "/a=, a, ''",
        "/a+b=c+d, a+b, c+d",
        "/a/b=c/d, a/b, c/d",
        "/gr%C3%BC%C3%9Fe=%e2%82%ac, grüße, €",
    })
    void keyAndValueAreSplitAtTheFirstEqualsSignAndThenDecoded(String path, String key, String value) {
        assertThat(send("POST", path).status()).isEqualTo(200);

        assertThat(store.pairs).containsExactly(entry(key, value));
    }

    @Test
    void aPlusSignIsASpaceOnlyInAQuery() {
        send("POST", "/a%20b=1");
        send("POST", "/a+b=2");

        assertThat(listed("prefix=a+b")).isEqualTo("a b=\"1\"\n");
        assertThat(listed("prefix=a%2Bb")).isEqualTo("a+b=\"2\"\n");
    }

    private String listed(String query) {
        return routes.route(new HttpRequest("GET", "/", query, Bytes.EMPTY))
                .join()
                .body()
                .toUtf8();
    }

    @Test
    void writeMayNameSeveralTags() {
        store.pairs.put("a", Bytes.utf8("1"));
        Map<String, String> tags = Map.of("If-Match", "\"7\", " + new Pair("a", Bytes.utf8("1")).tag());

        assertThat(routes.route(new HttpRequest("PUT", "/kv/a", null, tags, Bytes.utf8("2")))
                        .join()
                        .status())
                .isEqualTo(204);
    }

    @Test
    void aLongListIsSentInParts() {
        String value = "x".repeat(2048);
        for (int i = 0; i < 100; i++) {
            store.pairs.put("k" + i, Bytes.utf8(value));
        }

        HttpResponse response = send("GET", "/");

        StringBuilder all = new StringBuilder();
        try (HttpResponse.Rest rest = Objects.requireNonNull(response.rest())) {
            for (Bytes part = response.body();
                    !part.isEmpty();
                    part = rest.next().join()) {
                all.append(part.toUtf8());
            }
        }
        assertThat(all.toString().lines()).hasSize(100).doesNotHaveDuplicates().allMatch(line -> line.contains(value));
    }

    @Test
    void rootListsAllPairsSortedByKey() {
        store.pairs.put("b", Bytes.utf8("two"));
        store.pairs.put("a", Bytes.utf8("say \"hi\"\nand \\ go"));
        store.pairs.put("c", Bytes.wrap(new byte[] {'x', (byte) 0xff, 0}));

        HttpResponse response = send("GET", "/");

        assertThat(response.headers().get("Content-Type")).startsWith("text/plain");
        assertThat(response.body().toUtf8())
                .isEqualTo("a=\"say \\\"hi\\\"\\nand \\\\ go\"\nb=\"two\"\nc=\"x\\xff\\x00\"\n");
    }

    @Test
    void emptyStoreHasAnEmptyList() {
        assertThat(send("GET", "/")).extracting(HttpResponse::status).isEqualTo(200);
        assertThat(send("GET", "/").body()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void valueIsPutReadAndDeletedByItsKey() {
        Bytes raw = Bytes.wrap(new byte[] {0, 1, (byte) 0xff});

        assertThat(send("PUT", "/kv/a%2Fb", raw).status()).isEqualTo(204);
        assertThat(send("GET", "/kv/a%2Fb").body()).isEqualTo(raw);
        assertThat(send("DELETE", "/kv/a%2Fb").status()).isEqualTo(204);
        assertThat(send("GET", "/kv/a%2Fb").status()).isEqualTo(404);
        assertThat(send("DELETE", "/kv/a%2Fb").status()).isEqualTo(404);
    }

    private CompletableFuture<Snapshot> takeSnapshot() {
        SnapshotMetadata metadata =
                new SnapshotMetadata(new LogId(3, 900), 1, new Configuration(ClusterId.NONE, List.of()), 0);
        return CompletableFuture.completedFuture(new Snapshot(metadata, 77, 5));
    }

    @Test
    void snapshotIsTakenOnRequest() {
        assertThat(send("POST", "/snapshot").body().toUtf8()).isEqualTo("up to entry 900@3, 77 bytes\n");
    }

    @Test
    void statusIsJson() {
        assertThat(send("GET", "/status").headers()).containsEntry("Content-Type", "application/json");
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /nothing, 404, there is no /nothing",
        "PUT, /nothing, 404, there is no /nothing",
        "PUT, /, 405, 'GET, POST'",
        "HEAD, /, 405, 'GET, POST'",
        "GET, /a=b, 405, POST",
        "POST, /kv/a, 405, 'GET, PUT, DELETE'",
        "POST, /status, 405, GET",
        "GET, /snapshot, 405, POST",
        "POST, /, 400, expected POST /key=value",
        "POST, /pair, 400, expected POST /key=value",
        "POST, /=value, 400, expected POST /key=value",
        "POST, /a=%, 400, %25",
        "POST, /a=%1, 400, %25",
        "POST, /a=%zz, 400, %25",
        "GET, /kv/%ff, 400, UTF-8",
        "GET, /kv/, 400, 1 to 1024 bytes",
        "POST, /key=12345678901234567, 413, at most 16 bytes",
    })
    void unknownRequestIsRefusedWithOneLineAndChangesNothing(String method, String path, int status, String line) {
        HttpResponse response = send(method, path);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body().toUtf8()).contains(line).endsWith("\n").hasLineCount(1);
        assertThat(store.pairs).isEmpty();
        if (status == 405) {
            assertThat(response.headers()).containsEntry("Allow", line);
        }
    }

    @Test
    void unexpectedQueryParametersOrBodyAreRefused() {
        assertThat(answer(new HttpRequest("POST", "/a=b", "c", Bytes.EMPTY)).status())
                .isEqualTo(400);
        assertThat(send("POST", "/a=b", Bytes.utf8("c")).status()).isEqualTo(400);
        assertThat(store.pairs).isEmpty();
    }

    @Test
    void valueOfTheMaximumSizeIsAcceptedAndALargerOneRefused() {
        assertThat(send("PUT", "/kv/a", Bytes.wrap(new byte[MAX_VALUE_BYTES])).status())
                .isEqualTo(204);
        assertThat(send("PUT", "/kv/b", Bytes.wrap(new byte[MAX_VALUE_BYTES + 1]))
                        .status())
                .isEqualTo(413);
        assertThat(store.pairs).containsOnlyKeys("a");
    }

    @ParameterizedTest
    @MethodSource
    void retryAfterIsSentOnlyForFailuresWithoutEffect(RaftException failure, int status, String line, boolean retry) {
        store.failure = failure;

        HttpResponse response = send("PUT", "/kv/a", Bytes.utf8("1"));

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body().toUtf8())
                .contains(line)
                .contains(failure.getMessage())
                .contains(retry ? "nothing was changed" : "may or may not take effect")
                .hasLineCount(1);
        assertThat(response.headers().containsKey("Retry-After")).isEqualTo(retry);
    }

    static Stream<Arguments> retryAfterIsSentOnlyForFailuresWithoutEffect() {
        NodeId self = NodeId.of("1");
        return Stream.of(
                Arguments.of(new NotLeaderException(self, null), 503, "no leader: ", true),
                Arguments.of(new NotLeaderException(self, NodeId.of("2")), 503, "not accepted: ", true),
                Arguments.of(new ReadTimeoutException("late"), 503, "no answer in time: ", true),
                Arguments.of(new OverloadedException("full"), 503, "overloaded: ", true),
                Arguments.of(new NodeStoppedException("closed"), 503, "ask another node", true),
                Arguments.of(new OutcomeUnknownException("late"), 503, "may or may not take effect", false),
                Arguments.of(new UndecidedException("late", Bytes.EMPTY), 503, "may or may not take effect", false),
                Arguments.of(new StorageException("no snapshot", new IOException("no space")), 500, "no space", false),
                Arguments.of(new StorageException("disk on fire"), 500, "disk on fire", false));
    }

    @Test
    void pagesFollowTheirLinksToTheEnd() {
        for (String key : List.of("a", "b/1", "b/2 ä", "b/3", "c")) {
            store.pairs.put(key, Bytes.utf8("v"));
        }

        HttpResponse first = answer(new HttpRequest("GET", "/", "prefix=b/&limit=2", Bytes.EMPTY));
        assertThat(first.body().toUtf8()).isEqualTo("b/1=\"v\"\nb/2 ä=\"v\"\n");
        assertThat(first.headers().get("Link")).isEqualTo("</?prefix=b%2F&after=b%2F2%20%C3%A4&limit=2>; rel=\"next\"");

        HttpResponse second =
                answer(new HttpRequest("GET", "/", "prefix=b%2F&after=b%2F2%20%C3%A4&limit=2", Bytes.EMPTY));
        assertThat(second.body().toUtf8()).isEqualTo("b/3=\"v\"\n");

        HttpResponse last = answer(new HttpRequest("GET", "/", "prefix=b%2F&after=b%2F3&limit=2", Bytes.EMPTY));
        assertThat(last.body().isEmpty()).isTrue();
        assertThat(last.headers()).doesNotContainKey("Link");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=0", "limit=10001", "limit=x", "etags=1", "first=a", ""})
    void unknownQueriesOfAPageAreRefused(String query) {
        assertThat(answer(new HttpRequest("GET", "/", query, Bytes.EMPTY)).status())
                .isEqualTo(400);
    }

    @Test
    void aValueIsReplacedOnlyIfItIsStillTheOneThatWasRead() {
        send("PUT", "/kv/a", Bytes.utf8("1"));
        String tag = String.valueOf(send("GET", "/kv/a").headers().get("ETag"));

        assertThat(put("If-Match", tag, "2").status()).isEqualTo(204);
        assertThat(put("If-Match", tag, "3").status()).isEqualTo(412);
        assertThat(put("If-None-Match", "*", "3").status()).isEqualTo(412);
        assertThat(store.pairs).containsExactly(entry("a", "2"));

        store.pairs.clear();
        assertThat(put("If-Match", tag, "3").status()).isEqualTo(412);
        assertThat(put("If-None-Match", "*", "3").status()).isEqualTo(204);
        assertThat(put("If-None-Match", tag, "4").status()).isEqualTo(400);
        assertThat(store.pairs).containsExactly(entry("a", "3"));
    }

    @Test
    void aWriteHasWhatItsHeadersSay() {
        Map<String, String> headers = Map.of("if-match", "\"7\"", "ttl", "60", "idempotency-key", "x1");
        for (String method : List.of("PUT", "POST", "DELETE")) {
            answer(new HttpRequest(method, method.equals("POST") ? "/a=" : "/kv/a", null, headers, Bytes.EMPTY));

            Bytes value = method.equals("DELETE") ? null : Bytes.EMPTY;
            assertThat(store.received).isEqualTo(new Write("a", value, "\"7\"", 60, "x1"));
        }
    }

    @Test
    void versionOfAPairIsItsEtagInEveryAnswer() {
        store.version = 7;

        assertThat(send("PUT", "/kv/a", Bytes.utf8("1")).headers()).containsEntry("ETag", "\"7\"");
        assertThat(send("GET", "/kv/a").headers()).containsEntry("ETag", "\"7\"");
        HttpResponse page = answer(new HttpRequest("GET", "/", "etags=true", Bytes.EMPTY));
        assertThat(page.body().toUtf8()).isEqualTo("a=\"1\" etag=\"7\"\n");
        assertThat(page.headers().get("Link")).contains("&etags=true>");
    }

    @ParameterizedTest
    @CsvSource({
        "OTHER_VALUE, 412, another value",
        "OTHER_WRITE, 422, use a new one",
        "TOO_MANY_IDS, 503, or without one",
        "NOT_YET_POSSIBLE, 501, upgrade all servers first",
    })
    void refusedWriteSaysWhyAndThatNothingWasChanged(Written.Outcome outcome, int status, String line) {
        store.outcome = outcome;

        HttpResponse response = send("PUT", "/kv/a", Bytes.utf8("1"));

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body().toUtf8())
                .contains(line)
                .contains("nothing was changed")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"TTL, 0", "TTL, -1", "TTL, 1h", "TTL, 1000000000", "Idempotency-Key, ''", "If-Match, 7", "If-Match, -"})
    void invalidHeaderIsRefused(String header, String value) {
        assertThat(put(header, value, "1").status()).isEqualTo(400);
        assertThat(store.pairs).isEmpty();
    }

    private HttpResponse put(String header, String value, String body) {
        return answer(new HttpRequest(
                "PUT", "/kv/a", null, Map.of(header.toLowerCase(Locale.ROOT), value), Bytes.utf8(body)));
    }

    private HttpResponse send(String method, String path) {
        return send(method, path, Bytes.EMPTY);
    }

    private HttpResponse send(String method, String path, Bytes body) {
        return answer(new HttpRequest(method, path, null, body));
    }

    private HttpResponse answer(HttpRequest request) {
        return routes.route(request).join();
    }

    private static Map.Entry<String, Bytes> entry(String key, String value) {
        return Map.entry(key, Bytes.utf8(value));
    }
}
