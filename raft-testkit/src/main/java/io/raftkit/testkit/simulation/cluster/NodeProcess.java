package io.raftkit.testkit.simulation.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.NodeListener;
import io.raftkit.testkit.simulation.environment.CrashableLogStore;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SimulatedSnapshotStore;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Statuses;
import io.raftkit.testkit.simulation.observation.Violation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One process of a node, from its start to its crash or stop. */
final class NodeProcess implements VirtualTime.Owner, NodeListener {

    /**
     * In one of this many seeds, nodes let requests linger, that is, wait to batch them with later ones. They wait
     * longer than by default, because simulated clients send slowly. In all other seeds, requests do not wait.
     */
    private static final int SEEDS_PER_LINGER = 6;

    private static final Duration LINGER = Duration.ofMillis(6);

    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final NodeView view;
    private final CrashableLogStore log;
    private final SimulatedSnapshotStore snapshots;
    private final SplittableRandom random;
    private final Set<ClientRequest> openRequests = new LinkedHashSet<>();
    private boolean terminated;
    private boolean failing;
    private @Nullable VirtualLoops loops;
    private @Nullable RaftNode raft;
    private @Nullable NodeStatus status;

    /** Creates a process that has not started. */
    NodeProcess(
            SimulatedNode node,
            SimulatedCluster cluster,
            NodeView view,
            CrashableLogStore log,
            SimulatedSnapshotStore snapshots,
            SplittableRandom random) {
        this.node = node;
        this.cluster = cluster;
        this.view = view;
        this.log = log;
        this.snapshots = snapshots;
        this.random = random;
    }

    /** The running node; empty before it has started. */
    Optional<RaftNode> raft() {
        return Optional.ofNullable(raft);
    }

    /** The status of the node after its last event. */
    Optional<NodeStatus> status() {
        return Optional.ofNullable(status);
    }

    /** Whether the disk has failed, so that the process will end soon. */
    boolean isFailing() {
        return failing;
    }

    /** The number of tasks and timers that wait on the event loops of this process. */
    int backlog() {
        return loops == null ? 0 : loops.backlog();
    }

    /** Makes pending writes durable soon. */
    void flushSoon() {
        log.flushSoon();
    }

    /** The client requests that this process must answer. */
    Set<ClientRequest> openRequests() {
        return openRequests;
    }

    /** Completes all open client requests with an unknown outcome. */
    void abandonRequests() {
        cluster.calls().abandon(openRequests);
    }

    void pauseBetweenClocks(long nanos) {
        if (loops != null) {
            loops.pauseBetweenClocks(nanos);
        }
    }

    /** Starts the node. */
    void start() {
        LocalClock clock = node.clock();
        loops = new VirtualLoops(
                cluster.time(), this, clock, random.split(), cluster.settings().jitterNanos());
        Extension extension = cluster.extension();
        RaftNodeBuilder builder = cluster.bootstrap().builder(node);
        builder.applicationVersion(cluster.systemUnderTest().applicationVersion());
        extension.configure(node.id(), builder);
        node.settings().accept(builder);
        cluster.settings().snapshotPolicy().ifPresent(builder::snapshotPolicy);
        raft = builder.config(cluster.settings().config())
                .stateMachine(node.stateDisk().open(cluster.systemUnderTest(), view, cluster.observers()))
                .log(extension.log(node.id(), cluster.systemUnderTest().logs().apply(log)))
                .snapshots(extension.snapshots(GroupId.DEFAULT, node.id(), snapshots))
                .transport(cluster.network().transport(node.id(), this, view, cluster.observers()))
                .loops(loops.following(cluster.skipped, node.id())
                        .upToFeatures(node.newestFeatures())
                        .dividingThresholdsBy(extension.thresholdDivisor()))
                .linger(Math.floorMod(cluster.seed() + 1, SEEDS_PER_LINGER) == 0 ? LINGER : Duration.ZERO)
                .random(random.split())
                .listener(this)
                .build()
                .start();
        status = raft.status();
        cluster.observers().started(view, status);
    }

    /** Terminates the process; none of its tasks runs any more. */
    void end() {
        terminated = true;
        abandonRequests();
    }

    /** Terminates the process without a shutdown; unsynced writes may be lost. */
    void crash() {
        end();
        log.crash();
        snapshots.crash();
        cluster.time().runApart(() -> node.stateDisk().crash(random)); // a message of another node may cause the crash
    }

    /** Notifies the observers if the last event changed the node's {@link NodeStatus}. */
    void reportStatus() {
        if (terminated || raft == null || status == null) {
            return;
        }
        NodeStatus before = status;
        status = raft.status();
        if (!Statuses.isSame(status, before)) {
            cluster.observers().changed(view, before, status);
        }
    }

    @Override
    public boolean isTerminated() {
        return terminated;
    }

    @Override
    public long pausedUntil() {
        return node.pausedUntil();
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        cluster.counters().snapshotsTaken++;
    }

    @Override
    public void snapshotInstalled(Snapshot snapshot) {
        cluster.counters().snapshotsInstalled++;
    }

    @Override
    public void removed() {
        cluster.observers().removed(view);
    }

    @Override
    public void replicaDiffers(ReplicaDifference difference) {
        if (!cluster.extension().checks(Risk.Kind.REPLICAS_DIFFER)) {
            cluster.observers().replicaDiffers(view, difference);
        }
    }

    @Override
    public void memberLostData(NodeId member, Incarnation now) {
        cluster.note(node.id() + " detects that " + member + " lost its data");
    }

    /**
     * Reports a violation if the node ignores a message as suspicious. That must not happen, because all nodes run
     * correct code, unless the {@link Extension} has rolled back a disk.
     */
    @Override
    public void suspicious(NodeId from, String what) {
        if (what.contains(Extension.OLD_VERSION) && !isOldMember(from)) {
            // An expected refusal of an old version: the sender is no member, or has been upgraded since.
            return;
        }
        if (cluster.extension().explainsSuspicion(GroupId.DEFAULT, from, what)) {
            return;
        }
        cluster.observers()
                .report(new Violation(
                        "No Unexpected Error", node.id() + " ignores a message from " + from + ": " + what));
    }

    private boolean isOldMember(NodeId id) {
        return status != null
                && status.configuration().member(id).isPresent()
                && cluster.node(id).newestFeatures() < Levels.NEWEST;
    }

    @Override
    public void failed(Throwable cause) {
        if (!terminated && node.faults().explains(cause)) {
            failing = true;
            cluster.time().schedule(0, this, node::endFailedProcess);
        } else if (!terminated && cluster.extension().handles(GroupId.DEFAULT, node.id(), cause)) {
            failing = true;
            cluster.time().schedule(0, this, node::crash);
        } else if (!terminated) {
            cluster.observers().report(cluster.unexpectedStop(node.id(), cause));
        }
    }
}
