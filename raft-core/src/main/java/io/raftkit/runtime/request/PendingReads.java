package io.raftkit.runtime.request;

import io.raftkit.consensus.Message;
import io.raftkit.consensus.ReadLease;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.request.ReadBatch.Source;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Queries of this node's clients. Each one first learns the index that the state must have applied: from the core
 * ({@code ReadReady}), from this node's {@link ReadLease}, from the leader in a message, or from the client itself. Then
 * it waits on the apply loop until that index is applied, and enters the {@link ReadQueue}.
 *
 * <p>Reads that arrive before the core is stepped form one batch with one id, so that many reads cost one message.
 */
@NodeScope
public final class PendingReads {

    private static final int MAX_BATCH = 4096;
    private static final long MIN_RETRY_NANOS = 5_000_000;

    /**
     * A batch accepts further reads for 1/16 of the request timeout, because all its reads time out together, as early
     * as the first one.
     */
    private static final int BATCHES_PER_TIMEOUT = 16;

    private final PendingRequests<ReadBatch> pending;

    /**
     * For each {@link Source} except {@code CLIENT}, the batch that still accepts further reads. Guarded by
     * {@link #pending}.
     */
    private final Map<Source, ReadBatch> open = new EnumMap<>(Source.class);

    private final NodeSettings settings;
    private final Inbox inbox;
    private final Peers peers;
    private final EventLoop raft;
    private final EventLoop apply;
    private final ReadQueue queue;
    private final Lifecycle lifecycle;
    private final ConditionTracker condition;
    private final Availability availability;
    private final BooleanSupplier isOwnThread;

    /**
     * The apply loop, if callers may borrow it. Null for a state on disk: its transaction can belong to the loop's
     * thread, and an interrupt of a caller would close its files.
     */
    private final @Nullable LendingLoop lender;

    /** The reads that wait until an index is applied. Used on the apply loop, as is {@link #lastApplied}. */
    private final ReadsByIndex byIndex;

    private long lastApplied;

    /** This node's state contains every write acknowledged before this time. Written on the apply loop. */
    private volatile @Nullable ClockReading freshAsOf;

    /** Null unless this node leads with a lease. Written on the raft loop. */
    private volatile @Nullable ReadLease lease;

    @Inject
    PendingReads(
            NodeSettings settings,
            NodeLoops loops,
            Inbox inbox,
            Peers peers,
            ApplicationState application,
            Lifecycle lifecycle,
            ConditionTracker condition,
            Availability availability) {
        this.settings = settings;
        this.inbox = inbox;
        this.peers = peers;
        this.raft = loops.raft();
        this.apply = loops.apply();
        this.queue = new ReadQueue(settings, loops, application, lifecycle, condition);
        this.lifecycle = lifecycle;
        this.condition = condition;
        this.availability = availability;
        this.isOwnThread = loops.isOwnThread();
        this.lender = apply instanceof LendingLoop loop && !application.isOnDisk() ? loop : null;
        this.pending = new PendingRequests<>(settings, loops);
        this.byIndex = new ReadsByIndex(pending::contains);
    }

    /** Completes when this node has applied every write acknowledged before. */
    public CompletableFuture<Bytes> catchUp() {
        return read(null, false);
    }

    /** Completes when this node has applied the entry at {@code index}. */
    public CompletableFuture<Bytes> awaitApplied(long index) {
        return readAt(index, null);
    }

    /**
     * Reads a state that contains every write acknowledged before.
     *
     * @param query null to wait for that state without asking the state machine
     * @param mayUseLease whether the leader may rely on its lease, if the configuration has one
     */
    CompletableFuture<Bytes> read(@Nullable Bytes query, boolean mayUseLease) {
        Read answer = new Read(query, isOwnThread);
        ReadBatch started = add(mayUseLease ? Source.LEASE : Source.QUORUM, 0, answer);
        if (started != null && mayUseLease && lease != null) {
            apply.execute(lifecycle.guard(() -> continueByLease(seal(started))));
        } else if (started != null) {
            inbox.offer(() -> seal(started), mayUseLease);
        } else if (!mayUseLease) {
            inbox.readJoined();
        }
        return answer;
    }

    CompletableFuture<Bytes> readByLease(Bytes query, boolean mayUseCaller) {
        ReadLease held = mayUseCaller ? lease : null;
        CompletableFuture<Bytes> answer =
                held != null && held.isValidAt(raft.clocks()) ? answerOnCaller(held.commitIndex(), query) : null;
        return answer != null ? answer : read(query, true);
    }

