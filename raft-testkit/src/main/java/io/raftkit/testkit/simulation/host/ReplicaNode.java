package io.raftkit.testkit.simulation.host;

import io.raftkit.RaftNode;
import io.raftkit.error.StateMachineException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.cluster.ClientCalls;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedDurableStateMachine;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.observation.Statuses;
import io.raftkit.testkit.simulation.observation.Violation;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The node of a replica, from its setup until it is closed or its host crashes. */
final class ReplicaNode implements NodeListener {
    /** The exception of a state machine that was told to fail. */
    private static final class InjectedFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final GroupId id;
    private final SimulatedHost host;
    private final HostProcess process;
    private final Deployment deployment;
    private final Set<ClientRequest> openRequests = new LinkedHashSet<>();
    private @Nullable SimulatedReplica replica;
    private @Nullable RaftNode raft;
    private @Nullable NodeStatus status;
    private @Nullable ObservedDurableStateMachine onDisk;

    /**
     * The index up to which a missing snapshot is excused, for example because a disk fault may have made it fail. The
     * next snapshot is due one interval after this index.
     */
    private long excusedIndex;

    /** The most entries applied in one event since the last snapshot, or in total while that snapshot was written. */
    private long largestStep;

    private boolean failsNextCommand;
    private boolean hasEnded;

    ReplicaNode(GroupId id, SimulatedHost host, HostProcess process, Deployment deployment) {
        this.id = id;
        this.host = host;
        this.process = process;
        this.deployment = deployment;
    }

    /**
     * The replica of this node. It is looked up on first use, because a new replica does not exist yet when the
     * application sets up its node.
     */
    SimulatedReplica replica() {
        if (replica == null) {
            replica = host.replicas().existing(id);
        }
        return replica;
    }

    SimulatedGroup group() {
        return replica().group();
    }

    SimulatedHost host() {
        return host;
    }

    RaftNode raft() {
        return Objects.requireNonNull(raft);
    }

