package io.raftkit.runtime.node;

import io.raftkit.consensus.RestoredMembers;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.phrases.Log;
import io.raftkit.phrases.Phrase;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.RiskSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports each event of a node to all that it concerns, in this order: the node's {@link Availability}, the log, the
 * observer and the listener. So a listener that sends a request already sees the effect of the event. From any thread.
 */
public final class EventReporter implements RiskSource {
    private static final Log LOG = Log.of(EventReporter.class);

    private final NodeSettings settings;
    private final NodeListener listener;
    private final boolean listensToSyncs;
    private final EventLoop loop;
    private final Availability availability;
    private final Measurements measurements;
    private final GroupWatch watch;
    private final SnapshotFailures snapshotFailures;

    /** Servers that have sent an invalid message: logged once each. */
    private final Set<NodeId> suspects = ConcurrentHashMap.newKeySet();

    private final Map<NodeId, Incarnation> newIncarnations = new ConcurrentHashMap<>();

    // The listener call that is running now, and the last one that was found to block.
    private volatile @Nullable Runnable runningCall;
    private volatile @Nullable Runnable heldUpCall;

    /** The term in which the listener knows this node as the leader, or 0. Used on the listener's loop. */
    private long announcedTerm;

    EventReporter(
            NodeSettings settings,
            NodeListener listener,
            EventLoop loop,
            Availability availability,
            Measurements measurements,
            GroupWatch watch) {
        this.settings = settings;
        this.listener = listener;
        this.listensToSyncs = !Listeners.ignore(listener, "synced");
        this.loop = loop;
        this.availability = availability;
        this.measurements = measurements;
        this.watch = watch;
        this.snapshotFailures = new SnapshotFailures(settings, loop);
    }

    /** The loop that calls the listener, which may block. */
    public EventLoop loop() {
        return loop;
    }

    /** Logs a line that all groups of a host may write at once. The host lowers most of them to DEBUG. */
    public void info(Log logger, String format, Object... arguments) {
        if (watch.mayLog()) {
            logger.info(format, arguments);
        } else {
            logger.debug(format, arguments);
        }
    }

    /** Like {@link #info}, for a warning. */
    public void warn(Log logger, String format, Object... arguments) {
        if (watch.mayLog()) {
            logger.warn(format, arguments);
        } else {
            logger.debug(format, arguments);
        }
    }

    /**
     * Reports the role and configuration that the node has recovered, and logs what a node without a cluster does next.
     */
    public void recovered(NodeStatus status) {
        availability.recovered(status.role());
        measurements.reportPresent(status);
        if (status.role() != ServerRole.NEWCOMER) {
            return;
        }
        if (status.lastIndex() > 0 && !RestoredMembers.areIn(status.configuration())) {
            availability.oldDataFound(status.configuration().clusterId(), status.lastIndex());
        }
        if (settings.joinAs() != null) {
            info(LOG, "{} joins the cluster through {}", settings, settings.others());
        } else if (RestoredMembers.areIn(status.configuration())) {
            info(LOG, "{} was restored from a backup. The first election waits for all restored members", settings);
        } else if (settings.neverBootstraps() && status.lastIndex() == 0) {
            String obstacle = "its log is empty, and" + Phrase.NEVER_BOOTSTRAPS + "it waits for an existing cluster."
                    + " Check that its disk is mounted; to begin a new cluster, start once without that setting";
            availability.obstacleFound(obstacle);
            LOG.warn("{} does not take part yet: {}", settings, obstacle);
        } else {
            info(
                    LOG,
                    "{} has an empty log: either it is new, or its data was lost. The first election of a new cluster"
                            + " waits until all of {} have connected to each other",
                    settings,
                    settings.members());
        }
    }

    /** Tells the listener that the node has failed; {@link Lifecycle} has logged the cause. */
    public void failed(Throwable cause) {
        callListener(() -> listener.failed(cause));
    }

    public void roleChanged(NodeStatus status) {
        availability.roleChanged(status);
        Object leader = status.leader() == null ? "unknown" : status.leader();
        watch.roleChanged(status);
        info(LOG, "{} {} in term {}, leader {}", settings, status.role(), status.term(), leader);
        measurements.report(each -> each.roleChanged(status));
        callListener(() -> {
            announcedTerm = status.isLeader() ? status.term() : 0;
            listener.roleChanged(status);
        });
    }

