package io.raftkit.runtime;

import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.RecoveredState;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Published;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.NodeObserver;
import io.raftkit.spi.NodeObserver.Request;
import io.raftkit.spi.SessionLink;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node from start to end: {@link #start} and {@link #close} list the steps in their order. In between, it passes the
 * requests of clients to the parts that handle them.
 */
public final class NodeRuntime implements SessionLink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final Duration MAX_CLOSING_TIME = Duration.ofMinutes(5);

    private final NodeSettings settings;
    private final NodePorts ports;
    private final Lifecycle lifecycle;
    private final CommandLimit commandLimit;

    /** Null until the node has started. */
    private volatile @Nullable NodeComponent node;

    /** Whether the state machine is reserved for this node. */
    private boolean isMachineClaimed;

    /** Called when the node fails or is closed, perhaps several times. Ordered, so that simulations repeat. */
    private final Set<Runnable> onStop = Collections.synchronizedSet(new LinkedHashSet<>());

    private final AtomicBoolean isTransportClosed = new AtomicBoolean();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public NodeRuntime(NodeSettings settings, NodePorts ports) {
        int maxPayloadBytes = ports.transport().maxPayloadBytes();
        this.settings = settings.withPayloadsUpTo(maxPayloadBytes);
        this.ports = ports;
        this.lifecycle = new Lifecycle(settings, ports.listener(), ports.loops());
        this.commandLimit = new CommandLimit(settings.config().maxCommandBytes(), maxPayloadBytes);
    }

    /** Recovers the node from its stores and starts it. If that fails, the node is closed. */
    public synchronized void start() {
        if (node != null || isClosing.get()) {
            throw new IllegalStateException(settings + " can be started once only");
        }
        if (commandLimit.isContradictory()) {
            LOG.warn("{} will refuse some commands: {}", settings, commandLimit);
        }
        try {
            // Recover from the stores: nothing is sent or received yet.
            NodeLoops loops = new NodeLoops(ports.loops(), ports.transport(), settings);
            RecoveredLog log = ports.log()
                    .recover(new LogStore.Context(
                            settings.group(),
                            settings.self(),
                            loops.disk(),
                            lifecycle,
                            ReplicatedState.indexOnDisk(ports.stateMachine())));
            boolean isStateOnDisk = ports.stateMachine() instanceof DurableStateMachine;
            Snapshot latest = latestSnapshot();
            claimStateMachine(latest == null || isStateOnDisk);
            String address = settings.endpoint().address();
            RecoveredState state = new RecoveredState(
                    log,
                    ReplicatedState.beginning(ports.stateMachine(), log, latest),
                    settings.members(),
                    settings.joinAs(),
                    ports.transport().isReachable(address) ? address : "",
                    settings.levels());
            RaftCore core = RaftCore.recover(
                    settings.self(),
                    isStateOnDisk ? withoutTrailingEntries(settings.config()) : settings.config(),
                    state,
                    settings.random(),
                    loops.raft().nanoTime());

            // Create the other parts, which has no effects.
            NodeComponent wired = DaggerNodeComponent.factory().create(ports, settings, loops, lifecycle, log, core);
            lifecycle.onFailure(() -> {
                lifecycle.roleChanged(wired.raftLoop().status());
                loops.bulk().execute(() -> {
                    failPendingRequests(wired);
                    closeTransport(); // the others notice at once, and elect another leader if this node led
                });
            });
            lifecycle.onHandover(() -> wired.changes().transferLeadership(null, false));
            lifecycle.onCompaction(wired.applier()::compactLog);

            // Listen and connect to the members, then step the core. Its first tick restores the state machine.
            NodeStatus recovered = wired.raftLoop().status();
            wired.peers().belongTo(recovered.configuration().clusterId());
            ports.transport()
                    .start(
                            new Transport.Local(settings.group(), settings.endpoint(), log.incarnation()),
                            wired.messageDispatcher());
            wired.peers().connect(recovered.configuration());
            lifecycle.recovered(recovered);
            wired.raftLoop().start();
            watch(wired, loops);
            node = wired;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Refuses a state machine that another node uses, or that would keep the state of an earlier node. */
    private void claimStateMachine(boolean keepsItsState) {
        if (keepsItsState && UsedStateMachines.contains(ports.stateMachine())) {
            throw new IllegalStateException(settings + ": the state machine object holds the state of another node,"
                    + " to which this one would add its own: create a new object for each node");
        }
        if (!UsedStateMachines.claim(ports.stateMachine())) {
            throw new IllegalStateException(settings + ": another node that runs in this process has the same state"
                    + " machine object: create a new object for each node");
        }
        isMachineClaimed = true;
    }

    /** The log behind a state on disk is limited in bytes only, see {@code StateCommitter}. */
    private static RaftConfig withoutTrailingEntries(RaftConfig config) {
        return config.toBuilder().trailingEntries(Long.MAX_VALUE).build();
    }

    /** Watches the loops that run application code from the disk loop, which runs none. */
    private void watch(NodeComponent started, NodeLoops loops) {
        Duration limit = settings.config().electionTimeout();
        new LoopWatch(loops.apply(), loops.disk(), limit, stack -> {
                    if (lifecycle.isRunning() && !started.applier().isRestoring()) {
                        lifecycle.applyingIsHeldUp(stack);
                    }
                })
                .start();
        if (!ports.listener().equals(NodeListener.NONE)) {
            new LoopWatch(lifecycle.events(), loops.disk(), limit, lifecycle::listenerIsHeldUp).start();
        }
    }

    private @Nullable Snapshot latestSnapshot() {
        try {
            ports.snapshots().claim(settings.group(), settings.self());
            return ports.snapshots().latest().orElse(null);
        } catch (IOException e) {
            throw new StorageException(settings + ": the snapshots cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Closes the node and its ports, or waits until another thread has done so; an event loop of this node does not
     * wait, because that thread waits for it.
     */
    @Override
    public void close() {
        if (isClosing.getAndSet(true)) {
            ports.loops().await(closed, MAX_CLOSING_TIME);
            return;
        }
        try {
            closeAll();
        } finally {
            closed.complete(null);
        }
    }

    /** Each step runs even if one before it has failed; then the first failure is thrown. */
    private synchronized void closeAll() {
        NodeComponent started = node;
        Closing closing = new Closing();
        if (started != null) {
            lifecycle.closing();
            closing.run(() -> handOverLeadership(started));
        }
        closing.run(lifecycle::close);
        if (started != null) {
            closing.run(() -> failPendingRequests(started)); // a task that waits for one of them can end then
        }
        closing.run(this::closeTransport);
        closing.run(ports.loops()::close);
        if (started != null) {
            closing.run(started.snapshotReceiver()::close);
            closing.run(started.snapshotSender()::close);
        }
        closing.run(ports.log()::close); // commits the queued writes
        closing.run(ports.snapshots()::close);
        if (isMachineClaimed) {
            UsedStateMachines.release(ports.stateMachine());
        }
        closing.finish();
        if (started != null) {
            lifecycle.closed();
        }
    }

    private void closeTransport() {
        if (!isTransportClosed.getAndSet(true)) {
            ports.transport().close();
        }
    }

    /** Hands leadership over, and waits at most one election timeout for that (diss. 3.10). */
    private void handOverLeadership(NodeComponent started) {
        if (started.raftLoop().status().isLeader()) {
            ports.loops()
                    .await(transferLeadership(null, false), settings.config().electionTimeout());
        }
    }

    private void failPendingRequests(NodeComponent started) {
        List.copyOf(onStop).forEach(Runnable::run);
        started.proposals().close();
        started.reads().close();
        started.changes().close();
        started.events().close(lifecycle::stopped);
        started.applier().close();
    }

    /** Runs steps and remembers the first failure. An interrupt is deferred to the end: it would close open files. */
    private static final class Closing {
        private @Nullable RuntimeException failure;
        private boolean isInterrupted;

        void run(Runnable step) {
            isInterrupted |= Thread.interrupted();
            try {
                step.run();
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }

        void finish() {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** See {@code RaftNode.propose}. */
    public CompletableFuture<Bytes> propose(Bytes command) {
        commandLimit.check(command);
        return submit(Request.COMMAND, started -> started.proposals().propose(command));
    }

    /** See {@code RaftNode.apply}. */
    public CompletableFuture<Applied> apply(Bytes command) {
        commandLimit.check(command);
        return submit(Request.COMMAND, started -> started.proposals().apply(command, false));
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request) {
        return submit(Request.COMMAND, started -> started.proposals().apply(request, true));
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
        return cluster().equals(only)
                ? applyRequest(request)
                : CompletableFuture.failedFuture(
                        new NotLeaderException(settings + " does not belong to the cluster " + only, null));
    }

    @Override
    public ClusterId cluster() {
        return status().configuration().clusterId();
    }

    @Override
    public void check(Bytes command) {
        commandLimit.checkLength(command.length() + SessionRequest.HEADER_BYTES);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        bulk().schedule(delay.toNanos(), lifecycle.guard(task));
    }

    private EventLoop bulk() {
        NodeComponent started = node;
        if (started == null) {
            throw new IllegalStateException(settings + " is not started");
        }
        return started.loops().bulk();
    }

    @Override
    public void onClose(Runnable action) {
        onStop.add(action);
        if (!lifecycle.isRunning()) {
            action.run();
        }
    }

    @Override
    public void forget(Runnable action) {
        onStop.remove(action);
    }

    @Override
    public long nanoTime() {
        return bulk().nanoTime();
    }

    @Override
    public ClockReading clocks() {
        return bulk().clocks();
    }

    @Override
    public boolean isRemoved() {
        return lifecycle.isRemoved();
    }

    @Override
    public long maxPendingBytes() {
        return settings.config().maxPendingBytes();
    }

    @Override
    public Duration requestTimeout() {
        return settings.config().requestTimeout();
    }

    /**
     * Queries a state that contains every write acknowledged before.
     *
     * @param mayUseLease whether the leader may rely on its lease, if the configuration has one
     */
    public CompletableFuture<Bytes> read(Bytes query, boolean mayUseLease) {
        return submit(Request.QUERY, started -> started.reads().read(query, mayUseLease));
    }

    /** Queries a state that has applied {@code index}; the present state if that is 0. */
    public CompletableFuture<Bytes> readAt(long index, Bytes query) {
        return submit(Request.QUERY, started -> started.reads().readAt(index, query));
    }

    /** Queries a state that contains every write acknowledged more than {@code stalenessNanos} ago. */
    public CompletableFuture<Bytes> readWithin(long stalenessNanos, Bytes query) {
        return submit(Request.QUERY, started -> started.reads().readWithin(stalenessNanos, query));
    }

    /** See {@code RaftAccess.events}. */
    public CompletableFuture<List<Published>> events(long index) {
        return submit(started -> started.events().after(index));
    }

    /** See {@code RaftNode.changeMembership}; {@code mayForward} as {@code RaftNode.administration} does. */
    public CompletableFuture<Long> changeMembership(Configuration target, long expectedIndex, boolean mayForward) {
        return submit(
                Request.ADMINISTRATION,
                started -> started.changes().changeMembership(target, expectedIndex, mayForward));
    }

    /** See {@code RaftNode.transferLeadership}; null for the best voter. */
    public CompletableFuture<Long> transferLeadership(@Nullable NodeId target, boolean mayForward) {
        return submit(Request.ADMINISTRATION, started -> started.changes().transferLeadership(target, mayForward));
    }

    /** See {@code RaftNode.snapshot}. */
    public CompletableFuture<Snapshot> snapshot() {
        return submit(Request.ADMINISTRATION, started -> started.applier().takeSnapshot());
    }

    private <T> CompletableFuture<T> submit(Request kind, Function<NodeComponent, CompletableFuture<T>> request) {
        if (!lifecycle.isObserved()) {
            return submit(request);
        }
        long begun = lifecycle.events().nanoTime();
        CompletableFuture<T> answer = submit(request);
        var unused = answer.whenComplete((result, failure) -> {
            long nanos = lifecycle.events().nanoTime() - begun;
            lifecycle.measured(each -> each.answered(kind, nanos, failure));
        });
        return answer;
    }

    private <T> CompletableFuture<T> submit(Function<NodeComponent, CompletableFuture<T>> request) {
        NodeComponent started = node;
        if (started == null) {
            return CompletableFuture.failedFuture(new NodeStoppedException(settings + " is not started"));
        }
        if (!lifecycle.isRunning()) {
            return CompletableFuture.failedFuture(lifecycle.stopped());
        }
        CompletableFuture<T> answer;
        try {
            answer = request.apply(started);
        } catch (RaftException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (!lifecycle.isRunning()) {
            // The node has stopped meanwhile, and may have failed its pending requests before this one was added.
            failPendingRequests(started);
        }
        return answer;
    }

    /**
     * One consistent view of the node, taken after the latest step.
     *
     * @throws IllegalStateException if the node has never started
     */
    public NodeStatus status() {
        NodeComponent started = node;
        if (started == null) {
            throw new IllegalStateException(settings + " is not started");
        }
        return started.raftLoop().status();
    }

    /** See {@code RaftNode.health}. */
    public NodeHealth health() {
        NodeComponent started = node;
        return started == null
                ? new NodeHealth(false, false, Duration.ZERO, settings + " is not started")
                : started.healthCheck().of(started.raftLoop().status());
    }

    /** See {@code RaftNode.gauges}. */
    public NodeGauges gauges() {
        NodeComponent started = node;
        if (started == null) {
            throw new IllegalStateException(settings + " is not started");
        }
        return started.gauges().read();
    }

    /** See {@code RaftNode.observe}. */
    public void observe(NodeObserver observer) {
        lifecycle.observe(observer);
        NodeComponent started = node;
        if (started != null) {
            // On the raft loop, so that no change is missed or comes in the wrong order.
            started.loops()
                    .raft()
                    .execute(() -> lifecycle.measurePresent(started.raftLoop().status()));
        }
    }

    /** The cause if the node has failed. */
    public Optional<Throwable> failure() {
        return lifecycle.failure();
    }

    public NodeId id() {
        return settings.self();
    }
}
