package io.raftkit.runtime.snapshot;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Message;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.SnapshotId;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.SnapshotStore;
import jakarta.inject.Inject;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the snapshots in this node's store to other nodes, in two steps:
 *
 * <ol>
 *   <li>A leader offers its latest snapshot to a follower that needs entries which the log no longer contains, and
 *       repeats the offer until the follower has installed the snapshot.
 *   <li>The follower fetches it in pieces from any member that holds it, leader or not. This node reads one piece at a
 *       time, for each requester in turn, at the configured rate.
 * </ol>
 *
 * <p>The work runs on the bulk loop.
 */
@NodeScope
public final class SnapshotSender {
    private static final Log LOG = Log.of(SnapshotSender.class);

    /** A transfer without a sign of progress for this many election timeouts no longer counts as active. */
    private static final int ACTIVE_TIMEOUTS = 5;

    /** After this many election timeouts without a request, the stream that is open for a requester is closed. */
    private static final int IDLE_TIMEOUTS = 10;

    /**
     * After a snapshot has failed, for example on a full disk, the next one waits for this multiple of the failed
     * attempt's duration.
     */
    private static final int PAUSE_AFTER_FAILURE = 4;

    private static final long NEVER = Long.MIN_VALUE;

    /** The snapshot that was last offered to each follower. */
    private final Map<NodeId, Snapshot> offered = new HashMap<>();

    private final Map<NodeId, Long> confirmedBytes = new HashMap<>();

    /**
     * Followers that are up, but have not answered the last offer: they may refuse snapshots, or be unable to store
     * them. They get the same offer until they answer, or a state on disk would be written again and again for nothing.
     */
    private final Set<NodeId> unanswered = ConcurrentHashMap.newKeySet();

    /** The transfers by requesting node; the one served last is at the end. */
    private final Map<NodeId, Transfer> transfers = new LinkedHashMap<>();

    /**
     * The log that receivers of a snapshot still need. Unused if the state is on the heap: {@link SnapshotTaker} then
     * keeps that log by postponing snapshots.
     */
    private final TransferLogRetention neededLog = new TransferLogRetention();

    private final boolean isStateOnDisk;
    private final SnapshotStore store;
    private final EventLoop bulk;
    private final NodeSettings settings;
    private final Peers peers;
    private final ConditionTracker condition;
    private final Lifecycle lifecycle;
    private final SourcePreference preference;
    private final EventReporter reporter;
    private final RateLimiter limiter;
    private final long electionTimeout;
    private volatile long lastActivity = NEVER;

    /**
     * The earliest time at which this node may take another snapshot for a member that needs one;
     * {@link Long#MAX_VALUE} while such a snapshot is being taken.
     */
    private volatile long nextRequest = Long.MIN_VALUE;

    private volatile boolean hasRequestFailed;
    private boolean isSendScheduled;
    private boolean isIdleCheckScheduled;

    @Inject
    SnapshotSender(
            SnapshotStore store,
            ApplicationState application,
            NodeLoops loops,
            NodeSettings settings,
            Peers peers,
            ConditionTracker condition,
            Lifecycle lifecycle,
            SourcePreference preference,
            EventReporter reporter) {
        this.store = store;
        this.isStateOnDisk = application.isOnDisk();
        this.bulk = loops.bulk();
        this.settings = settings;
        this.peers = peers;
        this.condition = condition;
        this.lifecycle = lifecycle;
        this.preference = preference;
        this.reporter = reporter;
        this.limiter = new RateLimiter(settings.config().snapshotSendBytesPerSecond());
        this.electionTimeout = settings.config().electionTimeout().toNanos();
    }

