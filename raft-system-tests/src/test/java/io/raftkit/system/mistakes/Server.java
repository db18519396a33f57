package io.raftkit.system.mistakes;

import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One machine, with its disk, its ports and perhaps a running {@link RaftServer}. */
final class Server {
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    private final Setup setup;
    private final Disk disk;
    private final Application application;
    private final Endpoint endpoint;
    private final Endpoint clientPort;
    private final List<Flags> usedFlags = new ArrayList<>();
    private @Nullable RaftServer process;
    private @Nullable Throwable refusal;
    private boolean usesSqlite;
    private boolean hasStartedEmpty;
    private boolean mayHaveFounded;

    Server(NodeId id, Path root, Setup setup) {
        this.setup = setup;
        disk = new Disk(root.resolve(id.value()));
        application = new Application(setup);
        endpoint = LoopbackPorts.endpoint(id);
        clientPort = LoopbackPorts.endpoint(id);
    }

    NodeId id() {
        return endpoint.id();
    }

    Endpoint endpoint() {
        return endpoint;
    }

    Endpoint clientPort() {
        return clientPort;
    }

    Disk disk() {
        return disk;
    }

    Application application() {
        return application;
    }

    /** The flags of all starts, the first one first. */
    List<Flags> usedFlags() {
        return List.copyOf(usedFlags);
    }

    /** The flags of the last start. */
    Flags flags() {
        return usedFlags.get(usedFlags.size() - 1);
    }

    boolean usesSqlite() {
        return usesSqlite;
    }

    /** Chooses the stores of the next start, and moves nothing. */
    void useSqlite(boolean value) {
        usesSqlite = value;
    }

    /** Does nothing if the server runs, as a service manager would. If the start is refused, see {@link #refusal}. */
    void start(Flags flags) throws IOException {
        if (isRunning()) {
            return;
        }
        stop();
        usedFlags.add(flags);
        hasStartedEmpty |= disk.isEmpty();
        mayHaveFounded |= hasStartedEmpty && flags.mayBootstrap();
        try {
            process = builder(flags).start();
        } catch (RaftException e) {
            refusal = e;
        }
    }

    RaftServerBuilder builder(Flags flags) {
        RaftServerBuilder builder = application.addTo(flags.addTo(RaftServer.builder(), endpoint));
        if (usesSqlite) {
            builder.log(Sqlite.log(disk.path())).snapshots(Sqlite.snapshots(disk.path()));
        } else {
            builder.set("segmentBytes", "64KiB");
        }
        return builder.id(id().value())
                .directory(disk.path())
                .clients(clientPort.address())
                .http(setup.usesHttp() ? "127.0.0.1:0" : "off")
                .set("electionTimeout", ELECTION_TIMEOUT.toMillis() + "ms")
                .set("requestTimeout", "3s")
                .set("outvoteReplicas", "true") // also for states on disk
                .set("maxReconnectDelay", "400ms")
                .set("snapshotEntries", String.valueOf(Application.SNAPSHOT_ENTRIES))
                .set("trailingEntries", setup.keepsLog() ? "10000" : "0");
    }

    void stop() {
        refusal = null;
        if (process != null) {
            RaftServer stopping = process;
            process = null;
            stopping.close();
        }
    }

    boolean isRunning() {
        return process != null && node().failure().isEmpty();
    }

    /** Why the server did not start, or has stopped by itself. */
    Optional<Throwable> refusal() {
        return process == null ? Optional.ofNullable(refusal) : node().failure();
    }

    RaftNode node() {
        return Objects.requireNonNull(process).node();
    }

    Configuration configuration() {
        return node().status().configuration();
    }

    ClusterId cluster() {
        return configuration().clusterId();
    }

    /** The option that sends a command to this server. */
    String option() {
        return Objects.requireNonNull(process)
                .httpAddress()
                .map(http -> "--server=" + http)
                .orElse("--client=" + clientPort);
    }

    boolean names(Risk.Kind kind) {
        return isRunning() && node().risks().stream().anyMatch(risk -> risk.kind() == kind);
    }

    boolean isOutvoted() {
        return names(Risk.Kind.REPLICAS_DIFFER) && node().health().reason().contains(this + " is outvoted");
    }

    boolean mayHaveForgottenDifference() {
        return application.hasMiscalculated() && disk.hasLostNote();
    }

    /** Whether, since it was last healthy, it has started without any file, and with flags that may begin a cluster. */
    boolean mayHaveFounded() {
        return mayHaveFounded;
    }

    void foundHealthy() {
        hasStartedEmpty = false;
        mayHaveFounded = false;
    }

    boolean isReady() {
        return isRunning() && node().health().isReady();
    }

    /** All rows, if the server serves as {@code /health/serving} defines it: it is ready, and reads linearizably. */
    Optional<Map<String, String>> served() {
        return isReady()
                ? node().query(Bytes.EMPTY)
                        .handle((rows, failure) -> Optional.ofNullable(rows))
                        .join()
                        .map(Application::decode)
                : Optional.empty();
    }

    /** Completes with whether the write was acknowledged. */
    CompletableFuture<Boolean> write(String key) {
        return node().propose(Bytes.utf8(key)).handle((result, failure) -> failure == null);
    }

    /** All that the server says about itself. */
    String describe() {
        if (!isRunning()) {
            return this + refusal().map(cause -> " refuses: " + cause).orElse(" is stopped");
        }
        NodeHealth health = node().health();
        return "%s (%s) is %s of %s in cluster %s, has applied %d: %s %s %s"
                .formatted(
                        this,
                        flags(),
                        node().status().role(),
                        configuration().voters(),
                        cluster(),
                        node().status().lastApplied(),
                        health.cause(),
                        health.reason(),
                        node().risks());
    }

    @Override
    public String toString() {
        return id().value();
    }
}
