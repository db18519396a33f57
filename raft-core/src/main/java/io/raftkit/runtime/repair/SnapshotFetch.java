package io.raftkit.runtime.repair;

import io.raftkit.consensus.Message;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Fetches another member's snapshot for one {@link Need} at a time, on the apply loop. The core takes no part, so the
 * node keeps its log, term and vote, and goes on replicating. A snapshot that the leader sends has precedence in the
 * {@link SnapshotReceiver}.
 *
 * <pre>
 *   choose a source   a need that pauses applying asks all sources, and takes the first that answers
 *   fix the index     the snapshot must contain all that the node has, so the state never goes back
 *   download          once the log has reached the snapshot; a silent source is dropped for the others
 *   restore           if the snapshot does not open, a REFETCH runs meanwhile, and the need ends with that copy
 * </pre>
 */
final class SnapshotFetch {
    private static final Log LOG = Log.of(SnapshotFetch.class);

    /** Election timeouts without progress, after which the source is dropped, or the need fails if there is none. */
    private static final int MAX_SILENT_TIMEOUTS = 6;

    /** The same for an {@link Kind#OPTIONAL_SKIP} until a source answers: after a restart of all members, none may. */
    private static final int OPTIONAL_TIMEOUTS = 2;

    /** Election timeouts for which a leader that rebuilds its state waits until another voter has taken over. */
    private static final int HANDOVER_TIMEOUTS = 3;

    /** How long to wait for a snapshot that is being written. Writing reports no progress, so a hang is not visible. */
    private static final long MAX_WRITING_NANOS = Duration.ofMinutes(30).toNanos();

    /** Why the node needs a snapshot, most urgent first. A need that pauses applying cancels one that does not. */
    enum Kind {
        /** The state is wrong or corrupt. Applying pauses once a source has answered. */
        REBUILD,
        /** The next entries must not be applied. Applying pauses at once. */
        SKIP,
        /** Like {@link #SKIP}, but the node can replay the entries instead. */
        OPTIONAL_SKIP,
        /**
         * The stored snapshot does not open. That cannot be told from an outage of the store, so the copy is only
         * stored, and the waiting restore takes the first one that opens. Each such need asks the next member.
         */
        REFETCH,
        /** The replay takes long. It goes on until the snapshot is stored, so a failed transfer loses no time. */
        SHORTCUT;

        boolean pausesApplying() {
            return this == REBUILD || skipsEntries();
        }

        boolean skipsEntries() {
            return this == SKIP || this == OPTIONAL_SKIP;
        }
    }

    /**
     * A reason to fetch a snapshot.
     *
     * @param source null for the majority that has outvoted this node, or else any member
     * @param minIndex an entry that the snapshot must contain; read when a source is chosen
     * @param isWanted false ends the need, unless its snapshot is stored already
     * @param admits whether an offered snapshot may be downloaded now; asked last, and again with each offer
     * @param ended called once, with null after a success, and before applying resumes
     */
    record Need(
            Kind kind,
            @Nullable NodeId source,
            LongSupplier minIndex,
            BooleanSupplier isWanted,
            Predicate<Snapshot> admits,
            Consumer<@Nullable RaftException> ended) {}

    /**
     * The node's situation at one moment.
     *
     * @param objection why the disputed state cannot be saved, and so must not be replaced; null if nothing objects
     */
    record Facts(
            long commitIndex,
            boolean isWritingSnapshot,
            boolean isLeader,
            @Nullable String objection) {}

    /** The rest of the node. The methods that read its store may throw {@link SnapshotReader.UnavailableException}. */
    interface Replica {
        Facts facts();

        /** The highest index that the state or a stored snapshot has reached. */
        long newestOwnIndex();

        Optional<Snapshot> stored();

        boolean isInLog(Snapshot snapshot);

        void download(NodeId from, Snapshot snapshot, long minIndex, SnapshotReceiver.Listener listener);

        /** Ends the download, and runs {@code next} on any thread, after the last call of the listener. */
        void cancel(SnapshotReceiver.Listener listener, Runnable next);

        /** Passes false to {@code done} if another snapshot has replaced this one in the store. */
        void restore(Snapshot snapshot, Consumer<Boolean> done);

        /** Lets the applier and a quiet group act on a new {@link ReplicaCondition}. */
        void wake();
    }

    private final NodeSettings settings;
    private final Replica replica;
    private final ConditionTracker condition;
    private final Peers peers;
    private final EventLoop apply;
    private final UnaryOperator<Runnable> guard;

    private final List<Need> waiting = new ArrayList<>();

    /** The request whose snapshot has not arrived yet. */
    private @Nullable Request asking;

    /** The request that keeps applying paused until its stored snapshot is restored. */
    private @Nullable Request restoring;

