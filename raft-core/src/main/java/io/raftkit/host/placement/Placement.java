package io.raftkit.host.placement;

import io.raftkit.consensus.HostMessage;
import io.raftkit.deployment.Step;
import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.host.GroupPlan;
import io.raftkit.host.HostDirectory;
import io.raftkit.host.HostSettings;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.ClusterId;
import io.raftkit.model.DrainProgress;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.RiskSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes calls and messages from any thread to the loop that balances leaders and moves replicas. */
public final class Placement implements SharedTransport.Listener, Replicas.Observer, RiskSource {
    /** Beyond this queue length, messages are dropped; their senders repeat them. */
    private static final int MAX_WAITING_MESSAGES = 10_000;

    private final PlacementContext context;
    private final PlacementFiles placementFiles;
    private final Moves moves;
    private final OrphanReplicaCleaner orphanCleaner;
    private final ProvisionalReplicas provisional;
    private final BooleanSupplier isDiskFull;
    private final IncomingMoves incomingMoves;
    private final LeaderBalance balance;
    private final NameCheck names;

    /** The futures that were returned to the application and are not complete yet. {@link #close} fails them. */
    private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();

    private final AtomicLong lastCall = new AtomicLong();
    private final AtomicInteger waitingMessages = new AtomicInteger();
    private volatile boolean isClosed;

