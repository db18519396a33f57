package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.session.EventDispatcher;
import io.raftkit.session.SessionRequest.KeepAlive;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers lock grants and revocations to a session, and detects when they stop arriving.
 *
 * <p>An open session does not prove that events arrive. A node with a full disk or a hung state machine still forwards
 * renewals to the leader, but applies nothing, and so has no events. So a session that holds or awaits permits also
 * polls its grants three times per session timeout. If all reads of a whole timeout fail, the session is <em>deaf</em>
 * until a read succeeds: it gives up its permits, and its requests for permits wait here instead of in the cluster's
 * queues.
 *
 * <p>A backlog of the leader's state machine delays these linearizable reads too, but then the other processes wait as
 * well. So after a late read, it is enough to read the state that the leader has applied.
 */
final class GrantWatch {
    private static final Log LOG = Log.of(GrantWatch.class);
    private static final int READS_PER_TIMEOUT = 3;

    /**
     * Consecutive unanswered reads after which the session gives up its permits. They span a full session timeout, so a
     * shorter outage cannot fail them all.
     */
    private static final int MAX_UNANSWERED = READS_PER_TIMEOUT + 1;

    private static final Duration INTERVAL_WHILE_DEAF = Duration.ofSeconds(1);
    private static final String DEAF = "this process cannot read the state of the cluster, so it would miss grants and"
            + " revocations. Check the health of its node, or of its client's servers";

    private final RaftAccess access;
    private final SessionLink link;
    private final Session session;
    private final Connection connection;
    private final Duration interval;
    private final Bytes query;
    private final EventSubscription events;

    // Guarded by this object.
    private final Deque<CompletableFuture<Applied>> latestReads = new ArrayDeque<>();
    private final Map<Acquisition, Runnable> deferred = new LinkedHashMap<>();
    private int unanswered;
    private boolean isDeaf;

    /** Whether the node has refused a read since the last check. The state of such a node may be wrong. */
    private boolean isRefused;

    private boolean isScheduled;
    private boolean isClosed;

    /** How many requests of {@link #events} had failed at the latest check. */
    private long knownFailures;

    /** Whether one had failed since the check before. It holds for both reads of a check. */
    private boolean areEventsFailing;

    GrantWatch(
            RaftAccess access,
            EventDispatcher dispatcher,
            Session session,
            Duration sessionTimeout,
            Connection connection) {
        this.access = access;
        this.link = access.sessions();
        this.session = session;
        this.connection = connection;
        this.interval = sessionTimeout.dividedBy(READS_PER_TIMEOUT);
        this.query = Messages.queryGrants(session.id());
        this.events = new EventSubscription(access, dispatcher, query, this::takeState, this::takeEvent);
    }

    void begin() {
        events.follow(session.id());
    }

    private void takeEvent(Bytes event) {
        if (event.at(0) == Messages.GRANTED && event.longAt(1) == session.id()) {
            connection.granted(event.longAt(1 + Long.BYTES), event.longAt(1 + 2 * Long.BYTES));
        } else if (event.at(0) == Messages.REVOKED && event.longAt(1) == session.id()) {
            connection.revoked(event.longAt(1 + Long.BYTES), event.longAt(1 + 2 * Long.BYTES));
        }
    }

    private void takeState(Bytes state) {
        for (int at = 0; at < state.length(); at += 2 * Long.BYTES) {
            long token = state.longAt(at + Long.BYTES);
            if (token < 0) {
                connection.revoked(state.longAt(at), -token);
            } else {
                connection.granted(state.longAt(at), token);
            }
        }
    }

    /**
     * Schedules the next poll of the session's grants. Polling stops once the session holds and awaits no permit, and
     * no read is unanswered.
     */
    synchronized void keepReading() {
        if (!isScheduled) {
            isScheduled = true;
            link.schedule(isDeaf ? INTERVAL_WHILE_DEAF : interval, () -> link.executeApart(this::check));
        }
    }

