package io.raftkit.runtime.repair;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.apply.StateReplacer;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.snapshot.RestoreRetry;
import io.raftkit.runtime.snapshot.SnapshotReader;
import io.raftkit.runtime.snapshot.SnapshotReceiver;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches another copy of a snapshot that the store has failed to open for a long time. A damaged copy cannot be told
 * from an outage of the store, so this class only adds to the store: {@link RestoreRetry} keeps trying, and restores
 * the first copy that opens. The members are asked in turn, with a backoff. On the apply loop.
 */
@NodeScope
public final class SnapshotRefetch {
    private static final Log LOG = Log.of(SnapshotRefetch.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(15);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(30);

    private final NodeSettings settings;
    private final RestoreRetry retry;
    private final ConditionTracker condition;
    private final StateReplacer replacer;
    private final SnapshotReader store;
    private final SnapshotReceiver receiver;
    private final StateRebuild rebuild;
    private final Peers peers;
    private final Lifecycle lifecycle;
    private final EventLoop apply;
    private final long firstPause;

    private @Nullable Request request;
    private int turn;

    /** The pause before the next request; 0 while no restore is failing. */
    private long pause;

    private long dueAt;

    @Inject
    SnapshotRefetch(
            NodeSettings settings,
            RestoreRetry retry,
            ConditionTracker condition,
            StateReplacer replacer,
            SnapshotReader store,
            SnapshotReceiver receiver,
            StateRebuild rebuild,
            Peers peers,
            Lifecycle lifecycle,
            NodeLoops loops,
            Thresholds thresholds) {
        this.settings = settings;
        this.retry = retry;
        this.condition = condition;
        this.replacer = replacer;
        this.store = store;
        this.receiver = receiver;
        this.rebuild = rebuild;
        this.peers = peers;
        this.lifecycle = lifecycle;
        this.apply = loops.apply();
        this.firstPause = FIRST_PAUSE.toNanos() / thresholds.divisor();
    }

    /** Begins to watch for failed restores. */
    public void start() {
        rebuild.shareOffersWith((from, offer) -> offered(from, offer.snapshot()));
        retry.onFailure(() -> {
            if (pause == 0) {
                pause = firstPause;
                dueAt = apply.nanoTime() + pause;
                tick();
            }
        });
    }

    private void tick() {
        boolean isNeeded = condition.now().isRestoring();
        List<NodeId> allowed = isNeeded ? rebuild.sourcesOfRefetch() : List.of();
        if (request != null && (request.hasEnded() || !allowed.contains(request.source))) {
            receiver.cancel(request, () -> {});
            request = null;
            pause = Math.min(2 * pause, MAX_PAUSE.toNanos());
            dueAt = apply.nanoTime() + pause;
        }
        if (!isNeeded) {
            pause = 0;
            return;
        }
        if (request == null && apply.nanoTime() >= dueAt && !allowed.isEmpty()) {
            request = new Request(allowed.get(turn++ % allowed.size()));
            request.begin();
        } else if (request != null) {
            peers.send(request.source, new Message.RequestState(request.minIndex));
        }
        apply.schedule(settings.config().heartbeatInterval().toNanos(), lifecycle.guard(this::tick));
    }

    /** Handles a member's answer; {@code snapshot} is null while the member writes one. */
    private void offered(NodeId from, @Nullable Snapshot snapshot) {
        if (request != null
                && !request.hasEnded()
                && from.equals(request.source)
                && rebuild.sourcesOfRefetch().contains(from)) {
            try {
                request.offered(snapshot);
            } catch (SnapshotReader.UnavailableException e) {
                request.failed(e);
            }
        }
    }

    private final class Request implements SnapshotReceiver.Rebuild {
        private final NodeId source;

        private long minIndex;
        private volatile long progressedAt = apply.nanoTime();
        private volatile boolean isDone;

        Request(NodeId source) {
            this.source = source;
        }

        void begin() {
            try {
                minIndex = replacer.newestOwnIndex();
                LOG.info("{} still cannot open its snapshot, and asks {} for another copy", settings, source);
                receiver.forgetReceived(); // only the leader can supply a snapshot that is ahead of the log
            } catch (SnapshotReader.UnavailableException e) {
                failed(e);
            }
        }

        boolean hasEnded() {
            long timeout = settings.config().electionTimeout().toNanos();
            return isDone || apply.nanoTime() - progressedAt > StateRebuild.MAX_SILENT_TIMEOUTS * timeout;
        }

        void offered(@Nullable Snapshot snapshot) {
            if (snapshot == null) {
                if (apply.nanoTime() - dueAt < StateRebuild.MAX_WRITING_TIME.toNanos()) {
                    progressed();
                }
            } else if (store.latest()
                    .filter(own -> own.index() == snapshot.index() && !own.equals(snapshot))
                    .isPresent()) {
                // Other bytes at the same index would replace the awaited snapshot, which may be intact.
                minIndex = Math.max(minIndex, snapshot.index() + 1);
            } else if (snapshot.index() >= minIndex && replacer.isInLog(snapshot)) {
                receiver.onOffer(source, snapshot, minIndex, this);
            }
        }

        @Override
        public void progressed() {
            progressedAt = apply.nanoTime();
        }

        @Override
        public void received(Snapshot snapshot) {
            rebuild.refetched(snapshot);
            isDone = true;
        }

        @Override
        public void failed(Exception cause) {
            isDone = true;
        }
    }
}
