package io.raftkit.runtime.request;

import io.raftkit.error.OverloadedException;
import io.raftkit.machines.RoutingGuard;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.runtime.admission.Backlog;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes reads whose index is applied to the state machine, in their order. After 20 ms of queries, the other tasks of
 * the apply loop get a turn, so reads and writes alternate. A read that waits sees a later state, which every read
 * consistency level allows. Used on the apply loop, unless a method says otherwise.
 */
public final class ReadQueue implements RiskSource {
    private static final long TURN_NANOS = 20_000_000;
    private static final long NO_QUERY = Long.MIN_VALUE;

    /**
     * Reading the clock costs as much as a fast query. So if the last reads took less than this, the next
     * {@link #QUICK_RUN} reads are timed together.
     */
    private static final long QUICK_NANOS = 20_000;

    private static final int QUICK_RUN = 16;

    private final NodeSettings settings;
    private final EventLoop apply;
    private final StateMachine machine;
    private final RoutingGuard routingGuard;
    private final Lifecycle lifecycle;
    private final ConditionTracker condition;
    private final Backlog backlog;
    private final QueryPool pool;
    private final Deque<ReadBatch> batches = new ArrayDeque<>(2);

    // Written without a fence, and read on any thread.
    private final AtomicLong queryBegunAt = new AtomicLong(NO_QUERY);
    private final AtomicLong begunReads = new AtomicLong();

    /** Forces a clock reading after the current query, in case it is slow. Set by the apply loop's watchdog. */
    private volatile boolean isClockDue;

    private volatile long turnBegunAt;

    /** The position of the next read to serve in the first of {@link #batches}. */
    private int position;

    private long lastApplied;

    /** Whether queries have used up their time slice ({@link #TURN_NANOS}), and the next slice is scheduled. */
    private boolean isYielding;

    /** Whether the queue has not been drained since queries last used up their time slice ({@link #TURN_NANOS}). */
    private boolean isStanding;

    // A turn is a time slice of TURN_NANOS for queries. It may consist of many tasks, each with a few reads.
    private long nanosInTurn;
    private int readsInTurn;

    ReadQueue(
            NodeSettings settings,
            NodeLoops loops,
            ApplicationState application,
            Lifecycle lifecycle,
            ConditionTracker condition) {
        this.settings = settings;
        this.apply = loops.apply();
        this.machine = application.machine();
        this.routingGuard = application.routingGuard();
        this.lifecycle = lifecycle;
        this.condition = condition;
        this.backlog = Backlog.ofQueries(settings.config().requestTimeout().toNanos(), apply.nanoTime());
        this.pool = new QueryPool(settings, loops, lifecycle, this::noteProgress);
    }

    /** Refuses a new query if too many wait. From any thread. */
    void admit(Read read) {
        if (read.query != null && !backlog.tryAdmit() && !isStuck()) {
            backlog.refused(apply.nanoTime());
            throw refusal();
        }
    }

    /**
     * Whether no time slice for queries has started for {@code requestTimeout}, so that the backlog's limit is stale.
     * Queries are then admitted and left waiting: a client switches servers if it gets no answer, but not if it is
     * refused.
     */
    private boolean isStuck() {
        return apply.nanoTime() - turnBegunAt
                > settings.config().requestTimeout().toNanos();
    }

    private OverloadedException refusal() {
        return new OverloadedException(
                settings + " gets queries faster than its state machine answers them: send fewer,"
                        + " or answer slow ones with captureQuery",
                true);
    }

    void add(ReadBatch batch) {
        batches.add(batch);
        serve();
    }

    void applied(long index) {
        lastApplied = index;
        serve();
    }

    private void serve() {
        if (isYielding || !condition.canServe()) {
            return;
        }
        while (!batches.isEmpty() && nanosInTurn < TURN_NANOS) {
            ReadBatch batch = batches.getFirst();
            boolean isPending = position == 0 ? batch.retain() : batch.isPending();
            if (isPending) {
                serve(batch);
            }
            if (!isPending || position == batch.reads.size()) {
                batches.removeFirst().release();
                position = 0;
            }
        }
        if (nanosInTurn >= TURN_NANOS) {
            isYielding = true;
            apply.execute(lifecycle.guard(this::beginTurn));
        } else {
            isStanding = false;
            backlog.ended();
        }
    }

