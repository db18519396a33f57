package io.raftkit;

import io.raftkit.consensus.Quorum;
import io.raftkit.deployment.Lineage;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.ClosedReplica;
import io.raftkit.host.GroupPlan;
import io.raftkit.host.HostSettings;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogStore.Context;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps {@link Step.Recover} and {@link Step.SetAside}. Each step commits with a single log write: appending
 * the new cluster's first entry, or removing the replica once its copy is durable. After a failure or crash before that
 * write, the replica is unchanged.
 */
final class RecoverySteps {
    private static final Log LOG = Log.of(RecoverySteps.class);

    /** How many election timeouts to wait for a node to notice that it has lost its quorum. */
    private static final int TIMEOUTS_TO_NOTICE = 5;

    private final HostSettings settings;
    private final Replicas replicas;
    private final Function<GroupId, GroupPlan> setup;
    private final EventLoop loop;

    RecoverySteps(HostSettings settings, Replicas replicas, Function<GroupId, GroupPlan> setup) {
        this.settings = settings;
        this.replicas = replicas;
        this.setup = setup;
        this.loop = replicas.shared().ownLoops().open(settings.id() + "-recovery");
    }

    CompletableFuture<Void> recover(Step.Recover step) {
        return whenNotServing(step, TIMEOUTS_TO_NOTICE).thenRunAsync(() -> recoverNow(step), loop::executeApart);
    }