    /** The result of the latest {@link #drain}; incomplete while that runs. Set on the placement loop. */
    private volatile CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);

    /**
     * Creates the component that moves a host's replicas and balances its leaders.
     *
     * @param setup asks the application to set up a group that moves here; throws if it refuses
     */
    public Placement(
            HostSettings settings,
            Replicas replicas,
            Function<GroupId, GroupPlan> setup,
            @Nullable HostDirectory directory,
            BooleanSupplier isDiskFull) {
        EventLoop loop = replicas.shared().ownLoops().open(settings.id() + "-placement");
        this.context = new PlacementContext(settings, replicas, loop, settings.newRandom(), this);
        this.isDiskFull = isDiskFull;
        this.names = new NameCheck(context);
        this.placementFiles = new PlacementFiles(context, directory == null ? null : directory.root());
        this.orphanCleaner = new OrphanReplicaCleaner(context);
        this.moves = new Moves(context, orphanCleaner);
        this.provisional = new ProvisionalReplicas(context, placementFiles, moves, orphanCleaner);
        this.incomingMoves = new IncomingMoves(context, setup, this::objection, provisional);
        this.balance = new LeaderBalance(
                context, group -> isClosed || isDrained() || !drained.isDone() || moves.isLeaving(group));
    }

    /** Call this after the stored groups have started. */
    public void start() {
        placementFiles.read().forEach(provisional::resume);
        context.replicas().observe(this);
        context.transport().listen(this);
        context.loop().execute(balance::start);
    }

    @Override
    public void received(NodeId from, HostMessage message) {
        boolean isOurs = message instanceof HostMessage.Leading
                || message instanceof HostMessage.MoveRequest
                || message instanceof HostMessage.MoveResponse
                || message instanceof HostMessage.Placing;
        if (isOurs && !isClosed && waitingMessages.get() < MAX_WAITING_MESSAGES) {
            waitingMessages.incrementAndGet();
            context.loop().execute(() -> dispatch(from, message));
        }
    }

    private void dispatch(NodeId from, HostMessage message) {
        waitingMessages.decrementAndGet();
        switch (message) {
            case HostMessage.Leading leading -> balance.received(from, leading);
            case HostMessage.MoveRequest request -> {
                if (orphanCleaner.cancel(request.group())) {
                    incomingMoves.received(from, request);
                }
            }
            case HostMessage.MoveResponse response -> moves.received(from, response);
            case HostMessage.Placing placing ->
                PlacementCodec.decode(placing.content()).ifPresent(note -> dispatch(from, note));
            case HostMessage.ClientPort _, HostMessage.IsHost _, HostMessage.GroupGone _, HostMessage.Beat _ -> {}
        }
    }

    private void dispatch(NodeId from, PlacementMessage note) {
        switch (note) {
            case PlacementMessage.Order order -> moves.received(from, order);
            case PlacementMessage.Question question -> orphanCleaner.received(from, question, moves::adds);
            case PlacementMessage.Lookup lookup -> names.received(from, lookup);
            case PlacementMessage.Found found -> names.received(from, found);
            case PlacementMessage.Report report -> {
                moves.received(from, report);
                orphanCleaner.received(report);
                provisional.received(report);
            }
        }
    }

    /**
     * The reason why this host refuses a replica; empty if it accepts it. A negative move number means that the host
     * must accept the replica even if it is drained: see {@link PlacementMessage.Order}.
     */
    private Optional<String> objection(HostMessage.MoveRequest request) {
        if (!drained.isDone()) {
            return Optional.of("it is being drained");
        }
        if (isDrained() && request.move() > 0) {
            return Optional.of("it is drained: " + undrainAdvice());
        }
        if (moves.isLeaving(request.group())) {
            return Optional.of("its replica of that group is moving away");
        }
        return isDiskFull.getAsBoolean() ? Optional.of("its disk is full") : Optional.empty();
    }

    private String undrainAdvice() {
        return "to use it again, run 'raftkit host undrain " + context.id() + "', or call undrain()";
    }

    public NameCheck names() {
        return names;
    }

    public boolean isDrained() {
        return placementFiles.isDrained();
    }

    /** Whether this host has requested an unfinished move of the group, or is the target of one. */
    public boolean isMoving(GroupId group) {
        return moves.contains(group) || provisional.contains(group);
    }

    /**
     * How many more replicas this host has capacity for; 0 if its disk is full. Ignores whether the host is drained.
     */
    public int room() {
        return isDiskFull.getAsBoolean() ? 0 : context.replicas().room();
    }

    @Override
    public List<Risk> risks() {
        if (!isDrained() || !drained.isDone() || context.replicas().stored().isEmpty()) {
            return List.of();
        }
        return List.of(new Risk(
                Risk.Kind.SETUP,
                context.settings() + " is marked as drained, but has replicas. Complete the drain before you stop it; "
                        + undrainAdvice()));
    }

    public CompletableFuture<Void> run(Step.Move step) {
        boolean isRepair = step.source().equals(step.target().id());
        return submit(
                answer -> moves.begin(replica(step.group(), step.cluster()), step.source(), step.target(), isRepair)
                        .result());
    }

    public CompletableFuture<Void> run(Step.Add step) {
        return submit(answer -> moves.begin(replica(step.group(), step.cluster()), null, step.target(), false)
                .result());
    }

    public CompletableFuture<Void> run(Step.Discard step) {
        return submit(answer -> orphanCleaner.begin(step));
    }

    public CompletableFuture<Void> run(Step.MarkDrained step) {
        return submit(answer -> {
            if (!step.isDrained()) {
                drained.completeExceptionally(new ConfigurationConflictException(
                        "the drain of " + context.settings() + " was ended by an undrain"));
            }
            return placementFiles.setDrained(step.isDrained());
        });
    }

    public CompletableFuture<Void> run(Step.MarkGrowing step) {
        return submit(answer -> placementFiles.set(step));
    }

    public List<Step.MarkGrowing> growing() {
        return placementFiles.growing();
    }

    private Replica replica(GroupId group, ClusterId cluster) {
        Replica replica = context.running(group);
        if (!replica.status().configuration().clusterId().equals(cluster)) {
            throw new InvalidRequestException("the replica of group " + group + " on " + context.settings()
                    + " does not belong to cluster " + cluster + ": ask the host of a member");
        }
        return replica;
    }

    @Override
    public void removed(GroupId group) {
        incomingMoves.removed(group);
    }

    /** See {@code RaftHost.move}. */
    public CompletableFuture<Void> move(GroupId group, Endpoint target) {
        if (target.id().equals(context.settings().id())) {
            throw new IllegalArgumentException(context.settings() + " cannot move group " + group + " to itself");
        }
        return submit(answer -> moves.depart(group, target, true).result());
    }

    /** See {@code RaftHost.drain}. */
    public CompletableFuture<Void> drain(Collection<Endpoint> targets, Consumer<DrainProgress> progress) {
        List<Endpoint> others = targets.stream()
                .filter(target -> !target.id().equals(context.settings().id()))
                .toList();
        if (others.isEmpty()) {
            throw new IllegalArgumentException(
                    context.settings() + " cannot be drained without another host as target");
        }
        return submit(answer -> {
            if (!drained.isDone()) {
                throw new ConfigurationConflictException(context.settings() + " is being drained already");
            }
            CompletableFuture<Void> result = new CompletableFuture<>();
            drained = result;
            var _ = answer.whenComplete((nothing, failure) -> result.cancel(false));
            CompletableFuture<Void> marked = placementFiles.setDrained(true);
            var ignored = marked.whenComplete(
                    (nothing, failure) -> new Drain(context, moves, others, progress, result).proceed());
            // Retry writing the drained marker if that failed: the drain has freed disk space.
            return result.thenCompose(done -> marked.exceptionallyCompose(failure -> placementFiles.setDrained(true)));
        });
    }

    /**
     * Runs work on the placement loop, and completes the returned future on another thread, because its callbacks may
     * block.
     */
    private CompletableFuture<Void> submit(Function<CompletableFuture<Void>, CompletableFuture<Void>> work) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        long call = lastCall.incrementAndGet();
        pending.put(call, answer);
        var _ = answer.whenComplete((nothing, failure) -> pending.remove(call));
        if (isClosed) {
            answer.completeExceptionally(stopped());
            return answer;
        }
        context.loop().execute(() -> {
            try {
                var ignored = work.apply(answer)
                        .whenComplete((nothing, failure) -> context.loop()
                                .executeApart(
                                        failure == null
                                                ? () -> answer.complete(null)
                                                : () -> answer.completeExceptionally(Causes.of(failure))));
            } catch (RuntimeException e) {
                context.loop().executeApart(() -> answer.completeExceptionally(e));
            }
        });
        return answer;
    }

    /** Stops accepting leadership and replicas, and fails the application's pending futures. */
    public void close() {
        isClosed = true;
        List.copyOf(pending.values()).forEach(answer -> answer.completeExceptionally(stopped()));
    }

    private NodeStoppedException stopped() {
        return new NodeStoppedException(
                context.settings() + " is closed; restart it and repeat the request to continue");
    }
}
