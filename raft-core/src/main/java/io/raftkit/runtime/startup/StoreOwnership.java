package io.raftkit.runtime.startup;

import io.raftkit.damage.SnapshotHeaders;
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
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
final class StoreOwnership {
    private static final String STATE = "its state on disk";
    private static final String SNAPSHOT = "the latest snapshot";

    /** The version of the UUID that {@link ClusterId#of} derives for a new cluster. A recovery draws a random one. */
    private static final int BOOTSTRAPPED = 3;

    /** Whether a snapshot or a state on disk belongs to the log's cluster, as far as the log shows. */
    private enum Origin {
        OWN,
        FOREIGN,
        UNKNOWN
    }

    private final StoreDescription stored;
    private final NodeId self;
    private final RecoveredLog log;
    private final StoreDescription.Snapshots snapshots;

    StoreOwnership(StoreDescription stored) {
        this.stored = stored;
        this.self = stored.log().self();
        this.log = stored.log().content();
        this.snapshots = stored.snapshots();
    }

    /**
     * An error message if the state on disk belongs to another node or group; otherwise empty. Needs no other store.
     */
    static Optional<String> otherOwner(StatePosition state, GroupId group, NodeId self) {
        return Optional.ofNullable(state.owner())
                .filter(owner -> !owner.group().equals(group) || !owner.node().equals(self))
                .map(owner -> belongsTo("the state on disk", owner.node() + " of group " + owner.group(), group, self));
    }

    private static String belongsTo(String what, String owner, GroupId group, NodeId self) {
        return self + ": " + what + " belongs to node " + owner + ", not to node " + self + " of group " + group + ". "
                + remedy(self);
    }

    /** Why the stores do not belong together; empty if they do. */
    Optional<String> mismatch(@Nullable Snapshot latest) throws IOException {
        StatePosition state = stored.state().position();
        Optional<String> found = snapshots.needsOwnerCheck() ? checkHeaders() : Optional.empty();
        if (found.isEmpty() && state != null) {
            found = checkState(state, latest);
        }
        return found.isEmpty() && latest != null ? checkSnapshot(latest) : found;
    }

    private Optional<String> checkHeaders() throws IOException {
        GroupId group = stored.log().group();
        return snapshots.headers().stream()
                .filter(header -> header.node() != null)
                .findFirst()
                .filter(header -> !group.equals(header.group()) || !self.equals(header.node()))
                .map(header -> belongsTo(SNAPSHOT, header.node() + " of group " + header.group(), group, self));
    }

    private Optional<String> checkState(StatePosition state, @Nullable Snapshot latest) throws IOException {
        Snapshot committed = state.asSnapshot();
        StateOwner owner = state.owner();
        Origin origin = originOf(committed, owner != null && owner.incarnation().equals(log.incarnation()));
        boolean isForeign = origin == Origin.FOREIGN
                || (origin == Origin.UNKNOWN && (latest == null || !anyVouchesFor(List.of(latest), committed)));
        return otherOwner(state, stored.log().group(), self)
                .or(() -> isForeign ? Optional.of(notOfLog(STATE, committed)) : Optional.empty());
    }

    /** Checks that the snapshot belongs to the log. A state on disk must have passed its own check before. */
    private Optional<String> checkSnapshot(Snapshot latest) throws IOException {
        Origin origin = originOf(latest, false);
        StatePosition state = stored.state().position();
        if (origin != Origin.FOREIGN && state != null) {
            return checkSameCluster(state.asSnapshot(), latest, origin);
        }
        boolean isForeign = origin == Origin.FOREIGN
                || (origin == Origin.UNKNOWN
                        && namesAnotherIncarnation(latest)
                        && !anyVouchesFor(snapshots.list(), latest)
                        && !unreadStateMayVouchFor(latest));
        return isForeign ? Optional.of(notOfLog(SNAPSHOT, latest)) : Optional.empty();
    }

    /** Whether a state that was not opened could prove that the snapshot is this node's, judging by its last commit. */
    private boolean unreadStateMayVouchFor(Snapshot latest) throws IOException {
        Snapshot commit = stored.state().lastCommit();
        return stored.state().isUnread()
                && (commit == null
                        || (originOf(commit, false) == Origin.OWN
                                && checkSameCluster(commit, latest, Origin.UNKNOWN)
                                        .isEmpty()));
    }

    /** Whether the header of a corrupt snapshot describes a position in this log. */
    boolean isInLog(SnapshotHeaders.Header header) throws IOException {
        return log.contains(header.metadata().lastIncluded())
                && originOf(header.position(), log.incarnation().equals(header.incarnation())) == Origin.OWN;
    }

    /**
     * Whether the snapshot lists this node's id with a known incarnation, as that of a same-named node in another
     * cluster would. A snapshot that omits this node proves nothing: a node receives one while it is being added, and
     * may crash before its log is reset.
     */
    private boolean namesAnotherIncarnation(Snapshot part) {
        return part.metadata()
                .configuration()
                .member(self)
                .filter(member -> !member.incarnation().equals(Incarnation.UNKNOWN))
                .isPresent();
    }

    /**
     * Checks that state and snapshot have the same cluster id. After a recovery, the older one may have the former id.
     */
    private Optional<String> checkSameCluster(Snapshot committed, Snapshot latest, Origin ofLatest) {
        boolean spansRecovery = latest.index() < committed.index()
                ? isRecovered(clusterOf(committed))
                : isRecovered(clusterOf(latest)) && ofLatest == Origin.OWN;
        if (!clusterOf(committed).equals(clusterOf(latest)) && !spansRecovery) {
            return Optional.of(self + ": " + STATE + " belongs to " + describe(committed) + ", but " + SNAPSHOT + " to "
                    + describe(latest) + ". " + remedy(self));
        }
        return Optional.empty();
    }

    /** Whether a snapshot in {@code known} is proven to belong to the log, and has the cluster id of {@code other}. */
    private boolean anyVouchesFor(List<Snapshot> known, Snapshot other) throws IOException {
        for (Snapshot each : known) {
            boolean namesLog = log.incarnation().equals(snapshots.incarnationOf(each));
            if (clusterOf(each).equals(clusterOf(other)) && originOf(each, namesLog) == Origin.OWN) {
                return true;
            }
        }
        return false;
    }

    /**
     * Compares a snapshot, or the position of a state, with the log. An empty log matches everything, because it may
     * replace a lost log.
     *
     * @param namesLog whether {@code part} records the incarnation of the log as its owner
     */
    private Origin originOf(Snapshot part, boolean namesLog) throws IOException {
        Optional<ClusterId> inForce = log.configurations().stream()
                .filter(entry -> entry.index() <= part.index())
                .reduce((earlier, later) -> later)
                .map(StoreOwnership::clusterOf);
        if (inForce.isPresent()) {
            return inForce.get().equals(clusterOf(part)) ? Origin.OWN : Origin.FOREIGN;
        }
        Optional<ClusterId> next = log.configurations().stream().findFirst().map(StoreOwnership::clusterOf);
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
        return stored.log().continues(part.metadata()) ? Origin.OWN : Origin.FOREIGN;
    }

    private String notOfLog(String what, Snapshot part) {
        String incarnation = "incarnation " + log.incarnation() + " of " + self;
        String owner = log.configurations().stream()
                .reduce((earlier, later) -> later)
                .map(entry -> "cluster " + clusterOf(entry) + " (" + incarnation + ")")
                .orElse(incarnation);
        return self + ": its log belongs to " + owner + ", but " + what + " to " + describe(part) + ". " + remedy(self);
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
