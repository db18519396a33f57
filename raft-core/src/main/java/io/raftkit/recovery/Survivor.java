package io.raftkit.recovery;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.RecoveredState;
import io.raftkit.deployment.Lineage;
import io.raftkit.error.StorageException;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.runtime.startup.StartingPoint;
import io.raftkit.runtime.startup.StoreAssessment;
import io.raftkit.runtime.startup.StoreCheck;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The stores of a stopped member whose cluster has lost the majority of its voters permanently.
 *
 * <p>{@link #beginNewCluster} appends a configuration to its log in which this server is the only member of a new
 * cluster. The next start applies the whole log, and saves the state beyond the indexes of the former
 * cluster. All other servers join with empty stores. Members of the former cluster that come back are refused, because
 * the new cluster has another id.
 *
 * <pre>{@code
 * try (Survivor survivor = Survivor.open(GroupId.DEFAULT, NodeId.of("n1"), log, snapshots)) {
 *     System.out.println(survivor.evidence());
 *     survivor.beginNewCluster("host1:7000");
 * }
 * }</pre>
 *
 * <p>Recover one survivor only: the one with the greatest {@link Evidence}. Writes that only the lost members had are
 * missing in it. Its last entries may be writes whose clients never got an answer.
 *
 * <p>For a server without a snapshot store, pass a new {@code MemorySnapshotStore}, or
 * {@code MemoryLogStore.snapshots()} if its log is in memory. Servers that join the new cluster begin with a snapshot,
 * so those with a durable log need a durable snapshot store or a state on disk.
 */
public final class Survivor implements AutoCloseable {
    private final LogStore log;
    private final SnapshotStore snapshots;
    private final OfflineLog offline;

    /** The writes that the server would make at its next start, because a snapshot is newer than the log. */
    private final List<Effect> unfinished;

    private final Evidence evidence;
    private final StartingPoint start;
    private final @Nullable String divergence;
    private final Verifier ofState;

    private Survivor(
            GroupId group, NodeId self, LogStore log, SnapshotStore snapshots, @Nullable ApplicationState onDisk) {
        this.log = MarkedLog.of(log);
        this.snapshots = snapshots;
        this.offline = new OfflineLog(this.log);
        try {
            StoreCheck stores = new StoreCheck(
                    group, self, onDisk == null ? StoreDescription.State.onHeap() : StoreDescription.State.of(onDisk));
            RecoveredLog recovered = offline.recover(group, self, stores.stateIndex());
            StoreAssessment assessment = stores.claimAndAssess(log, recovered, snapshots);
            start = assessment.startingPoint();
            divergence = assessment.findings().get(StoreAssessment.Finding.DIVERGED);
            ofState = onDisk == null ? Verifier.NONE : onDisk.verifier();
            Snapshot snapshot = start.snapshot();
            RecoveredState state = new RecoveredState(recovered, snapshot, List.of(), null);
            RaftCore core = RaftCore.recover(self, RaftConfig.DEFAULTS, state, () -> 0, 0);
            unfinished = core.step(new Input.Tick(), new ClockReading(0, 0));
            evidence = evidence(core.status(0), recovered, snapshot);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /**
     * Opens the stores of a stopped server and checks them like its next start. Writes nothing, except that a log store
     * may remove a write that a crash has interrupted. The survivor owns the stores: it also closes them if this fails.
     *
     * @throws StorageException if the server runs, or its data is corrupt or belongs to another server
     */
    public static Survivor open(GroupId group, NodeId self, LogStore log, SnapshotStore snapshots) {
        return new Survivor(group, self, log, snapshots, null);
    }

    /** Opens the stores of a stopped server whose state machine keeps its state on disk. Does not close the state. */
    public static Survivor open(
            GroupId group, NodeId self, LogStore log, SnapshotStore snapshots, DurableStateMachine machine) {
        return new Survivor(group, self, log, snapshots, ApplicationState.of(machine));
    }

    private static Evidence evidence(NodeStatus status, RecoveredLog log, @Nullable Snapshot snapshot) {
        LogId covered = snapshot == null ? LogId.ZERO : snapshot.lastIncluded();
        boolean isInLog = status.lastIndex() > covered.index();
        long ofSnapshot = snapshot == null ? 0 : snapshot.metadata().timestamp();
        return new Evidence(
                status.id(),
                log.incarnation(),
                status.term(),
                isInLog ? log.last() : covered,
                Math.max(log.lastTimestamp(), ofSnapshot),
                covered,
                status.configuration());
    }

    /** The state of this server before {@link #beginNewCluster}. */
    public Evidence evidence() {
        return evidence;
    }

    /**
     * Damage that this server cannot repair without another member; prefer a survivor that has none. Reads the whole
     * state on disk. Only stores that are {@link io.raftkit.spi.Verifiable} show damage. A state that was proven to
     * differ from that of a majority (outvoted) counts as damaged.
     */
    public Optional<String> damage() {
        if (divergence != null) {
            return Optional.of("it was outvoted: " + divergence);
        }
        try {
            return start.damage() == null ? ofState.verify() : Optional.of(start.damage());
        } catch (IOException e) {
            return Optional.of("its state cannot be read: " + e);
        }
    }

    /**
     * Begins a new cluster with a random id, whose only member is this server. After a crash, this has happened
     * completely or not at all.
     *
     * @param address the address on which the server will listen
     * @return the configuration of the new cluster
     * @throws StorageException if the server has no data or only a damaged snapshot, or the log cannot be written
     */
    public Configuration beginNewCluster(String address) {
        return beginNewCluster(address, new SecureRandom());
    }

    /** Like {@link #beginNewCluster(String)}, with another source for the random part of the id, as in a simulation. */
    public Configuration beginNewCluster(String address, RandomGenerator random) {
        return begin(address, random, false);
    }

    /**
     * Like {@link #beginNewCluster(String)}, on a copy of the stores for a drill. The new cluster does not take the place
     * of the former one, so neither stops serving if they meet.
     */
    public Configuration beginCopy(String address) {
        return begin(address, new SecureRandom(), true);
    }

    private Configuration begin(String address, RandomGenerator random, boolean isCopy) {
        start.requireSource(false);
        if (evidence.last().equals(LogId.ZERO)) {
            throw new StorageException(evidence.node() + " has no data from which a cluster could be recovered");
        }
        long term = evidence.term() + 1;
        LogId id = new LogId(term, evidence.last().index() + 1);
        Configuration alone = alone(
                new Member(evidence.node(), address, evidence.incarnation()), evidence.configuration(), random, isCopy);
        unfinished.forEach(this::finish);
        // It must begin a term: that distinguishes a recovery from a change of members, see
        // RecoveredLog.recoveryIndex().
        LogEntry entry = LogEntry.of(id, EntryType.CONFIGURATION, evidence.timestamp(), alone.encode());
        offline.await(log.write(new LogWrite(new HardState(term, null), LogWrite.NO_TRUNCATION, List.of(entry))));
        return alone;
    }

    /**
     * The configuration of a new one-member cluster. It keeps the former cluster's lease duration, feature level and
     * application version.
     */
    static Configuration alone(Member self, Configuration former, RandomGenerator random, boolean isCopy) {
        ClusterId successor = Lineage.recovered(former, random.nextLong());
        return new Configuration(
                isCopy ? Lineage.ofCopy(successor, random.nextLong()) : successor,
                List.of(self),
                List.of(),
                former.leaseMillis(),
                former.levels());
    }

    private void finish(Effect effect) {
        if (effect instanceof Effect.Persist persist) {
            offline.await(log.write(new LogWrite(persist.hardState(), persist.truncateAfter(), persist.entries())));
        } else if (effect instanceof Effect.ResetLog reset) {
            offline.await(log.reset(reset.lastIncluded()));
        }
    }

    /** Closes the stores, which unlocks them. */
    @Override
    public void close() {
        try {
            offline.close();
        } finally {
            snapshots.close();
        }
    }
}