    /** Reports that this leader has applied an entry of its term. */
    public void leaderReady(long term) {
        if (!Listeners.isInherited(listener, "leaderReady")) {
            callListener(() -> {
                if (announcedTerm == term) { // otherwise the listener already knows that this leadership has ended
                    listener.leaderReady(term);
                }
            });
        }
    }

    /** Reports a configuration. One that precedes this node's removal may arrive late, and does not undo it. */
    public void reconfigured(Configuration configuration, boolean precedesRemoval) {
        availability.reconfigured(configuration, precedesRemoval);
        Object change = configuration.isJoint() ? ", joint with " + configuration.outgoing() : "";
        int version = configuration.levels().application();
        Object ofVersion = version == 0 ? "" : ", application version " + version;
        info(LOG, "{} configuration: {}{}{}", settings, configuration.members(), change, ofVersion);
        measurements.report(each -> each.configurationChanged(configuration));
        callListener(() -> listener.configurationChanged(configuration));
    }

    /**
     * Reports that the cluster knows this node by another {@link Incarnation} (storage identity) than that of its disk.
     */
    public void identityLost(Incarnation expected) {
        availability.identityLost();
        LOG.error(
                "{} has an empty log, but is a member of its cluster with incarnation {}: its data was lost. It"
                        + " neither votes nor acknowledges entries until the leader has re-added it as a learner, a"
                        + " minute after it last heard from that incarnation. If the disk was only not mounted, stop"
                        + " the node, and start it with the disk{}",
                settings,
                expected,
                availability.oldData());
        callListener(listener::identityLost);
    }

    /** Reports the members that were restored from another backup than this node, or from none. */
    public void backupsDiffer(List<String> differences) {
        String obstacle = String.join("; ", differences) + ". Restore one backup with the same members on each"
                + " server or, to join a cluster that runs, start with an empty directory";
        availability.obstacleFound(obstacle);
        LOG.error("{} does not take part: {}", settings, obstacle);
        callListener(() -> listener.membersDiffer(differences));
    }

    /**
     * Reports how the initial members that this node was given differ from other servers' lists. {@code differences} is
     * empty if they agree.
     */
    public void membersDiffer(List<String> differences) {
        if (differences.isEmpty()) {
            availability.obstacleGone();
            LOG.info("{}: all members have the same list of members now", settings);
        } else {
            String obstacle = "no cluster can begin, because its members were given different lists: "
                    + String.join("; ", differences)
                    + ". Correct the lists, and restart the nodes whose list was wrong";
            availability.obstacleFound(obstacle);
            LOG.error("{}: {}", settings, obstacle);
        }
        callListener(() -> listener.membersDiffer(differences));
    }

    /** Reports that the servers that this node has contacted form a cluster of which it is not a member. */
    public void notAMember(Configuration cluster) {
        String obstacle = "it is not a member of the cluster of " + cluster.members()
                + ": add it there by administration().changeMembers(..), or restart it with join(..)";
        availability.obstacleFound(obstacle);
        LOG.error("{} does not take part: {}", settings, obstacle);
        callListener(() -> listener.notAMember(cluster));
    }

    /** Records why this node's request to join was refused. The caller logs it, because refusals repeat. */
    public void joinRefused(String reason) {
        availability.joinRefused(reason);
    }

    public void removed(long configurationIndex) {
        availability.removed();
        String advice = settings.limits().isShared() ? "its host can remove this replica" : "it can be stopped now";
        LOG.warn("{} was removed from its cluster by entry {}: {}", settings, configurationIndex, advice);
        callListener(listener::removed);
    }

    /** Reports, on the leader, that a member has restarted with an empty disk. */
    public void memberLostData(NodeId member, Incarnation now) {
        newIncarnations.put(member, now);
        LOG.error(
                "{}: {} has lost its data, and its new incarnation is {}. It neither votes nor acknowledges entries"
                        + " until it is re-added as a learner. This leader does that in a minute if the member may"
                        + " join; otherwise re-add it yourself",
                settings,
                member,
                now);
        callListener(() -> listener.memberLostData(member, now));
    }

    /** The last incarnation that {@link #memberLostData} has reported for a member. */
    public Optional<Incarnation> newIncarnation(NodeId member) {
        return Optional.ofNullable(newIncarnations.get(member));
    }

    /** Reports a member that was found to differ. */
    public void replicaDiffers(ReplicaDifference difference) {
        LOG.info("{}: {}", settings, difference.description());
        callListener(() -> listener.replicaDiffers(difference));
    }

