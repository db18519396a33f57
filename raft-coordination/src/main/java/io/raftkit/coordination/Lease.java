package io.raftkit.coordination;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.ClockReading;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Durations;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A lock that this process holds until it is released, or its maximum time is over. See {@link Leases}. */
public final class Lease implements AutoCloseable {
    /** The response delay that is always tolerated when acquiring a lease. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int MAX_ATTEMPTS = 3;

    /** The maximum and minimum lease durations that the holder has requested. */
    record Times(Duration atMost, Duration atLeast) {
        Times {
            if (atLeast.isNegative()
                    || atLeast.compareTo(atMost) > 0
                    || atMost.compareTo(Duration.ofMillis(LeaseTable.MAX_MILLIS)) > 0) {
                throw new IllegalArgumentException("a lease needs 0 <= atLeast <= atMost <= 30 years, not "
                        + Durations.text(atLeast) + " and " + Durations.text(atMost));
            }
        }

        /**
         * The duration to request from the cluster. Includes slack, because the cluster counts from the grant, whereas
         * the minimum duration counts from when the holder receives the answer.
         */
        Duration inCluster() {
            return atLeast.isZero() ? atMost : longer(atMost, atLeast.plus(SLACK));
        }

        /**
         * The longest acceptable delay of the cluster's answer. After a longer delay, the lease could expire before its
         * minimum duration has passed, if the holder then dies.
         */
        Duration latestAnswer() {
            return longer(inCluster().minus(atLeast), SLACK);
        }

        private static Duration longer(Duration one, Duration other) {
            return one.compareTo(other) > 0 ? one : other;
        }
    }

    private final Coordination coordination;
    private final SessionLink link;
    private final LeaseWatch watch;
    private final String name;
    private final long id = UUID.randomUUID().getLeastSignificantBits();

    // Guarded by this object.
    private long token;
    private Times times;
    private boolean isReleased;

    /** When the lease was granted or last extended, by the monotonic clock. */
    private long began;

    Lease(Coordination coordination, LeaseWatch watch, String name, Times times) {
        this.coordination = coordination;
        this.link = coordination.access().sessions();
        this.watch = watch;
        this.name = name;
        this.times = times;
    }

    /** The fencing token, see {@link Held#token}. It is the only protection if the holder outlasts its lease. */
    public synchronized long token() {
        return token;
    }

    CompletableFuture<Optional<Lease>> acquire() {
        CompletableFuture<Optional<Lease>> answer = newAnswer();
        coordination.holders.add(this);
        var _ = answer.whenComplete((lease, failure) -> {
            if (failure != null || lease.isEmpty()) {
                coordination.holders.remove(this);
            }
        });
        acquire(answer, 1);
        return answer;
    }

    /**
     * Makes one attempt to acquire the lease. If an earlier attempt was granted, this attempt restarts the duration.
     */
    private void acquire(CompletableFuture<Optional<Lease>> answer, int attempt) {
        if (attempt > 1 && answer.isDone()) {
            giveBack();
            return;
        }
        ClockReading sent = link.clocks();
        Times wanted = times();
        CompletableFuture<Long> request = take(wanted, false);
        // If the caller gives up, cancel and release at once instead of waiting for the grant, because the caller may
        // close the coordination next.
        var _ = answer.whenComplete((done, failure) -> request.cancel(false));
        var _ = request.whenComplete((granted, failure) -> {
            Throwable cause = failure == null ? null : Causes.of(failure);
            boolean isLate = cause == null
                    && link.clocks().nanosSince(sent) > wanted.latestAnswer().toNanos();
            if (cause == null && granted <= PermitTable.NONE) {
                refused(answer, attempt, granted);
            } else if (cause == null && !isLate) {
                begin(granted);
                if (!answer.complete(Optional.of(this))) {
                    giveBack();
                }
            } else if ((isLate || cause instanceof SessionExpiredException) && attempt < MAX_ATTEMPTS) {
                acquire(answer, attempt + 1);
            } else {
                if (attempt > 1 || cause instanceof UndecidedException || cause instanceof OutcomeUnknownException) {
                    giveBack();
                }
                answer.completeExceptionally(cause != null ? cause : tooSlow(wanted));
            }
        });
    }

    /**
     * Handles a refusal. Retries if the previous lease has expired by the log's timestamps and has at most
     * {@link #SLACK} left on a monotonic clock, so that a job does not skip a run just because this process learned of
     * that lease late.
     */
    private void refused(CompletableFuture<Optional<Lease>> answer, int attempt, long refusal) {
        if (refusal == LeaseTable.UNMEASURED && attempt < MAX_ATTEMPTS) {
            var _ = watch.left(name, SLACK).thenAccept(left -> retryIfSoon(answer, attempt, left));
        } else {
            answer.complete(Optional.empty());
        }
    }

    private void retryIfSoon(CompletableFuture<Optional<Lease>> answer, int attempt, Duration left) {
        if (left.compareTo(SLACK) <= 0) {
            link.schedule(left, () -> link.executeApart(() -> acquire(answer, attempt + 1)));
        } else {
            answer.complete(Optional.empty());
        }
    }