    /** The last snapshot that was stored. Set on the bulk loop, because a restore may notice it at once. */
    private volatile @Nullable Snapshot lastCopy;

    private int turn;

    SnapshotFetch(
            NodeSettings settings,
            Replica replica,
            ConditionTracker condition,
            Peers peers,
            EventLoop apply,
            UnaryOperator<Runnable> guard) {
        this.settings = settings;
        this.replica = replica;
        this.condition = condition;
        this.peers = peers;
        this.apply = apply;
        this.guard = guard;
    }

    /** Fetches a snapshot for this need, after the running request and those of more urgent needs. */
    void add(Need need) {
        waiting.add(need);
        waiting.sort(Comparator.comparing(Need::kind));
        proceed();
    }

    /** Handles a member's answer; {@code snapshot} is null if none was asked for, or while the member writes one. */
    void offered(NodeId from, @Nullable Snapshot snapshot) {
        if (asking != null && !asking.isCancelled && asking.sources.contains(from)) {
            asking.offered(from, snapshot);
        }
    }

    /** Runs a task on the apply loop. From any thread. */
    void execute(Runnable task) {
        apply.execute(guard.apply(task));
    }

    /** Runs a task on the apply loop after a heartbeat interval. */
    void later(Runnable task) {
        apply.schedule(settings.config().heartbeatInterval().toNanos(), guard.apply(task));
    }

    private void proceed() {
        if (waiting.stream().anyMatch(need -> need.kind.skipsEntries())) {
            condition.change(ReplicaCondition::fetching);
        }
        Need next = nextNeed();
        if (asking == null && next != null) {
            waiting.remove(next);
            asking = new Request(next);
            asking.begin();
        }
    }

    private @Nullable Need nextNeed() {
        return waiting.stream()
                .filter(need -> restoring == null || need.kind == Kind.REFETCH)
                .findFirst()
                .orElse(null);
    }

    /** A copy that replaces the snapshot of a rebuild must come from a source of that rebuild. */
    private List<NodeId> sourcesOf(Need need) {
        if (need.source != null) {
            return List.of(need.source);
        }
        List<NodeId> majority =
                condition.now().majority().stream().filter(peers::isMember).toList();
        List<NodeId> all = restoring != null ? restoring.asked : majority.isEmpty() ? peers.members() : majority;
        return need.kind == Kind.REFETCH && !all.isEmpty() ? List.of(all.get(turn++ % all.size())) : all;
    }

    private boolean hasWaited(long since, int timeouts) {
        return apply.nanoTime() - since
                > timeouts * settings.config().electionTimeout().toNanos();
    }

    private final class Request implements SnapshotReceiver.Listener {
        private final Need need;
        private final List<NodeId> asked;
        private final List<NodeId> sources;
        private final long begunAt = apply.nanoTime();

        private volatile long progressedAt = begunAt;
        private long chosenAt = begunAt;
        private @Nullable NodeId source;
        private long minIndex;
        private long committedAtLastOffer;
        private int silentTimeouts;
        private boolean isCancelled;

        Request(Need need) {
            this.need = need;
            this.asked = sourcesOf(need);
            this.sources = new ArrayList<>(asked);
            this.silentTimeouts = need.kind == Kind.OPTIONAL_SKIP ? OPTIONAL_TIMEOUTS : MAX_SILENT_TIMEOUTS;
        }

        void begin() {
            if (need.kind == Kind.REBUILD) {
                condition.rebuildBegins();
            }
            if (need.kind.pausesApplying()) {
                replica.wake();
            } else if (!sources.isEmpty()) {
                offered(sources.getFirst(), null); // there is no choice, and no pause to put off
            }
            ask();
        }

        private void ask() {
            if (isCancelled) {
                return;
            }
            if (hasWaited(progressedAt, silentTimeouts)) {
                sources.removeIf(each -> source == null || each.equals(source));
                source = null;
                progressed();
            }
            String unsaved = replica.facts().objection;
            if (unsaved != null) {
                giveUp(new StorageException(unsaved));
            } else if (!isWanted()) {
                giveUp(new UnreachableException(settings + " no longer waits for a snapshot from " + asked));
            } else if (sources.isEmpty()) {
                giveUp(new UnreachableException(settings + " keeps its state, because the rebuild has failed:"
                        + " it got no snapshot from the members "
                        + asked + ". One of them must be healthy and not be outvoted"
                        + " (if its data is right, run 'raftkit member accept' for it first)."
                        + " To see whether a member can give a snapshot, run 'raftkit snapshot take' there"));
            } else {
                Message request = new Message.RequestState(source == null ? 0 : minIndex);
                (source == null ? sources : List.of(source)).forEach(each -> peers.send(each, request));
                later(this::ask);
            }
        }

