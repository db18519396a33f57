package io.raftkit.runtime.startup;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.session.StateOwner;
import io.raftkit.runtime.session.StatePosition;
import io.raftkit.runtime.state.Durability;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the log, the snapshots and the state on disk of a node belong together, before the node writes to any of
 * them. A snapshot or a state of another cluster would replace the log.
 *
 * <p>Each store records its group and node. Two clusters may have the same names, so the check also compares clusters.
 * Snapshots and states name theirs, but a compacted log may have no configuration left. It still has its incarnation,
 * which is unique, and the configuration of its own cluster names that. The exception is a configuration from before
 * the node was added or after it was removed: the entries of the log decide then, or the incarnation that was stored
 * with the snapshot or state.
 *
 * <p>Clusters with the same names are not told apart if the log is empty, because it may replace a lost one. The same
 * holds for a compacted log without a configuration, if it begins exactly where the snapshot or state ends, in the same
 * term, or if the snapshot does not name this node's incarnation. A state that an earlier version has committed records
 * only its cluster, until the next commit.
 */
public final class StoreCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCheck.class);
    private static final String STATE = "its state on disk";
    private static final String SNAPSHOT = "the latest snapshot";

    /** The version of the UUID that {@link ClusterId#of} derives for a new cluster. A recovery draws a random one. */
    private static final int BOOTSTRAPPED = 3;

    /** What the log shows about a snapshot or a state. */
    private enum Origin {
        OWN,
        FOREIGN,
        UNKNOWN
    }

    private final NodeId self;
    private final LogStore store;
    private final RecoveredLog log;
    private final @Nullable StatePosition state;

    /**
     * A check against a log that is open.
     *
     * @param state the position of the state on disk; null if that is new or on the heap
     */
    public StoreCheck(NodeId self, LogStore store, RecoveredLog log, @Nullable StatePosition state) {
        this.self = self;
        this.store = store;
        this.log = log;
        this.state = state;
    }

    /**
     * Refuses the state of another node or group. Needs no other store to be open.
     *
     * @return the last entry that the state contains; 0 if there is none
     */
    public static long indexOfOwn(@Nullable StatePosition state, GroupId group, NodeId self) {
        if (state == null) {
            return 0;
        }
        StateOwner owner = state.owner();
        if (owner != null && !(owner.group().equals(group) && owner.node().equals(self))) {
            throw new StorageException(self + ": the state on disk belongs to node " + owner.node() + " of group "
                    + owner.group() + ", not to node " + self + " of group " + group + ". " + remedy(self));
        }
        return state.asSnapshot().index();
    }

    /** The last entry of a state that has stored this position; 0 if it is new. */
    public static long indexOf(Bytes position) {
        StatePosition state = StatePosition.of(position);
        return state == null ? 0 : state.asSnapshot().index();
    }

    /**
     * Claims the snapshot store, and compares the three stores.
     *
     * @return the latest snapshot; null if there is none from which the node may start
     * @throws StorageException if the stores do not belong together, or the snapshots cannot be read
     */
    public @Nullable Snapshot latestOfOwn(SnapshotStore snapshots, GroupId group) {
        try {
            snapshots.claim(group, self);
            snapshots.recordIncarnation(log.incarnation());
            Snapshot latest = snapshots.latest().orElse(null);
            if (state != null) {
                checkState(state, latest, snapshots);
            }
            if (latest == null) {
                return null;
            }
            checkSnapshot(latest, snapshots);
            return wouldReplaceDurableLog(latest, snapshots) ? null : latest;
        } catch (IOException e) {
            throw new StorageException(self + ": the snapshots cannot be read: " + e.getMessage(), e);
        }
    }

    private void checkState(StatePosition stored, @Nullable Snapshot latest, SnapshotStore snapshots)
            throws IOException {
        Snapshot committed = stored.asSnapshot();
        StateOwner owner = stored.owner();
        Origin origin = originOf(committed, owner != null && owner.incarnation().equals(log.incarnation()));
        if (origin == Origin.FOREIGN
                || (origin == Origin.UNKNOWN
                        && (latest == null || !anyVouchesFor(List.of(latest), committed, snapshots)))) {
            throw notOfLog(STATE, committed);
        }
    }

    /** The state, if there is one, has passed its check. */
    private void checkSnapshot(Snapshot latest, SnapshotStore snapshots) throws IOException {
        Origin origin = originOf(latest, false);
        if (origin == Origin.FOREIGN) {
            throw notOfLog(SNAPSHOT, latest);
        }
        if (state != null) {
            checkSameCluster(state.asSnapshot(), latest, origin);
        } else if (origin == Origin.UNKNOWN
                && namesAnotherIncarnation(latest)
                && !anyVouchesFor(snapshots.list(), latest, snapshots)) {
            throw notOfLog(SNAPSHOT, latest);
        }
    }

    /**
     * As does the snapshot of this node's namesake in another cluster. One without this node is no evidence: a node
     * receives it while it is being added, and may crash before its log follows.
     */
    private boolean namesAnotherIncarnation(Snapshot part) {
        return part.metadata()
                .configuration()
                .member(self)
                .filter(member -> !member.incarnation().equals(Incarnation.UNKNOWN))
                .isPresent();
    }

    /** A recovery begins a new cluster, so the older of the two may still be of the former one. */
    private void checkSameCluster(Snapshot committed, Snapshot latest, Origin ofLatest) {
        boolean spansRecovery = latest.index() < committed.index()
                ? isRecovered(clusterOf(committed))
                : isRecovered(clusterOf(latest)) && ofLatest == Origin.OWN;
        if (!clusterOf(committed).equals(clusterOf(latest)) && !spansRecovery) {
            throw new StorageException(self + ": " + STATE + " belongs to " + describe(committed) + ", but " + SNAPSHOT
                    + " to " + describe(latest) + ". " + remedy(self));
        }
    }

    /** Whether one of {@code known} belongs to the log, and {@code other} to the same cluster. */
    private boolean anyVouchesFor(List<Snapshot> known, Snapshot other, SnapshotStore snapshots) throws IOException {
        for (Snapshot each : known) {
            boolean namesLog = log.incarnation().equals(snapshots.incarnationOf(each));
            if (clusterOf(each).equals(clusterOf(other)) && originOf(each, namesLog) == Origin.OWN) {
                return true;
            }
        }
        return false;
    }

    /**
     * Compares a snapshot, or the position of a state, with the log. An empty log fits all: it may replace a lost one.
     *
     * @param namesLog whether it records the incarnation of the log as its owner
     */
    private Origin originOf(Snapshot part, boolean namesLog) {
        Optional<ClusterId> inForce = log.configurations().stream()
                .filter(entry -> entry.index() <= part.index())
                .reduce((earlier, later) -> later)
                .map(StoreCheck::clusterOf);
        if (inForce.isPresent()) {
            return inForce.get().equals(clusterOf(part)) ? Origin.OWN : Origin.FOREIGN;
        }
        Optional<ClusterId> next = log.configurations().stream().findFirst().map(StoreCheck::clusterOf);
        if (namesLog
                || log.lastIndex() == 0
                || part.metadata().configuration().names(self, log.incarnation())
                || next.equals(Optional.of(clusterOf(part)))) {
            return Origin.OWN;
        }
        if (next.isPresent() && !isRecovered(next.get())) {
            return Origin.FOREIGN;
        }
        if (!log.contains(part.lastIncluded())) {
            return Origin.UNKNOWN;
        }
        return hasOtherTimestamp(part) ? Origin.FOREIGN : Origin.OWN;
    }

    /** Two clusters often have an entry with the same index and term, but hardly from the same millisecond. */
    private boolean hasOtherTimestamp(Snapshot part) {
        List<LogEntry> last =
                part.index() > log.base().index() ? store.read(part.index() - 1, part.index(), 1) : List.of();
        return !last.isEmpty() && last.get(0).timestamp() != part.metadata().timestamp();
    }

    /** A store in memory has such a snapshot if it was kept from an earlier node in this process. */
    private boolean wouldReplaceDurableLog(Snapshot latest, SnapshotStore snapshots) {
        boolean isAhead = latest.index() >= log.base().index() && !log.contains(latest.lastIncluded());
        if (isAhead && Durability.of(store, snapshots, state != null).logOutlastsSnapshots()) {
            LOG.warn(
                    "{} ignores the snapshot up to {}, which is not durable and would replace its log",
                    self,
                    latest.lastIncluded());
            return true;
        }
        return false;
    }

    private StorageException notOfLog(String what, Snapshot part) {
        String incarnation = "incarnation " + log.incarnation() + " of " + self;
        String owner = log.configurations().stream()
                .reduce((earlier, later) -> later)
                .map(entry -> "cluster " + clusterOf(entry) + " (" + incarnation + ")")
                .orElse(incarnation);
        return new StorageException(self + ": its log belongs to " + owner + ", but " + what + " to " + describe(part)
                + ". " + remedy(self));
    }

    private String describe(Snapshot part) {
        String member = part.metadata()
                .configuration()
                .member(self)
                .map(found -> "incarnation " + found.incarnation() + " of " + self)
                .orElse("without a member " + self);
        return "cluster " + clusterOf(part) + " (" + member + ")";
    }

    private static String remedy(NodeId self) {
        return "Nothing was changed: start " + self + " with its own log, snapshots and state, and give each node of"
                + " each cluster its own directories. If they are lost, give it empty ones and re-add it as a learner";
    }

    private static boolean isRecovered(ClusterId cluster) {
        return cluster.value().version() != BOOTSTRAPPED;
    }

    private static ClusterId clusterOf(Snapshot part) {
        return part.metadata().configuration().clusterId();
    }

    private static ClusterId clusterOf(LogEntry configuration) {
        return Configuration.decode(configuration.payload()).clusterId();
    }
}
