package io.raftkit.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.server.engine.HttpApi;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Addresses;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of HTTP client asks for everything, over a socket. The numbers are the status codes of the answers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class CallersIT {
    private static final String ADMIN = "an-administrators-token";
    private static final String CLIENT = "the-token-of-a-client";

    private static final List<String> REQUESTS = List.of(
            "GET /",
            "POST /members=1",
            "PUT /kv/a",
            "GET /kv/a",
            "DELETE /kv/a",
            "GET /status",
            "GET /members",
            "POST /snapshot",
            "POST /members {\"id\": 4, \"addr\": \"127.0.0.1:6004\"}",
            "DELETE /members/3",
            "POST /members/2/readmit",
            "POST /members/2/replace {\"id\": 5, \"addr\": \"127.0.0.1:6005\"}",
            "POST /leader");

    private static final Snapshot SNAPSHOT = new Snapshot(
            new SnapshotMetadata(new LogId(1, 9), 1, new Configuration(FixedAdministration.CLUSTER, List.of()), 0),
            1,
            1);

    private static final Map<String, Map<String, String>> CALLERS = Map.of(
            "anonymous", Map.of(),
            "client", Map.of("Authorization", "Bearer " + CLIENT),
            "administrator", Map.of("Authorization", "Bearer " + ADMIN),
            "wrong token", Map.of("Authorization", "Bearer " + ADMIN + "x"),
            "web page", Map.of("Origin", "https://some.page.test", "Sec-Fetch-Site", "cross-site"));

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    private Path file(String token) throws IOException {
        return Files.writeString(directory.resolve(token), token);
    }

    /** The caller, and the status codes of the answers to its requests. */
    private String answers(String caller, @Nullable Path admin, @Nullable Path client) throws Exception {
        HostPort address = new HostPort(Addresses.LOOPBACK, LoopbackPorts.next());
        FixedAdministration administration = new FixedAdministration();
        administration.newIncarnations.put(FixedAdministration.node(2), new Incarnation(new UUID(2, 2)));
        try (HttpApi api = HttpApi.bind(address)) {
            api.serve(
                    new ServerRoutes(
                            Map.of(
                                    "/status",
                                    () -> HttpResponse.json(Bytes.utf8("{}").toByteArray())),
                            () -> CompletableFuture.completedFuture(SNAPSHOT),
                            administration.routes(Duration.ofMinutes(1)),
                            new Values(100)),
                    Access.read(admin, client, address, false),
                    path -> CompletableFuture.completedFuture(HttpResponse.text(path)));
            StringBuilder codes = new StringBuilder();
            for (String request : REQUESTS) {
                codes.append(' ').append(status(address, request, CALLERS.getOrDefault(caller, Map.of())));
            }
            return caller + ":" + codes;
        }
    }

    private int status(HostPort address, String request, Map<String, String> headers) throws Exception {
        String[] parts = request.split(" ", 3);
        java.net.http.HttpRequest.Builder builder = java.net.http.HttpRequest.newBuilder(
                        URI.create("http://" + address + parts[1]))
                .method(parts[0], parts.length == 3 ? BodyPublishers.ofString(parts[2]) : BodyPublishers.noBody());
        headers.forEach(builder::header);
        return http.send(builder.build(), BodyHandlers.discarding()).statusCode();
    }

    private String table(@Nullable Path admin, @Nullable Path client) throws Exception {
        StringBuilder lines = new StringBuilder();
        for (String caller : CALLERS.keySet().stream().sorted().toList()) {
            lines.append(answers(caller, admin, client)).append('\n');
        }
        return lines.toString();
    }

    @Test
    void withBothTokensEachCallerNeedsTheRightOne() throws Exception {
        assertThat(table(file(ADMIN), file(CLIENT))).isEqualTo("""
            administrator: 200 200 204 200 204 200 200 200 200 200 200 200 204
            anonymous: 401 401 401 401 401 401 401 401 401 401 401 401 401
            client: 200 200 204 200 204 200 200 403 403 403 403 403 403
            web page: 401 401 401 401 401 401 401 401 401 401 401 401 401
            wrong token: 401 401 401 401 401 401 401 401 401 401 401 401 401
            """);
    }

    @Test
    void withTheClientsTokenAloneNobodyAdministers() throws Exception {
        assertThat(table(null, file(CLIENT))).isEqualTo("""
            administrator: 401 401 401 401 401 401 401 403 403 403 403 403 403
            anonymous: 401 401 401 401 401 401 401 403 403 403 403 403 403
            client: 200 200 204 200 204 200 200 403 403 403 403 403 403
            web page: 401 401 401 401 401 401 401 403 403 403 403 403 403
            wrong token: 401 401 401 401 401 401 401 403 403 403 403 403 403
            """);
    }

    @Test
    void withTheAdministratorsTokenAloneEveryRequestNeedsIt() throws Exception {
        assertThat(table(file(ADMIN), null)).isEqualTo("""
            administrator: 200 200 204 200 204 200 200 200 200 200 200 200 204
            anonymous: 401 401 401 401 401 401 401 401 401 401 401 401 401
            client: 401 401 401 401 401 401 401 401 401 401 401 401 401
            web page: 401 401 401 401 401 401 401 401 401 401 401 401 401
            wrong token: 401 401 401 401 401 401 401 401 401 401 401 401 401
            """);
    }

    @Test
    void withoutTokensOnlyWebPagesAreRefused() throws Exception {
        assertThat(table(null, null)).isEqualTo("""
            administrator: 200 200 204 200 204 200 200 200 200 200 200 200 204
            anonymous: 200 200 204 200 204 200 200 200 200 200 200 200 204
            client: 200 200 204 200 204 200 200 200 200 200 200 200 204
            web page: 403 403 403 403 403 403 403 403 403 403 403 403 403
            wrong token: 200 200 204 200 204 200 200 200 200 200 200 200 204
            """);
    }
}
