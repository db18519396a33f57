package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.RaftException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.SessionLink;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.typed.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 * <p>One object is enough for a process. All methods may be called from any thread. Futures complete on the thread that
 * applies commands: do not wait for this cluster in a stage that depends on them.
 */
public final class Coordination implements AutoCloseable {
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORTEST_SESSION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONGEST_SESSION_TIMEOUT = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /** How long {@link #close} waits for the permits of this process to be released. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private final RaftAccess access;
    private final Duration sessionTimeout;
    private final Runnable stop;
    private final Expiry expiry;
    private final Set<Candidacy> candidacies = ConcurrentHashMap.newKeySet();

    /** The subscriptions of map listeners. */
    private final Set<EventSubscription> subscriptions = ConcurrentHashMap.newKeySet();

    // Guarded by this object.
    private @Nullable CompletableFuture<Connection> connection;
    private boolean isClosed;

    private Coordination(RaftAccess access, Duration sessionTimeout, Runnable stop) {
        this.access = access;
        this.stop = stop;
        this.sessionTimeout = sessionTimeout;
        this.expiry = new Expiry(this, access.sessions());
    }

    /**
     * Starts a node of a cluster that is used only for coordination. Closing the result also stops the node.
     *
     * <pre>{@code
     * Coordination coordination = Coordination.start(
     *         Path.of("data"), NettyTransport.tls(tls), "n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000");
     * }</pre>
     *
     * <p>For other settings, or a state machine of your own in the same cluster, build the node yourself and call
     * {@link #on}.
     *
     * @param directory for the log and the snapshots; keep it, because it holds this member's identity
     * @param transport {@code NettyTransport.tls(..)}, or {@code plainText()} in a trusted network
     * @param self the id of this node
     * @param members all nodes, this one included; the same on each
     * @throws io.raftkit.error.RaftException if the node cannot start, see {@link RaftNode#start}
     */
    public static Coordination start(Path directory, Transport transport, String self, String... members) {
        RaftNode node = RaftNode.builder()
                .id(NodeId.of(self))
                .members(members)
                .stateMachine(stateMachine())
                .log(MapDbLogStore.open(directory.resolve("log")))
                .snapshots(FileSnapshotStore.open(directory.resolve("snapshots")))
                .transport(transport)
                .build()
                .start();
        Coordination started = new Coordination(node, DEFAULT_SESSION_TIMEOUT, node::close);
        var unused = started.connection(); // beside members of feature level 1, the first session needs them all
        return started;
    }

    /** The state machine for each node, alone or beside those of the application: see {@link StateMachines}. */
    public static StateMachine stateMachine() {
        return new CoordinationState();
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
        if (sessionTimeout.compareTo(SHORTEST_SESSION_TIMEOUT) < 0
                || sessionTimeout.compareTo(LONGEST_SESSION_TIMEOUT) > 0) {
            throw new IllegalArgumentException("the session timeout must be 3 s to 1 hour, not " + sessionTimeout);
        }
        return new Coordination(access, sessionTimeout, () -> {});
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
     * A semaphore: a lock that up to {@code permits} share. All processes should pass the same number. If they differ,
     * a process gets a permit only while fewer are held than the number it passed.
     */
    public FencedLock semaphore(String name, int permits) {
        return new FencedLock(this, "semaphore/" + Messages.checkName(name), permits, "");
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

    Expiry expiry() {
        return expiry;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Queries linearizably. If there is no leader at the moment, asks again until the usual time-out. */
    CompletableFuture<Bytes> query(Bytes query) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        SessionLink link = access.sessions();
        query(query, link.nanoTime() + link.requestTimeout().toNanos(), answer);
        return answer;
    }

    private void query(Bytes query, long deadline, CompletableFuture<Bytes> answer) {
        SessionLink link = access.sessions();
        var unused = access.query(query, Consistency.LINEARIZABLE).whenComplete((result, failure) -> {
            if (failure == null) {
                answer.complete(result);
            } else if (Failures.cause(failure) instanceof NotLeaderException && link.nanoTime() < deadline) {
                link.schedule(RETRY_DELAY, () -> query(query, deadline, answer));
            } else {
                answer.completeExceptionally(Failures.cause(failure));
            }
        });
    }

    CompletableFuture<Bytes> propose(Bytes command) {
        return connection().thenCompose(open -> open.propose(command, false));
    }

    CompletableFuture<Held> acquire(PermitRequest wanted) {
        CompletableFuture<Held> answer = new CompletableFuture<>();
        acquire(wanted, answer);
        return answer;
    }

    private void acquire(PermitRequest wanted, CompletableFuture<Held> answer) {
        Consumer<Throwable> refused = failure -> {
            if (failure instanceof SessionExpiredException || (wanted.waits() && isTemporary(failure))) {
                acquire(wanted, answer);
            } else {
                answer.completeExceptionally(failure);
            }
        };
        var unused = connection().whenComplete((open, failure) -> {
            if (failure != null) {
                refused.accept(Failures.cause(failure));
            } else if (!answer.isDone()) {
                open.acquire(wanted, answer, refused);
            }
        });
    }

    /** Whether the cluster may answer later. The failed attempt to reach it took time, so a retry is no busy loop. */
    private static boolean isTemporary(Throwable failure) {
        return failure instanceof RaftException e
                && e.retry() != RaftException.Retry.NEVER
                && !(e instanceof NodeStoppedException || e instanceof OverloadedException);
    }

    static IllegalStateException closed() {
        return new IllegalStateException("the coordination is closed");
    }

    /** The present session, or a new one if there is none. */
    private synchronized CompletableFuture<Connection> connection() {
        if (isClosed) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<Connection> present = connection;
        boolean isUsable = present != null
                && !present.isCompletedExceptionally()
                && !(present.isDone() && present.join().isEnded());
        if (present == null || !isUsable) {
            present = Session.open(access, sessionTimeout).thenApply(session -> Connection.begin(access, session));
            connection = present;
        }
        return present;
    }

    void add(Candidacy candidacy) {
        if (isClosed()) {
            throw closed();
        }
        long unused = access.sessions().nanoTime(); // throws an exception if the node was not started
        candidacies.add(candidacy);
    }

    void remove(Candidacy candidacy) {
        candidacies.remove(candidacy);
    }

    /** Registers a subscription, so that {@link #close} closes it if it is still open. */
    ReplicatedMap.Subscription subscribe(EventSubscription subscription) {
        subscriptions.add(subscription);
        return () -> {
            subscriptions.remove(subscription);
            subscription.close();
        };
    }

    /**
     * Interrupts the tasks of leaders, waits for them up to the session timeout, releases all that this process holds,
     * and ends its listeners. Call it before you close the node: otherwise, others wait for the session timeout.
     */
    @Override
    public void close() {
        candidacies.forEach(Candidacy::close);
        boolean isInterrupted = Thread.interrupted(); // deferred: leader tasks may still run
        candidacies.forEach(candidacy -> candidacy.await(sessionTimeout));
        try {
            closeAsync().get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("could not release the permits; they expire with the session: {}", e.toString());
        }
        stop.run();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases all that this process holds, and ends the session and the listeners. */
    CompletableFuture<Void> closeAsync() {
        subscriptions.forEach(EventSubscription::close);
        CompletableFuture<Connection> last;
        synchronized (this) {
            isClosed = true;
            last = connection;
        }
        if (last == null || last.isCompletedExceptionally()) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isOpen = last.isDone();
        CompletableFuture<Void> released =
                last.thenCompose(open -> open.releaseAll().whenComplete((done, failure) -> open.close()));
        return isOpen ? released : CompletableFuture.completedFuture(null);
    }
}
