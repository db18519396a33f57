package io.raftkit.server;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.recovery.Stores;
import io.raftkit.rehearsal.Rehearsal;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.settings.ApplicationSpec;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.transport.netty.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node, or a host of many groups, with its durable log, snapshots, transport, client port, metrics and HTTP.
 *
 * <pre>{@code
 * RaftServer server = RaftServer.builder()
 *         .id("n1").members("n1=host1:7000", "n2=host2:7000", "n3=host3:7000")
 *         .directory(Path.of("data"))
 *         .stateMachine(new Bank())
 *         .tls(tls).clients("host1:7100").http(":8000")
 *         .start();
 * server.await();
 * }</pre>
 *
 * <p>All methods may be called from any thread.
 */
public final class RaftServer implements AutoCloseable {
    private static final Log LOG = Log.of(RaftServer.class);

    /** The time limit for sending the failures of requests that were still pending when the node closed. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

    private final Served served;
    private final Ports ports;
    private final ScheduledExecutorService timer;
    private final ServerSpec spec;
    private final Security security;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile @Nullable RuntimeException closingFailure;

    // Guarded by this object.
    private boolean isStarted;
    private boolean isClosing;

    /** Checks the settings and the ports before it opens the directory, so that a refused start changes no data. */
    RaftServer(ServerSpec spec) {
        this.spec = spec;
        Ports.requireKnownNames(spec);
        this.security = new Security(spec);
        Ports.requireFree(spec);
        this.timer = timer("raftkit-" + spec.id() + "-server");
        this.served = spec.application().runs() instanceof ApplicationSpec.Groups groups
                ? new ServedHost(spec, groups, security, timer)
                : ServedNode.open(spec, security, timer);
        this.ports = new Ports(spec, security, served);
        spec.warnings().forEach(line -> LOG.warn("{}: {}", served.name(), line));
    }

    /** Creates a builder without settings. */
    public static RaftServerBuilder builder() {
        return new RaftServerBuilder();
    }

    /** The default log and snapshots in the data directory of a stopped server, to {@link Stores#moveTo move} them. */
    public static Stores storesIn(Path directory) {
        return Stores.of(
                () -> MapDbLogStore.open(directory.resolve("log")),
                () -> FileSnapshotStore.open(directory.resolve("snapshots")));
    }

    /** Creates a timer, whose thread starts only when the first task is scheduled. */
    private static ScheduledExecutorService timer(String name) {
        return new ScheduledThreadPoolExecutor(1, daemons(name), new ThreadPoolExecutor.DiscardPolicy());
    }

