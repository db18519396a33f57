package io.raftkit.runtime.repair;

import io.raftkit.consensus.Input;
import io.raftkit.error.RaftException;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.apply.ReplayGuard;
import io.raftkit.runtime.apply.ReplayPace;
import io.raftkit.runtime.apply.StateReplacer;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.repair.SnapshotFetch.Facts;
import io.raftkit.runtime.repair.SnapshotFetch.Kind;
import io.raftkit.runtime.repair.SnapshotFetch.Need;
import io.raftkit.runtime.snapshot.RestoreRetry;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.snapshot.SnapshotTaker;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link SnapshotFetch} to the node. Decides when a node whose state is right needs a snapshot, and what
 * follows a failure; {@link StateRebuild} does that for a wrong state. On the apply loop.
 */
@NodeScope
public final class SnapshotNeeds implements SnapshotFetch.Replica {
    private static final Log LOG = Log.of(SnapshotNeeds.class);
    private static final Duration FIRST_REFETCH_PAUSE = Duration.ofSeconds(15);
    private static final Duration MAX_REFETCH_PAUSE = Duration.ofMinutes(30);

    final SnapshotFetch fetch;

    private final NodeSettings settings;
    private final ConditionTracker condition;
    private final Applier applier;
    private final StateReplacer replacer;
    private final SnapshotReceiver receiver;
    private final SnapshotTaker taker;
    private final DisputedState disputed;
    private final RestoreRetry retry;
    private final ReplayPace pace;
    private final Inbox inbox;
    private final PreStartServices node;
    private final EventLoop clock;
    private final long firstRefetchPause;

    private boolean isRefetching;

    /** {@link Long#MAX_VALUE} while a shortcut is under way. */
    private long nextShortcutAt = Long.MIN_VALUE;

    private long offeredBytes;

    /** The snapshot that a shortcut downloads. Own snapshots wait meanwhile: a store need not write two at a time. */
    private @Nullable Snapshot reservedFor;

    @Inject
    SnapshotNeeds(
            NodeSettings settings,
            ConditionTracker condition,
            Applier applier,
            StateReplacer replacer,
            SnapshotReceiver receiver,
            SnapshotTaker taker,
            DisputedState disputed,
            RestoreRetry retry,
            ReplayPace pace,
            Inbox inbox,
            PreStartServices node,
            Peers peers,
            NodeLoops loops,
            Thresholds thresholds) {
        this.settings = settings;
        this.condition = condition;
        this.applier = applier;
        this.replacer = replacer;
        this.receiver = receiver;
        this.taker = taker;
        this.disputed = disputed;
        this.retry = retry;
        this.pace = pace;
        this.inbox = inbox;
        this.node = node;
        this.clock = loops.apply();
        this.fetch = new SnapshotFetch(settings, this, condition, peers, clock, node.lifecycle()::guard);
        this.firstRefetchPause = FIRST_REFETCH_PAUSE.toNanos() / thresholds.divisor();
    }

    /** Begins to watch for needs. Called before the core's first step. */
    public void start() {
        disputed.start();
        applier.onFetch(this::skipOldCommands);
        pace.onTooSlow(this::shortenReplay);
        retry.onFailure(() -> {
            if (!isRefetching) {
                refetchAt(clock.nanoTime() + firstRefetchPause, firstRefetchPause);
            }
        });
    }

    /** After a failure, the {@link ReplayGuard} decides again. */
    private void skipOldCommands(ReplayGuard.Fetch wanted) {
        long applied = applier.lastApplied();
        Kind kind = wanted.isRequired() ? Kind.SKIP : Kind.OPTIONAL_SKIP;
        LongSupplier minIndex = wanted.acceptsStored() ? () -> applied + 1 : applier::commitIndex;
        fetch.add(new Need(kind, null, minIndex, () -> applier.lastApplied() == applied, _ -> true, failure -> {
            if (failure != null) {
                LOG.info("{}", failure.getMessage());
            }
        }));
    }