    private void check() {
        boolean givesUp;
        boolean isLate;
        synchronized (this) {
            isScheduled = false;
            // Keep reading after a failed read even if no permit is held or awaited: a caller that retries with short
            // timeouts is rarely waiting when this check runs.
            if (isClosed || (!isDeaf && unanswered == 0 && !connection.hasClaims())) {
                return;
            }
            isLate = unanswered > 0 && !isRefused;
            isRefused = false;
            long failures = events.failures();
            areEventsFailing = failures != knownFailures;
            knownFailures = failures;
            givesUp = unanswered++ >= MAX_UNANSWERED;
            if (givesUp && !isDeaf) {
                isDeaf = true;
                LOG.warn("session {} gives up its locks and leaves their queues: {}", session.id(), DEAF);
            }
            keepReading();
        }
        if (givesUp) {
            connection.giveUpClaims(DEAF);
        }
        read(Consistency.LINEARIZABLE);
        if (isLate) {
            var _ = link.applyRequest(KeepAlive.renewal(session.id(), 0).encode())
                    .thenAccept(ofLeader -> link.executeApart(() -> read(Consistency.atLeast(ofLeader.index()))));
        }
    }

    private void read(Consistency consistency) {
        CompletableFuture<Applied> read = access.read(query, consistency);
        CompletableFuture<Applied> oldest;
        synchronized (this) {
            latestReads.addLast(read);
            oldest = latestReads.size() > 2 * MAX_UNANSWERED ? latestReads.removeFirst() : null;
        }
        if (oldest != null) {
            oldest.cancel(false);
        }
        var _ = read.whenComplete((answer, failure) -> {
            if (failure == null) {
                answered();
                EventSubscription.tell(() -> takeState(answer.result()));
            } else if (Causes.of(failure) instanceof ResultTooLongException) {
                answered();
            } else {
                failed(Causes.of(failure), connection.isSure());
            }
        });
    }

    private void answered() {
        synchronized (this) {
            unanswered = 0;
            if (isDeaf) {
                LOG.info("session {} can read the state of the cluster again, and takes locks", session.id());
            }
        }
        sendDeferred();
    }

    /**
     * Resets the count of unanswered reads in two harmless cases: the server is overloaded but still delivers events,
     * or no leader is reachable and the session is not being renewed either.
     */
    private synchronized void failed(Throwable cause, boolean isSessionSure) {
        boolean isBusy = cause instanceof OverloadedException && !areEventsFailing;
        isRefused |= cause instanceof NotLeaderException;
        if (isBusy || (cause instanceof NotLeaderException && !isSessionSure)) {
            unanswered = 0;
        }
    }

    /**
     * Runs {@code send} at once, or defers it while the session cannot read its grants. A deferred request that does
     * not wait for a free permit ({@code tryAcquire}) fails after the request timeout.
     */
    void whenHearing(Acquisition request, Runnable send) {
        boolean isDeferred;
        boolean isTooMany;
        synchronized (this) {
            isDeferred = isDeaf;
            if (isDeferred) {
                deferred.put(request, send);
            }
            isTooMany = deferred.size() > PermitTable.MAX_PER_SESSION;
        }
        if (!isDeferred) {
            send.run();
            return;
        }
        var _ = request.whenComplete((held, failure) -> forget(request));
        if (isTooMany) {
            request.completeExceptionally(Connection.tooManyClaims());
        } else if (!request.wanted().waits()) {
            link.schedule(link.requestTimeout(), () -> link.executeApart(() -> refuse(request)));
        }
    }

    private void refuse(Acquisition request) {
        if (forget(request)) {
            request.completeExceptionally(new UnreachableException(
                    "could not acquire " + request.wanted().name() + ": " + DEAF));
        }
    }

    private synchronized boolean forget(Acquisition request) {
        return deferred.remove(request) != null;
    }

    synchronized List<Acquisition> deferred() {
        return List.copyOf(deferred.keySet());
    }

    private void sendDeferred() {
        for (Runnable send = nextDeferred(); send != null; send = nextDeferred()) {
            send.run();
        }
    }

    /** Removes the next deferred request. Keeps deferring new requests until all are sent, to preserve their order. */
    private synchronized @Nullable Runnable nextDeferred() {
        isDeaf = !deferred.isEmpty();
        return isDeaf ? deferred.remove(deferred.keySet().iterator().next()) : null;
    }

    /** Stops watching an ended session. Deferred requests are sent, fail, and are then retried in the next session. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        events.close();
        sendDeferred();
    }
}
