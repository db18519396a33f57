package io.raftkit.testkit.simulation.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.RaftException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Evidence;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.environment.CrashableLogStore;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.OfflineLogStore;
import io.raftkit.testkit.simulation.environment.SimulatedLogStore;
import io.raftkit.testkit.simulation.environment.SimulatedSnapshotStore;
import io.raftkit.testkit.simulation.environment.StoreContext;
import io.raftkit.testkit.simulation.environment.UserLogDisk;
import io.raftkit.testkit.simulation.environment.UserLogStore;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A machine that runs one node, with a disk, a clock, and one {@linkplain NodeProcess process} after another. */
public final class SimulatedNode implements Machine {

    private final NodeId id;
    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final double rate;
    private DiskContents disk;
    private UserLogDisk userDisk = new UserLogDisk();
    private StateDisk stateDisk = new StateDisk();
    private NodeView view;
    private long pausedUntil = Long.MIN_VALUE;
    private final MachineFaults faults;
    private boolean wasRecovered;
    private int newestFeatures = Levels.NEWEST;
    private boolean hasStarted;
    private Consumer<RaftNodeBuilder> settings = builder -> {};
    private @Nullable Suffrage joinAs;
    private @Nullable NodeProcess process;

    /** Creates a machine whose node has not started. */
    SimulatedNode(NodeId id, SimulatedCluster cluster, SplittableRandom random) {
        this.id = id;
        this.cluster = cluster;
        this.random = random;
        this.rate = 1 + cluster.settings().drift() * (2 * random.nextDouble() - 1);
        this.disk = DiskContents.empty(random);
        this.view = new NodeView(id, disk.log(), disk);
        this.faults = new MachineFaults(cluster.time());
    }

    @Override
    public NodeId id() {
        return id;
    }

    /** The log and disk of the node, for observers. */
    public NodeView view() {
        return view;
    }

    @Override
    public boolean isUp() {
        return process != null;
    }

    @Override
    public boolean hasEverStarted() {
        return hasStarted;
    }

    /** The incarnation of the disk. */
    public Incarnation incarnation() {
        return disk.incarnation();
    }

    /**
     * The suffrage that the node requests when it starts with an empty disk; null if it waits until the cluster adds
     * it.
     */
    @Nullable
    public Suffrage joinAs() {
        return joinAs;
    }

    /** Sets the suffrage that the node requests at its next start; null for none. */
    public void joinAs(@Nullable Suffrage suffrage) {
        newestFeatures = newestFeatures(); // a node that has joined with the newest release is never downgraded
        joinAs = suffrage;
    }

    /** Sets a callback that configures the node's builder at each later start; replaces the previous callback. */
    public void configure(Consumer<RaftNodeBuilder> further) {
        settings = further;
    }

    Consumer<RaftNodeBuilder> settings() {
        return settings;
    }

    /** Sets the newest feature level that the node supports from its next start on. */
    public void newestFeatures(int features) {
        newestFeatures = features;
    }

    /** The newest feature level that the node supports; always {@link Levels#NEWEST} for a node that asks to join. */
    int newestFeatures() {
        return joinAs == null ? newestFeatures : Levels.NEWEST;
    }

    /** The current process; a terminated one if the node is down. */
    public VirtualTime.Owner process() {
        return process == null ? VirtualTime.Owner.TERMINATED : process;
    }

    /** The running node. */
    public Optional<RaftNode> raft() {
        return Optional.ofNullable(process).flatMap(NodeProcess::raft);
    }

    /** The status of the running node after its last event. */
    public Optional<NodeStatus> status() {
        return Optional.ofNullable(process).flatMap(NodeProcess::status);
    }

    @Override
    public boolean isLeading() {
        return status().map(NodeStatus::isLeader).orElse(false);
    }

    @Override
    public void start() {
        if (process == null) {
            hasStarted = true;
            view = new NodeView(id, disk.log().copy(), disk);
            NodeProcess begun = new NodeProcess(this, cluster, view, logStore(), snapshotStore(), random);
            process = begun;
            try {
                begun.start();
            } catch (RaftException refused) {
                handleRefusedStart(begun, refused);
            }
        }
    }

    /**
     * Handles a node that refuses to start: leaves it down if an injected fault or the {@link Extension} explains the
     * refusal, and otherwise rethrows {@code why}.
     */
    private void handleRefusedStart(NodeProcess begun, RaftException why) {
        boolean isOfDisk = faults.explains(why);
        if (!isOfDisk && !cluster.extension().handles(GroupId.DEFAULT, id, why)) {
            throw why;
        }
        cluster.note(id + " refuses to start: " + why.getMessage());
        cluster.counters().breakdowns++;
        process = null;
        begun.crash();
        if (isOfDisk) {
            faults.brokeDown();
        }
    }

    @Override
    public MachineFaults faults() {
        return faults;
    }

    /** The number of tasks and timers that wait on the node's event loops. */
    int backlog() {
        return process == null ? 0 : process.backlog();
    }

