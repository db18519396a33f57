package io.raftkit.runtime.repair;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.apply.ReplayPace;
import io.raftkit.runtime.apply.StateReplacer;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot from the leader when the {@link ReplayPace} finds the remaining replay too long. The replay goes
 * on until the snapshot is stored, so a slow or failed transfer loses no time. On the apply loop.
 */
@NodeScope
public final class ReplayShortcut {
    private static final Log LOG = Log.of(ReplayShortcut.class);

    private final NodeSettings settings;
    private final ReplayPace pace;
    private final Applier applier;
    private final StateReplacer replacer;
    private final SnapshotTaker taker;
    private final SnapshotReceiver receiver;
    private final StateRebuild rebuild;
    private final ConditionTracker condition;
    private final Availability availability;
    private final DiskPolicy disk;
    private final Peers peers;
    private final Inbox inbox;
    private final Lifecycle lifecycle;
    private final EventLoop apply;

    private @Nullable Request request;
    private long nextRequestAt = Long.MIN_VALUE;

    @Inject
    ReplayShortcut(
            NodeSettings settings,
            ReplayPace pace,
            Applier applier,
            StateReplacer replacer,
            SnapshotTaker taker,
            SnapshotReceiver receiver,
            StateRebuild rebuild,
            ConditionTracker condition,
            Availability availability,
            DiskPolicy disk,
            Peers peers,
            Inbox inbox,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.pace = pace;
        this.applier = applier;
        this.replacer = replacer;
        this.taker = taker;
        this.receiver = receiver;
        this.rebuild = rebuild;
        this.condition = condition;
        this.availability = availability;
        this.disk = disk;
        this.peers = peers;
        this.inbox = inbox;
        this.lifecycle = lifecycle;
        this.apply = loops.apply();
    }

    /** Begins to watch for long replays. */
    public void start() {
        pace.onTooSlow(this::begin);
        rebuild.shareOffersWith((from, offer) -> {
            if (request != null && from.equals(request.source)) {
                request.offered(offer.snapshot());
            }
        });
    }

    private void begin() {
        NodeId leader = availability.leader();
        if (request == null
                && leader != null
                && apply.nanoTime() >= nextRequestAt
                && maySkipEntries(taker.lastBytes())
                && taker.replacesLog()
                && taker.areSnapshotsUsable()) {
            request = new Request(leader);
            LOG.info(
                    "{} asks {} for a snapshot, because it would take long to apply the entries from {} to {}",
                    settings,
                    leader,
                    applier.lastApplied() + 1,
                    request.minIndex);
            request.ask();
        }
    }

    /** False for a leader, whose clients wait for these entries, and for a state that is repaired or disputed. */
    private boolean maySkipEntries(long snapshotBytes) {
        return !availability.isLeader()
                && condition.now().canSnapshot()
                && condition.now().divergence() == null
                && !condition.isDisputed()
                && !disk.lacksRoomFor(2 * snapshotBytes);
    }

    private final class Request implements SnapshotReceiver.Rebuild {
        private final NodeId source;
        private final long minIndex = applier.commitIndex();
        private final long begunAt = apply.nanoTime();

        private volatile long progressedAt = begunAt;
        private volatile boolean hasFailed;
        private long offeredBytes;
        private boolean isAsking = true;

        /** Whether this node's own snapshots are postponed: a store need not write two at a time. */
        private boolean isReserved;

        Request(NodeId source) {
            this.source = source;
        }

        void ask() {
            if (isAsking && isWorthGoingOn()) {
                peers.send(source, new Message.RequestState(minIndex));
                apply.schedule(settings.config().heartbeatInterval().toNanos(), lifecycle.guard(this::ask));
            } else if (isAsking) {
                isAsking = false;
                // The pause is as long as the node has been behind, so it doubles with each attempt.
                nextRequestAt = apply.nanoTime() + pace.behindNanos(apply.nanoTime());
                receiver.cancel(this, () -> apply.execute(lifecycle.guard(this::end)));
            }
        }

        private boolean isWorthGoingOn() {
            long timeout = settings.config().electionTimeout().toNanos();
            return !hasFailed
                    && apply.nanoTime() - progressedAt <= StateRebuild.MAX_SILENT_TIMEOUTS * timeout
                    && applier.lastApplied() < minIndex
                    && !pace.isAcceptable()
                    && maySkipEntries(offeredBytes);
        }

        /** Handles the source's answer; {@code snapshot} is null while the source writes one. */
        void offered(@Nullable Snapshot snapshot) {
            offeredBytes = snapshot == null ? offeredBytes : snapshot.sizeBytes();
            if (!isAsking || !isWorthGoingOn()) {
                return;
            }
            if (snapshot != null && snapshot.index() >= minIndex && replacer.isInLog(snapshot) && reserve()) {
                receiver.onOffer(source, snapshot, minIndex, this);
            } else if (!isReserved) {
                progressed(); // this wait costs nothing, and ends with the replay at the latest
            }
        }

        private boolean reserve() {
            isReserved = isReserved || taker.reserve();
            return isReserved;
        }

        @Override
        public void progressed() {
            progressedAt = apply.nanoTime();
        }

        /** Restores the snapshot even if the request was cancelled meanwhile, as a restart would. */
        @Override
        public void received(Snapshot snapshot) {
            apply.execute(lifecycle.guard(() -> {
                isAsking = false;
                replacer.rebuild(snapshot, applier::schedule, isReplaced -> {
                    if (isReplaced) {
                        LOG.info("{} continues its replay after entry {}", settings, applier.lastApplied());
                        pace.restored(snapshot, apply.nanoTime() - begunAt);
                        inbox.offer(new Input.SnapshotTaken(snapshot, Input.SnapshotTaken.KEEP_LOG)); // for the status
                    }
                    end();
                });
            }));
        }

        @Override
        public void failed(Exception cause) {
            hasFailed = true;
        }

        private void end() {
            if (this.equals(request)) {
                request = null;
                if (isReserved) {
                    taker.release();
                }
            }
        }
    }
}
