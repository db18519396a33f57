package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Addresses;
import io.raftkit.transport.netty.HostPort;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What browsers send to a server on loopback that asks for no token. */
class WebPagesTest {
    private final HttpAuthorizer tokens = Access.read(null, null, new HostPort(Addresses.LOOPBACK, 8001), false);

    /** The status of the refusal of {@code METHOD /path Header=value ..}; 0 if the request is allowed. */
    private static int status(HttpAuthorizer tokens, String request) {
        String[] parts = request.split(" ", -1);
        Map<String, String> headers = new HashMap<>(Map.of("host", "localhost:8001"));
        for (int i = 2; i < parts.length; i++) {
            String[] header = parts[i].split("=", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1]);
        }
        return tokens.refusal(new HttpRequest(parts[0], parts[1], null, headers, Bytes.EMPTY), "here")
                .map(HttpResponse::status)
                .orElse(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /a=b",
                "GET /kv/a Host=127.0.0.1:8001",
                "GET /kv/a Host=[::1]:8001",
                "GET /kv/a Host=node1.localhost",
                "POST /a=b Sec-Fetch-Site=same-origin Origin=http://localhost:8001",
                "POST /a=b Sec-Fetch-Site=same-site Origin=http://localhost:3000",
                "GET /status Sec-Fetch-Site=none Sec-Fetch-Mode=navigate",
                "GET /status Sec-Fetch-Site=cross-site Sec-Fetch-Mode=navigate",
            })
    void programsOfThisHostAndLinksAreServed(String request) {
        assertThat(status(tokens, request)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /a=b Sec-Fetch-Site=cross-site Sec-Fetch-Mode=no-cors",
                "POST /a=b Sec-Fetch-Site=cross-site Sec-Fetch-Mode=navigate",
                "POST /members Origin=https://some.page.test",
                "POST /a=b Origin=http://192.0.2.1",
                "POST /a=b Origin=null",
                "GET /kv/a Sec-Fetch-Site=cross-site Sec-Fetch-Mode=no-cors",
                "GET / Host=some.page.test:8001",
                "GET / Host=localhost.page.test",
                "DELETE /kv/a Host=some.page.test",
                "GET / Host=a:b:c",
            })
    void pagesOfOtherSitesAreRefused(String request) {
        assertThat(status(tokens, request)).isEqualTo(403);
    }

    @Test
    void refusalNamesTheSettingsThatAllowTheRequest() {
        HttpRequest request = new HttpRequest("POST", "/a=b", null, Map.of("origin", "null"), Bytes.EMPTY);

        assertThat(tokens.refusal(request, "here").orElseThrow().body().toUtf8())
                .contains("--client-token-file", "--open-http")
                .hasLineCount(1);
    }

    @Test
    void openServerServesEveryPageAndName() {
        HttpAuthorizer open = Access.read(null, null, new HostPort(Addresses.LOOPBACK, 8001), true);

        assertThat(status(open, "POST /a=b Sec-Fetch-Site=cross-site")).isZero();
        assertThat(status(open, "GET / Host=some.page.test")).isZero();
    }

    @Test
    void serverForOtherHostsHasNamesThatItDoesNotKnow() {
        HttpAuthorizer remote = Access.read(null, null, new HostPort("0.0.0.0", 8001), false);

        assertThat(status(remote, "GET / Host=node1.test")).isZero();
        assertThat(status(remote, "POST /a=b Host=node1.test Origin=http://node1.test"))
                .isZero();
        assertThat(status(remote, "POST /a=b Host=node1.test Origin=http://some.page.test"))
                .isEqualTo(403);
    }
}
