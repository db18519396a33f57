package io.raftkit.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.Administration;
import io.raftkit.GroupBuilder;
import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.deployment.LocalHost;
import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.metrics.HostMetrics;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.server.groups.GroupRoutes;
import io.raftkit.server.groups.HostHealth;
import io.raftkit.server.groups.HostRoutes;
import io.raftkit.server.groups.HostView;
import io.raftkit.server.groups.ServedGroups;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Announcements;
import io.raftkit.server.routes.NodeEvents;
import io.raftkit.server.routes.NodeRoutes;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.server.settings.ApplicationSpec;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.server.settings.StoreSpec;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.spi.Admission;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Transport;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** The {@link RaftHost} (many Raft groups) that a server runs, with its directory, log and transport. */
final class ServedHost implements Served {
    private static final Log LOG = Log.of(RaftServer.class);

    private record Running(RaftHost host, HostView view, HostHealth health, HostOperations operations) {}

    private final ServerSpec spec;
    private final ServerPlan plan;
    private final ScheduledExecutorService timer;
    private final ApplicationSpec.Groups application;
    private final RaftConfig config;
    private final Transport transport;
    private final Admission admission;
    private final ServedGroups groups;
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    private final @Nullable ServerDirectory directory;
    private @Nullable RaftHostBuilder given;
    private volatile @Nullable Running running;
    private volatile @Nullable HostMetrics metrics;

    /** Whether this object must close the transport. False once the transport is handed to the host. */
    private volatile boolean ownsTransport = true;

    /** Locks the directory. If that fails, nothing stays open. */
    ServedHost(ServerSpec spec, ApplicationSpec.Groups application, Security security, ScheduledExecutorService timer) {
        this.spec = spec;
        this.plan = spec.plan();
        this.timer = timer;
        this.application = application;
        this.config = spec.application().config();
        this.transport = spec.network().transport();
        // No host is refused for having been removed: a host that was removed from a group may join it again with a new
        // replica. Leaders refuse the old replica.
        this.admission = security.admission(host -> false);
        this.groups = new ServedGroups(spec.id(), spec.application().routes());
        StoreSpec.Directory wanted = spec.stores().directory();
        this.directory = wanted == null ? null : directory(wanted, application.setup());
    }

    private ServerDirectory directory(StoreSpec.Directory wanted, Object setup) {
        return spec.spelling().refusingAs(StorageException::new, () -> {
            ServerDirectory opened = ServerDirectory.openForHost(
                    wanted.path(),
                    spec.id(),
                    file -> wanted.allowsForeignFiles()
                            || givenBuilder().givenParts().contains("log"));
            try {
                return wanted.claim(opened, setup);
            } catch (RuntimeException e) {
                opened.close();
                throw e;
            }
        });
    }

