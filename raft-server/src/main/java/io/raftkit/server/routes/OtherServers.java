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
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to other servers, at the HTTP addresses in the cluster file or those that they advertise when they
 * connect. A request is forwarded only once: the other server answers or refuses it.
 *
 * <p>A server that serves plain HTTP still uses HTTPS to reach servers that require it. A token goes to another
 * machine in the clear only if the network is trusted. Like all connections between members, these are
 * direct: the JVM's web proxy must not get tokens.
 */
public final class OtherServers implements AutoCloseable {
    /** How an HTTPS port refuses plain HTTP, without reading the request. */
    public static final String NEEDS_HTTPS = Phrase.NEEDS_HTTPS + "\n";

    /** Which requests use HTTPS. */
    public enum Https {
        ALWAYS,
        /** Those that carry a token to another machine, and those of {@link #ON_DEMAND}. */
        FOR_TOKENS,
        /** Those that the other server has refused in plain HTTP. */
        ON_DEMAND
    }

    private static final String PASSED_ON = "Raftkit-Passed-On";
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(12);
    private static final Executor OWN_THREAD =
            task -> Thread.ofPlatform().name("raftkit-http-forward").daemon().start(task);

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
            Https https,
            Supplier<Optional<HttpsTrust>> trust) {
        this(new HashMap<>(), new HashMap<>(), advertised, new Clients(https, trust), "");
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

    /**
     * A server to which a request is sent.
     *
     * @param address its address as configured or advertised
     * @param dialled the same address, or its IP address if the name does not {@linkplain #fitsInUri fit in a URI},
     *     or if the scheme depends on it
     */
    private record Target(NodeId id, HostPort address, HostPort dialled) {}

    /** The HTTP clients: one for plain HTTP, and those for HTTPS. */
    private static final class Clients {
        private static final String SHARED = "";

        private final LazyClient plain = new LazyClient(null);
        private final Map<String, LazyClient> secure = new HashMap<>();
        private final Https https;
        private final Supplier<Optional<HttpsTrust>> trust;

        Clients(Https https, Supplier<Optional<HttpsTrust>> trust) {
            this.https = https;
            this.trust = trust;
        }

        /** Whether the request may use plain HTTP only on loopback. */
        boolean guards(HttpRequest request) {
            return https == Https.FOR_TOKENS && request.header("Authorization") != null;
        }

        /** The client for the first attempt; empty if that needs HTTPS, and this server has no certificates. */
        Optional<LazyClient> first(Target target, HttpRequest request) {
            boolean isSecure = https == Https.ALWAYS || (guards(request) && !Addresses.isLoopback(target.dialled));
            return isSecure ? secure(target) : Optional.of(plain);
        }

        /**
         * A server whose name was replaced by an IP address gets a client of its own. A client reuses connections and
         * TLS sessions by address, without a new check of the certificate, and two names may lead to one IP address.
         */
        synchronized Optional<LazyClient> secure(Target target) {
            String key = target.dialled.equals(target.address) ? SHARED : target.id.value();
            return Optional.ofNullable(secure.computeIfAbsent(
                    key, absent -> trust.get().map(LazyClient::new).orElse(null)));
        }

        synchronized void close() {
            plain.close();
            secure.values().forEach(LazyClient::close);
        }
    }

    /** Creates its HTTP client only on first use, because the client starts a thread. */
    private static final class LazyClient {
        private final @Nullable HttpsTrust https;
        private @Nullable HttpClient client;
        private boolean isClosed;

        LazyClient(@Nullable HttpsTrust https) {
            this.https = https;
        }

        /** The start of a server's URL. With HTTPS, also requires the server's certificate to contain its node id. */
        String scheme(Target target) {
            if (https == null) {
                return "http://";
            }
            https.expect(target.dialled.host(), target.dialled.port(), target.id);
            return "https://";
        }

        /** Blocks until the answer has arrived. */
        HttpResponse exchange(java.net.http.HttpRequest request) {
            try {
                var answer = get().send(request, BodyHandlers.ofByteArray());
                return new HttpResponse(answer.statusCode(), headers(answer.headers()), Bytes.wrap(answer.body()));
            } catch (IOException | InterruptedException e) {
                throw new CompletionException(e);
            }
        }

        synchronized void close() {
            isClosed = true;
            if (client != null) {
                client.shutdownNow();
            }
        }

        private synchronized HttpClient get() throws IOException {
            if (isClosed) {
                throw new IOException("the server is closed");
            }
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
        boolean needsIp = !fitsInUri(address)
                || (clients.guards(request) && !address.host().equals(Addresses.LOOPBACK));
        return Optional.of(needsIp ? sendByIp(to, address, request) : send(new Target(to, address, address), request));
    }

    /**
     * Whether the JDK's client accepts the host. It refuses some names that Docker assigns: {@code app_kv} for its
     * underscore, and {@code kv.1.0task} because the last label begins with a digit.
     */
    private static boolean fitsInUri(HostPort address) {
        try {
            return new URI("http://" + address).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Looks the name up on a thread of its own, because a silent name server must not block the event loop. */
    private CompletableFuture<HttpResponse> sendByIp(NodeId to, HostPort address, HttpRequest request) {
        return CompletableFuture.supplyAsync(() -> Addresses.resolve(address), OWN_THREAD)
                .completeOnTimeout(address.toSocketAddress(), ANSWER_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(found -> {
                    if (found.isUnresolved()) {
                        return CompletableFuture.completedFuture(HttpResponse.problem(
                                HttpResponse.UNAVAILABLE,
                                "the host name " + address.host() + " of node " + to + " does not resolve"));
                    }
                    HostPort dialled = new HostPort(found.getAddress().getHostAddress(), address.port());
                    return send(new Target(to, address, dialled), request);
                });
    }

    private CompletableFuture<HttpResponse> send(Target to, HttpRequest request) {
        LazyClient first = clients.first(to, request).orElse(null);
        if (first == null) {
            return CompletableFuture.completedFuture(HttpResponse.problem(
                    HttpResponse.UNAVAILABLE,
                    "this server sends no token to node " + to.id + " at " + to.address + " in plain text: ask that"
                            + " node directly, or start this server with certificates or --plain-text"));
        }
        return send(first, to, request).thenCompose(answer -> {
            boolean needsHttps =
                    answer.status() == HttpResponse.BAD_REQUEST && answer.body().equals(Bytes.utf8(NEEDS_HTTPS));
            LazyClient secure = needsHttps ? clients.secure(to).orElse(null) : null;
            return secure == null ? CompletableFuture.completedFuture(answer) : send(secure, to, request);
        });
    }

    private CompletableFuture<HttpResponse> send(LazyClient client, Target to, HttpRequest request) {
        String scheme = client.scheme(to);
        String query = request.rawQuery() == null ? "" : "?" + request.rawQuery();
        java.net.http.HttpRequest.Builder copy = java.net.http.HttpRequest.newBuilder(
                        URI.create(scheme + to.dialled + prefix + request.rawPath() + query))
                .timeout(ANSWER_LIMIT)
                .method(
                        request.method(),
                        BodyPublishers.ofByteArray(request.body().toByteArray()))
                .header(PASSED_ON, "1");
        String token = request.header("Authorization");
        if (token != null) {
            copy.header("Authorization", token);
        }
        // Not by sendAsync, whose futures complete only in the common pool, which the application may occupy.
        return CompletableFuture.supplyAsync(() -> client.exchange(copy.build()), OWN_THREAD)
                .exceptionally(failure -> HttpResponse.problem(
                        HttpResponse.UNAVAILABLE,
                        "node " + to.id + " does not answer at " + scheme + to.address
                                + (request.method().equals("GET") ? "" : "; the request may or may not take effect")
                                + tlsProblem(failure)));
    }

    /** Ends the connections and the pending requests, also those of the views from {@link #below}. */
    @Override
    public void close() {
        clients.close();
    }

    /** Explains a failure of TLS; empty for other failures. */
    private static String tlsProblem(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof CertificateException) {
                return ": its certificate is refused: " + each.getMessage();
            }
        }
        return failure.getCause() instanceof SSLException ? ": if it lacks --https, ask it directly" : "";
    }

    private static Map<String, String> headers(HttpHeaders answer) {
        Map<String, String> kept = new HashMap<>();
        kept.put("Content-Type", answer.firstValue("Content-Type").orElse("text/plain"));
        answer.firstValue(FailureCode.HEADER).ifPresent(code -> kept.put(FailureCode.HEADER, code));
        return kept;
    }
}