    /**
     * Completes all open client requests with an unknown outcome, as if the clients timed out; the node keeps running.
     */
    public void abandonRequests() {
        if (process != null) {
            process.abandonRequests();
        }
    }

    /** The files of a state machine that keeps its state on disk. */
    StateDisk stateDisk() {
        return stateDisk;
    }

    /** Opens the snapshots on the disk. */
    public SimulatedSnapshotStore snapshotStore() {
        return new SimulatedSnapshotStore(
                disk, cluster.settings().disk().snapshotsKept(), faults, () -> cluster.counters().snapshotsResumed++);
    }

    /**
     * Makes the node the only member of a new cluster. It must be down, and must have all committed entries: the
     * simulation checks that none is lost.
     */
    public Evidence recover() {
        LogStore log = cluster.extension().log(id, new OfflineLogStore(disk, cluster.hashes()));
        SnapshotStore snapshots = cluster.extension().snapshots(GroupId.DEFAULT, id, snapshotStore());
        StateMachine machine = stateDisk.open(cluster.systemUnderTest(), view, cluster.observers());
        try (Survivor survivor = machine instanceof DurableStateMachine durable
                ? Survivor.open(GroupId.DEFAULT, id, log, snapshots, durable)
                : Survivor.open(GroupId.DEFAULT, id, log, snapshots)) {
            survivor.beginNewCluster(
                    cluster.bootstrap().endpoint(id).address(),
                    new SplittableRandom(cluster.trace().hash()));
            cluster.hashes().addAll(disk.log());
            cluster.hashes().allowGapAfter(disk.log().last());
            wasRecovered = true;
            cluster.note(id + " is recovered as the only member of a new cluster");
            return survivor.evidence();
        } finally {
            stateDisk.close();
        }
    }

    /** Takes over the disk of a node of another cluster. Both nodes must be down. */
    public void takeDiskOf(SimulatedNode other) {
        disk = other.disk;
        stateDisk = other.stateDisk;
        view = new NodeView(id, disk.log(), disk);
    }

    boolean wasRecovered() {
        return wasRecovered;
    }

    private CrashableLogStore logStore() {
        StoreContext context = new StoreContext(
                view, () -> cluster.settings().disk(), faults, random.split(), cluster.observers(), cluster.hashes());
        Function<Path, LogStore> stores = cluster.systemUnderTest().stores();
        return stores == null
                ? new SimulatedLogStore(context)
                : new UserLogStore(userDisk, stores.apply(userDisk.directory()), context);
    }

    /** Creates the clocks of the next process. */
    LocalClock clock() {
        return faults.newClock(rate, random);
    }

    @Override
    public void pauseBetweenClocks(long nanos) {
        if (process != null) {
            process.pauseBetweenClocks(nanos);
        }
    }

    /** Crashes the node; unsynced writes may be lost. */
    void crash() {
        NodeProcess crashed = process;
        if (crashed != null) {
            cluster.note(id + " crashes");
            process = null;
            crashed.crash();
            cluster.observers().ended(view);
        }
    }

    /** Stops the node gracefully. */
    public void stop() {
        NodeProcess stopped = process;
        if (stopped != null && stopped.raft().isPresent()) {
            cluster.note(id + " stops");
            stopped.raft().get().close();
            stateDisk.close();
            process = null;
            stopped.end();
            cluster.observers().ended(view);
        }
    }

    /** Replaces the disk by an empty one; the node must be down. */
    void wipe() {
        faults.hangForGood(false);
        disk = DiskContents.empty(random);
        userDisk = new UserLogDisk();
        stateDisk = new StateDisk();
        view = new NodeView(id, disk.log(), disk);
        cluster.observers().wiped(id);
    }

    /** Pauses the machine until {@code time}. */
    public void pause(long time) {
        pausedUntil = Math.max(pausedUntil, time);
        cluster.observers().paused(id, pausedUntil);
    }

    @Override
    public void suspend(long time) {
        faults.suspend(time);
        pause(time);
    }

    /** The time until which the machine is paused. */
    long pausedUntil() {
        return pausedUntil;
    }

    /** Lets the disk hang until {@code time}. */
    public void hang(long time) {
        faults.hang(time);
        cluster.observers().hung(id, time);
    }

    /** Ends the machine's pause and its temporary disk faults. Crashes a process whose disk has already failed. */
    void endFaults() {
        pausedUntil = Long.MIN_VALUE;
        faults.resume();
        faults.heal();
        if (process != null && process.isFailing()) {
            crash();
        }
        if (process != null && !faults.hangsForGood()) {
            process.flushSoon();
        }
    }

    /** The client requests that the current process must answer. */
    Set<ClientRequest> openRequests() {
        return process == null ? new HashSet<>() : process.openRequests();
    }

    /** Ends a process whose disk failed: half of the time the application closes the node, otherwise it crashes. */
    void endFailedProcess() {
        cluster.note(id + " stopped because of its disk");
        cluster.counters().breakdowns++;
        if (random.nextBoolean()) {
            stop();
        } else {
            cluster.crash(id);
        }
        faults.brokeDown();
    }
}