    @Override
    public String name() {
        return "host " + plan.self().id();
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public void start() {
        List<String> warnings = spec.warningsAbout(givenBuilder());
        warnings.forEach(line -> LOG.warn("{}: {}", name(), line));
        RaftHostBuilder builder = withStoresAndLimits();
        ownsTransport = false;
        RaftHost host = builder.id(plan.self().id())
                .address(plan.self().endpoint().address())
                .deployment(application.deployment().value())
                .transport(transport)
                .config(config)
                .groups(this::setUp)
                .start();
        LocalHost.of(host).checkNamesAmong(plan.others());
        HostView view = new HostView(host, plan.others(), System::nanoTime);
        HostHealth health = new HostHealth(view, config.electionTimeout());
        Path uploads = directory == null ? null : directory.uploads();
        var facts = new HostOperations.ServerFacts(health::hasLostMostGroups, application.neverBootstraps());
        running = new Running(
                host, view, health, HostOperations.ofServer(host, plan.others(), uploads, facts, view::changed));
        host.addRiskSource(() ->
                warnings.stream().map(line -> new Risk(Risk.Kind.SETUP, line)).toList());
        Optional.ofNullable(directory).ifPresent(host::addRiskSource);
        host.addListener(view);
        host.addListener(groups);
        host.addListener(new HostListener() {
            @Override
            public void failed(Throwable cause) {
                failed.complete(cause);
            }
        });
        host.failure().ifPresent(failed::complete);
        health.catchUpOn(timer);
    }

    /**
     * Applies the application's {@code host(..)} callback, only once. This happens at startup, or earlier if the
     * directory contains unknown files, which may belong to a custom log.
     */
    private synchronized RaftHostBuilder givenBuilder() {
        if (given == null) {
            given = RaftHost.builder();
            StoreSpec.Directory wanted = spec.stores().directory();
            if (wanted != null) {
                given.directory(wanted.path());
            }
            application.host().accept(given);
        }
        return given;
    }

    /** Adds the server's default log and limits, unless the application has set its own. */
    private RaftHostBuilder withStoresAndLimits() {
        RaftHostBuilder builder = givenBuilder();

        if (!builder.givenParts().contains("log")) {
            builder.log(
                    directory == null
                            ? new MemorySharedLog()
                            : MapDbSharedLog.open(directory.log(), spec.stores().logOptions()));
        }
        return builder.givenParts().contains("limits") ? builder : builder.limits(application.limits());
    }

    /** Configures a group. Applies the server's settings first, so that the application can override them. */
    private void setUp(GroupBuilder group) {
        group.admission(admission);
        application.defaults().accept(group);
        StoreSpec.SnapshotFiles files = spec.stores().snapshotFiles();
        if (!files.equals(StoreSpec.SnapshotFiles.DEFAULTS)) {
            group.snapshots(path -> files.open(path).ofReplica());
        }
        application.setup().accept(group);
        GroupId name = group.id();
        NodeEvents events = groups.events(name);
        if (spec.security().admission() == null) {
            events.announceTo(new Announcements(() -> administration(name), RaftServer.delays(timer)));
        }
        group.addListener(events);
        spec.application().listeners().forEach(group::addListener);
    }

    private Optional<Administration> administration(GroupId group) {
        return Optional.ofNullable(running)
                .flatMap(now -> now.host().node(group))
                .map(RaftNode::administration);
    }

    private Running running() {
        Running now = running;
        if (now == null) {
            throw new IllegalStateException(name() + " is not started");
        }
        return now;
    }

    RaftHost host() {
        return running().host();
    }

    @Override
    public ServerMetrics measure(@Nullable MeterRegistry registry) {
        HostMetrics sums = new HostMetrics(host());
        metrics = sums;
        return ServerMetrics.of(sums, sums::close, registry);
    }

    @Override
    public ClientPort openClients(String address, ClientPortOptions options) {
        // A drained host (all its replicas were moved away) has no peers after a restart, and must still direct clients
        // to the other hosts.
        List<Endpoint> others = plan.file() == null
                ? List.of()
                : plan.file().nodes().stream()
                        .flatMap(node -> node.clientsForOthers().stream())
                        .toList();
        return ClientPort.open(host(), address, options.hosts(others));
    }

    @Override
    public RequestHandler routes(ServerMetrics meters, OtherServers others) {
        Running now = running();
        NodeRoutes ofNodes = new NodeRoutes(config.electionTimeout(), spec.spelling());
        HostRoutes routes = new HostRoutes(
                new HostRoutes.Parts(now.view(), now.health(), others, now.operations()),
                new GroupRoutes(now.view(), groups, others, Objects.requireNonNull(metrics), ofNodes),
                meters,
                application.routes() == null
                        ? HostRoutes.NONE
                        : application.routes().apply(now.host()));
        now.host().addListener(routes);
        return routes;
    }

    @Override
    public CompletableFuture<HttpResponse> probe(String path) {
        return completedFuture(running().health().answer(path));
    }

    @Override
    public List<Risk> risks() {
        return running == null ? List.of() : host().risks();
    }

    @Override
    public void addRiskSource(RiskSource source) {
        host().addRiskSource(source);
    }

    @Override
    public boolean waitsForOthers() {
        Running now = running;
        return now != null && now.health().waitsForOthers();
    }

    @Override
    public CompletableFuture<?> failed() {
        return failed;
    }

    @Override
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failed.getNow(null));
    }

    @Override
    public void handOver() {
        Collection<RaftNode> nodes =
                running == null ? List.of() : host().nodes().values();
        CompletableFuture<?>[] transfers = nodes.stream()
                .filter(node -> node.health().isLive() && node.status().isLeader())
                .map(node -> node.administration().transferLeadership())
                .toArray(CompletableFuture<?>[]::new);
        RaftServer.awaitAtMost(CompletableFuture.allOf(transfers), config.electionTimeout());
    }

    @Override
    public void stop() {
        Running now = running;
        if (now != null) {
            now.operations().stop();
            now.host().close();
        } else if (ownsTransport) {
            ownsTransport = false;
            transport.close();
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } finally {
            if (directory != null) {
                spec.spelling().refusingAs(StorageException::new, () -> {
                    directory.close();
                    return directory;
                });
            }
        }
    }
}
