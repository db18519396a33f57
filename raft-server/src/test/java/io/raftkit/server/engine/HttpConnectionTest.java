package io.raftkit.server.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Access;
import io.raftkit.server.routes.FixedAdministration;
import io.raftkit.server.routes.HttpAuthorizer;
import io.raftkit.server.routes.ServerRoutes;
import io.raftkit.server.routes.Values;
import io.raftkit.server.setup.Addresses;
import io.raftkit.transport.netty.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client sends and receives on one connection, without sockets. */
class HttpConnectionTest {
    private static final int MAX_VALUE_BYTES = 10;
    private static final String TOKEN = "0123456789abcdef";

    private long now;
    private final HttpLimits limits = new HttpLimits(512 << 20, () -> now);
    private final Values store = new Values(MAX_VALUE_BYTES);
    private final FixedAdministration administration = new FixedAdministration();
    private RequestHandler routes = new ServerRoutes(
            Map.of(
                    "/status",
                    () -> HttpResponse.json(Bytes.utf8("{}").toByteArray()),
                    "/metrics",
                    () -> HttpResponse.text("")),
            CompletableFuture::new,
            administration.routes(Duration.ofMinutes(1)),
            store);
    private EmbeddedChannel channel = connect(Access.open());

    @TempDir
    private Path directory;

    private EmbeddedChannel connect(HttpAuthorizer tokens) {
        EmbeddedChannel connected = new EmbeddedChannel();
        connected
                .pipeline()
                .addLast(
                        new HttpServerCodec(),
                        new HttpConnection(connected, routes, tokens, HttpConnectionTest::probe, limits));
        return connected;
    }

