package io.raftkit.runtime.request;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.RaftException;
import io.raftkit.machines.EventFilter;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeObserver.Request;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for the requests of a node's clients. Refuses them unless the node runs, passes each to the part that
 * handles it, measures the time until its answer, and fails the pending ones when the node stops. From any thread.
 */
public final class ClientRequests {
    private final NodeSettings settings;
    private final CommandCheck check;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final Measurements measurements;
    private final EventLoop clock;
    private final Supplier<@Nullable StartedNode> node;
    private final ReadyWaiters readyWaiters;

    /**
     * Called when the node fails or is closed, perhaps several times. Ordered, so that simulations are deterministic.
     */
    private final Set<Runnable> onStop = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Requests go to the result of {@code node}, which is null until the node has started. */
    public ClientRequests(
            NodeSettings settings, CommandCheck check, PreStartServices parts, Supplier<@Nullable StartedNode> node) {
        this.settings = settings;
        this.check = check;
        this.lifecycle = parts.lifecycle();
        this.availability = parts.availability();
        this.measurements = parts.measurements();
        this.clock = parts.reporter().loop();
        this.node = node;
        this.readyWaiters = new ReadyWaiters(settings, lifecycle);
    }

    /** See {@code RaftNode.whenReady}. */
    public CompletableFuture<Void> whenReady(BooleanSupplier isReady) {
        return submit(started -> readyWaiters.add(started.loops(), isReady));
    }

    /** See {@code RaftNode.propose}. */
    public CompletableFuture<Bytes> propose(Bytes command) {
        check.checkLength(command);
        return submitCommand(
                command, started -> started.proposals().propose(command, check.ofCommand(command, started)));
    }

    /**
     * Proposes the command of a leader's timer. It bypasses load shedding, because only one such command is in flight.
     */
    public CompletableFuture<Bytes> proposeOfTimer(Bytes command) {
        check.checkLength(command);
        return submitCommand(
                command, started -> started.proposals().proposeOfTimer(command, check.ofCommand(command, started)));
    }

    /** See {@code RaftNode.apply}. */
    public CompletableFuture<Applied> apply(Bytes command) {
        check.checkLength(command);
        return submitCommand(
                command, started -> started.proposals().apply(command, false, check.ofCommand(command, started)));
    }

    /** Proposes an encoded request of a session. */
    CompletableFuture<Applied> applyOfSession(Bytes request) {
        return submitProposal(
                request,
                SessionRequest.hasCommand(request),
                started -> started.proposals().apply(request, true, check.ofRequest(request, started)));
    }

    /** Queries a state that contains every write acknowledged before. */
    public CompletableFuture<Bytes> read(Bytes query) {
        return submit(Request.QUERY, started -> upToDate(started).reads().read(query, false));
    }

    /**
     * Like {@link #read}, but the leader may rely on its lease, if the configuration has one.
     *
     * @param mayUseCaller see {@code Consistency.onCallingThread}
     */
    public CompletableFuture<Bytes> readByLease(Bytes query, boolean mayUseCaller) {
        return submit(Request.QUERY, started -> upToDate(started).reads().readByLease(query, mayUseCaller));
    }

    /** Queries a state that has applied {@code index}; the current state if that is 0. */
    public CompletableFuture<Bytes> readAt(long index, Bytes query, boolean mayUseCaller) {
        return submit(Request.QUERY, started -> serving(started).reads().readAt(index, query, mayUseCaller));
    }

    /** Queries a state that contains every write acknowledged more than {@code stalenessNanos} ago. */
    public CompletableFuture<Bytes> readWithin(long stalenessNanos, Bytes query, boolean mayUseCaller) {
        return submit(
                Request.QUERY, started -> upToDate(started).reads().readWithin(stalenessNanos, query, mayUseCaller));
    }

    /** See {@code RaftNode.readIndex}. */
    public CompletableFuture<Bytes> readIndex() {
        return submit(started -> serving(started).reads().read(null, false));
    }

    /** See {@code SessionLink.eventsOfAll}. */
    public CompletableFuture<List<Published>> events(long index, List<Bytes> prefixes) {
        EventFilter filter = EventFilter.of(prefixes);
        return submit(started -> {
            CompletableFuture<List<Published>> next = serving(started).events().after(index, filter);
            new CursorCheck(started, index, next, settings.config().heartbeatInterval()).run();
            return next;
        });
    }

    /** See {@code Administration.changeMembership}; without {@code mayForward}, only at the leader. */
    public CompletableFuture<Long> changeMembership(Configuration target, long expectedIndex, boolean mayForward) {
        return submit(
                Request.ADMINISTRATION,
                started -> started.changes().changeMembership(target, expectedIndex, mayForward));
    }

    /** See {@code Administration.transferLeadership}; a null {@code target} lets the leader choose a voter. */
    public CompletableFuture<Long> transferLeadership(@Nullable NodeId target, boolean mayForward) {
        return submit(Request.ADMINISTRATION, started -> started.changes().transferLeadership(target, mayForward));
    }

    /** See {@code RaftNode.snapshot}. */
    public CompletableFuture<Snapshot> snapshot() {
        return submit(Request.ADMINISTRATION, started -> {
            CompletableFuture<Snapshot> taken = started.takeSnapshot();
            var _ = taken.thenAccept(started.space()::keep);
            return taken;
        });
    }

    /** See {@code Administration.backup}: waits like a linearizable read, then takes a snapshot and opens it. */
    public CompletableFuture<SnapshotStream> backup() {
        CompletableFuture<SnapshotStream> answer = new RequestFuture<>(this::isOwnThread);
        openBackup(answer, true);
        return answer;
    }

