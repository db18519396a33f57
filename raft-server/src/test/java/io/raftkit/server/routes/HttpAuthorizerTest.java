package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.client.access.Role;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAuthorizerTest {
    private static final String ADMIN = "0123456789abcdef-admin";
    private static final String CLIENT = "0123456789abcdef-client";
    private static final HostPort LOOPBACK = Addresses.parse(":8001");
    private static final HostPort EVERYWHERE = Addresses.parse("0.0.0.0:8001");

    @TempDir
    private Path directory;

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "token", ""), content);
    }

    /** The status of the refusal; 0 if the request is allowed. */
    private static int status(HttpAuthorizer tokens, String request, @Nullable String authorization) {
        String[] parts = request.split(" ", 2);
        Optional<HttpResponse> refusal = tokens.refusal(
                new HttpRequest(
                        parts[0],
                        parts[1],
                        null,
                        authorization == null ? Map.of() : Map.of("authorization", authorization),
                        Bytes.EMPTY),
                "here");
        refusal.ifPresent(answer -> assertThat(answer.body().toUtf8()).hasLineCount(1));
        return refusal.map(HttpResponse::status).orElse(0);
    }

    @Test
    void withoutTokensALoopbackServerAllowsAllRequests() throws IOException {
        for (HttpAuthorizer tokens : new HttpAuthorizer[] {Access.open(), Access.read(null, null, LOOPBACK, false)}) {
            assertThat(status(tokens, "GET /kv/a", null)).isZero();
            assertThat(status(tokens, "DELETE /members/1", null)).isZero();
        }
    }

    @Test
    void withoutATokenOnlyALoopbackServerAllowsAdministration() {
        HttpAuthorizer tokens = Access.read(null, null, EVERYWHERE, false);
        assertThat(status(tokens, "PUT /kv/a", null)).isZero();
        assertThat(status(tokens, "GET /members", null)).isZero();
        for (String request : new String[] {
            "DELETE /members/1", "POST /members", "POST /members/3/readmit", "POST /leader", "POST /leader/3"
        }) {
            assertThat(status(tokens, request, null)).as(request).isEqualTo(403);
            assertThat(status(tokens, request, "Bearer " + ADMIN)).as(request).isEqualTo(403);
        }
    }

    @Test
    void administratorsTokenAloneClosesAllButTheEmptyPage() throws IOException {
        for (HostPort http : new HostPort[] {LOOPBACK, EVERYWHERE}) {
            HttpAuthorizer tokens = Access.read(file(ADMIN), null, http, false);
            for (String request : new String[] {"GET /kv/a", "PUT /kv/a", "GET /status", "GET /metrics"}) {
                assertThat(status(tokens, request, null)).as(request).isEqualTo(401);
                assertThat(status(tokens, request, "Bearer " + ADMIN))
                        .as(request)
                        .isZero();
            }
            assertThat(status(tokens, "GET /ui", null)).isZero();
        }
    }

    @Test
    void openHttpDoesNotReplaceTheClientsToken() throws IOException {
        assertThat(status(Access.read(file(ADMIN), file(CLIENT), EVERYWHERE, true), "GET /kv/a", null))
                .isEqualTo(401);
    }

    @Test
    void withOpenHttpOnlyAdministrationNeedsTheAdministratorsToken() throws IOException {
        HttpAuthorizer tokens = Access.read(file(ADMIN + "\n"), null, EVERYWHERE, true);
        assertThat(status(tokens, "PUT /kv/a", null)).isZero();
        assertThat(status(tokens, "POST /leader", null)).isEqualTo(401);
        assertThat(status(tokens, "POST /leader", "Bearer " + ADMIN + "x")).isEqualTo(401);
        assertThat(status(tokens, "POST /leader", "Basic " + ADMIN)).isEqualTo(401);
        assertThat(status(tokens, "POST /leader", ADMIN)).isEqualTo(401);
        assertThat(status(tokens, "POST /leader", "Bearer " + ADMIN)).isZero();
        assertThat(status(tokens, "POST /leader", "bearer  " + ADMIN)).isZero();
    }

    @Test
    void administratorsTokenIsValidForClientRequestsButNotViceVersa() throws IOException {
        HttpAuthorizer tokens = Access.read(file(ADMIN), file(CLIENT), LOOPBACK, false);
        for (String request : new String[] {"GET /", "GET /status", "GET /members", "POST /a=b", "DELETE /kv/a"}) {
            assertThat(status(tokens, request, null)).as(request).isEqualTo(401);
            assertThat(status(tokens, request, "Bearer " + CLIENT)).as(request).isZero();
            assertThat(status(tokens, request, "Bearer " + ADMIN)).as(request).isZero();
        }
        assertThat(status(tokens, "DELETE /members/1", "Bearer " + CLIENT)).isEqualTo(403);
        assertThat(status(tokens, "DELETE /members/1", "Bearer " + ADMIN)).isZero();
    }

    @Test
    void anyTokenClosesAdministrationWithoutItsOwn() throws IOException {
        HttpAuthorizer tokens = Access.read(null, file(CLIENT), LOOPBACK, false);
        for (String request :
                new String[] {"DELETE /members/1", "POST /members", "POST /leader", "POST /snapshot", "POST /backup"}) {
            assertThat(status(tokens, request, null)).as(request).isEqualTo(403);
            assertThat(status(tokens, request, "Bearer " + CLIENT)).as(request).isEqualTo(403);
        }
        assertThat(status(tokens, "GET /members", "Bearer " + CLIENT)).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "false,GET,/metrics,MONITOR",
        "false,GET,/ui/nodes/n1,MONITOR",
        "false,GET,/ui/a=b,READ",
        "false,GET,/groups,READ",
        "false,GET,/status/a,READ",
        "false,POST,/status,WRITE",
        "true,GET,/ui/hosts/n1,MONITOR",
        "true,GET,/ui/nodes,READ",
        "true,GET,/members,READ",
        "true,GET,/groups/a/ui/nodes,MONITOR",
        "true,GET,/groups/a/health/ready,MONITOR",
        "true,GET,/groups/a/kv,READ",
        "true,PUT,/groups/a/kv,WRITE"
    })
    void monitorsReachNoPathOfTheApplication(boolean isHost, String method, String path, Role role) {
        assertThat(RouteRoles.needed(new HttpRequest(method, path, null, Bytes.EMPTY), isHost))
                .contains(role);
    }

    @Test
    void fileWithoutAValidTokenIsRefused() throws IOException {
        for (String content : new String[] {"", "\n", "short", "with spaces in between", "x".repeat(5000)}) {
            Path file = file(content);
            assertThatThrownBy(() -> Access.read(file, null, LOOPBACK, false))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageStartingWith("--admin-token-file " + file);
        }
        assertThatThrownBy(() -> Access.read(null, directory.resolve("none"), LOOPBACK, false))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("--client-token-file");
    }
}