    /** The status after the last event. */
    NodeStatus status() {
        return Objects.requireNonNull(status);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Creates the state machine of the node, which reports to the observers of its group. */
    StateMachine stateMachine(Path directory) {
        Observer ofGroup = new Observer() {
            @Override
            public void applied(NodeView placeholder, AppliedCommand applied) {
                if (failsNextCommand) {
                    throw new InjectedFailure();
                }
                if (raft != null
                        && applied.context().applicationVersion()
                                < raft.supportedLevels().application()) {
                    // Replaying commands of an earlier application version does not make a snapshot due.
                    excusedIndex = Math.max(excusedIndex, applied.context().index());
                }
                group().observers().applied(replica().view(), applied);
            }

            @Override
            public void resultLost(Throwable cause) {
                group().observers().resultLost(cause);
            }

            @Override
            public void stateCommitted(NodeView placeholder, long index) {
                deployment.hostCounters().stateCommits++;
                group().observers().stateCommitted(replica().view(), index);
            }

            @Override
            public void stateSaved(NodeView placeholder) {
                group().observers().stateSaved(replica().view());
            }

            @Override
            public void restored(NodeView placeholder, long index, long digest) {
                // After a rebuild of the state, the node's status does not show the restored snapshot. So read its
                // index from the disk: it may be higher than that of the snapshot's last command.
                DiskContents.StoredSnapshot last =
                        replica().view().disk().snapshots().peekLast();
                excusedIndex = Math.max(
                        excusedIndex,
                        last == null ? index : Math.max(index, last.snapshot().index()));
                group().observers().restored(replica().view(), index, digest);
            }
        };
        DiskContents none = new DiskContents(Incarnation.UNKNOWN, new LogImage(), new ArrayDeque<>());
        StateMachine machine = deployment.underTest().application().newMachine(id, host.id(), directory);
        Extension extension = deployment.extension();
        NodeView view = new NodeView(host.id(), none.log(), none);
        if (deployment.underTest().isOnDisk()) {
            onDisk = new ObservedDurableStateMachine(
                    (DurableStateMachine) machine, view, ofGroup, extension::commonPart);
            return onDisk;
        }
        return extension.outermost(new ObservedStateMachine(machine, view, ofGroup, extension::commonPart));
    }

    /** Lets a durable state machine continue to commit its state to disk while the power fails. */
    void finishCommit() {
        if (onDisk != null) {
            onDisk.finishQuietly();
        }
    }

    /** Closes a durable state machine after the power has failed, to release its locks. */
    void releaseState() {
        try {
            if (onDisk != null) {
                onDisk.close();
            }
        } catch (IllegalStateException expected) {
            group().trace().noted(host.id() + " could not close its state without power");
        }
    }

    /**
     * Describes the problem if a snapshot is overdue by a whole snapshot interval; otherwise empty. Under the default
     * snapshot policy, none is ever due for a durable state machine.
     */
    Optional<String> overdueSnapshot() {
        RaftConfig config = deployment.settings().config();
        long interval = config.snapshotEntries();
        long slack = 0;
        if (deployment.settings().snapshotPolicy().isEmpty()) {
            // A due snapshot may be delayed, so allow for the most entries that the node has applied at once.
            slack = largestStep;
            DiskContents.StoredSnapshot last =
                    replica().view().disk().snapshots().peekLast();
            double growth =
                    last == null ? 0 : config.snapshotGrowth() * last.snapshot().sizeBytes();
            interval = onDisk == null ? Math.max(interval, (long) growth / LogEntry.HEADER_BYTES) : Long.MAX_VALUE;
        }
        long behind = status().lastApplied() - Math.max(status().snapshotIndex(), excusedIndex);
        return behind / 2 - slack > interval
                ? Optional.of(host.id() + " takes no snapshot, although one is due every " + interval + " entries")
                : Optional.empty();
    }

    /** Sets whether the state machine throws an exception when it applies the next command. */
    void failNextCommand(boolean fails) {
        failsNextCommand = fails;
    }

    void begin(RaftNode started) {
        raft = started;
        status = started.status();
        replica().started(this);
        group().observers().started(replica().view(), status);
    }

    void end() {
        if (!hasEnded) {
            hasEnded = true;
            replica().ended();
            group().observers().ended(replica().view());
            group().calls().abandon(openRequests);
        }
    }

    void reportStatus() {
        NodeStatus before = status();
        NodeStatus after = raft().status();
        if (host.faults().mayFailSnapshots()) {
            excusedIndex = after.lastApplied();
        }
        if (!Statuses.isSame(after, before)) {
            status = after;
            largestStep = after.snapshotIndex() == before.snapshotIndex()
                    ? Math.max(largestStep, after.lastApplied() - Math.max(before.lastApplied(), after.snapshotIndex()))
                    : Math.max(0, after.lastApplied() - after.snapshotIndex());
            group().observers().changed(replica().view(), before, after);
        }
    }

    /** Sends a command by {@code way}, which is the node or a session on it. */
    void propose(Bytes command, Function<Bytes, CompletableFuture<Bytes>> way, Consumer<ClientRequest> whenDone) {
        ClientCalls calls = group().calls();
        ClientRequest request = new ClientRequest(calls.nextNumber(), true, host.id(), command);
        Bytes numbered = ObservedStateMachine.command(request.number(), command);
        calls.call(openRequests, request, () -> way.apply(numbered), whenDone);
    }

    void query(Bytes query, ReadLevel level, Consumer<ClientRequest> whenDone) {
        ClientCalls calls = group().calls();
        ClientRequest request = ClientRequest.query(calls.nextNumber(), host.id(), query, level);
        calls.call(openRequests, request, () -> raft().query(query, level.consistency()), whenDone);
    }

    /** Whether a client waits for an answer of this node. */
    boolean hasOpenRequests() {
        return !openRequests.isEmpty();
    }

    /** Closes the node; the application starts it again after {@code nanos}. */
    void close(long nanos) {
        group().trace().noted(host.id() + " closes its node");
        replica().keepClosedUntil(deployment.time().now() + nanos);
        host.succeeds(raft()::close);
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        deployment.counters().snapshotsTaken++;
    }

    @Override
    public void snapshotInstalled(Snapshot snapshot) {
        deployment.counters().snapshotsInstalled++;
    }

    @Override
    public void diskFull() {
        deployment.hostCounters().fullDisks++;
    }

    @Override
    public void removed() {
        group().observers().removed(replica().view());
    }

    @Override
    public void replicaDiffers(ReplicaDifference difference) {
        if (!deployment.extension().checks(Risk.Kind.REPLICAS_DIFFER)) {
            group().observers().replicaDiffers(replica().view(), difference);
        }
    }

    @Override
    public void suspicious(NodeId from, String what) {
        if (what.contains(Extension.OLD_VERSION) && !deployment.extension().equals(Extension.NONE)) {
            return; // the extension has not upgraded that host yet
        }
        if (deployment.extension().explainsSuspicion(id, from, what)) {
            return;
        }
        group().observers()
                .report(new Violation(
                        "No Unexpected Error", host.id() + " ignores a message from " + from + ": " + what));
    }

    /**
     * Reports a violation unless an injected fault or the {@link Extension} explains why the node stopped. If the stop
     * is explained, the node is closed an election timeout later.
     */
    @Override
    public void failed(Throwable cause) {
        if (hasEnded || process.isEnding()) {
            return;
        }
        if (Stream.iterate(cause, Objects::nonNull, Throwable::getCause).anyMatch(InjectedFailure.class::isInstance)) {
            group().trace().noted("the state machine of " + host.id() + " has failed");
            deployment.counters().breakdowns++;
            closeLater();
        } else if (cause instanceof StateMachineException
                && deployment.extension().handles(id, host.id(), cause)) {
            closeLater(); // checked first, so that an earlier disk fault is not blamed for a corrupt state
        } else if (host.faults().explains(cause)) {
            group().trace().noted(host.id() + " has stopped because of its disk: " + cause);
            process.diskFailed();
            closeLater();
        } else if (deployment.extension().handles(id, host.id(), cause)) {
            closeLater();
        } else {
            Violation violation =
                    new Violation("No Unexpected Stop", host.id() + " stopped without an injected fault: " + cause);
            violation.initCause(cause);
            group().observers().report(violation);
        }
    }

    private void closeLater() {
        group().observers().ended(replica().view());
        deployment.time().schedule(deployment.timeout(), process, () -> {
            if (!hasEnded) {
                close(deployment.timeout());
            }
        });
    }
}