    private CompletableFuture<Void> whenNotServing(Step.Recover step, int timeouts) {
        boolean serves = replicas.running(step.group())
                .filter(replica -> isOf(step.cluster(), replica) && serves(replica))
                .isPresent();
        if (!serves || timeouts == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> later = new CompletableFuture<>();
        loop.schedule(settings.config().electionTimeout().toNanos(), () -> later.complete(null));
        return later.thenCompose(nothing -> whenNotServing(step, timeouts - 1));
    }

    private void recoverNow(Step.Recover step) {
        Replica replica = running(step.group());
        if (Lineage.supersedes(configuration(replica).clusterId(), step.cluster())) {
            return;
        }
        requireLostMajority(step, configuration(replica));
        if (serves(replica)) {
            throw refusal(step, "it still serves, so not all of " + step.lost() + " are lost");
        }
        if (!replica.plan().isOfSetup()) {
            throw refusal(
                    step,
                    "groups(..) sets up no state machine with which to start it again."
                            + " Stop the host, and use 'raftkit recover --group'");
        }
        AtomicReference<@Nullable GroupPlan> next = new AtomicReference<>();
        try {
            replicas.whileClosed(replica, closed -> {
                GroupPlan stores = stores(replica);
                GroupPlan plan = setup.apply(step.group());
                next.set(plan);
                closed.withStateMachine(plan, machine -> beginNewCluster(step, closed, stores, machine));
            });
        } catch (RuntimeException e) {
            throw afterRestart(replica, next.get(), e);
        }
        ClusterId cluster = configuration(replicas.resume(Objects.requireNonNull(next.get())))
                .clusterId();
        if (!Lineage.supersedes(cluster, step.cluster())) {
            throw refusal(step, "its log has not kept the first entry of the new cluster");
        }
        LOG.warn(
                "{} has recovered group {} without {}: cluster {} supersedes {}",
                settings,
                step.group(),
                step.lost(),
                cluster,
                step.cluster());
    }

    private void beginNewCluster(Step.Recover step, ClosedReplica closed, GroupPlan stores, StateMachine machine) {
        DurableStateMachine onDisk = machine instanceof DurableStateMachine durable ? durable : null;
        SnapshotStore snapshots = Objects.requireNonNullElseGet(closed.snapshots(stores), MemorySnapshotStore::new);
        LogStore log = new DurableAtClose(closed.log(stores));
        try (Survivor survivor = onDisk == null
                ? Survivor.open(step.group(), settings.id(), log, snapshots)
                : Survivor.open(step.group(), settings.id(), log, snapshots, onDisk)) {
            requireLostMajority(step, survivor.evidence().configuration());
            Optional<String> damage = survivor.damage();
            if (damage.isPresent()) {
                throw refusal(
                        step,
                        damage.get() + ". Remove this replica to use another survivor or a backup, or stop the host"
                                + " and use 'raftkit recover --accept-damage'");
            }
            survivor.beginNewCluster(settings.self().address(), settings.newRandom());
        }
    }

    private void requireLostMajority(Step.Recover step, Configuration configuration) {
        if (step.lost().contains(settings.id())) {
            throw refusal(step, "this host is named as lost");
        }
        if (!configuration.clusterId().equals(step.cluster())) {
            throw refusal(
                    step, "its replica belongs to cluster " + configuration.clusterId() + ", not " + step.cluster());
        }
        if (Quorum.of(configuration).holds(voter -> !step.lost().contains(voter))) {
            throw refusal(step, "it has a majority without " + step.lost() + ". Use 'raftkit host replace'");
        }
    }

    private InvalidRequestException refusal(Step.Recover step, String reason) {
        return new InvalidRequestException(settings + " does not recover group " + step.group() + ": " + reason);
    }

    /**
     * Copies a replica's data aside and removes the replica. Takes a snapshot first, because only the snapshot and the
     * log are copied, not a state on disk. A failed snapshot is ignored, since an older snapshot plus the log may be
     * enough.
     */
    CompletableFuture<Void> setAside(Step.SetAside step) {
        return replicas.running(step.group())
                .filter(replica ->
                        isOf(step.cluster(), replica) && replica.status().lastApplied() > 0)
                .map(replica -> replica.node().requests().snapshot().handle((taken, failure) -> step))
                .orElseGet(() -> CompletableFuture.completedFuture(step))
                .thenAcceptAsync(this::setAsideNow, loop::executeApart);
    }

    private void setAsideNow(Step.SetAside step) {
        Replica replica = replicas.isStored(step.group()) ? running(step.group()) : null;
        if (replica != null && isOf(step.cluster(), replica)) {
            try {
                replicas.removeAfter(replica, closed -> closed.copyAside(stores(replica)));
            } catch (RuntimeException e) {
                throw afterRestart(replica, null, e);
            }
        }
    }

    /**
     * Returns a {@link GroupPlan} for the replica whose log and snapshot store are not open yet. A store instance opens
     * only once, so the application must create new ones.
     */
    private GroupPlan stores(Replica replica) {
        return replica.plan().hasGivenStores() ? setup.apply(replica.group()) : replica.plan();
    }

    private RuntimeException afterRestart(Replica replica, @Nullable GroupPlan plan, RuntimeException failure) {
        GroupId group = replica.group();
        try {
            if (replicas.isStored(group) && replicas.running(group).isEmpty()) {
                replicas.resume(plan == null ? setup.apply(group) : plan);
            }
        } catch (RuntimeException e) {
            LOG.warn("{} could not restart group {} after a failed step; its replica is kept", settings, group, e);
        }
        return failure;
    }

    private Replica running(GroupId group) {
        return replicas.running(group)
                .orElseThrow(() -> new InvalidRequestException(
                        "group " + group + " does not run on " + settings + ": start it or remove it"));
    }

    /** A replica that catches up with a leader is not ready, but its group has a majority. */
    private static boolean serves(Replica replica) {
        NodeHealth health = replica.node().monitor().health();
        return health.isReady()
                || (health.cause() == NodeHealth.Cause.BEHIND
                        && replica.status().leader() != null);
    }

    private static boolean isOf(ClusterId cluster, Replica replica) {
        return configuration(replica).clusterId().equals(cluster);
    }

    private static Configuration configuration(Replica replica) {
        return replica.status().configuration();
    }

    /**
     * Completes writes immediately, and reports their failures on close. {@link Survivor} would otherwise deadlock in a
     * simulation, where the host's disk loop runs on the waiting thread.
     */
    private static final class DurableAtClose implements LogStore, RiskSource, Verifiable {
        private final LogStore log;
        private final List<CompletableFuture<Void>> writes = new ArrayList<>();

        DurableAtClose(LogStore log) {
            this.log = log;
        }

        @Override
        public RecoveredLog recover(Context context) {
            return log.recover(context);
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return queued(log.write(write));
        }

        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            return queued(log.reset(lastIncluded));
        }

        private CompletionStage<Void> queued(CompletionStage<Void> write) {
            writes.add(write.toCompletableFuture());
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            return log.read(after, upTo, maxBytes);
        }

        @Override
        public void compact(LogId upTo) {
            log.compact(upTo);
        }

        @Override
        public boolean isDurable() {
            return log.isDurable();
        }

        @Override
        public List<Risk> risks() {
            return RiskSource.of(log);
        }

        @Override
        public Verifier verifier() {
            return Verifiable.of(log);
        }

        @Override
        public void close() {
            log.close();
            writes.stream().filter(CompletableFuture::isCompletedExceptionally).forEach(CompletableFuture::join);
        }
    }
}
