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
import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.metrics.HostMetrics;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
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
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Transport;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The host of a server, with its directory, log and transport. */
final class ServedHost implements Served {
    private record Running(RaftHost host, HostView view, HostHealth health, HostOperations operations) {}

    private final RaftServerBuilder settings;
    private final ServerPlan plan;
    private final ScheduledExecutorService timer;
    private final Consumer<GroupBuilder> application;
    private final RaftConfig config;
    private final Transport transport;
    private final Admission admission;
    private final ServedGroups groups;
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    private final @Nullable ServerDirectory directory;
    private volatile @Nullable Running running;
    private volatile @Nullable HostMetrics metrics;

    /** Until the host takes it over. */
    private volatile boolean ownsTransport = true;

    /** Locks the directory. If that fails, nothing stays open. */
    ServedHost(RaftServerBuilder settings, ServerPlan plan, Security security, ScheduledExecutorService timer) {
        requireNothingOfALoneNode(settings);
        NodeId id = plan.self().id();
        this.settings = settings;
        this.plan = plan;
        this.timer = timer;
        this.application = Objects.requireNonNull(settings.groups);
        this.config = settings.config.build();
        this.transport = ServedNode.transport(settings, plan.self(), security);
        // A host that was removed from a group may join it again with a new replica. Leaders refuse the old one.
        this.admission = settings.admission == null ? security.admission(host -> false) : settings.admission;
        this.groups = new ServedGroups(id, settings.routes);
        this.directory = settings.isInMemory ? null : directory(settings, id, application);
    }

    private static void requireNothingOfALoneNode(RaftServerBuilder settings) {
        if (settings.stateMachine != null || settings.stateOnDisk != null) {
            throw new BadInputException(
                    "a server has either groups(..) or one state machine: set that of each group in groups(..)");
        }
        if (settings.log != null || settings.snapshots != null || settings.hasNodeSettings) {
            throw new BadInputException("log(..), snapshots(..) and node(..) are for one node:"
                    + " on a host, set them in groups(..) or host(..)");
        }
    }

    /** The groups may have any state machines, so the directory records the class that sets them up. */
    private static ServerDirectory directory(RaftServerBuilder settings, NodeId id, Object application) {
        Path path = settings.directory;
        if (path == null) {
            throw new BadInputException("host " + id + " needs --data to keep its log, or --in-memory for a test");
        }
        return settings.refusals().as(StorageException::new, () -> {
            ServerDirectory opened = ServerDirectory.openForHost(path, id, settings.allowsForeignFiles);
            try {
                opened.claimFor(
                        application.getClass().getName().replaceFirst("\\$\\$Lambda.*", ""), settings.formerMachine);
                return opened;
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
    public void start() {
        RaftHostBuilder builder = RaftHost.builder().limits(settings.limits.build());
        if (directory == null) {
            builder.log(new MemorySharedLog());
        } else {
            builder.directory(directory.path()).log(MapDbSharedLog.open(directory.log(), settings.logOptions));
        }
        settings.host.accept(builder);
        ownsTransport = false;
        RaftHost host = builder.id(plan.self().id())
                .address(plan.self().endpoint().address())
                .deployment(settings.group.value())
                .transport(transport)
                .config(config)
                .groups(this::setUp)
                .start();
        HostView view = new HostView(host, plan.others(), System::nanoTime);
        HostHealth health = new HostHealth(view, config.electionTimeout());
        Path uploads = directory == null ? null : directory.uploads();
        running = new Running(host, view, health, HostOperations.ofServer(host, uploads, view::changed));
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

    /** The server's settings come first, so that the application can change them for a group. */
    private void setUp(GroupBuilder group) {
        group.admission(admission);
        settings.ofEachGroup.accept(group);
        if (directory != null
                && (settings.keep != RaftServerBuilder.KEEP || settings.compression != SnapshotCompression.NONE)) {
            group.snapshots(path -> FileSnapshotStore.open(path, settings.keep, settings.compression)
                    .ofReplica());
        }
        application.accept(group);
        GroupId name = group.id();
        NodeEvents events = groups.events(name);
        if (settings.admission == null) {
            events.announceTo(new Announcements(() -> administration(name), RaftServer.delays(timer)));
        }
        group.addListener(events);
        settings.listeners.forEach(group::addListener);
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
        // A drained host has no peers after a restart, and must still lead its clients to the others.
        List<Endpoint> others = plan.file() == null
                ? List.of()
                : plan.file().nodes().stream()
                        .flatMap(node -> node.clientsForOthers().stream())
                        .toList();
        return ClientPort.open(host(), address, options.hosts(others));
    }

    @Override
    public RequestHandler routes(ServerMetrics meters) {
        Running now = running();
        OtherServers others = new OtherServers(plan, server -> ServedNode.httpAddressOf(server, transport));

        NodeRoutes ofNodes = new NodeRoutes(config.electionTimeout(), settings.refusals()::worded);
        HostRoutes routes = new HostRoutes(
                new HostRoutes.Parts(now.view(), now.health(), others, now.operations()),
                new GroupRoutes(now.view(), groups, others, Objects.requireNonNull(metrics), ofNodes),
                meters,
                settings.hostRoutes == null ? HostRoutes.NONE : settings.hostRoutes.apply(now.host()));
        now.host().addListener(routes);
        return routes;
    }

    @Override
    public CompletableFuture<HttpResponse> probe(String path) {
        return completedFuture(running().health().answer(path));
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
                settings.refusals().as(StorageException::new, () -> {
                    directory.close();
                    return directory;
                });
            }
        }
    }
}
