package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.StateMachines;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Durations;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.session.EventDispatcher;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.typed.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks, leadership, semaphores, counters and maps for the processes of an application. No separate service is needed:
 * the processes themselves form the cluster.
 *
 * <pre>{@code
 * Coordination coordination = Coordination.start(
 *         directory, transport, "n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000");
 *
 * try (Held lock = coordination.lock("billing").acquire(Duration.ofSeconds(5))) {
 *     storage.write(data, lock.token());
 * }
 * coordination.leadership("scheduler").whileLeading(leadership -> run(leadership.token()));
 * long number = coordination.counter("orders").incrementAndGet();
 * }</pre>
 *
 * <p>The locks, permits and leaderships of this process belong to its session. If the cluster hears nothing from the
 * process for the session timeout, the session ends, and all of them are released in one step. A new session begins
 * with the next request.
 *
 * <p>One object is enough for a process. All methods may be called from any thread. The changes of one thread are
 * applied in the order of its calls, but see {@link ReplicatedMap#replace(String, Object, Object)}.
 * Futures complete, and map listeners run, on the thread that delivers answers:
 * there, a blocking method throws {@link IllegalStateException}, and so do {@code get} and {@code join}.
 *
 * <p>A session holds or waits for at most 100,000 locks, and a cluster has at most 100,000 leases. A process receives
 * the events of its own locks, of the maps that it listens to, and of all leases if it uses any. While it holds or
 * waits for locks, it also checks which locks it holds three times per session timeout. Leader tasks and callbacks of
 * {@code lost()} may block.
 */
public final class Coordination implements AutoCloseable {
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORTEST_SESSION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONGEST_SESSION_TIMEOUT = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /** How long {@link #close} waits for the permits of this process to be released. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private static final Log LOG = Log.of(Coordination.class);

    final LeaseHolders holders = new LeaseHolders();
    private final RaftAccess access;
    private final EventDispatcher events;
    private final Duration sessionTimeout;
    private final @Nullable RaftServer server;
    private final Connections connections;
    private final Expiry expiry;
    private final LeaseWatch leaseWatch;
    private final ReentrantFencedLock.Holds holds = new ReentrantFencedLock.Holds();
    private final Set<Candidacy> candidacies = ConcurrentHashMap.newKeySet();

    /**
     * Pending lease releases, which {@code close} waits for. Ending the session would drop them and leave the leases
     * held.
     */
    private final Map<Object, CompletableFuture<Bytes>> leaseReleases = new ConcurrentHashMap<>();

    /** The subscriptions of map listeners. */
    private final Set<EventSubscription> subscriptions = ConcurrentHashMap.newKeySet();

    private Coordination(RaftAccess access, Duration sessionTimeout, @Nullable RaftServer server) {
        this.access = access;
        this.server = server;
        this.sessionTimeout = sessionTimeout;
        this.events = new EventDispatcher(access.sessions(), access::events);
        this.connections = new Connections(access, events, sessionTimeout);
        this.expiry = new Expiry(this, access.sessions());
        this.leaseWatch = new LeaseWatch(this);
    }

    /**
     * Starts a node of a cluster that is used only for coordination. Closing the result also stops the node.
     *
     * <pre>{@code
     * Coordination coordination = Coordination.start(
     *         Path.of("data"), NettyTransport.tls(tls), "n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000");
     * }</pre>
     *
     * <p>For other settings, see {@link #start(RaftServerBuilder)}. For a state machine of your own in the same
     * cluster, start the server yourself and call {@link #on}.
     *
     * @param directory for the log and the snapshots; keep it, because it holds this member's identity
     * @param transport {@code NettyTransport.tls(..)}, or {@code plainText()} in a trusted network
     * @param self the id of this node
     * @param members all nodes, this one included; the same on each
     * @throws io.raftkit.error.RaftException if the node cannot start, see {@link RaftServerBuilder#start}
     */
    public static Coordination start(Path directory, Transport transport, String self, String... members) {
        return start(RaftServer.builder()
                .id(self)
                .members(members)
                .directory(directory)
                .set("foreignFiles", "true")
                .transport(transport));
    }

    /**
     * Starts a server that is used only for coordination, with a session timeout of 10 s. Closing the result also stops
     * the server.
     *
     * <pre>{@code
     * Coordination coordination = Coordination.start(RaftServer.builder()
     *         .id("n4").address("host4:7000").join("n1=host1:7000")
     *         .directory(Path.of("data")).tls(tls).clients("host4:7100"));
     * }</pre>
     *
     * @param server all settings except the state machine
     */
    public static Coordination start(RaftServerBuilder server) {
        return start(server, stateMachine(), DEFAULT_SESSION_TIMEOUT);
    }

    /**
     * Like {@link #start(RaftServerBuilder)}, with further state machines or another session timeout.
     *
     * @param machine {@link #stateMachine()}, or {@link StateMachines} with that state machine first
     * @param sessionTimeout see {@link #on(RaftAccess, Duration)}
     */
    public static Coordination start(RaftServerBuilder server, StateMachine machine, Duration sessionTimeout) {
        checkSessionTimeout(sessionTimeout);
        RaftServer running = server.stateMachine(machine).start();
        Coordination started = new Coordination(running.node(), sessionTimeout, running);
        started.connect(); // early, because at feature level 1 the first session opens only while all members are up
        started.leaseWatch.start(); // replicates elapsed lease times, so that they survive restarts
        return started;
    }

    /**
     * The server that {@code start} has started. Use its node to check health, and to change the members:
     * {@code server().node().administration()}.
     *
     * @throws IllegalStateException if this object is from {@link #on}
     */
    public RaftServer server() {
        if (server == null) {
            throw new IllegalStateException("there is no server, because this coordination uses the node or client"
                    + " that was passed to on(..)");
        }
        return server;
    }

    /**
     * The live threads that have asked for a lease and not released it. After {@link #close}, they can no longer
     * release it.
     */
    public Set<Thread> leaseHolders() {
        return holders.alive();
    }

    /** Creates the coordination state machine for a node. To run it beside your own, see {@link StateMachines}. */
    public static StateMachine stateMachine() {
        return new CoordinationState(System::nanoTime);
    }

    /**
     * Uses an existing cluster, with a session timeout of 10 s.
     *
     * @param access a node or client of the cluster; {@code node.machine(name)} if the state machine has a name
     */
    public static Coordination on(RaftAccess access) {
        return on(access, DEFAULT_SESSION_TIMEOUT);
    }

    /**
     * Uses an existing cluster.
     *
     * @param sessionTimeout how long locks stay held after their process was killed or disconnected; 3 s to 1 hour. A
     *     process that pauses for longer loses them
     */
    public static Coordination on(RaftAccess access, Duration sessionTimeout) {
        checkSessionTimeout(sessionTimeout);
        return new Coordination(access, sessionTimeout, null);
    }

    private static void checkSessionTimeout(Duration sessionTimeout) {
        if (sessionTimeout.compareTo(SHORTEST_SESSION_TIMEOUT) < 0
                || sessionTimeout.compareTo(LONGEST_SESSION_TIMEOUT) > 0) {
            throw new IllegalArgumentException(
                    "the session timeout must be 3 s to 1 hour, not " + Durations.text(sessionTimeout));
        }
    }

    /**
     * A lock, which one process holds at a time.
     *
     * @param name 1 to 1,000 characters
     */
    public FencedLock lock(String name) {
        return new FencedLock(this, "lock/" + Messages.checkName(name), 1, "");
    }

    /**
     * A semaphore: a lock that up to {@code permits} holders share. All processes should pass the same number. If they
     * differ, a process gets a permit only while fewer are held than the number it passed.
     */
    public FencedLock semaphore(String name, int permits) {
        return new FencedLock(this, "semaphore/" + Messages.checkName(name), permits, "");
    }

    /**
     * A lock that readers share, or one writer holds. Needs feature level 2.
     *
     * <p>Requests are granted in order, so a reader waits behind a waiting writer, and a holder can neither upgrade nor
     * downgrade.
     */
    public FencedReadWriteLock readWriteLock(String name) {
        return new FencedReadWriteLock(this, "read-write/" + Messages.checkName(name));
    }

    /**
     * Locks that are held for a fixed duration, independently of any session. Needs feature level 2. From the first
     * call on, this process tracks the elapsed time of all leases, which is needed to expire them, so call it when the
     * process starts.
     */
    public Leases leases() {
        leaseWatch.start();
        return new Leases(this, leaseWatch);
    }

    /** Lists the holders and waiters of all locks, and revokes locks. */
    public Locks locks() {
        return new Locks(this);
    }

    /** A leader election: one process leads at a time. */
    public Leadership leadership(String name) {
        return leadership(name, "");
    }

    /**
     * A leader election: one process leads at a time.
     *
     * @param self identifies this process to others while it leads, for instance the address of this process; up to
     *     1,000 characters
     */
    public Leadership leadership(String name, String self) {
        String resource = "leadership/" + Messages.checkName(name);
        String label = self.isEmpty() ? self : Messages.checkName(self);
        return new Leadership(this, name, resource, new FencedLock(this, resource, 1, label));
    }

    /** A number that all processes can change. */
    public Counter counter(String name) {
        return new Counter(this, Messages.checkName(name));
    }

    /**
     * A map that all processes can change.
     *
     * @param codec turns values into bytes, for instance {@link Codec#TEXT}
     */
    public <V> ReplicatedMap<V> map(String name, Codec<V> codec) {
        return new ReplicatedMap<>(this, Messages.checkName(name), codec);
    }

    RaftAccess access() {
        return access;
    }

    EventDispatcher events() {
        return events;
    }

    ReentrantFencedLock.Holds holds() {
        return holds;
    }

    Expiry expiry() {
        return expiry;
    }

    boolean isClosed() {
        return connections.isClosed();
    }

    /** Begins to open a session, before a request needs it. */
    private void connect() {
        connections.submit(new Connections.Request(new CompletableFuture<>(), 0, false, open -> {}));
    }

    /** Creates a future for the application, which refuses to block a callback thread. */
    <T> CompletableFuture<T> newAnswer() {
        return new RequestFuture<>(this::isOwnThread);
    }

    private boolean isOwnThread() {
        return access.sessions().isOwnThread();
    }

    /** Throws {@link IllegalStateException} in a callback or listener, where the method {@code call} must not block. */
    void requireMayWait(String call) {
        RequestFuture.requireMayWait(this::isOwnThread, call);
    }

    /** Sends a request, and waits for its answer. */
    <T> T await(String call, Supplier<CompletableFuture<T>> request) {
        requireMayWait(call);
        return Failures.await(request.get());
    }

    CompletableFuture<Bytes> query(Bytes query) {
        return query(query, result -> result);
    }

    /** Queries linearizably. If there is no leader at the moment, asks again until the request timeout. */
    <T> CompletableFuture<T> query(Bytes query, Function<Bytes, T> decoder) {
        CompletableFuture<T> answer = newAnswer();
        query(query, answer, result -> answer.complete(decoder.apply(result)));
        return answer;
    }

    /**
     * Runs a query and passes its result to {@code result}, or fails {@code answer}. Stops retrying once {@code answer}
     * is complete.
     */
    void query(Bytes query, CompletableFuture<?> answer, Consumer<Bytes> result) {
        SessionLink link = access.sessions();
        query(query, link.nanoTime() + link.requestTimeout().toNanos(), answer, result);
    }

    private void query(Bytes query, long deadline, CompletableFuture<?> answer, Consumer<Bytes> result) {
        if (answer.isDone()) {
            return;
        }
        SessionLink link = access.sessions();
        CompletableFuture<Applied> read = access.read(query, Consistency.LINEARIZABLE);
        var _ = read.whenComplete((applied, failure) -> {
            if (failure == null) {
                Failures.passOn(answer, () -> result.accept(applied.result()));
            } else if (Causes.of(failure) instanceof NotLeaderException && link.nanoTime() < deadline) {
                link.schedule(RETRY_DELAY, () -> link.executeApart(() -> query(query, deadline, answer, result)));
            } else {
                answer.completeExceptionally(Causes.of(failure));
            }
        });
        if (!read.isDone()) {
            var _ = answer.whenComplete((done, failure) -> read.cancel(false));
        }
    }

    CompletableFuture<Bytes> propose(Bytes command) {
        return propose(command, result -> result);
    }

    /** Proposes a command after all earlier ones of this process. */
    <T> CompletableFuture<T> propose(Bytes command, Function<Bytes, T> decoder) {
        return propose(command, result -> Optional.empty(), decoder);
    }

    /** Proposes a command, and then a second one if {@code next} returns one for the result of the first. */
    <T> CompletableFuture<T> propose(Bytes command, Function<Bytes, Optional<Bytes>> next, Function<Bytes, T> decoder) {
        PendingChange<T> answer = new PendingChange<>(this::isOwnThread, decoder);
        connections.submit(
                new Connections.Request(answer, command.length(), false, open -> answer.send(open, command, next)));
        return answer;
    }

    /** Proposes the release of a lease, for which {@link #close} waits. */
    CompletableFuture<Bytes> proposeRelease(Bytes command) {
        CompletableFuture<Bytes> answer = propose(command);
        Object key = new Object();
        leaseReleases.put(key, answer);
        var _ = answer.whenComplete((done, failure) -> leaseReleases.remove(key));
        return answer;
    }

    Acquisition acquire(PermitRequest wanted) {
        Acquisition answer = new Acquisition(this::isOwnThread, wanted);
        submit(answer);
        return answer;
    }

    private void submit(Acquisition answer) {
        PermitRequest wanted = answer.wanted();
        Consumer<Throwable> refused = failure -> {
            if (failure instanceof SessionExpiredException || (wanted.waits() && Connections.isTemporary(failure))) {
                submit(answer);
            } else {
                answer.completeExceptionally(failure);
            }
        };
        if (!answer.isDone()) {
            int bytes = wanted.name().length() + wanted.label().length();
            connections.submit(
                    new Connections.Request(answer, bytes, wanted.waits(), open -> open.acquire(answer, refused)));
        }
    }

    static IllegalStateException closed() {
        return new IllegalStateException("the coordination is closed");
    }

    void add(Candidacy candidacy) {
        if (isClosed()) {
            throw closed();
        }
        var _ = access.sessions().nanoTime(); // throws an exception if the node was not started
        candidacies.add(candidacy);
    }

    void remove(Candidacy candidacy) {
        candidacies.remove(candidacy);
    }

    /** Registers a subscription, so that {@link #close} closes it if it is still open. */
    ReplicatedMap.Subscription subscribe(EventSubscription subscription) {
        subscriptions.add(subscription);
        if (isClosed()) {
            subscription.close();
        }
        return () -> {
            subscriptions.remove(subscription);
            subscription.close();
        };
    }

    /**
     * The first step of {@link #close}, for an application that must stop its leader tasks before the resources that
     * they use. Locks and all other requests go on working. In a callback or listener, it does not wait for the tasks.
     */
    public void closeCandidacies() {
        candidacies.forEach(Candidacy::close);
        if (isOwnThread()) {
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // restored after waiting for the leader tasks
        Candidacy.awaitAll(candidacies, sessionTimeout);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes all candidacies, and waits for their tasks, together for up to the session timeout. Then tells the holders
     * of all locks by {@link Held#lost}, releases the locks, and ends the listeners. Call it before you close the node:
     * otherwise, other processes wait for these locks until the session times out.
     *
     * <p>A callback or listener cannot wait. There, this method returns at once, and another thread finishes closing.
     */
    @Override
    public void close() {
        closeCandidacies();
        if (isOwnThread()) {
            closeWithoutWaiting();
            return;
        }
        boolean isInterrupted = Thread.interrupted(); // restored after releasing the locks
        try {
            closeAsync().get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("could not release the permits; they expire with the session: {}", e.toString());
        }
        if (server != null) {
            server.close();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeWithoutWaiting() {
        subscriptions.forEach(EventSubscription::close);
        if (candidacies.isEmpty()) { // no task needs the session any more, so later requests fail from now on
            var _ = closeAsync();
        }
        Thread closing = new Thread(this::close, "raftkit-close-coordination");
        closing.setDaemon(false);
        closing.start();
    }

    /** Releases all that this process holds, and ends the session and the listeners. */
    CompletableFuture<Void> closeAsync() {
        CompletableFuture<?> pending =
                CompletableFuture.allOf(leaseReleases.values().toArray(CompletableFuture[]::new));
        CompletableFuture<Void> released = connections.close(pending.exceptionally(failure -> null));
        subscriptions.forEach(EventSubscription::close);
        return released;
    }
}