    /** Returns null unless the state machine is idle, and has applied {@code index}. */
    private @Nullable CompletableFuture<Bytes> answerOnCaller(long index, Bytes query) {
        if (lender == null || !lender.tryBorrow()) {
            return null;
        }
        try {
            return index <= lastApplied ? queue.answerNow(query, isOwnThread) : null;
        } finally {
            lender.giveBack();
        }
    }

    /**
     * Answers a batch without a step of the core, if the lease is valid. The lease must be read after the batch is
     * closed to further reads, so that its index covers every write that was acknowledged before any of the reads
     * began.
     */
    private void continueByLease(RequestId sealed) {
        ReadLease held = lease;
        if (held != null && held.isValidAt(raft.clocks())) {
            awaitIndex(sealed, held.commitIndex());
        } else {
            inbox.offer(() -> sealed, true);
        }
    }

    /** Sets the lease after a step of the core. */
    public void useLease(@Nullable ReadLease current) {
        lease = current;
    }

    /** Reads a state that has applied {@code index}; the current state if that is 0. */
    CompletableFuture<Bytes> readAt(long index, @Nullable Bytes query) {
        Read answer = new Read(query, isOwnThread);
        ReadBatch started = add(index == 0 ? Source.NONE : Source.CLIENT, index, answer);

        if (started != null) {
            apply.execute(lifecycle.guard(() -> awaitIndex(seal(started), index)));
        }
        return answer;
    }

    CompletableFuture<Bytes> readAt(long index, Bytes query, boolean mayUseCaller) {
        CompletableFuture<Bytes> answer = mayUseCaller ? answerOnCaller(index, query) : null;
        return answer != null ? answer : readAt(index, query);
    }

    /** Reads a state that contains every write acknowledged more than {@code stalenessNanos} ago. */
    CompletableFuture<Bytes> readWithin(long stalenessNanos, Bytes query, boolean mayUseCaller) {
        return isFresh(stalenessNanos) ? readAt(0, query, mayUseCaller) : read(query, false);
    }

    /**
     * Whether this node has answered a linearizable read that was received within {@code stalenessNanos}. The state
     * then contained every write acknowledged before that read, and still does.
     */
    boolean isFresh(long stalenessNanos) {
        ClockReading asOf = freshAsOf;
        return asOf != null && raft.clocks().nanosSince(asOf) <= stalenessNanos;
    }

    /** Adds a read to the open batch of its source and returns null, or starts a new batch with it and returns that. */
    private @Nullable ReadBatch add(Source source, long index, Read read) {
        queue.admit(read);
        synchronized (pending) {
            pending.reserve(read.bytes());
            ReadBatch last = open.get(source);
            if (last != null && accepts(last, raft.nanoTime())) {
                last.add(read);
                return null;
            }
            ReadBatch started = new ReadBatch(pending, source, index, raft.clocks());
            started.add(read);
            if (source != Source.CLIENT) {
                open.put(source, started);
            }
            pending.add(started);
            return started;
        }
    }

    private boolean accepts(ReadBatch batch, long now) {
        long open = settings.config().requestTimeout().toNanos() / BATCHES_PER_TIMEOUT;
        return batch.reads.size() < MAX_BATCH && now - batch.receivedAt() <= open && pending.contains(batch.id);
    }

    /** Closes a batch for further reads, because its index is about to be determined. */
    private RequestId seal(ReadBatch batch) {
        synchronized (pending) {
            open.remove(batch.source, batch);
            return batch.id;
        }
    }

    /**
     * Continues reads for which the leader has confirmed {@code index}: local reads are answered once it is applied,
     * and servers that have forwarded reads are sent the index.
     */
    public void ready(List<RequestId> ids, long index) {
        splitByOrigin(ids).forEach((origin, own) -> {
            if (origin.equals(settings.self())) {
                awaitIndex(own, index);
            } else {
                peers.send(origin, new Message.ReadIndexResponse(own, index));
            }
        });
    }

    /** Fails reads that no leader can answer, unless a leader is about to take over. */
    public void rejected(List<RequestId> ids, @Nullable NodeId leader) {
        splitByOrigin(ids).forEach((origin, own) -> {
            if (origin.equals(settings.self())) {
                // The next task of the raft loop sees the change of role that has caused the rejection.
                raft.execute(lifecycle.guard(() -> own.forEach(id -> retryOrFail(id, leader))));
            } else {
                peers.send(origin, new Message.ReadIndexResponse(own, Message.ReadIndexResponse.REFUSED));
            }
        });
    }

