package io.raftkit.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.ClientPort;
import io.raftkit.error.TransportException;
import io.raftkit.model.NodeId;
import io.raftkit.server.engine.HttpApi;
import io.raftkit.server.engine.HttpRules;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Health;
import io.raftkit.server.routes.HttpAuthorizer;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.server.routes.ServerRoutes;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import io.raftkit.transport.netty.tls.HttpsTrust;
import io.raftkit.transport.netty.tls.TlsSecurity;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a server offers to clients and operators: the client port, HTTP and metrics. */
final class Ports implements AutoCloseable {
    /** Stands for the unknown address of the application's own web server, which may be reachable from anywhere. */
    private static final HostPort ANYWHERE = new HostPort("0.0.0.0", 0);

    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);
    private static final String MOUNTED = "the application's web server";
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private final ServerSpec spec;
    private final ServerPlan plan;
    private final Security security;
    private final Served served;

    // Guarded by this object.
    private @Nullable ClientPort clients;
    private @Nullable HttpApi http;
    private @Nullable TlsSecurity https;
    private @Nullable OtherServers others;
    private @Nullable ServerMetrics metrics;
    private @Nullable HostPort clientAddress;
    private @Nullable HostPort httpAddress;
    private boolean isMounted;
    private boolean isOpen;

    /**
     * The HTTP routes; null while the server is not running, or has neither an HTTP port nor a {@link #mounted}
     * handler.
     */
    private volatile @Nullable RequestHandler routes;

    Ports(ServerSpec spec, Security security, Served served) {
        this.spec = spec;
        this.plan = spec.plan();
        this.security = security;
        this.served = served;
    }

    /** The addresses at which the server listens, by their cluster file field or setting. */
    private static Map<String, HostPort> wanted(ServerSpec spec) {
        ClusterNode self = spec.plan().self();
        HostPort listen = spec.network().listen();
        Map<String, HostPort> wanted = new LinkedHashMap<>();
        if (spec.network().tcp() != null) {
            wanted.put(listen == null ? "addr" : "listen", listen == null ? self.address() : listen);
        }
        Optional.ofNullable(self.http()).ifPresent(address -> wanted.put("http", address));
        Optional.ofNullable(self.clients()).ifPresent(address -> wanted.put("clients", address));
        return wanted;
    }

    /** Fails if one of the server's own names is unknown. Other checks would take it for a remote address. */
    static void requireKnownNames(ServerSpec spec) {
        wanted(spec).forEach((field, address) -> {
            if (Addresses.resolve(address).isUnresolved()) {
                throw cannotListen(spec, field, address, new UnknownHostException(address.host()));
            }
        });
    }

    /** Fails early if a port is in use. The ports themselves are opened only after the data has been opened. */
    static void requireFree(ServerSpec spec) {
        wanted(spec).forEach((field, address) -> {
            try {
                tryOut(address);
            } catch (IOException e) {
                throw cannotListen(spec, field, address, e);
            }
        });
    }

    private static void tryOut(HostPort address) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(Addresses.resolve(address));
        }
    }

    private static TransportException cannotListen(ServerSpec spec, String field, HostPort address, IOException cause) {
        boolean isKnown = !Addresses.resolve(address).isUnresolved();
        String reason =
                isKnown ? String.valueOf(cause.getMessage()) : "the host name " + address.host() + " does not resolve";
        String remedy = isKnown ? remedy(address) : "add the name to DNS or the hosts file";
        return new TransportException(
                spec.plan().cannotListen(field, address, reason, remedy).in(spec.spelling()), cause);
    }

    /** Tries another port of the address, because only a translated message tells why a bind has failed. */
    private static String remedy(HostPort address) {
        try {
            tryOut(new HostPort(address.host(), 0));
        } catch (IOException e) {
            return "check that " + address.host() + " is an address of this machine";
        }
        return address.port() < FIRST_UNPRIVILEGED_PORT
                ? "check that this user may open the port, stop the process that uses it"
                : "stop the process that uses the port";
    }

    /** Opens the ports of a node or host that has started. */
    synchronized void open() {
        HostPort forClients = plan.self().clients();
        HostPort forHttp = plan.self().http();
        TlsOptions tls = spec.security().peers().tls();
        if (tls != null && spec.security().has(Settings.HTTPS)) {
            https = (TlsSecurity) tls.secure(spec.id(), HANDSHAKE_LIMIT);
        }
        isOpen = true;
        if (spec.application().metrics() != null) {
            measure();
        }
        if (isMounted) {
            assembleRoutes();
        }
        if (forClients != null) {
            clients = served.openClients(forClients.toString(), security.clientOptions());
            clientAddress = new HostPort(forClients.host(), clients.port());
        }
        if (forHttp != null) {
            RequestHandler handler = assembleRoutes();
            try {
                http = HttpApi.bind(forHttp, https);
            } catch (IOException e) {
                throw cannotListen(spec, "http", forHttp, e);
            }
            httpAddress = new HostPort(forHttp.host(), http.port());
            http.serve(handler, security.accessAt(forHttp), served::probe);
        }
    }

    private synchronized ServerMetrics measure() {
        if (metrics == null) {
            metrics = served.measure(spec.application().metrics());
        }
        return metrics;
    }

    private synchronized RequestHandler assembleRoutes() {
        RequestHandler present = routes;
        if (present != null) {
            return present;
        }
        others = new OtherServers(plan, this::advertisedBy, security.forwarding(), this::httpsTrust);
        present = served.routes(measure(), others);
        routes = present;
        return present;
    }

    /** The trust settings for HTTPS requests to other servers. Created on demand if this server serves plain HTTP. */
    private synchronized Optional<HttpsTrust> httpsTrust() {
        TlsOptions tls = spec.security().peers().tls();
        if (https == null && tls != null && isOpen) {
            https = (TlsSecurity) tls.secure(spec.id(), HANDSHAKE_LIMIT);
        }
        return Optional.ofNullable(https).map(TlsSecurity::httpsTrust);
    }

    /** The HTTP address that another server has advertised, if it is connected. */
    private Optional<String> advertisedBy(NodeId server) {
        return served.transport() instanceof NettyTransport netty ? netty.clientAddress(server) : Optional.empty();
    }

    /** The handler for the application's own web server: all routes, with the same checks as in {@link HttpApi}. */
    synchronized RequestHandler mounted() {
        isMounted = true;
        if (isOpen) {
            assembleRoutes();
        }
        HttpAuthorizer authorizer = security.accessAt(ANYWHERE);
        return HttpRules.around(new RequestHandler() {
            @Override
            public CompletableFuture<HttpResponse> route(HttpRequest request) {
                RequestHandler running = routes;
                if (running == null) {
                    return completedFuture(HttpResponse.problem(
                            HttpResponse.UNAVAILABLE, "the server is not running: nothing was changed"));
                }
                if (request.rawPath().startsWith(Health.PATHS)) {
                    return served.probe(request.rawPath());
                }
                return authorizer
                        .refusal(request, MOUNTED)
                        .or(() -> request.body().length() > running.maxValueBytes()
                                ? Optional.of(running.tooLarge())
                                : Optional.empty())
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> authorizer.route(running, request, MOUNTED));
            }

            @Override
            public int maxValueBytes() {
                RequestHandler running = routes;
                return (running == null ? ServerRoutes.NONE : running).maxValueBytes();
            }
        });
    }

    synchronized Optional<HostPort> clientAddress() {
        return Optional.ofNullable(clientAddress);
    }

    synchronized Optional<HostPort> httpAddress() {
        return Optional.ofNullable(httpAddress);
    }

    synchronized boolean isListening() {
        return clients != null || http != null;
    }

    /** Stops accepting clients. The future completes when all pending requests are answered. */
    synchronized CompletableFuture<Void> drain() {
        isOpen = false;
        routes = null;
        return CompletableFuture.allOf(
                clients == null ? completedFuture(null) : clients.drain(),
                http == null ? completedFuture(null) : http.drain());
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) { // released before closing: the event loops may still be running application routes
            Optional.ofNullable(http).ifPresent(open -> steps.add(open::close));
            Optional.ofNullable(others).ifPresent(open -> steps.add(open::close));
            Optional.ofNullable(https).ifPresent(open -> steps.add(open::close));
            Optional.ofNullable(clients).ifPresent(open -> steps.add(open::close));
            Optional.ofNullable(metrics).ifPresent(open -> steps.add(open::close));
        }
        steps.forEach(Runnable::run);
    }
}