    /** Fetches further copies, with a doubling pause, for as long as the {@link RestoreRetry} fails. */
    private void refetchAt(long dueAt, long pause) {
        isRefetching = isRestoring();
        if (isRefetching && clock.nanoTime() < dueAt) {
            fetch.later(() -> refetchAt(dueAt, pause));
        } else if (isRefetching) {
            LOG.info("{} still cannot open its snapshot, and fetches another copy", settings);
            receiver.forgetReceived(); // only the leader can supply a snapshot that is ahead of the log
            long next = Math.min(2 * pause, MAX_REFETCH_PAUSE.toNanos());
            Consumer<@Nullable RaftException> again = _ -> refetchAt(clock.nanoTime() + next, next);
            fetch.add(new Need(Kind.REFETCH, null, () -> 1, this::isRestoring, _ -> true, again));
        }
    }

    private boolean isRestoring() {
        return condition.now().isRestoring();
    }

    private void shortenReplay() {
        NodeId leader = node.availability().leader();
        long now = clock.nanoTime();
        if (leader != null
                && now >= nextShortcutAt
                && maySkipEntries(taker.lastBytes())
                && taker.replacesLog()
                && taker.areSnapshotsUsable()) {
            long index = applier.commitIndex();
            LOG.info("{} would take long to apply the entries up to {}", settings, index);
            nextShortcutAt = Long.MAX_VALUE;
            offeredBytes = 0;
            BooleanSupplier isWanted =
                    () -> applier.lastApplied() < index && !pace.isAcceptable() && maySkipEntries(offeredBytes);
            fetch.add(
                    new Need(Kind.SHORTCUT, leader, () -> index, isWanted, this::reserve, e -> shortcutEnded(now, e)));
        }
    }

    /** False for a leader, whose clients wait for these entries, and for a state that is repaired or disputed. */
    private boolean maySkipEntries(long snapshotBytes) {
        return !node.availability().isLeader()
                && condition.now().canSnapshot()
                && condition.now().divergence() == null
                && !condition.isDisputed()
                && !node.diskPolicy().lacksRoomFor(2 * snapshotBytes);
    }

    private boolean reserve(Snapshot offered) {
        offeredBytes = offered.sizeBytes();
        boolean isAdmitted = maySkipEntries(offeredBytes) && (reservedFor != null || taker.reserve());
        reservedFor = isAdmitted ? offered : reservedFor;
        return isAdmitted;
    }

    private void shortcutEnded(long begunAt, @Nullable RaftException failure) {
        long now = clock.nanoTime();
        // After a failure, the pause is as long as the node has been behind, so it doubles with each attempt.
        nextShortcutAt = failure == null ? now : now + pace.behindNanos(now);
        if (reservedFor != null) {
            if (failure == null) {
                pace.restored(reservedFor, now - begunAt);
            }
            reservedFor = null;
            taker.release();
        }
    }

    @Override
    public Facts facts() {
        return new Facts(
                applier.commitIndex(), taker.isWriting(), node.availability().isLeader(), disputed.objection());
    }

    @Override
    public long newestOwnIndex() {
        return replacer.newestOwnIndex();
    }

    @Override
    public Optional<Snapshot> stored() {
        return replacer.stored();
    }

    @Override
    public boolean isInLog(Snapshot snapshot) {
        return replacer.isInLog(snapshot);
    }

    @Override
    public void download(NodeId from, Snapshot snapshot, long minIndex, SnapshotReceiver.Listener listener) {
        receiver.onOffer(from, snapshot, minIndex, listener);
    }

    @Override
    public void cancel(SnapshotReceiver.Listener listener, Runnable next) {
        receiver.cancel(listener, next);
    }

    @Override
    public void restore(Snapshot snapshot, Consumer<Boolean> done) {
        replacer.rebuild(snapshot, applier::schedule, isRestored -> {
            if (isRestored) {
                inbox.offer(new Input.SnapshotTaken(snapshot, Input.SnapshotTaken.KEEP_LOG)); // for the status
            }
            done.accept(isRestored);
        });
    }

    @Override
    public void wake() {
        applier.schedule();
        inbox.offer(new Input.HostChanged(settings.self())); // a quiet leader must transfer its leadership
    }
}
