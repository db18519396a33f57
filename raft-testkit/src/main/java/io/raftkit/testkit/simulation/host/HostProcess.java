package io.raftkit.testkit.simulation.host;

import io.raftkit.GroupBuilder;
import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.files.CrashFileSystem;
import io.raftkit.testkit.simulation.environment.CrashableSharedLog;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.SimulatedSnapshotStore;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One process of a host, from its start to its crash or stop. Reports each group's events to its observers. */
final class HostProcess implements VirtualTime.Owner, HostListener, SimulatedNetwork.Tap {
    private static final int MAX_CHANGES_IN_CRASH = 40;

    private final SimulatedHost host;
    private final Deployment deployment;
    private final CrashableSharedLog log;
    private final VirtualLoops loops;
    private final SplittableRandom random;
    private final List<SimulatedSnapshotStore> snapshots = new ArrayList<>();

    /** For each group, the node that the application has configured last and that the host has not started yet. */
    private final Map<GroupId, ReplicaNode> prepared = new HashMap<>();

    private final List<ReplicaNode> running = new ArrayList<>();
    private @Nullable RaftHost raft;
    private boolean isPowerFailing;
    private boolean isFailing;
    private boolean terminated;

    HostProcess(
            SimulatedHost host,
            Deployment deployment,
            CrashableSharedLog log,
            LocalClock clock,
            SplittableRandom random) {
        this.host = host;
        this.deployment = deployment;
        this.log = log;
        this.random = random;
        this.loops = new VirtualLoops(
                deployment.time(),
                this,
                clock,
                random.split(),
                deployment.settings().jitterNanos());
    }

    void start() {
        raft = RaftHost.builder()
                .id(host.id())
                .address(host.endpoint().address())
                .config(deployment.settings().config())
                .limits(deployment.plan().limits())
                .directory(host.directory())
                .log(host.replicas().watch(log))
                .snapshots((group, incarnation) -> snapshotStore(group))
                .transport(deployment.network().transport(host.id(), this, this))
                .loops(loops)
                .random(random.split())
                .groups(this::setUp)
                .start();
        raft.addListener(this);
    }

    private void setUp(GroupBuilder group) {
        ReplicaNode node = new ReplicaNode(group.id(), host, this, deployment);
        prepared.put(group.id(), node);
        if (deployment.underTest().isOnDisk()) {
            group.stateMachine(node::stateMachine);
        } else {
            group.stateMachine(node.stateMachine(Path.of("")));
        }
        deployment.settings().snapshotPolicy().ifPresent(group::snapshotPolicy);
        group.listener(node)
                .linger(Duration.ZERO)
                .localCheckpoint(true)
                .applicationVersion(deployment.underTest().application().applicationVersion());
        deployment.extension().configure(host.id(), group);
        host.replicas()
                .of(group.id())
                .ifPresent(stored -> stored.origin().members().accept(group));
    }

    private SnapshotStore snapshotStore(GroupId group) {
        SimulatedSnapshotStore store = new SimulatedSnapshotStore(
                host.replicas().existing(group).view().disk(),
                deployment.settings().disk().snapshotsKept(),
                host.faults(),
                () -> deployment.counters().snapshotsResumed++);
        snapshots.add(store);
        return deployment.extension().snapshots(group, host.id(), store);
    }

    RaftHost raft() {
        return Objects.requireNonNull(raft);
    }

    int backlog() {
        return loops.backlog();
    }

    void flushSoon() {
        log.flushSoon();
    }

    void powerOffSoon() {
        isPowerFailing = true;
        log.powerOffSoon();
    }

    /** Whether the process has ended or is losing power. The simulation then ignores failures of its nodes. */
    boolean isEnding() {
        return isPowerFailing || terminated;
    }

    boolean hasStarted() {
        return raft != null;
    }

    void pauseBetweenClocks(long nanos) {
        loops.pauseBetweenClocks(nanos);
    }

    /** Whether the application knows that the disk has failed, and will end this process soon. */
    boolean isFailing() {
        return isFailing;
    }

    boolean hasLogFailed() {
        return log.hasFailed() || (raft != null && raft.failure().isPresent());
    }

    /**
     * Handles an injected disk fault that a node or a call to the host has met. Schedules the end of this process only
     * if the shared log or the host has failed, or data is corrupt.
     */
    void diskFailed() {
        if (!isFailing && (hasLogFailed() || host.faults().corruption() != MachineFaults.Corruption.NONE)) {
            isFailing = true;
            deployment.time().schedule(random.nextLong(deployment.timeout()), this, host::breakDown);
        }
    }

    @Override
    public void failed(Throwable cause) {
        diskFailed();
    }

    /** Cuts the power, often in the middle of a state machine's commit to {@code files}. */
    void crash(CrashFileSystem files) {
        terminated = true;
        log.crash();
        snapshots.forEach(SimulatedSnapshotStore::crash);
        if (!files.isPoweredOff()) {
            files.powerOffAfter(random.nextInt(MAX_CHANGES_IN_CRASH));
        }
        running.forEach(ReplicaNode::finishCommit);
        files.powerOff();
        running.forEach(ReplicaNode::releaseState);
        running.forEach(ReplicaNode::end);
    }

    void stop() {
        raft().close();
        terminated = true;
        running.forEach(ReplicaNode::end);
    }

    /**
     * Reports the statuses that the last event has changed. Checks every node, because the event may belong to any
     * group.
     */
    void reportStatuses() {
        host.limitDirectory();
        for (int i = 0; i < running.size() && !terminated; i++) {
            running.get(i).reportStatus();
        }
    }

    @Override
    public void started(GroupId group, RaftNode node) {
        ReplicaNode started = Objects.requireNonNull(prepared.remove(group));
        host.replicas().existing(group).started();
        running.add(started);
        started.begin(node);
    }

    @Override
    public void closed(GroupId group, RaftNode node) {
        host.replicas().of(group).flatMap(SimulatedReplica::node).ifPresent(closed -> {
            running.remove(closed);
            closed.end();
        });
    }

    @Override
    public void sent(NodeId to, Envelope envelope) {
        if (envelope.message() instanceof HostMessage.GroupGone) {
            deployment.groups().stream()
                    .filter(group -> group.id().equals(envelope.group()))
                    .forEach(group -> group.goneSent(to));
        } else if (!(envelope.message() instanceof HostMessage)) {
            host.replicas()
                    .of(envelope.group())
                    .ifPresent(replica -> replica.group().sent(replica.view(), to, envelope.message()));
        }
    }

    @Override
    public void received(NodeId from, Envelope envelope) {
        if (envelope.message() instanceof HostMessage) {
            running.forEach(node -> node.group().hostWasHeard(from));
        } else {
            host.replicas()
                    .of(envelope.group())
                    .ifPresent(
                            replica -> replica.group().observers().received(replica.view(), from, envelope.message()));
        }
    }

    @Override
    public boolean isTerminated() {
        return terminated;
    }

    @Override
    public long pausedUntil() {
        return host.pausedUntil();
    }
}
