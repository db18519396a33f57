package io.raftkit.runtime.node;

import io.raftkit.error.DiskFullException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.NodeObserver;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the node is running, closed or failed; a failed node does nothing more. Reports events of the node to the log
 * and the listener, and explains to clients why this node refuses a request.
 */
@NodeScope
public final class Lifecycle implements DiskListener {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    /** A leader that is elected again while its disk is still full keeps leading for so many reports of that. */
    private static final int MIN_REPORTS_BETWEEN_HANDOVERS = 16;

    private final NodeSettings settings;
    private final NodeListener listener;

    /** Calls the listener, which may block. */
    private final EventLoop events;

    private volatile NodeObserver observer = NodeObserver.NONE;

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** Servers that have sent an invalid message: logged once each. */
    private final Set<NodeId> suspects = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;
    private volatile @Nullable ServerRole role;
    private volatile boolean hasLostData;
    private volatile boolean isRemoved;

    /** Why this node cannot become a member, and what to do; null if there is no obstacle. */
    private volatile @Nullable String obstacle;

    private volatile boolean isDiskFull;
    private volatile boolean isLeaderKnown;

    /** When a leader was last known, or the node was created. */
    private volatile long leaderKnownAt;

    private volatile Runnable onFailure = () -> {};
    private volatile Runnable compact = () -> {};
    private volatile Supplier<CompletableFuture<Long>> transferLeadership = CompletableFuture::new;

    /** Reports since the disk became full; used on the disk loop. */
    private int fullDiskReports;

    /** The number of reports at which leadership is handed over again. */
    private volatile int nextHandover;

    @Inject
    public Lifecycle(NodeSettings settings, NodeListener listener, EventLoops loops) {
        this.settings = settings;
        this.listener = listener;
        this.events = loops.open(settings + "-events");
        this.leaderKnownAt = events.nanoTime();
    }

    /** Sets the task that runs when the node fails. */
    public void onFailure(Runnable task) {
        onFailure = task;
    }

    /**
     * Sets how a leader that cannot do its work hands over its leadership. The future fails if the leader does not
     * change.
     */
    public void onHandover(Supplier<CompletableFuture<Long>> transfer) {
        transferLeadership = transfer;
    }

    /** Sets how the node compacts its log if the disk runs short of space, or old entries are damaged. */
    public void onCompaction(Runnable task) {
        compact = task;
    }

    /** Sets the observer that receives measurements. */
    public void observe(NodeObserver next) {
        observer = next;
    }

    /** Whether the node is observed. If not, callers can skip their measurements. */
    public boolean isObserved() {
        return !observer.equals(NodeObserver.NONE);
    }

    /** Reports a measurement. An exception from the observer does not affect the node. */
    public void measured(Consumer<NodeObserver> measurement) {
        try {
            measurement.accept(observer);
        } catch (RuntimeException | Error e) {
            LOG.warn("{}: the observer threw an exception", settings, e);
        }
    }

    /** Reports the present role and configuration. */
    public void measurePresent(NodeStatus status) {
        measured(each -> each.roleChanged(status));
        measured(each -> each.configurationChanged(status.configuration()));
    }

    public boolean isRunning() {
        return !closed && failure.get() == null;
    }

    /** Logs that the node is being closed. */
    public void closing() {
        LOG.info("{} is stopping", settings);
    }

    /** Logs that the node is closed. */
    public void closed() {
        LOG.info("{} has stopped", settings);
    }

    /** Stops guarded tasks and refuses requests from now on. */
    public void close() {
        closed = true;
    }

    /** Stops the node for good. Later failures are ignored. */
    public void fail(Throwable cause) {
        if (!closed && failure.compareAndSet(null, cause)) {
            if (cause instanceof StorageException) {
                LOG.error("{} has failed and stops: {}", settings, cause.getMessage());
                LOG.debug("{} has failed", settings, cause);
            } else {
                LOG.error("{} has failed and stops", settings, cause);
            }
            onFailure.run();
            callListener(() -> listener.failed(cause));
        }
    }

    /** Wraps a task: it runs only while the node does, and if it throws, the node fails. */
    public Runnable guard(Runnable task) {
        return () -> {
            if (isRunning()) {
                try {
                    task.run();
                } catch (Throwable e) {
                    fail(e);
                }
            }
        };
    }

    /** Logs what the node has recovered from its stores. */
    public void recovered(NodeStatus status) {
        requireVersion(status.configuration());
        measurePresent(status);
        role = status.role();
        if (role != ServerRole.NEWCOMER) {
            return;
        }
        if (settings.joinAs() != null) {
            LOG.info("{} joins the cluster through {}", settings, settings.others());
        } else {
            LOG.info(
                    "{} has an empty log: either it is new, or its data was lost. The first election of a new cluster"
                            + " waits until all of {} have connected to each other",
                    settings,
                    settings.members());
        }
    }

