package io.raftkit.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.client.ClientPort;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.Risk;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.routes.ServerMetrics;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a server runs: one node, or a host of groups. {@link #close} closes it and releases its directory. */
sealed interface Served extends AutoCloseable permits ServedNode, ServedHost {
    /** Such as {@code node n1}. */
    String name();

    Transport transport();

    /** Recovers the data, and listens for other nodes. The methods below that serve need this first. */
    void start();

    /** Begins to measure; {@code application} is null for a registry of the server's own. */
    ServerMetrics measure(@Nullable MeterRegistry application);

    ClientPort openClients(String address, ClientPortOptions options);

    /** All routes except the probes. Called once. */
    RequestHandler routes(ServerMetrics metrics, OtherServers others);

    /** Answers a request for a path below {@code /health/}. */
    CompletableFuture<HttpResponse> probe(String path);

    /** See {@link RaftServer#risks}. */
    List<Risk> risks();

    void addRiskSource(RiskSource source);

    /** See {@link RaftServer#waitsForOthers}. */
    boolean waitsForOthers();

    /** Completes after a failure that only a restart of the server mends. */
    CompletableFuture<?> failed();

    Optional<Throwable> failure();

    /** Hands leadership over, so that the clients that were sent away find a leader that stays. */
    void handOver();

    /** Closes the nodes, which fails their pending requests, but keeps the directory locked. */
    void stop();

    @Override
    void close();
}