    /**
     * Offers the latest snapshot to a follower, or repeats the offer. If the log does not continue from there, because
     * newer snapshots are corrupt or a recovery has begun a new cluster, a new snapshot is taken first.
     *
     * @param silentNanos the time since the follower's last message. After an election timeout, no snapshot is taken
     *     for that follower; otherwise a state on disk would be copied again after each compaction of the log
     * @param firstIndex the first entry in the leader's log at the time of the offer
     * @param take takes a snapshot that contains the entry with the given index
     */
    public void offer(
            Effect.SendSnapshot effect,
            long silentNanos,
            LongSupplier firstIndex,
            LongFunction<CompletableFuture<Snapshot>> take) {
        if (silentNanos < electionTimeout && !preference.grantsRequest()) {
            condition.deniedTo(effect.to());
            return;
        }
        if (silentNanos >= electionTimeout && !condition.now().majority().isEmpty()) {
            return;
        }
        onBulkLoop(() -> {
            // Read the first index before the snapshot. The log is compacted only after a newer snapshot is stored, so
            // a concurrent compaction cannot make the snapshot look too old.
            long first = firstIndex.getAsLong();
            Optional<Snapshot> latest;
            try {
                latest = store.latest().filter(condition::mayGive);
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} cannot read the snapshot to offer to {}, and will try again", settings, effect.to(), e);
                reporter.snapshotFailed(SnapshotProgress.Activity.SENDING, e);
                return;
            }
            boolean isUp = silentNanos < electionTimeout;
            if (!isUp) {
                unanswered.remove(effect.to());
            }
            if (latest.isPresent() && (latest.get().index() >= first - 1 || unanswered.contains(effect.to()))) {
                offer(effect, latest.get(), first, isUp);
                if (isUp) {
                    unanswered.add(effect.to());
                }
            } else if (isUp) {
                request(first - 1, take);
            }
        });
    }

    /**
     * Offers a snapshot that contains entry {@code minIndex} to a member that rebuilds its state. If there is none,
     * requests one with {@code take}. From any thread.
     */
    public void offerState(NodeId to, long minIndex, LongFunction<CompletableFuture<Snapshot>> take) {
        if (!preference.grantsRequest()) {
            return;
        }
        if (minIndex == 0) { // the member is still choosing a source
            peers.send(to, new Message.StateOffer(null));
            return;
        }
        onBulkLoop(() -> {
            try {
                Snapshot latest = store.latest()
                        .filter(condition::mayGive)
                        .filter(found -> found.index() >= minIndex)
                        .orElse(null);
                if (latest == null) {
                    request(minIndex, take);
                }
                if (latest != null || !hasRequestFailed) { // without a response, the member asks elsewhere
                    recordActivity();
                    peers.send(to, new Message.StateOffer(latest));
                }
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} cannot read the snapshot that {} requests", settings, to, e);
                reporter.snapshotFailed(SnapshotProgress.Activity.SENDING, e);
            }
        });
    }

    /** Requests a snapshot, one at a time. If that fails, a later offer tries again. */
    private void request(long index, LongFunction<CompletableFuture<Snapshot>> take) {
        long now = bulk.nanoTime();
        if (now >= nextRequest) {
            LOG.info("{} takes a snapshot for another member: none in its store reaches entry {}", settings, index);
            nextRequest = Long.MAX_VALUE;
            var _ = take.apply(index).whenComplete((taken, failure) -> {
                hasRequestFailed = failure != null;
                if (failure instanceof StorageException) {
                    reporter.snapshotFailed(SnapshotProgress.Activity.SENDING, failure);
                }
                long ended = bulk.nanoTime();
                long pause = failure == null ? 0 : PAUSE_AFTER_FAILURE * (ended - now);
                nextRequest = Math.max(now + ACTIVE_TIMEOUTS * electionTimeout, ended + pause);
            });
        }
    }

    private void offer(Effect.SendSnapshot effect, Snapshot snapshot, long firstIndex, boolean isUp) {
        if (!snapshot.equals(offered.put(effect.to(), snapshot))) {
            LOG.info(
                    "{} offers the snapshot up to {} to {}, {} bytes",
                    settings,
                    snapshot.lastIncluded(),
                    effect.to(),
                    snapshot.sizeBytes());
            recordActivity();
            if (isUp) {
                keepLogFor(effect.to());
            }
        }
        peers.send(effect.to(), new Message.InstallSnapshot(effect.term(), snapshot, firstIndex));
    }

    /** Records how much of the offered snapshot a follower has received. */
    public void onResponse(NodeId from, Message.InstallSnapshotResponse response) {
        onBulkLoop(() -> {
            unanswered.remove(from);
            if (response.installed()) {
                offered.remove(from);
                confirmedBytes.remove(from);
            } else if (!Long.valueOf(response.receivedBytes())
                    .equals(confirmedBytes.put(from, response.receivedBytes()))) {
                recordActivity();
                keepLogFor(from);
            }
        });
    }

    private void keepLogFor(NodeId follower) {
        Snapshot snapshot = offered.get(follower);
        if (isStateOnDisk && snapshot != null) {
            neededLog.receives(follower, snapshot.index(), bulk.nanoTime());
        }
    }

    /** Records that a follower has the log up to {@code index}. From any thread. */
    public void acknowledged(NodeId follower, long index) {
        if (neededLog.isKeptFor(follower)) {
            neededLog.acknowledged(follower, index, bulk.nanoTime());
        }
    }

    /** See {@link TransferLogRetention#keepAfter}. From any thread. */
    long keepLogAfter(long keptAnywayAfter) {
        return neededLog.keepAfter(keptAnywayAfter, bulk.nanoTime());
    }

    /**
     * Whether another node fetches a snapshot from this node, or may still need one that was offered to it. From any
     * thread.
     */
    boolean isSnapshotWanted() {
        return hasActiveTransfers() || !neededLog.isEmpty() || !unanswered.isEmpty();
    }

    /** Forgets all offers because this node no longer leads the term. */
    public void stopOffering() {
        onBulkLoop(() -> {
            offered.clear();
            unanswered.clear();
            confirmedBytes.clear();
            neededLog.clear();
        });
    }

    private void recordActivity() {
        lastActivity = bulk.nanoTime();
    }

    /**
     * Whether another node is fetching a snapshot, as far as this one can see. Meanwhile this node should take no
     * snapshot of its own: the store would drop the one being fetched, and the log would begin after it ends, so that
     * a slow transfer would never be of use. From any thread.
     */
    public boolean hasActiveTransfers() {
        long last = lastActivity;
        return last != NEVER && bulk.nanoTime() - last < ACTIVE_TIMEOUTS * electionTimeout;
    }

    /**
     * Sends a piece of a snapshot to another node, or with a length of 0, confirms that this node has the snapshot.
     * Sends nothing if it lacks the snapshot, or if its state is known to differ from the majority's.
     */
    public void onRequest(NodeId from, Message.FetchSnapshot request) {
        if (condition.now().canSendSnapshot()) {
            recordActivity();
            onBulkLoop(() -> serve(from, request));
        }
    }

    private void serve(NodeId from, Message.FetchSnapshot request) {
        try {
            Transfer transfer = transfers.get(from);
            if (transfer == null || !transfer.snapshot.id().equals(request.snapshot())) {
                Optional<Snapshot> found = find(request.snapshot());
                if (found.isEmpty()) {
                    return;
                }
                end(from);
                transfer = new Transfer(found.get(), request.offset(), bulk.nanoTime());
                transfers.put(from, transfer);
                scheduleIdleCheck();
            }
            if (request.length() == 0) {
                send(from, new SnapshotChunk(request.snapshot(), request.offset(), Bytes.EMPTY));
            } else {
                transfer.add(request, bulk.nanoTime());
                scheduleSend(0);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot read the snapshot that {} requests", settings, from, e);
            reporter.snapshotFailed(SnapshotProgress.Activity.SENDING, e);
        }
    }

    private Optional<Snapshot> find(SnapshotId id) throws IOException {
        return store.list().stream()
                .filter(condition::mayGive)
                .filter(snapshot -> snapshot.id().equals(id))
                .findFirst();
    }

    private void send(NodeId to, SnapshotChunk chunk) {
        peers.send(to, new Message.SnapshotPiece(chunk));
    }

    /** Each piece is a task of its own, so that other tasks of the bulk loop run in between. */
    private void scheduleSend(long delay) {
        if (!isSendScheduled) {
            isSendScheduled = true;
            bulk.schedule(delay, lifecycle.guard(this::sendNext));
        }
    }

    private void sendNext() {
        isSendScheduled = false;
        long delay = limiter.delay(bulk.nanoTime());
        if (delay > 0) {
            scheduleSend(delay);
            return;
        }
        for (Map.Entry<NodeId, Transfer> each : transfers.entrySet()) {
            if (!each.getValue().requests.isEmpty()) {
                NodeId to = each.getKey();
                Transfer transfer = each.getValue();
                transfers.remove(to);
                transfers.put(to, transfer);
                sendNext(to, transfer);
                scheduleSend(0);
                return;
            }
        }
    }

    private void sendNext(NodeId to, Transfer transfer) {
        try {
            SnapshotChunk chunk = transfer.read(settings.config().snapshotChunkBytes());
            limiter.add(chunk.data().length(), bulk.nanoTime());
            send(to, chunk);
            reporter.snapshotProgress(new SnapshotProgress(
                    SnapshotProgress.Activity.SENDING,
                    to,
                    chunk.snapshot().lastIncluded(),
                    chunk.end(),
                    chunk.snapshot().sizeBytes(),
                    transfer.throughput.bytesPerSecond(chunk.end(), bulk.nanoTime())));
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot send the snapshot up to {} to {}", settings, transfer.snapshot.lastIncluded(), to, e);
            reporter.snapshotFailed(SnapshotProgress.Activity.SENDING, e);
            end(to);
        }
    }

    private void scheduleIdleCheck() {
        if (!isIdleCheckScheduled) {
            isIdleCheckScheduled = true;
            bulk.schedule(IDLE_TIMEOUTS * electionTimeout, lifecycle.guard(this::endIdle));
        }
    }

    private void endIdle() {
        isIdleCheckScheduled = false;
        long now = bulk.nanoTime();
        transfers.entrySet().stream()
                .filter(each -> now - each.getValue().lastRequestAt >= IDLE_TIMEOUTS * electionTimeout)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::end);
        if (!transfers.isEmpty()) {
            scheduleIdleCheck();
        }
    }

    private void end(NodeId to) {
        Transfer transfer = transfers.remove(to);
        if (transfer != null) {
            transfer.close();
        }
    }

    private void onBulkLoop(Runnable task) {
        bulk.execute(lifecycle.guard(task));
    }

    /** Closes all open streams. On the bulk loop, or after it has ended. */
    public void close() {
        transfers.values().forEach(Transfer::close);
        transfers.clear();
    }

    /** The requests of one node for one snapshot, and the stream they are read from. */
    private final class Transfer {
        private static final int MAX_REQUESTS = 4096;

        private final Snapshot snapshot;
        private final Throughput throughput;
        private final NavigableMap<Long, Message.FetchSnapshot> requests = new TreeMap<>();
        private @Nullable InputStream source;
        private long position;
        private long lastRequestAt;

        Transfer(Snapshot snapshot, long offset, long now) {
            this.snapshot = snapshot;
            this.throughput = new Throughput(offset, now);
            this.lastRequestAt = now;
        }

        /** Adds a request. Requests may be repeated or arrive out of order, so they are kept by offset. */
        void add(Message.FetchSnapshot request, long now) {
            lastRequestAt = now;
            requests.put(request.offset(), request);
            if (requests.size() > MAX_REQUESTS) {
                requests.pollLastEntry();
            }
        }

        /** Reads the requested piece with the lowest offset, which the requester needs first. */
        SnapshotChunk read(int maxBytes) throws IOException {
            Message.FetchSnapshot request = requests.pollFirstEntry().getValue();
            InputStream from = source;
            if (from == null || request.offset() != position) {
                close();
                from = store.open(snapshot, request.offset());
                source = from;
            }
            int length = (int) Math.min(Math.min(request.length(), maxBytes), snapshot.sizeBytes() - request.offset());
            byte[] data = new byte[length];
            int count = from.readNBytes(data, 0, length);
            position = request.offset() + count;
            if (count < length) {
                throw new EOFException("the snapshot ends after " + position + " bytes");
            }
            if (position == snapshot.sizeBytes()) {
                // Close now, or a host could have thousands of streams open until their transfers count as idle.
                close();
            }
            return new SnapshotChunk(request.snapshot(), request.offset(), Bytes.wrap(data));
        }

        void close() {
            InputStream closing = source;
            source = null;
            try {
                if (closing != null) {
                    closing.close();
                }
            } catch (IOException e) {
                LOG.debug("cannot close the stream of a snapshot that was sent", e);
            }
        }
    }
}
