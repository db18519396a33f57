package io.raftkit.server.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpRulesTest {
    private final RequestHandler mounted = HttpRules.around(
            request -> completedFuture(HttpResponse.text(request.method()).with("etag", "W/\"1\"")));

    private HttpResponse send(String method, Map<String, String> headers) {
        return mounted.route(new HttpRequest(method, "/", null, headers, Bytes.EMPTY))
                .join();
    }

    @Test
    void routesInAnotherWebServerFollowTheSameRules() {
        assertThat(send("HEAD", Map.of()).body().toUtf8()).isEqualTo("GET");
        assertThat(send("HEAD", Map.of("if-none-match", "\"1\"")).status()).isEqualTo(304);
        assertThat(send("GET", Map.of("if-match", "W/\"1\"")).status()).isEqualTo(412);
        assertThat(send("PUT", Map.of("content-range", "bytes 0-1/9")).status()).isEqualTo(400);
        assertThat(send("PUT", Map.of("transfer-encoding", "gzip, chunked")).status())
                .isEqualTo(501);
        HttpRequest compressed = new HttpRequest("PUT", "/", null, Map.of("content-encoding", "br"), Bytes.utf8("x"));
        assertThat(mounted.route(compressed).join().status()).isEqualTo(415);
    }

    @Test
    void headersOfAnAnswerFollowTheGrammarOfFields() {
        for (char c = 0; c < 0x200; c++) {
            for (String text : List.of("", c + "a", "a" + c)) {
                assertThat(isSent(text, "value"))
                        .as("name '%s'", text)
                        .isEqualTo(text.matches("[-!#$%&'*+.^_`|~0-9A-Za-z]+"));
                assertThat(isSent("name", text))
                        .as("value '%s'", text)
                        .isEqualTo(text.matches("(?![ \\t])[^\\x00-\\x08\\x0A-\\x1F\\x7F]*"));
            }
        }
    }

    private static boolean isSent(String name, String value) {
        HttpResponse answer = HttpResponse.text("").with(name, value);
        return answer.equals(HttpRules.applied(new HttpRequest("GET", "/", null, Bytes.EMPTY), answer));
    }
}