    private static CompletableFuture<HttpResponse> probe(String path) {
        return CompletableFuture.completedFuture(HttpResponse.text("probed " + path));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void send(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text.replace("\n", "\r\n"), ISO_8859_1));
    }

    /** Everything that was sent since the last call. */
    private String answers() {
        StringBuilder text = new StringBuilder();
        for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
            text.append(sent.toString(ISO_8859_1));
            sent.release();
        }
        return text.toString();
    }

    @Test
    void probesNeedNoTokenAndDoNotCountAsConcurrentRequests() throws Exception {
        channel = connect(Access.read(
                null, Files.writeString(directory.resolve("t"), TOKEN), new HostPort(Addresses.LOOPBACK, 1), false));
        while (limits.pending.admit(response -> {}).isPresent()
                || limits.pendingOfServer.admit(response -> {}).isPresent()) {
            // as many requests as the server processes at once
        }

        send("GET /health/live HTTP/1.1\n\nGET /status HTTP/1.1\n\n");

        assertThat(answers()).matches("(?s)HTTP/1.1 200 OK.*probed /health/liveHTTP/1.1 401 Unauthorized.*");
    }

    private String ask(String request) {
        send(request);
        return answers();
    }

    @Test
    void headHasTheHeadersOfGetAndNoBody() {
        ask("POST /a=123 HTTP/1.1\n\n");

        assertThat(ask("HEAD /kv/a HTTP/1.1\n\n"))
                .startsWith("HTTP/1.1 200")
                .contains("content-length: 3", "ETag: ")
                .endsWith("\r\n\r\n");
        assertThat(ask("HEAD /kv/b HTTP/1.1\n\n")).startsWith("HTTP/1.1 404").endsWith("\r\n\r\n");
        assertThat(ask("PATCH /kv/a HTTP/1.1\n\n")).contains("Allow: GET, HEAD, PUT, DELETE");
    }

    @Test
    void conditionsOfAGetAreComparedWithTheETag() {
        ask("POST /a=123 HTTP/1.1\n\n");
        String tag = ask("GET /kv/a HTTP/1.1\n\n").replaceAll("(?s).*ETag: (\\S+).*", "$1");
        String get = "GET /kv/a HTTP/1.1\n";

        for (String known : List.of(tag, "W/" + tag, "\"x\", " + tag, "*")) {
            assertThat(ask(get + "If-None-Match: " + known + "\n\n"))
                    .startsWith("HTTP/1.1 304")
                    .contains("ETag: " + tag)
                    .doesNotContain("content-length")
                    .endsWith("\r\n\r\n");
        }
        assertThat(ask(get + "If-None-Match: \"x\"\n\n")).startsWith("HTTP/1.1 200");
        assertThat(ask(get + "If-Match: \"x\", " + tag + "\n\n")).startsWith("HTTP/1.1 200");
        assertThat(ask(get + "If-Match: W/" + tag + "\n\n")).startsWith("HTTP/1.1 412");
        assertThat(ask(get + "If-Match: \"x\"\nIf-None-Match: *\n\n")).startsWith("HTTP/1.1 412");
        assertThat(ask("GET /kv/b HTTP/1.1\nIf-Match: *\n\n")).startsWith("HTTP/1.1 404");
    }

    @Test
    void aPartialPutChangesNothing() {
        assertThat(ask("PUT /kv/a HTTP/1.1\nContent-Range: bytes 8-9/10\nContent-Length: 2\n\nxy"))
                .startsWith("HTTP/1.1 400");
        assertThat(ask("GET /kv/a HTTP/1.1\n\n")).startsWith("HTTP/1.1 404");
    }

    private String put(String coding, byte[] body) {
        send("PUT /kv/a HTTP/1.1\nContent-Encoding: " + coding + "\nContent-Length: " + body.length + "\n\n");
        channel.writeInbound(Unpooled.wrappedBuffer(body));
        return answers();
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream target = new GZIPOutputStream(packed)) {
            Bytes.utf8(text).writeTo(target);
        }
        return packed.toByteArray();
    }

    @Test
    void aCompressedBodyIsDecompressedOrRefused() throws IOException {
        Values larger = new Values(100);
        routes = larger;
        channel = connect(Access.open());
        byte[] longest = gzip("x".repeat(100));

        assertThat(put("gzip", gzip("x".repeat(101)))).startsWith("HTTP/1.1 413");
        assertThat(put("gzip", Arrays.copyOf(longest, longest.length - 1))).startsWith("HTTP/1.1 400");
        assertThat(put("br", longest)).startsWith("HTTP/1.1 415").contains("Accept-Encoding: gzip");
        assertThat(put("gzip, gzip", longest)).startsWith("HTTP/1.1 415");
        assertThat(larger.pairs).isEmpty();

        assertThat(put("identity", longest)).startsWith("HTTP/1.1 204");
        assertThat(larger.last().body()).isEqualTo(Bytes.wrap(longest));
        assertThat(put("GZip", longest)).startsWith("HTTP/1.1 204");
        assertThat(larger.last().body().toUtf8()).isEqualTo("x".repeat(100));
        assertThat(larger.last().headers()).isEqualTo(Map.of("content-length", "100"));
    }

    @Test
    void anUnknownTransferCodingChangesNothingAndEndsTheConnection() {
        assertThat(ask("PUT /kv/a HTTP/1.1\nTransfer-Encoding: gzip, chunked\n\n1\nx\n0\n\n"))
                .startsWith("HTTP/1.1 501");
        assertThat(channel.isOpen()).isFalse();
        assertThat(store.pairs).isEmpty();
    }

    @Test
    void aClientOfHttp10IsToldThatItsConnectionStaysOpen() {
        assertThat(ask("GET /kv/a HTTP/1.0\nConnection: Keep-Alive\n\n")).contains("connection: keep-alive");
        assertThat(ask("GET /kv/a HTTP/1.0\n\n")).contains("connection: close");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void textThatAClientHasNotEncodedReachesTheRoute() {
        String raw = new String(Bytes.utf8("ÜÅà").toByteArray(), ISO_8859_1);

        ask("POST /" + raw + "%7B=1 HTTP/1.1\n\n");
        assertThat(store.last().rawPath()).isEqualTo("/%C3%9C%C3%85%C3%A0%7B=1");
        ask("GET /?prefix=" + raw + "{ HTTP/1.1\n\n");
        assertThat(store.last().rawQuery()).isEqualTo("prefix=%C3%9C%C3%85%C3%A0%7B");
        ask("POST //x/a=1 HTTP/1.1\n\n");
        assertThat(store.last().rawPath()).isEqualTo("//x/a=1");
    }

    @Test
    void readmitWithoutAMemberIsABadRequest() {
        assertThat(ask("POST /members/readmit HTTP/1.1\n\n"))
                .startsWith("HTTP/1.1 400")
                .contains("name the member");
    }

    @Test
    void requestsInOnePacketAreAnsweredInTheirOrder() {
        send("POST /a=1 HTTP/1.1\n\nGET /kv/a HTTP/1.1\n\nGET /nothing HTTP/1.1\n\n");

        assertThat(answers()).matches("(?s)HTTP/1.1 200 OK.*a=\"1\"\nHTTP/1.1 200 OK.*1HTTP/1.1 404 Not Found.*");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void thousandsOfRequestsInOnePacketNeedNoDeepStack() {
        send("GET /status HTTP/1.1\n\n".repeat(20_000));

        assertThat(answers().split("HTTP/1.1 200", -1)).hasSize(20_001);
    }

    @Test
    void nextRequestWaitsUntilThePresentOneIsAnswered() {
        administration.isSlow = true;
        send("DELETE /members/3 HTTP/1.1\n\nPOST /a=1 HTTP/1.1\n\n");

        assertThat(answers()).isEmpty();
        assertThat(store.pairs).isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();
    }

    @Test
    void tokenIsCheckedBeforeTheBodyArrives() throws Exception {
        Path file = Files.writeString(directory.resolve("token"), TOKEN);
        channel = connect(Access.read(file, file, new HostPort(Addresses.LOOPBACK, 8001), false));
        send("PUT /kv/a HTTP/1.1\nContent-Length: 5\n\n");

        assertThat(answers()).startsWith("HTTP/1.1 401 Unauthorized");
        send("12345");
        assertThat(answers()).isEmpty();
        send("PUT /kv/a HTTP/1.1\nAuthorization: Bearer " + TOKEN + "\nContent-Length: 5\n\n12345");
        assertThat(answers()).startsWith("HTTP/1.1 204 No Content");
    }

    @Test
    void announcedBodyOverTheLimitIsRefusedBeforeItArrives() {
        send("PUT /kv/a HTTP/1.1\nContent-Length: 11\n\n");

        assertThat(answers()).startsWith("HTTP/1.1 413").contains("a value is at most 10 bytes");
        send("12345678901");
        send("GET /status HTTP/1.1\n\n");
        assertThat(answers()).startsWith("HTTP/1.1 200");
        assertThat(store.pairs).isEmpty();
    }

    @Test
    void chunkedBodyIsRefusedWhenItExceedsTheLimit() {
        send("PUT /kv/a HTTP/1.1\nTransfer-Encoding: chunked\n\n8\n12345678\n");
        assertThat(answers()).isEmpty();
        send("3\n901\n");
        assertThat(answers()).startsWith("HTTP/1.1 413");
        send("0\n\n");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void tagsMayBeInSeveralLines() {
        send("PUT /kv/a HTTP/1.1\nIf-Match: \"7\"\nIf-Match: \"8\"\nContent-Length: 1\n\n2");

        assertThat(store.last().header("If-Match")).isEqualTo("\"7\", \"8\"");
    }

    @Test
    void malformedHeaderOfARouteIsAnsweredAsAFailure() {
        assertThat(ask("GET /malformed HTTP/1.1\n\n"))
                .startsWith("HTTP/1.1 500")
                .doesNotContain("second line");
        assertThat(ask("GET /status HTTP/1.1\n\n")).startsWith("HTTP/1.1 200");
    }

    @Test
    void bodyIsAskedForOnlyIfTheRequestIsAllowed() {
        send("PUT /kv/a HTTP/1.1\nExpect: 100-continue\nContent-Length: 2\n\n");
        assertThat(answers()).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
        send("12");
        assertThat(answers()).startsWith("HTTP/1.1 204");

        send("PUT /kv/a HTTP/1.1\nExpect: 100-continue\nContent-Length: 200\n\n");
        assertThat(answers()).startsWith("HTTP/1.1 413").containsIgnoringCase("connection: close");
    }

    @Test
    void aLongListIsSentInChunks() {
        String line = storePairs(100);
        send("GET / HTTP/1.1\n\nGET /status HTTP/1.1\n\n");

        String answer = answers();
        assertThat(answer).startsWith("HTTP/1.1 200 OK").containsIgnoringCase("transfer-encoding: chunked");
        assertThat(answer.split("k[0-9]{3}=\"" + line + "\"\n", -1)).hasSize(101);
        assertThat(answer).as("the next answer").contains("\r\n0\r\n\r\nHTTP/1.1 200 OK");
    }

    @Test
    void aClientOfHttp10ReadsALongListToTheEndOfTheConnection() {
        String line = storePairs(100);
        send("GET / HTTP/1.0\nConnection: keep-alive\n\n");

        String answer = answers();
        assertThat(answer).doesNotContainIgnoringCase("transfer-encoding");
        assertThat(answer.substring(answer.indexOf("\r\n\r\n") + 4)).hasSize(100 * (line.length() + 8));
        assertThat(channel.isOpen()).isFalse();
    }

    /** Stores pairs of 2 KiB and returns their value. */
    private String storePairs(int count) {
        String value = "x".repeat(2048);
        for (int i = 0; i < count; i++) {
            store.pairs.put(String.format("k%03d", i), Bytes.utf8(value));
        }
        return value;
    }

    @Test
    void slowUploadIsCutWithAnAnswer() {
        send("PUT /kv/a HTTP/1.1\nContent-Length: 5\n\n12");
        now += HttpLimits.CLIENT_TIMEOUT.toNanos() - 1;
        limits.expire();
        assertThat(answers()).isEmpty();

        now++;
        limits.expire();
        assertThat(answers())
                .startsWith("HTTP/1.1 408 Request Timeout")
                .containsIgnoringCase("connection: close")
                .endsWith("not complete after 30 s\n");
        assertThat(store.pairs).isEmpty();
    }

    @Test
    void silentConnectionIsClosed() {
        send("GET /status HTTP/1.1\n\nGET /sta");
        now += HttpLimits.CLIENT_TIMEOUT.toNanos();
        limits.expire();

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void requestThatTheClusterProcessesIsNotCut() {
        administration.isSlow = true;
        send("DELETE /members/3 HTTP/1.1\n\n");
        now += HttpLimits.CLIENT_TIMEOUT.toNanos();
        limits.expire();

        assertThat(channel.isOpen()).isTrue();
    }

    /** Takes all places with requests that wait for {@code event}, and connects another client. */
    private List<EmbeddedChannel> poll(String requests, CompletableFuture<HttpResponse> event) {
        RequestHandler others = routes;
        routes = request -> request.rawPath().equals("/next") ? event : others.route(request);
        List<EmbeddedChannel> polling = new ArrayList<>();
        for (int i = 0; i < HttpLimits.MAX_CONCURRENT; i++) {
            channel = connect(Access.open());
            assertThat(ask(requests)).isEmpty();
            polling.add(channel);
        }
        channel = connect(Access.open());
        assertThat(ask("GET /kv/a HTTP/1.1\n\n")).startsWith("HTTP/1.1 503");
        return polling;
    }

    @Test
    void theServersOwnRoutesAreAnsweredWhileTheApplicationHasAllPlaces() {
        List<EmbeddedChannel> polling = poll("GET /next HTTP/1.1\n\n", new CompletableFuture<>());

        for (String path : List.of("/status", "/metrics", "/members")) {
            assertThat(ask("GET " + path + " HTTP/1.1\n\n")).as(path).startsWith("HTTP/1.1 200");
        }
        polling.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void clientsThatHangUpReleaseTheirPlacesOnce() {
        CompletableFuture<HttpResponse> event = new CompletableFuture<>();
        poll("GET /next HTTP/1.1\n\n", event).forEach(EmbeddedChannel::finishAndReleaseAll);

        assertThat(ask("POST /a=1 HTTP/1.1\n\n")).startsWith("HTTP/1.1 200");

        BrokenRest rest = new BrokenRest();
        event.complete(HttpResponse.text("late").followedBy(rest));
        assertThat(rest.closes).isEqualTo(HttpLimits.MAX_CONCURRENT);
        poll("GET /next HTTP/1.1\n\n", new CompletableFuture<>()).forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void aRequestThatHasWaitedForLongGivesItsPlaceToANewOne() {
        List<EmbeddedChannel> polling = poll("GET /next HTTP/1.1\n\n".repeat(2), new CompletableFuture<>());
        now += HttpLimits.CLIENT_TIMEOUT.toNanos();

        assertThat(ask("POST /a=1 HTTP/1.1\n\n")).startsWith("HTTP/1.1 200");

        channel = polling.get(0);
        assertThat(answers()).startsWith("HTTP/1.1 503").contains("waited longest");
        assertThat(polling).filteredOn(each -> !each.isOpen()).containsExactly(channel);
        polling.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void anExceptionInTheMiddleOfABodyClosesTheConnection() {
        BrokenRest rest = new BrokenRest();
        routes = request ->
                CompletableFuture.completedFuture(HttpResponse.text("a").followedBy(rest));
        channel = connect(Access.open());

        assertThat(ask("GET / HTTP/1.1\n\n")).doesNotContain("broken");
        assertThat(channel.isOpen()).isFalse();
        assertThat(rest.closes).isOne();
    }

    private static final class BrokenRest implements HttpResponse.Rest {
        private int closes;

        @Override
        public CompletableFuture<Bytes> next() {
            throw new IllegalStateException("broken");
        }

        @Override
        public void close() {
            closes++;
        }
    }

    @Test
    void silentConnectionsLeaveRoomForNewOnes() {
        EmbeddedChannel first = channel;
        for (int i = 0; i < HttpLimits.MAX_SILENT; i++) {
            channel = connect(Access.open());
        }
        assertThat(first.isOpen()).isFalse();
        send("GET /status HTTP/1.1\n\n");
        assertThat(answers()).startsWith("HTTP/1.1 200");
    }

    @Test
    void malformedRequestsAreRefusedWithOneLine() {
        for (String[] each : new String[][] {
            {"nonsense\n\n", "400"},
            {"GET / HTTP/1.1\nno colon\n\n", "400"},
            {"GET /a|b HTTP/1.1\n\n", "400"},
            {"PUT /kv/a HTTP/1.1\nContent-Length: 1\nTransfer-Encoding: chunked\n\n", "400"},
            {"PUT /kv/a HTTP/1.1\nTransfer-Encoding: chunked\n\nx\n", "400"},
            {"POST /a=" + "x".repeat(5000) + " HTTP/1.1\n\n", "414"},
            {"GET / HTTP/1.1\nA: " + "x".repeat(10_000) + "\n\n", "431"},
        }) {
            channel = connect(Access.open());
            send(each[0]);
            String answer = answers();
            assertThat(answer).as(each[0]).startsWith("HTTP/1.1 " + each[1]);
            assertThat(answer.substring(answer.indexOf("\r\n\r\n") + 4)).hasLineCount(1);
        }
    }

    @Test
    void aQueryThatWaitsForAnotherIsNotBegunAfterItsClientHasLeft() {
        try (VirtualCluster cluster = VirtualCluster.of("n1")) {
            List<CompletableFuture<Bytes>> queries = new ArrayList<>();
            routes = request -> {
                CompletableFuture<Bytes> query = cluster.leader().query(Bytes.EMPTY);
                queries.add(query);
                return query.thenApply(answer -> HttpResponse.text("answered"));
            };
            var _ = cluster.leader().query(Bytes.EMPTY).thenRun(() -> cluster.pass(Duration.ofMillis(30)));
            for (int i = 0; i < 2; i++) {
                channel.finishAndReleaseAll();
                channel = connect(Access.open());
                send("GET /report HTTP/1.1\n\n");
            }
            cluster.get(queries.get(1));

            assertThat(queries.get(0)).isCompletedExceptionally();
            assertThat(answers()).contains("answered");
        }
    }
}
