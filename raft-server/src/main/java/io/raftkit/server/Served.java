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
    /** The name for messages, such as {@code node n1}. */
    String name();

    Transport transport();

    /** Recovers the stored data and listens for other nodes. Must be called before requests are served. */
    void start();

    /** Registers the metrics. If {@code application} is null, the server creates its own registry. */
    ServerMetrics measure(@Nullable MeterRegistry application);

    ClientPort openClients(String address, ClientPortOptions options);

    /** All HTTP routes except the health probes. Called once. */
    RequestHandler routes(ServerMetrics metrics, OtherServers others);

    /** Answers a request for a path below {@code /health/}. */
    CompletableFuture<HttpResponse> probe(String path);

    /** See {@link RaftServer#risks}. */
    List<Risk> risks();

    void addRiskSource(RiskSource source);

    /** See {@link RaftServer#waitsForOthers}. */
    boolean waitsForOthers();

    /** Completes after a failure that requires a restart of the server. */
    CompletableFuture<?> failed();

    Optional<Throwable> failure();

    /** Transfers leadership before shutdown, so that redirected clients find a leader that keeps running. */
    void handOver();

    /** Closes the nodes, which fails their pending requests, but keeps the directory locked. */
    void stop();

    @Override
    void close();
}