    public void roleChanged(NodeStatus status) {
        role = status.role();
        if (isLeaderKnown) {
            leaderKnownAt = events.nanoTime();
        }
        isLeaderKnown = status.leader() != null;
        hasLostData &= role == ServerRole.NEWCOMER;
        obstacle = role == ServerRole.NEWCOMER ? obstacle : null;
        Object leader = status.leader() == null ? "unknown" : status.leader();
        LOG.info("{} {} in term {}, leader {}", settings, status.role(), status.term(), leader);
        measured(each -> each.roleChanged(status));
        callListener(() -> listener.roleChanged(status));
    }

    /** Reports a configuration. One that precedes this node's removal may arrive late, and does not undo it. */
    public void reconfigured(Configuration configuration, boolean precedesRemoval) {
        isRemoved = precedesRemoval || (isRemoved && !configuration.concerns(settings.self()));
        Object change = configuration.isJoint() ? ", joint with " + configuration.outgoing() : "";
        LOG.info("{} configuration: {}{}", settings, configuration.members(), change);
        measured(each -> each.configurationChanged(configuration));
        callListener(() -> listener.configurationChanged(configuration));
        requireVersion(configuration);
    }

    /** Stops a node whose application is older than the others': it would apply commands in another way. */
    private void requireVersion(Configuration configuration) {
        int inUse = configuration.levels().application();
        int own = settings.levels().application();
        if (inUse > own) {
            fail(new InvalidRequestException("all members have declared version " + inUse
                    + " of the application, and this node declares " + own + ": start it with the later version"));
        }
    }

    /** Reports that the cluster knows this node by another incarnation than the one on its disk. */
    public void identityLost(Incarnation expected) {
        hasLostData = true;
        LOG.error(
                "{} has an empty disk, but is a member of its cluster with incarnation {}: its data was lost. It"
                        + " neither votes nor acknowledges entries until the leader has re-added it as a learner, a"
                        + " minute after it last heard from that incarnation. If the disk was only not mounted, stop"
                        + " the node, and start it with the disk",
                settings,
                expected);
        callListener(listener::identityLost);
    }

    /** Reports how the first members that this node was given differ from those of others; empty if they agree. */
    public void membersDiffer(List<String> differences) {
        if (differences.isEmpty()) {
            obstacle = null;
            LOG.info("{}: all members have the same list of members now", settings);
        } else {
            obstacle = "no cluster can begin, because its members were given different lists: "
                    + String.join("; ", differences) + ". Correct the lists, and restart the nodes that have another";
            LOG.error("{}: {}", settings, obstacle);
        }
        callListener(() -> listener.membersDiffer(differences));
    }

    /** Reports that the others have a cluster without this node. */
    public void notAMember(Configuration cluster) {
        obstacle = "it is not a member of the cluster of " + cluster.members()
                + ": add it there by changeMembership(..), or restart it with join(..)";
        LOG.error("{} does not take part: {}", settings, obstacle);
        callListener(() -> listener.notAMember(cluster));
    }

    public void removed(long configurationIndex) {
        isRemoved = true;
        LOG.warn("{} was removed from its cluster by entry {}: it can be stopped now", settings, configurationIndex);
        callListener(listener::removed);
    }

    /** Reports, on the leader, that a member has restarted with an empty disk. */
    public void memberLostData(NodeId member, Incarnation now) {
        LOG.error(
                "{}: {} has lost its data, and its new incarnation is {}. It neither votes nor acknowledges entries"
                        + " until it is re-added as a learner: by this leader in a minute if it may join, or by you",
                settings,
                member,
                now);
        callListener(() -> listener.memberLostData(member, now));
    }

    /** Reports an invalid message, which was ignored. */
    public void suspicious(NodeId from, String reason) {
        if (suspects.add(from)) {
            LOG.error("{} ignores an invalid message from {}: {}", settings, from, reason);
        }
        callListener(() -> listener.suspicious(from, reason));
    }

    /**
     * Reports that the state machine or a callback has not returned for an election timeout. Commands are committed
     * meanwhile, but clients get no results, so a leader hands over its leadership.
     *
     * @param stack the stack of the blocked thread
     */
    public void applyingIsHeldUp(Throwable stack) {
        LOG.warn(
                "{}: the state machine, or a callback of a future, has not returned for an election timeout. Until it"
                        + " does, this node applies no commands and answers no queries",
                settings,
                stack);
        measured(each -> each.heldUp("the state machine or a callback"));
        if (role == ServerRole.LEADER) {
            var unused = transferLeadership.get();
        }
    }

    /** Reports that the state on disk cannot be committed, and that this node applies no commands until it can. */
    public void applyingWaitsForSpace() {
        LOG.warn("{} applies no commands until the disk of its state has space", settings);
        if (role == ServerRole.LEADER) {
            var unused = transferLeadership.get();
        }
    }

    /** Reports that the listener has not returned for an election timeout. */
    public void listenerIsHeldUp(Throwable stack) {
        LOG.warn(
                "{}: the listener has not returned for an election timeout, and gets no further events until it does",
                settings,
                stack);
        measured(each -> each.heldUp("the listener"));
    }