    /** An idle node reuses its last snapshot. If the file was deleted, a second attempt takes a new one. */
    private void openBackup(CompletableFuture<SnapshotStream> answer, boolean isFirstAttempt) {
        var _ = submit(started -> started.reads()
                        .read(null, false)
                        .thenCompose(fresh -> {
                            started.source().requireSuitableForBackup();
                            return submit(Request.ADMINISTRATION, StartedNode::takeSnapshot);
                        })
                        .thenApply(taken -> {
                            started.source().requireSuitableForBackup();
                            return started.snapshotReader()
                                    .openAtLeast(taken)
                                    .from(new SnapshotStream.Origin(
                                            settings.group(), !settings.limits().isShared()));
                        }))
                .whenComplete((opened, failure) -> {
                    if (isFirstAttempt && isFileMissing(failure)) {
                        openBackup(answer, false);
                    } else if (failure != null) {
                        answer.completeExceptionally(failure);
                    } else if (!answer.complete(opened)) {
                        discard(opened);
                    }
                });
    }

    private static boolean isFileMissing(@Nullable Throwable failure) {
        return failure != null && (failure instanceof NoSuchFileException || isFileMissing(failure.getCause()));
    }

    private StartedNode upToDate(StartedNode started) {
        if (!started.condition().now().canReadLinearizably()) {
            throw new NotLeaderException(
                    "read at another server: " + started.condition().report().orElse("its state has differed"), null);
        }
        return serving(started);
    }

    /** See {@code RaftNode.rebuildState}. */
    public CompletableFuture<Long> rebuildState(@Nullable NodeId source) {
        return administer((started, answer) -> started.rebuildState(source, answer));
    }

    /** See {@code RaftNode.acceptState}. */
    public CompletableFuture<Long> acceptState() {
        return administer(StartedNode::acceptState);
    }

    /** See {@code RaftNode.confirmVersion}. */
    public CompletableFuture<Long> confirmVersion(int version, boolean isDryRun) {
        return administer(
                (started, answer) -> new VersionConfirmation(settings, started, version, isDryRun, answer).begin());
    }

    private CompletableFuture<Long> administer(BiConsumer<StartedNode, CompletableFuture<Long>> request) {
        return submit(Request.ADMINISTRATION, started -> {
            CompletableFuture<Long> answer = new RequestFuture<>(this::isOwnThread);
            request.accept(started, answer);
            Runnable fail = () -> answer.completeExceptionally(lifecycle.stopped());
            onStop(fail);
            var _ = answer.whenComplete((index, failure) -> forget(fail));

            return answer;
        });
    }

    private <T> CompletableFuture<T> submitCommand(Bytes command, Function<StartedNode, CompletableFuture<T>> request) {
        return submitProposal(command, true, request);
    }

    private <T> CompletableFuture<T> submitProposal(
            Bytes payload, boolean hasCommand, Function<StartedNode, CompletableFuture<T>> request) {
        return submit(
                Request.COMMAND,
                started -> serving(started).earlyCommands().submit(payload, hasCommand, () -> request.apply(started)));
    }

    /**
     * Throws if a recovered or restored cluster has replaced this one. This blocks commands, queries and events, but
     * not snapshots or backups.
     */
    private StartedNode serving(StartedNode started) {
        if (availability.isSuperseded()) {
            throw availability.notLeader(null);
        }
        return started;
    }

    private static void discard(SnapshotStream cancelled) {
        try {
            cancelled.close();
        } catch (IOException e) {
            // Nothing is lost, because the stream was only open for reading.
        }
    }

    private <T> CompletableFuture<T> submit(Request kind, Function<StartedNode, CompletableFuture<T>> request) {
        if (!measurements.isObserved()) {
            return submit(request);
        }
        long begun = clock.nanoTime();
        CompletableFuture<T> answer = submit(request);
        var _ = answer.whenComplete((result, failure) -> {
            long nanos = clock.nanoTime() - begun;
            measurements.report(each -> each.answered(kind, nanos, failure));
        });
        return answer;
    }

    private <T> CompletableFuture<T> submit(Function<StartedNode, CompletableFuture<T>> request) {
        StartedNode started = node.get();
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
            return RequestFuture.failed(started.loops().isOwnThread(), e);
        }
        if (!lifecycle.isRunning()) {
            // The node has stopped meanwhile, and may have failed its pending requests before this one was added.
            failPending(started);
        }
        return answer;
    }

    /** See {@code SessionLink.isOwnThread}. */
    boolean isOwnThread() {
        StartedNode started = node.get();
        return started != null && started.loops().isOwnThread().getAsBoolean();
    }

    /**
     * Runs {@code action} when the node stops, or at once if it has stopped, so that pending requests can be failed.
     */
    void onStop(Runnable action) {
        onStop.add(action);
        if (!lifecycle.isRunning()) {
            action.run();
        }
    }

    /** Removes an action of {@link #onStop(Runnable)}. */
    void forget(Runnable action) {
        onStop.remove(action);
    }

    /** Fails all requests without an answer, because the node has stopped. May be called several times. */
    public void failPending(StartedNode started) {
        List.copyOf(onStop).forEach(Runnable::run);
        readyWaiters.close();
        started.earlyCommands().release();
        started.proposals().close();
        started.reads().close();
        started.changes().close();
        started.events().close(lifecycle::stopped);
        started.snapshotTaker().close();
    }
}