    /** Reports an invalid message, which was ignored. */
    public void suspicious(NodeId from, String reason) {
        if (suspects.add(from)) {
            LOG.error("{} ignores an invalid message from {}: {}", settings, from, reason);
        }
        callListener(() -> listener.suspicious(from, reason));
    }

    /**
     * Reports that the state machine or a callback has not returned for an election timeout.
     *
     * @param stack the stack of the blocked thread, if it is known
     */
    public void applyingIsHeldUp(@Nullable Throwable stack) {
        LOG.warn(
                "{}: the state machine, or a callback of a future, has not returned for an election timeout. Until it"
                        + " does, this node applies no commands and answers no queries",
                settings,
                stack);
        measurements.report(each -> each.heldUp("the state machine or a callback"));
    }

    /** Reports that the state on disk cannot be committed, and that this node applies no commands until it can. */
    void applyingWaitsForSpace() {
        LOG.warn("{} applies no commands until the disk of its state has space", settings);
    }

    /** Reports that the listener has not returned for an election timeout. */
    public void listenerIsHeldUp(@Nullable Throwable stack) {
        heldUpCall = runningCall;
        LOG.warn(
                "{}: the listener has not returned for an election timeout, and gets no further events until it does",
                settings,
                stack);
        measurements.report(each -> each.heldUp("the listener"));
    }

    void diskFull() {
        availability.diskFull();
        LOG.error(
                "{}: {}; the store logs the cause. Until"
                        + " the log can grow, this node as a leader refuses commands, answers queries, and tries to"
                        + " hand over its leadership",
                settings,
                availability.isLogDeleted()
                        ? "files of the log were deleted"
                        : "the disk of the log is full, or the log cannot create a file");
        callListener(listener::diskFull);
    }

    void diskHasRoom() {
        availability.diskHasRoom();
        LOG.info(
                "{}: {}",
                settings,
                availability.isLogDeleted() ? "the files of the log are back" : "the disk of the log has space again");
        callListener(listener::diskHasRoom);
    }

    void synced(long nanos) {
        measurements.report(each -> each.synced(nanos));
        if (listensToSyncs) { // skipped if possible, because the call wakes the listener's thread for each batch
            callListener(() -> listener.synced(nanos));
        }
    }

    /** Records that taking, sending or receiving a snapshot has failed, for {@link #risks}. The caller logs it. */
    public void snapshotFailed(SnapshotProgress.Activity activity, Throwable cause) {
        snapshotFailures.failed(activity, cause);
    }

    public void snapshotTaken(Snapshot snapshot) {
        snapshotFailures.succeeded(SnapshotProgress.Activity.TAKING);
        LOG.info("{} took a snapshot up to {}, {} bytes", settings, snapshot.lastIncluded(), snapshot.sizeBytes());
        measurements.report(each -> each.snapshotTaken(snapshot));
        callListener(() -> listener.snapshotTaken(snapshot));
    }

    public void snapshotProgress(SnapshotProgress progress) {
        snapshotFailures.progressed(progress);
        callListener(() -> listener.snapshotProgress(progress));
    }

    public void snapshotInstalled(Snapshot snapshot) {
        snapshotFailures.succeeded(SnapshotProgress.Activity.RECEIVING);
        // An installed snapshot also makes up for one that this node failed to take.
        snapshotFailures.succeeded(SnapshotProgress.Activity.TAKING);
        LOG.info(
                "{} restored the snapshot up to {}, {} bytes", settings, snapshot.lastIncluded(), snapshot.sizeBytes());
        measurements.report(each -> each.snapshotInstalled(snapshot));
        callListener(() -> listener.snapshotInstalled(snapshot));
    }

    /** Schedules a call to the listener. An exception from it does not affect the node. */
    private void callListener(Runnable event) {
        if (!listener.equals(NodeListener.NONE)) {
            loop.execute(() -> {
                try {
                    runningCall = event;
                    event.run();
                } catch (RuntimeException | Error e) {
                    LOG.warn("{}: the listener threw an exception", settings, e);
                } finally {
                    runningCall = null;
                }
            });
        }
    }

    @Override
    public List<Risk> risks() {
        List<Risk> risks = new ArrayList<>(snapshotFailures.risks());
        Runnable call = heldUpCall;
        if (call != null && call.equals(runningCall)) {
            String what = " gives its listener no events, because a call has not returned. See the logged stack trace";
            risks.add(new Risk(Risk.Kind.OTHER, settings + what));
        }
        return risks;
    }
}