    /** A future that fails when the node or client is closed, because timers end then. */
    private <T> CompletableFuture<T> newAnswer() {
        CompletableFuture<T> answer = coordination.newAnswer();
        Runnable stopped =
                () -> answer.completeExceptionally(new NodeStoppedException("the node or client was closed"));
        link.onClose(stopped);
        var _ = answer.whenComplete((done, failure) -> link.forget(stopped));
        return answer;
    }

    private OverloadedException tooSlow(Times wanted) {
        return new OverloadedException(
                "could not acquire " + name + ": the cluster needs more than " + Durations.text(wanted.latestAnswer())
                        + " to answer. Choose a maximum time that is further above the minimum");
    }

    /**
     * Proposes a {@link LeaseRequest}. Completes with the token, {@link PermitTable#NONE} or
     * {@link LeaseTable#UNMEASURED}.
     */
    private CompletableFuture<Long> take(Times wanted, boolean isExtension) {
        long millis = roundedUp(wanted.inCluster().toNanos());
        LeaseRequest request = new LeaseRequest(name, id, millis, isExtension, watch.measured(name), ThisProcess.NAME);
        return coordination.propose(request.encode(), result -> {
            if (result.longAt(0) == PermitTable.TOO_MANY) {
                throw new OverloadedException("the cluster has " + LeaseTable.MAX_LEASES + " leases already,"
                        + " which is the maximum: try again when some have ended");
            }
            watch.heard(result.slice(Long.BYTES));
            return result.longAt(0);
        });
    }

    private static long roundedUp(long nanos) {
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    }

    private synchronized Times times() {
        return times;
    }

    private synchronized void begin(long granted) {
        token = granted;
        beginNow();
    }

    synchronized void beginNow() {
        began = link.nanoTime();
    }

    /**
     * Replaces the lease's maximum and minimum durations by new ones that count from now. The token stays the same.
     *
     * @return false if the lease was released or revoked, or its maximum time is over
     * @throws io.raftkit.error.RaftException if there is no leader for ten seconds; either the old or the new durations
     *     may then apply
     */
    public boolean extend(Duration atMost, Duration atLeast) {
        return coordination.await("extend()", () -> extendAsync(atMost, atLeast));
    }

    /** Like {@link #extend}. {@code cancel} returns true only if it has withdrawn the extension. */
    public CompletableFuture<Boolean> extendAsync(Duration atMost, Duration atLeast) {
        Times wanted = new Times(atMost, atLeast);
        long now = link.nanoTime();
        synchronized (this) {
            if (isReleased || now - began >= times.atMost.toNanos()) {
                return CompletableFuture.completedFuture(false);
            }
        }
        return RequestFuture.map(take(wanted, true), granted -> {
            if (granted != PermitTable.NONE) {
                synchronized (this) {
                    times = wanted;
                    began = now;
                }
            }
            return granted != PermitTable.NONE;
        });
    }

    /**
     * Releases the lease: others get it as soon as its minimum time is over. Completes when the cluster knows that.
     * Without a leader, this process keeps trying until the maximum time is over. Cancelling the future does not stop
     * it.
     */
    public CompletableFuture<Void> release() {
        long keptUntil;
        synchronized (this) {
            isReleased = true;
            keptUntil = began + times.atLeast.toNanos();
        }
        CompletableFuture<Void> released = release(keptUntil);
        coordination.holders.remove(this); // from here on, closing the coordination waits for the release
        return released;
    }

    /** Releases the lease without waiting for the cluster. */
    @Override
    public void close() {
        var _ = release();
    }

    /** Releases a lease that was never handed to the application, ignoring its minimum duration. */
    private void giveBack() {
        var _ = release(link.nanoTime());
    }

    private CompletableFuture<Void> release(long keptUntil) {
        CompletableFuture<Void> answer = newAnswer();
        release(keptUntil, link.nanoTime() + times().inCluster().toNanos(), answer);
        return answer;
    }

    private void release(long keptUntil, long deadline, CompletableFuture<Void> answer) {
        long kept = roundedUp(keptUntil - link.nanoTime());
        CompletableFuture<?> request = coordination.proposeRelease(Messages.releaseLease(name, id, kept));
        var _ = request.whenComplete((done, failure) -> {
            if (failure == null) {
                answer.complete(null);
            } else if (mayPass(Causes.of(failure)) && link.nanoTime() - deadline < 0) {
                link.schedule(RETRY_DELAY, () -> link.executeApart(() -> release(keptUntil, deadline, answer)));
            } else {
                answer.completeExceptionally(Causes.of(failure));
            }
        });
    }

    /** Whether a failed release is worth retrying. A retry is safe, because releasing is idempotent. */
    private static boolean mayPass(Throwable failure) {
        return Connections.isTemporary(failure) || failure instanceof OverloadedException;
    }
}