    /** A late answer to an earlier attempt is still valid, because its index was confirmed after the reads began. */
    private void retryOrFail(RequestId id, @Nullable NodeId leader) {
        ReadBatch batch = pending.get(id);
        if (batch == null) {
            return;
        }
        RaftConfig config = settings.config();
        long maxWait = Math.min(
                config.electionTimeout().toNanos(), config.requestTimeout().toNanos() / 2);
        long waited = raft.nanoTime() - batch.receivedAt();
        if (waited < maxWait && availability.expectsLeader()) {
            long backoff = Math.max(MIN_RETRY_NANOS, waited / 4);
            raft.schedule(backoff, lifecycle.guard(() -> inbox.offer(() -> id, batch.source == Source.LEASE)));
        } else {
            apply.execute(lifecycle.guard(() -> pending.fail(id, () -> availability.notLeader(leader))));
        }
    }

    private Map<NodeId, List<RequestId>> splitByOrigin(List<RequestId> ids) {
        if (areAllOwn(ids)) {
            return Map.of(settings.self(), ids);
        }
        return Collections.unmodifiableMap(
                ids.stream().collect(Collectors.groupingBy(RequestId::origin, TreeMap::new, Collectors.toList())));
    }

    /** Whether all reads come from this node's own clients. That is usual, because clients prefer the leader. */
    private boolean areAllOwn(List<RequestId> ids) {
        for (RequestId id : ids) {
            if (!id.origin().equals(settings.self())) {
                return false;
            }
        }
        return true;
    }

    /** Handles reads that another server forwards because it takes this node for the leader. */
    public void onForwarded(NodeId from, Message.ReadIndex message) {
        message.requests().stream()
                .filter(id -> id.origin().equals(from))
                .forEach(id -> inbox.offer(() -> id, message.mayUseLease()));
    }

    /** Records reads of this node's clients that are being forwarded to the leader. */
    public void forwarded(Message.ReadIndex message) {
        pending.forwarded(message.requests().stream());
    }

    /** Continues forwarded reads with the leader's answer. */
    public void onResponse(Message.ReadIndexResponse response) {
        List<RequestId> ids =
                response.requests().stream().filter(pending::answered).toList();
        if (response.index() == Message.ReadIndexResponse.REFUSED) {
            rejected(ids, null);
        } else {
            awaitIndex(ids, response.index());
        }
    }

    /** Retries or fails the reads that were forwarded to the previous leader, which may never answer. */
    public void leaderChanged(@Nullable NodeId leader) {
        List<RequestId> unanswered = pending.removeForwarded();
        unanswered.sort(Comparator.comparingLong(RequestId::number));
        rejected(unanswered, leader);
    }

    private void awaitIndex(List<RequestId> ids, long index) {
        apply.execute(lifecycle.guard(() -> ids.forEach(id -> awaitIndex(id, index))));
    }

    private void awaitIndex(RequestId id, long index) {
        if (!condition.canServe()) {
            byIndex.add(id, index);
        } else if (index <= lastApplied) {
            answer(id);
        } else {
            ReadBatch batch = pending.get(id);
            if (batch != null) {
                batch.index = index;
            }
            byIndex.add(id, index);
        }
    }

    /** Answers the reads that waited until {@code index} was applied. On the apply loop. */
    public void applied(long index) {
        lastApplied = index;
        queue.applied(index);
        byIndex.reached(index, this::answer);
    }

    private void answer(RequestId id) {
        ReadBatch batch;
        int count;
        synchronized (pending) {
            batch = pending.get(id);
            if (batch == null || !batch.markReady()) {
                return;
            }
            count = batch.reads.size();
        }
        ClockReading asOf = freshAsOf;
        if (batch.source == Source.QUORUM && (asOf == null || batch.receivedAt() > asOf.nanos())) {
            freshAsOf = batch.receivedAt;
        }
        if (batch.source == Source.QUORUM) {
            inbox.answeringReads(count);
        }
        queue.add(batch);
    }

    /** The reads that wait only for the state machine. */
    public ReadQueue queue() {
        return queue;
    }

    /** The size of the pending reads. From any thread. */
    public long bytes() {
        return pending.bytes();
    }

    /** Fails all pending reads because the node stops. */
    void close() {
        pending.failAll(lifecycle::stopped);
        queue.close();
    }
}
