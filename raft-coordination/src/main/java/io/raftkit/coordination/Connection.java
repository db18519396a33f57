package io.raftkit.coordination;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.phrases.Causes;
import io.raftkit.session.EventDispatcher;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One session, and the permits (of locks, semaphores and leaderships) that it holds or waits for. The answer to a
 * request grants a permit if one is free; otherwise a later event names the request that gets the permit, and wakes
 * only that waiter.
 */
final class Connection {
    private static final Duration MOMENT = Duration.ofMillis(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private static final Duration CALLBACK_CHECK = Duration.ofMillis(10);

    /** A lock loss is attributed to a clock jump if the wall clock and the monotonic clock differ by more than this. */
    private static final long NOTABLE_DIFFERENCE_MILLIS = 500;

    private static final String REVOKED = "it was revoked";

    /** A no-op command that renews the session: it releases request 0, and request numbers start at 1. */
    private static final Bytes NOTHING = Messages.release(0);

    /** A request for a permit, until it is released. */
    private final class Claim {
        final long request = requests.incrementAndGet();
        final Acquisition answer;
        private final Consumer<Throwable> refused;
        private @Nullable Held held;
        private boolean isWithdrawn;
        volatile boolean isSent;
        volatile boolean isRevoked;

        Claim(Acquisition answer, Consumer<Throwable> refused) {
            this.answer = answer;
            this.refused = refused;
        }

        void refuse(Throwable cause) {
            if (cause instanceof SessionExpiredException) {
                isEnded = true;
            }
            if (claims.remove(request) != null) {
                if (cause instanceof UndecidedException) {
                    // The session keeps sending the request, so it may still be granted and must be released.
                    var _ = free(request);
                }
                refused.accept(cause);
            }
        }

        synchronized @Nullable Held held() {
            return held;
        }

        /**
         * Withdraws a request that was sent and is still waiting, so that a later grant is ignored. Returns whether the
         * request was withdrawn.
         */
        synchronized boolean withdraw() {
            boolean waits =
                    isSent && held == null && !isWithdrawn && answer.wanted().waits();
            isWithdrawn |= waits;
            return waits;
        }

        /** Records the grant and returns the permit; null if it was granted before, or the request was withdrawn. */
        synchronized @Nullable Held grant(long token) {
            if (held != null || isWithdrawn) {
                return null;
            }
            held = new Held(Connection.this, answer.wanted().name(), request, token);
            return held;
        }
    }

    private final SessionLink link;
    private final Session session;
    private final Duration sessionTimeout;
    private final GrantWatch grants;
    private final AtomicLong requests = new AtomicLong();
    private final Map<Long, Claim> claims = new ConcurrentHashMap<>();

    /** Releases that the cluster has not confirmed yet, by request. */
    private final Map<Long, CompletableFuture<Void>> releases = new ConcurrentHashMap<>();

    private boolean isWatching;

    /** When the session was last known to be valid. */
    private volatile ClockReading watchedAt;

    /**
     * Whether the session has ended, as far as this process knows. Set before the expiry is reported to a request, so
     * that a retry uses a new session.
     */
    private volatile boolean isEnded;

    private Connection(RaftAccess access, EventDispatcher events, Session session, Duration sessionTimeout) {
        this.link = access.sessions();
        this.session = session;
        this.watchedAt = link.clocks();
        this.sessionTimeout = sessionTimeout;
        this.grants = new GrantWatch(access, events, session, sessionTimeout, this);
    }

    static Connection begin(RaftAccess access, EventDispatcher events, Session session, Duration sessionTimeout) {
        Connection connection = new Connection(access, events, session, sessionTimeout);
        connection.grants.begin();
        var _ = session.ended().thenRun(connection::ended);
        return connection;
    }

    Duration sessionTimeout() {
        return sessionTimeout;
    }

    boolean hasClaims() {
        return !claims.isEmpty();
    }

    boolean isEnded() {
        return isEnded;
    }

    /** Whether this session is certain to still hold its permits. */
    boolean isSure() {
        return !session.remaining().isZero();
    }

    boolean isOwnThread() {
        return link.isOwnThread();
    }

    /** Returns a copy of a shared future, so that the application cannot complete or cancel the original. */
    CompletableFuture<Void> forCaller(CompletableFuture<Void> shared) {
        CompletableFuture<Void> copy = new RequestFuture<>(link::isOwnThread);
        var _ = shared.whenComplete((done, failure) -> {
            if (failure == null) {
                copy.complete(null);
            } else {
                copy.completeExceptionally(Causes.of(failure));
            }
        });
        return copy;
    }

    /** Why this session may have lost its permits. */
    String doubt() {
        if (isEnded) {
            return "its session has expired, or its node or client has stopped";
        }
        ClockReading then = watchedAt;
        ClockReading now = link.clocks();
        long ahead = now.wallClockMillis()
                - then.wallClockMillis()
                - TimeUnit.NANOSECONDS.toMillis(now.nanos() - then.nanos());
        if (ahead > NOTABLE_DIFFERENCE_MILLIS) {
            return "the machine was suspended, or its wall clock set forward, by " + ahead + " ms";
        }
        return ahead < -NOTABLE_DIFFERENCE_MILLIS
                ? "the wall clock was set back by " + -ahead + " ms, which may hide a suspension of the machine"
                : "the cluster has not confirmed its session in time: this process was paused, or reaches no leader";
    }

    /** Completes when the cluster has answered: the session is then renewed, or has ended. */
    CompletableFuture<Void> renew() {
        return insist(NOTHING).thenAccept(done -> {}).exceptionallyCompose(failure -> {
            if (Causes.of(failure) instanceof SessionExpiredException) {
                isEnded = true;
                return CompletableFuture.completedFuture(null);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /**
     * Proposes a command, which is applied once.
     *
     * @param waits whether to wait for the result without a time limit, instead of up to the request timeout
     */
    CompletableFuture<Bytes> propose(Bytes command, boolean waits) {
        try {
            CompletableFuture<Bytes> answer =
                    waits ? session.propose(command) : session.propose(command, link.requestTimeout());
            return RequestFuture.map(answer, Connection::known);
        } catch (IllegalArgumentException tooLong) {
            return CompletableFuture.failedFuture(tooLong);
        }
    }

    /** Proposes a command without a time limit, and retries after each {@link OverloadedException}. */
    private CompletableFuture<Bytes> insist(Bytes command) {
        return propose(command, true).exceptionallyCompose(failure -> {
            if (!(Causes.of(failure) instanceof OverloadedException)) {
                return CompletableFuture.failedFuture(failure);
            }
            return after(RETRY_DELAY).thenCompose(now -> insist(command));
        });
    }

    private static Bytes known(Bytes answer) {
        if (answer.isEmpty()) {
            throw new InvalidRequestException("the cluster does not know this command, which needs feature level 2:"
                    + " start all members, so that the level rises");
        }
        return answer;
    }

    /**
     * Requests a permit, and completes {@code answer} with it. If {@code answer} completes in any other way, the
     * request is released, and so leaves the cluster's queue.
     *
     * @param refused receives the reason if this session gets no permit
     */
    void acquire(Acquisition answer, Consumer<Throwable> refused) {
        grants.whenHearing(answer, () -> send(new Claim(answer, refused)));
    }

    private void send(Claim claim) {
        PermitRequest wanted = claim.answer.wanted();
        claims.put(claim.request, claim);
        grants.keepReading();
        Bytes command = Messages.acquire(claim.request, wanted);
        var _ = propose(command, wanted.waits()).thenApply(Connection::token).whenComplete((token, failure) -> {
            if (failure != null) {
                claim.refuse(Causes.of(failure));
            } else if (token == PermitTable.TOO_MANY) {
                claim.refuse(tooManyClaims());
            } else if (token != PermitTable.NONE) {
                granted(claim, token);
            } else if (wanted.waits()) {
                claim.answer.queued(() -> leaveQueue(claim));
            } else {
                claim.refuse(heldByOthers());
            }
        });
        claim.isSent = true;
        var _ = claim.answer.whenComplete((held, failure) -> {
            if (held == null || held != claim.held()) {
                var _ = release(claim.request);
            }
        });
    }

    static OverloadedException tooManyClaims() {
        return new OverloadedException("this session holds or waits for too many permits");
    }

    private static TimeoutException heldByOthers() {
        return new TimeoutException("the lock is held by others");
    }

    /**
     * Lets the cluster decide between the grant and the timeout. If the client decided, callers whose timeout is close
     * to the round-trip time would keep being granted the lock just after giving up, and none would get to use it.
     * Below feature level 3, the request is released instead.
     */
    private void leaveQueue(Claim claim) {
        var _ = insist(Messages.leaveQueue(claim.request))
                .thenApply(Connection::token)
                .whenComplete((token, failure) -> {
                    if (failure != null) {
                        claim.answer.completeExceptionally(heldByOthers());
                    } else if (token == PermitTable.NONE) {
                        claim.refuse(heldByOthers());
                    } else {
                        granted(claim, token);
                    }
                });
    }

    /** Reports all permits as lost, and takes the waiting requests out of the cluster's queues, to send them again. */
    void giveUpClaims(String reason) {
        for (Claim claim : new TreeMap<>(claims).values()) {
            if (claim.withdraw() && claims.remove(claim.request) != null) {
                var _ = free(claim.request);
                acquire(claim.answer, claim.refused);
            }
        }
        held().forEach(held -> held.giveUp(reason));
    }

    private static long token(Bytes answer) {
        if (answer.length() != Long.BYTES) {
            throw new InvalidRequestException("the answer did not come from Coordination.stateMachine():"
                    + " if that state machine has a name in this cluster, use Coordination.on(node.machine(name))");
        }
        return answer.longAt(0);
    }

    private void granted(Claim claim, long token) {
        if (!isSure()) {
            renewFor(claim, token);
            return;
        }
        Held held = claim.grant(token);
        if (held == null) {
            return;
        }
        if (claim.isRevoked) {
            held.giveUp(REVOKED);
        }
        // Start the loss timer first, because completing the answer below may run application callbacks.
        watch(session.remaining());
        if (!claim.answer.complete(held)) {
            held.close(); // the caller no longer waits for it
        } else if (isEnded) {
            held.lose(doubt());
        }
    }

    /**
     * Renews the session before delivering a grant. Any answer proves that the session still holds its permits. If the
     * session has ended, the request fails with the reason.
     */
    private void renewFor(Claim claim, long token) {
        var _ = insist(NOTHING).whenComplete((done, failure) -> {
            if (failure == null) {
                granted(claim, token);
            } else {
                claim.refuse(Causes.of(failure));
            }
        });
    }

    void granted(long request, long token) {
        Claim claim = claims.get(request);
        if (claim != null && !claim.answer.isDone()) {
            granted(claim, token);
        }
    }

    /**
     * Reports a revoked permit as lost; releasing it acknowledges the revocation. May be called before the grant
     * arrives.
     */
    void revoked(long request, long token) {
        Claim claim = claims.get(request);
        if (claim != null) {
            claim.isRevoked = true;
            granted(request, token);
            Held held = claim.held();
            if (held != null) {
                held.giveUp(REVOKED);
            }
        }
    }

    /** Ends a request, whether it holds a permit or waits. Completes when the permit is free. */
    CompletableFuture<Void> release(long request) {
        return claims.remove(request) == null
                ? releases.getOrDefault(request, CompletableFuture.completedFuture(null))
                : free(request);
    }

    /**
     * Runs {@code ifOverdue} and releases a lost permit after {@code timeout}, unless its holder has released it. If
     * the session has ended, only releases the permit, at once.
     */
    void releaseAtLatest(Duration timeout, long request, Runnable ifOverdue) {
        if (isEnded) {
            var _ = release(request);
            return;
        }
        link.schedule(timeout, () -> {
            if (claims.containsKey(request) && !isEnded) {
                ifOverdue.run();
                var _ = release(request);
            }
        });
    }

    /** Like {@link #release}, but first waits up to {@code timeout} for the holder's loss callbacks to finish. */
    CompletableFuture<Void> releaseAfter(BooleanSupplier isBusy, long request, Duration timeout) {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        awaitIdle(isBusy, timeout.dividedBy(CALLBACK_CHECK), idle);
        return idle.thenCompose(now -> release(request));
    }

    private void awaitIdle(BooleanSupplier isBusy, long checks, CompletableFuture<Void> idle) {
        if (checks == 0 || isEnded || !isBusy.getAsBoolean()) {
            idle.complete(null);
        } else {
            link.schedule(CALLBACK_CHECK, () -> awaitIdle(isBusy, checks - 1, idle));
        }
    }

    private CompletableFuture<Void> after(Duration delay) {
        CompletableFuture<Void> later = new CompletableFuture<>();
        link.schedule(delay, () -> later.complete(null));
        return later;
    }

    private CompletableFuture<Void> free(long request) {
        CompletableFuture<Void> freed = insist(Messages.release(request)).thenAccept(done -> {});
        releases.put(request, freed);
        var _ = freed.whenComplete((done, failure) -> releases.remove(request));
        return freed;
    }

    /** Schedules a check after {@code time}, which reports the permits as lost if the session may have ended. */
    private synchronized void watch(Duration time) {
        if (!isWatching) {
            isWatching = true;
            watchedAt = link.clocks();
            link.schedule(time.plus(MOMENT), this::check);
        }
    }

    private void check() {
        synchronized (this) {
            isWatching = false;
        }
        Duration remaining = session.remaining();
        List<Held> all = held();
        if (remaining.isZero()) {
            String reason = doubt();
            all.forEach(held -> held.lose(reason));
        } else if (!all.isEmpty()) {
            watch(remaining);
        }
    }

    private List<Held> held() {
        return claims.values().stream()
                .map(Claim::held)
                .filter(held -> held != null)
                .toList();
    }

    private void ended() {
        isEnded = true;
        grants.close();
        held().forEach(held -> held.lose(doubt()));
        claims.values().forEach(claim -> renewFor(claim, PermitTable.NONE)); // fails each waiting request
    }

    /**
     * Fails the requests that wait, and takes all permits from their holders. Completes when all permits of this
     * process are free, including those released earlier, and none of its requests is queued.
     */
    CompletableFuture<Void> releaseAll() {
        grants.deferred().forEach(waiting -> waiting.completeExceptionally(Coordination.closed()));
        claims.values().forEach(waiting -> waiting.answer.completeExceptionally(Coordination.closed()));
        List<CompletableFuture<Void>> freed = new ArrayList<>();
        held().forEach(held -> freed.add(held.takeAway()));
        freed.addAll(releases.values());
        return CompletableFuture.allOf(freed.toArray(CompletableFuture[]::new));
    }

    void close() {
        session.close();
    }
}