    static ThreadFactory daemons(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    /** Maps a delay to an executor that runs each task on {@code timer} after that delay. */
    static Function<Duration, Executor> delays(ScheduledExecutorService timer) {
        return delay -> task -> {
            var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        };
    }

    /**
     * Starts the node or host, then opens the ports. If that fails, the server is closed.
     *
     * @return this server
     * @throws io.raftkit.error.RaftException if the data is corrupt, or a port cannot be opened
     */
    public synchronized RaftServer start() {
        if (isStarted || isClosing) {
            throw new IllegalStateException("a server can be started once only, and not after close()");
        }
        isStarted = true;
        try {
            return spec.spelling().refusingAs(IllegalArgumentException::new, () -> {
                security.start(timer);
                served.start();
                served.addRiskSource(security);
                served.addRiskSource(() -> spec.warnings().stream()
                        .map(line -> new Risk(Risk.Kind.SETUP, line))
                        .toList());
                ports.open();
                if (!spec.plan().others().isEmpty()) {
                    timer.execute(Rehearsal::runOnce);
                }
                return this;
            });
        } catch (RuntimeException | Error e) {
            closeAfter(e);
            Causes.blameInterrupt(served.name(), e);
            throw e;
        }
    }

    private void closeAfter(Throwable failure) {
        try {
            close();
        } catch (RuntimeException further) {
            failure.addSuppressed(further);
        }
    }

    /**
     * Returns the node, even if the server is not started yet. Close the server, not the node.
     *
     * @throws IllegalStateException if the server hosts groups
     */
    public RaftNode node() {
        if (served instanceof ServedNode standalone) {
            return standalone.node();
        }
        throw new IllegalStateException(served.name() + " has a node for each group: get it from host()");
    }

    /**
     * The host of a server with {@link RaftServerBuilder#groups}. Create a group with {@code
     * host().group(name).members(..).start()}. Close the server, not the host.
     *
     * @throws IllegalStateException if the server has one state machine, or is not started
     */
    public RaftHost host() {
        if (served instanceof ServedHost many) {
            return many.host();
        }
        throw new IllegalStateException(served.name() + " hosts no groups: build it with groups(..), or use node()");
    }

    /**
     * Whether this node is only waiting for other members to be started. This is true if the node has had no leader for
     * ten election timeouts, and no disconnected member seems to be running: none listens at its address or is an
     * earlier pod of the same StatefulSet. It is also true after that time if the node {@linkplain RaftNode#awaitsInit
     * awaits an init}. The check takes up to half a second.
     *
     * <p>If members are started one after the other, a readiness probe must pass in this state, as
     * {@code /health/ready} does. For a host, returns whether the host counts as ready although most of its groups
     * cannot serve.
     */
    public boolean waitsForOthers() {
        return served.waitsForOthers();
    }

    /** The {@linkplain RaftNode#risks risks} of the node or host, including risks that concern its tokens and ports. */
    public List<Risk> risks() {
        return served.risks();
    }

    /** The failure that stopped the node or host, if any. The failure of a single group does not stop its host. */
    public Optional<Throwable> failure() {
        return served.failure();
    }

    /** The id of the node and its Raft address, to which other nodes connect. */
    public Endpoint endpoint() {
        return spec.plan().self().endpoint();
    }

    /** The address of the client port; empty if there is none, or before the start. */
    public Optional<HostPort> clientAddress() {
        return ports.clientAddress();
    }

    /** The address of HTTP; empty if HTTP is off, or before the start. */
    public Optional<HostPort> httpAddress() {
        return ports.httpAddress();
    }

    /**
     * All routes of this server, for a web server of your own. Strip your path prefix from requests before you pass
     * them to the handler. Administration needs the administrators' token. Without tokens for clients, all other routes
     * are open to every client of your web server, under any host name. The handler answers 503 unless the server is
     * running.
     *
     * <p>Send the {@code body()} of an answer, and then the parts of its {@code rest()} if there is one. The live page
     * works only at {@code /ui}, without a prefix, and shows the other members as this server sees them. Stop your web
     * server before this server, because {@link #close} does not wait for the handler's requests.
     */
    public RequestHandler handler() {
        return ports.mounted();
    }

    /**
     * Blocks until the server is closed or has failed. Meanwhile, a termination signal closes it. Call it at the end of
     * {@code main}: the threads of a server do not keep the JVM alive.
     *
     * @throws NodeStoppedException if the node or host has failed; the server is closed then. The failure of a single
     *     group does not stop its host
     */
    public void await() throws InterruptedException {
        Thread hook = new Thread(this::close, "raftkit-" + endpoint().id() + "-shutdown");
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
        try {
            CountDownLatch ended = new CountDownLatch(1);
            var _ = CompletableFuture.anyOf(closed, served.failed()).thenRun(ended::countDown);
            ended.await();
            Throwable cause = served.failure().orElse(null);
            if (cause != null) {
                NodeStoppedException stopped =
                        new NodeStoppedException(served.name() + " has stopped: " + cause.getMessage(), cause);
                closeAfter(stopped);
                throw stopped;
            }
        } finally {
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
        }
    }

    private static void unlessExiting(Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException exiting) {
            LOG.debug("the JVM is exiting");
        }
    }

    /**
     * Hands leadership over, stops accepting connections, answers the pending requests, and closes the node and the
     * directory. Requests that take longer than {@code stopTimeout} are answered with a failure. Further calls wait for
     * the first, and throw its failure.
     *
     * @throws io.raftkit.error.StorageException if the stores could not be closed
     */
    @Override
    public void close() {
        boolean isFirst;
        synchronized (this) {
            isFirst = !isClosing;
            isClosing = true;
        }
        if (isFirst) {
            try {
                stop();
            } catch (RuntimeException e) {
                closingFailure = e;
            } finally {
                closed.complete(null);
            }
        }
        closed.join();
        RuntimeException failure = closingFailure;
        if (failure != null) {
            throw failure;
        }
    }

    private void stop() {
        boolean isInterrupted = Thread.interrupted(); // restored below: an interrupt would close open files
        timer.shutdownNow();
        try (served;
                ports) {
            if (ports.isListening()) {
                served.handOver(); // first: the other servers would forward its clients' commands back to it
            }
            CompletableFuture<Void> answered = ports.drain();
            awaitAtMost(answered, spec.network().stopTimeout());
            try {
                served.stop();
            } finally {
                awaitAtMost(answered, LAST_ANSWERS);
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether the step has succeeded in time. Unlike a request's future, also waits in a callback. */
    static boolean awaitAtMost(CompletableFuture<?> step, Duration limit) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        var _ = step.whenComplete((result, failure) -> ended.complete(failure == null));
        return ended.completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }
}