    @Override
    public void runsShort() {
        compact.run();
    }

    @Override
    public void unreadable() {
        compact.run();
    }

    @Override
    public void full() {
        compact.run();
        if (!isDiskFull) {
            isDiskFull = true;
            LOG.error(
                    "{}: the disk of the log is full. While this node leads, it refuses commands, answers queries, and"
                            + " tries to hand over its leadership. It accepts commands again once there is space",
                    settings);
            callListener(listener::diskFull);
        }
        fullDiskReports++;
        if (role == ServerRole.LEADER && fullDiskReports >= nextHandover) {
            handOver();
        }
    }

    /**
     * Hands leadership over when the disk becomes full. If leadership comes back, the other disks are probably full as
     * well: then the number of reports until the next attempt doubles each time. A handover that failed is tried again
     * with the next report.
     */
    private void handOver() {
        nextHandover = 2 * Math.max(fullDiskReports, MIN_REPORTS_BETWEEN_HANDOVERS);
        var unused = transferLeadership.get().exceptionally(e -> {
            nextHandover = 0;
            return 0L;
        });
    }

    @Override
    public void hasRoom() {
        isDiskFull = false;
        fullDiskReports = 0;
        nextHandover = 0;
        LOG.info("{}: the disk of the log has space again", settings);
        callListener(listener::diskHasRoom);
    }

    @Override
    public void synced(long nanos) {
        measured(each -> each.synced(nanos));
        callListener(() -> listener.synced(nanos));
    }

    /** Whether others have told this node that it was removed from the cluster. */
    public boolean isRemoved() {
        return isRemoved;
    }

    /** Whether the disk of the log is full. */
    public boolean isDiskFull() {
        return isDiskFull;
    }

    /** Whether this node leads, but has no space for new entries. */
    public boolean isLeaderWithFullDisk() {
        return isDiskFull && role == ServerRole.LEADER;
    }

    public void snapshotTaken(Snapshot snapshot) {
        LOG.info("{} took a snapshot up to {}, {} bytes", settings, snapshot.lastIncluded(), snapshot.sizeBytes());
        measured(each -> each.snapshotTaken(snapshot));
        callListener(() -> listener.snapshotTaken(snapshot));
    }

    public void snapshotProgress(SnapshotProgress progress) {
        callListener(() -> listener.snapshotProgress(progress));
    }

    public void snapshotInstalled(Snapshot snapshot) {
        LOG.info(
                "{} restored the snapshot up to {}, {} bytes", settings, snapshot.lastIncluded(), snapshot.sizeBytes());
        measured(each -> each.snapshotInstalled(snapshot));
        callListener(() -> listener.snapshotInstalled(snapshot));
    }

    /** Schedules a call to the listener. An exception from it does not affect the node. */
    private void callListener(Runnable event) {
        if (!listener.equals(NodeListener.NONE)) {
            events.execute(() -> {
                try {
                    event.run();
                } catch (RuntimeException | Error e) {
                    LOG.warn("{}: the listener threw an exception", settings, e);
                }
            });
        }
    }

    /** Calls the listener. */
    public EventLoop events() {
        return events;
    }

    /** The cause if the node has failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** The error for commands while the leader's disk is full. */
    public DiskFullException diskFullException() {
        return new DiskFullException("the disk of the leader's log is full: the command was not appended");
    }

    /** The error for a request that needs a leader, with the reason why this node knows none. */
    public NotLeaderException notLeader(@Nullable NodeId leader) {
        String reason = exclusion();
        if (reason != null) {
            return new NotLeaderException(reason, isRemoved ? leader : null);
        }
        return role == ServerRole.LEARNER && leader == null
                ? new NotLeaderException(settings + " does not vote, and knows no leader at present", null)
                : new NotLeaderException(settings.self(), leader);
    }

    /** Why this node takes no part in its cluster; null if it does. */
    public @Nullable String exclusion() {
        if (hasLostData) {
            return settings + " has lost its data and takes no part in its cluster: ask another node";
        }
        if (isRemoved) {
            return settings + " was removed from its cluster: ask another node";
        }
        String reason = obstacle;
        if (reason != null) {
            return settings + " does not take part yet: " + reason;
        }
        if (role != ServerRole.NEWCOMER) {
            return null;
        }
        return settings.joinAs() == null
                ? settings + " is new, and the first election waits until all of " + settings.members()
                        + " have been started"
                : settings + " has not been added yet to the cluster that it joins through " + settings.others();
    }

    /** The time since a leader was last known, or since the start; zero if one is known. */
    public Duration withoutLeader() {
        return isLeaderKnown ? Duration.ZERO : Duration.ofNanos(events.nanoTime() - leaderKnownAt);
    }

    /** The error for requests to a node that is closed or has failed. */
    public NodeStoppedException stopped() {
        Throwable cause = failure.get();
        return cause == null
                ? new NodeStoppedException(settings + " is closed")
                : new NodeStoppedException(settings + " has failed: " + cause.getMessage(), cause);
    }
}
