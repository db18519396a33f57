package io.raftkit.server.routes;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Phrase;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.ClusterFile;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.tls.HttpsTrust;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to other servers, at the HTTP addresses in the cluster file or those that they advertise when they
 * connect. A request is forwarded only once: the other server answers or refuses it.
 *
 * <p>A server that serves plain HTTP still uses HTTPS to reach servers that require it. A server with HTTPS never sends
 * a token in the clear.
 */
public final class OtherServers {
    /** How an HTTPS port refuses plain HTTP, without reading the request. */
    public static final String NEEDS_HTTPS = Phrase.NEEDS_HTTPS + "\n";

    private static final String PASSED_ON = "Raftkit-Passed-On";
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(12);

    private final Map<NodeId, HostPort> listed;
    private final Map<NodeId, HostPort> defaults;
    private final Function<NodeId, Optional<String>> advertised;

    private final Clients clients;

    /** Put before the path of each request. */
    private final String prefix;

    /**
     * The servers of a cluster.
     *
     * @param advertised the HTTP address that a server has advertised, if it is connected
     * @param trust empty if this server has no certificates
     */
    public OtherServers(
            ServerPlan plan,
            Function<NodeId, Optional<String>> advertised,
            boolean isHttps,
            Supplier<Optional<HttpsTrust>> trust) {
        this(new HashMap<>(), new HashMap<>(), advertised, new Clients(isHttps, trust), "");
        ClusterFile file = plan.file();
        if (file != null) {
            for (ClusterNode node : file.nodes()) {
                Map<NodeId, HostPort> addresses = file.withoutHttp().contains(node.id()) ? defaults : listed;
                node.httpForOthers().ifPresent(address -> addresses.put(node.id(), address));
            }
        }
    }

    private OtherServers(
            Map<NodeId, HostPort> listed,
            Map<NodeId, HostPort> defaults,
            Function<NodeId, Optional<String>> advertised,
            Clients clients,
            String prefix) {
        this.listed = listed;
        this.defaults = defaults;
        this.advertised = advertised;
        this.clients = clients;
        this.prefix = prefix;
    }

    /** A view of the same servers that prefixes each forwarded path with {@code path}, the path of a group. */
    public OtherServers below(String path) {
        return new OtherServers(listed, defaults, advertised, clients, path);
    }

    /** Two HTTP clients: one for this server's scheme (HTTP or HTTPS), and one for servers that demand HTTPS. */
    private static final class Clients {
        private final LazyClient own;
        private final Supplier<Optional<HttpsTrust>> trust;
        private @Nullable LazyClient secure;

        Clients(boolean isHttps, Supplier<Optional<HttpsTrust>> trust) {
            this.own = new LazyClient(isHttps ? trust.get().orElseThrow() : null);
            this.trust = trust;
        }

        synchronized Optional<LazyClient> secure() {
            if (secure == null) {
                secure = trust.get().map(LazyClient::new).orElse(null);
            }
            return Optional.ofNullable(secure);
        }
    }

    /** Creates its HTTP client only on first use, because the client starts a thread. */
    private static final class LazyClient {
        private final @Nullable HttpsTrust https;
        private @Nullable HttpClient client;

        LazyClient(@Nullable HttpsTrust https) {
            this.https = https;
        }

        /** The base URL of a server. With HTTPS, also requires the server's certificate to contain its node id. */
        String origin(NodeId server, HostPort address) {
            if (https == null) {
                return "http://" + address;
            }
            https.expect(address.host(), address.port(), server);
            return "https://" + address;
        }

        synchronized HttpClient get() {
            if (client == null) {
                HttpClient.Builder builder = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(CONNECT_LIMIT);
                client = (https == null ? builder : builder.sslContext(https.context())).build();
            }
            return client;
        }
    }

    /**
     * The HTTP address of a server, if it is known. If the cluster file gives the server only the default address, the
     * advertised address is preferred, because the server may have been started with another one.
     */
    public Optional<HostPort> address(NodeId server) {
        return Optional.ofNullable(listed.get(server))
                .or(() -> advertised.apply(server).flatMap(OtherServers::parsed))
                .or(() -> Optional.ofNullable(defaults.get(server)));
    }

    private static Optional<HostPort> parsed(String address) {
        try {
            return Optional.of(Addresses.parse(address));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // not an HTTP address: the server that advertised it runs a different application
        }
    }

    /** Forwards a request with its token; empty if the address is unknown, or the request was already forwarded. */
    public Optional<CompletableFuture<HttpResponse>> passOn(NodeId to, HttpRequest request) {
        HostPort address = address(to).orElse(null);
        if (address == null || request.header(PASSED_ON) != null) {
            return Optional.empty();
        }
        return Optional.of(send(clients.own, to, address, request).thenCompose(answer -> {
            boolean needsHttps =
                    answer.status() == HttpResponse.BAD_REQUEST && answer.body().equals(Bytes.utf8(NEEDS_HTTPS));
            LazyClient secure = needsHttps ? clients.secure().orElse(null) : null;
            return secure == null ? CompletableFuture.completedFuture(answer) : send(secure, to, address, request);
        }));
    }

    private CompletableFuture<HttpResponse> send(LazyClient client, NodeId to, HostPort address, HttpRequest request) {
        String origin = client.origin(to, address);
        String query = request.rawQuery() == null ? "" : "?" + request.rawQuery();
        java.net.http.HttpRequest.Builder copy = java.net.http.HttpRequest.newBuilder(
                        URI.create(origin + prefix + request.rawPath() + query))
                .timeout(ANSWER_LIMIT)
                .method(
                        request.method(),
                        BodyPublishers.ofByteArray(request.body().toByteArray()))
                .header(PASSED_ON, "1");
        String token = request.header("Authorization");
        if (token != null) {
            copy.header("Authorization", token);
        }
        return client.get()
                .sendAsync(copy.build(), BodyHandlers.ofByteArray())
                .thenApply(answer ->
                        new HttpResponse(answer.statusCode(), headers(answer.headers()), Bytes.wrap(answer.body())))
                .exceptionally(failure -> HttpResponse.problem(
                        HttpResponse.UNAVAILABLE,
                        "node " + to + " does not answer at " + origin
                                + (request.method().equals("GET") ? "" : "; the request may or may not take effect")
                                + (failure.getCause() instanceof SSLException
                                        ? ": if it lacks --https, ask it directly"
                                        : "")));
    }

    private static Map<String, String> headers(HttpHeaders answer) {
        Map<String, String> kept = new HashMap<>();
        kept.put("Content-Type", answer.firstValue("Content-Type").orElse("text/plain"));
        answer.firstValue(FailureCode.HEADER).ifPresent(code -> kept.put(FailureCode.HEADER, code));
        return kept;
    }
}