    private void serve(ReadBatch batch) {
        long begun = apply.nanoTime() - nanosInTurn;
        int untimed = 1;
        while (position < batch.reads.size() && nanosInTurn < TURN_NANOS) {
            Read read = batch.reads.get(position++);
            if (isStanding && read.hasCallerLeft()) {
                refuse(read);
            } else if (!read.isDone()) {
                readsInTurn++;
                noteProgress();
                answer(batch, position - 1, begun + nanosInTurn);
            }
            if (--untimed == 0 || isClockDue || position == batch.reads.size()) {
                long before = nanosInTurn;
                isClockDue = false;
                nanosInTurn = apply.nanoTime() - begun;
                untimed = read.isBegun() && nanosInTurn - before < QUICK_NANOS ? QUICK_RUN : 1;
            }
        }
    }

    /** Starts the next time slice for queries. */
    private void beginTurn() {
        refuseExcess();
        isYielding = false;
        isStanding = true;
        nanosInTurn = 0;
        readsInTurn = 0;
        serve();
    }

    /**
     * Refuses the queued queries that could not be answered in time. Its list of reads must be out of scope before any
     * is answered, or it would keep their results on the heap.
     */
    private void refuseExcess() {
        List<Read> waiting = new ArrayList<>();
        batches.forEach(batch -> waiting.addAll(batch.unanswered()));
        long now = apply.nanoTime();
        turnBegunAt = now;
        backlog.served(readsInTurn, waiting.size(), now - nanosInTurn, now);
        if (waiting.size() > backlog.longestBurst()) {
            backlog.refused(now);
        }
        waiting.stream()
                .skip(backlog.longestBurst())
                .filter(read -> read.query != null && !read.isBegun())
                .forEach(this::refuse);
    }

    private void refuse(Read read) {
        noteProgress();
        read.completeExceptionally(refusal());
    }

    private void noteProgress() {
        begunReads.lazySet(begunReads.get() + 1);
    }

    private void answer(ReadBatch batch, int at, long now) {
        Read read = batch.reads.get(at);
        Bytes query = read.query;
        if (query == null) {
            read.complete(lastApplied, Bytes.EMPTY);
            return;
        }
        read.markBegun(true);
        queryBegunAt.lazySet(now);
        try {
            routingGuard.requireFor(query);
            QueryCapture<Bytes> capture = machine.captureQuery(query).orElse(null);
            Bytes result = capture == null ? resultOf(query) : Bytes.EMPTY;
            queryBegunAt.lazySet(NO_QUERY); // a callback that blocks is no slow query
            if (capture == null) {
                batch.answer(at, lastApplied, result);
            } else {
                pool.add(batch, at, capture, lastApplied);
            }
        } catch (Throwable e) {
            queryBegunAt.lazySet(NO_QUERY);
            read.completeExceptionally(e);
        }
    }

    /**
     * Answers a query that is in no batch, on a thread that has {@linkplain LendingLoop borrowed} the apply loop.
     * Returns null if the query must wait, or has two steps.
     */
    @Nullable
    IndexedAnswer answerNow(Bytes query, BooleanSupplier isOwnThread) {
        if (!batches.isEmpty() || !condition.canServe() || !lifecycle.isRunning()) {
            return null;
        }
        IndexedAnswer answer = new IndexedAnswer(isOwnThread);
        noteProgress();
        queryBegunAt.lazySet(apply.nanoTime());
        try {
            routingGuard.requireFor(query);
            Optional<QueryCapture<Bytes>> capture = machine.captureQuery(query);
            if (capture.isPresent()) {
                capture.get().close();
                return null;
            }
            answer.complete(lastApplied, resultOf(query));
        } catch (Throwable e) {
            answer.completeExceptionally(e);
        } finally {
            queryBegunAt.lazySet(NO_QUERY);
        }
        return answer;
    }

    private Bytes resultOf(Bytes query) {
        return Objects.requireNonNull(machine.query(query), "StateMachine.query returned null");
    }

    /** The number of reads that the apply loop has begun to answer or refuse. From any thread. */
    public long begunReads() {
        return begunReads.get();
    }

    /** For how long the apply loop has been in its current query; empty if it is in none. From any thread. */
    public Optional<Duration> timeInQuery() {
        isClockDue = true;
        long begun = queryBegunAt.get();
        return begun == NO_QUERY ? Optional.empty() : Optional.of(Duration.ofNanos(apply.nanoTime() - begun));
    }

    @Override
    public List<Risk> risks() {
        return pool.risks();
    }

    /** From any thread. */
    void close() {
        pool.close();
    }
}