        private boolean isWanted() {
            Need next = nextNeed();
            boolean yields = !need.kind.pausesApplying() && next != null && next.kind.pausesApplying();
            return !yields && need.isWanted.getAsBoolean();
        }

        void offered(NodeId from, @Nullable Snapshot snapshot) {
            boolean isHandingOver =
                    need.kind == Kind.REBUILD && replica.facts().isLeader && !hasWaited(begunAt, HANDOVER_TIMEOUTS);
            if (isHandingOver || !isWanted()) {
                return;
            }
            try {
                if (source == null) {
                    choose(from);
                } else if (from.equals(source)) {
                    silentTimeouts = MAX_SILENT_TIMEOUTS;
                    consider(from, snapshot);
                }
            } catch (SnapshotReader.UnavailableException e) {
                if (need.kind.skipsEntries()) {
                    keepWaiting(); // the alternative is a replay, or a stop
                } else {
                    failed(e);
                }
            }
        }

        private void choose(NodeId from) {
            minIndex = Math.max(need.minIndex.getAsLong(), replica.newestOwnIndex());
            LOG.info("{} asks {} for a snapshot that contains entry {}", settings, from, minIndex);
            source = from;
            if (need.kind.pausesApplying()) {
                condition.change(ReplicaCondition::fetching);
            }
            chosenAt = apply.nanoTime();
            progressed();
        }

        private void consider(NodeId from, @Nullable Snapshot snapshot) {
            if (snapshot == null || replica.facts().isWritingSnapshot || isLogApproaching(snapshot)) {
                keepWaiting();
            } else if (need.kind == Kind.REFETCH && isOtherAtStoredIndex(snapshot)) {
                minIndex = Math.max(minIndex, snapshot.index() + 1); // keep the stored one, which may be intact
            } else if (snapshot.index() >= minIndex && replica.isInLog(snapshot) && need.admits.test(snapshot)) {
                replica.download(from, snapshot, minIndex, this);
            }
        }

        private boolean isOtherAtStoredIndex(Snapshot snapshot) {
            return replica.stored()
                    .filter(own -> own.index() == snapshot.index() && !own.equals(snapshot))
                    .isPresent();
        }

        /**
         * Whether the commit index has risen since the last offer, but is still below the snapshot. A snapshot is
         * fetched only once the log has reached it, which takes long on a new member.
         */
        private boolean isLogApproaching(Snapshot snapshot) {
            long before = committedAtLastOffer;
            committedAtLastOffer = replica.facts().commitIndex;
            return before < committedAtLastOffer && committedAtLastOffer < snapshot.index();
        }

        private void keepWaiting() {
            if (apply.nanoTime() - chosenAt < MAX_WRITING_NANOS) {
                progressed();
            }
        }

        @Override
        public void progressed() {
            progressedAt = apply.nanoTime();
        }

        @Override
        public void failed(Exception cause) {
            execute(() -> giveUp(new StorageException(
                    settings + " keeps its state, because the rebuild has failed: it cannot store the snapshot: "
                            + cause,
                    cause)));
        }

        /** Restores the snapshot even if the request was cancelled meanwhile, as a restart would. */
        @Override
        public void received(Snapshot snapshot) {
            lastCopy = snapshot;
            execute(() -> {
                if (this.equals(asking)) {
                    cancel(() -> {});
                    asking = null;
                    restoring = need.kind.pausesApplying() ? this : restoring;
                    if (need.kind == Kind.REFETCH) {
                        end(null);
                    } else {
                        restore(snapshot);
                        proceed();
                    }
                }
            });
        }

        private void restore(Snapshot snapshot) {
            replica.restore(snapshot, isRestored -> {
                Snapshot copy = lastCopy;
                if (isRestored) {
                    LOG.info("{} has replaced its state by the snapshot up to entry {}", settings, snapshot.index());
                    end(null);
                } else if (this.equals(restoring) && copy != null && copy.index() > snapshot.index()) {
                    restore(copy);
                } else {
                    end(new StorageException(settings
                            + " has stopped its rebuild, because a newer snapshot has arrived: check its health"));
                }
            });
        }

        private void giveUp(RaftException reason) {
            cancel(() -> execute(() -> {
                if (this.equals(asking)) {
                    asking = null;
                    end(reason);
                }
            }));
        }

        private void cancel(Runnable next) {
            isCancelled = true;
            replica.cancel(this, next);
        }

        private void end(@Nullable RaftException failure) {
            if (need.kind.pausesApplying()) {
                restoring = null;
                condition.rebuildEnds();
                replica.wake();
            }
            need.ended.accept(failure);
            proceed();
        }
    }
}
