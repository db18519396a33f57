package io.raftkit.coordination;

import io.raftkit.coordination.PermitRequest.Side;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Durations;
import io.raftkit.session.LeaderAwareLink;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A lock for all processes of a cluster. A semaphore is the same with several holders.
 *
 * <pre>{@code
 * try (Held lock = coordination.lock("billing").acquire(Duration.ofSeconds(5))) {
 *     storage.write(data, lock.token());
 * }
 * }</pre>
 *
 * <p>Waiters get the lock in the order of their requests. The lock belongs to the {@link Held}, not to a thread, and is
 * not reentrant: a process that acquires it twice waits for itself. {@link #asLock} gives a reentrant view.
 *
 * <p>{@code acquire} waits as long as the cluster cannot be reached. If this process loses its session meanwhile, or
 * cannot read the state for longer than the session timeout, it goes to the end of the queue.
 */
public final class FencedLock {
    /** How long after its timeout a caller waits for the cluster to say whether it has the lock. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

    /** How often a caller checks, during {@link #ANSWER_TIMEOUT}, that there still is a leader to answer. */
    private static final long LEADER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Coordination coordination;
    private final String name;
    private final int permits;
    private final String label;
    private final Side side;

    FencedLock(Coordination coordination, String name, int permits, String label) {
        this(coordination, name, permits, label, Side.NONE);
    }

    FencedLock(Coordination coordination, String name, int permits, String label, Side side) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
        }
        this.coordination = coordination;
        this.name = name;
        this.permits = permits;
        this.label = label;
        this.side = side;
    }

    /** Acquires the lock, waiting without a timeout. */
    public Held acquire() throws InterruptedException {
        coordination.requireMayWait("acquire()");
        CompletableFuture<Held> answer = acquireAsync();
        try {
            return answer.get();
        } catch (InterruptedException e) {
            giveBack(answer);
            throw e;
        } catch (ExecutionException e) {
            throw Failures.unchecked(e.getCause());
        }
    }

    /**
     * Acquires the lock, waiting up to {@code timeout} for other holders. The cluster decides whether the grant or the
     * timeout came first, so even a very short timeout acquires a free lock. Waiting for that answer adds up to a
     * second, unless this process knows that it reaches no leader. This also holds for a timeout of zero or less.
     * {@link #tryAcquire} waits longer for the answer.
     *
     * @throws TimeoutException if the lock was not acquired in time; the request then leaves the queue
     */
    public Held acquire(Duration timeout) throws InterruptedException, TimeoutException {
        coordination.requireMayWait("acquire()");
        long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)); // 292 years at most
        Acquisition answer = request(nanos > 0); // even a short stay in the queue would keep others out
        try {
            return await(answer, nanos);
        } catch (InterruptedException e) {
            giveBack(answer);
            throw e;
        } catch (TimeoutException e) {
            giveBack(answer);
            throw timedOut(timeout);
        } catch (ExecutionException e) {
            Throwable cause = Causes.of(e);
            if (cause instanceof TimeoutException || Connections.isTemporary(cause)) {
                throw (TimeoutException) timedOut(timeout).initCause(cause);
            }
            throw Failures.unchecked(cause);
        }
    }

    private Held await(Acquisition answer, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return answer.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            answer.stopWaiting();
            long withoutAnswer = answer.wasQueued() ? 0 : nanos;
            return awaitDecision(answer, ANSWER_TIMEOUT.toNanos() - withoutAnswer);
        }
    }

    private Held awaitDecision(Acquisition answer, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        SessionLink link = coordination.access().sessions();
        long deadline = link.nanoTime() + nanos;
        long left = nanos;
        while (left > 0 && !isLeaderless(link, left)) {
            try {
                return answer.get(Math.min(left, LEADER_CHECK_NANOS), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                // Subtract each wait too, so that the loop ends even if a simulated clock stands still.
                left = Math.min(left - LEADER_CHECK_NANOS, deadline - link.nanoTime());
            }
        }
        return answer.get(0, TimeUnit.NANOSECONDS);
    }

    private static boolean isLeaderless(SessionLink link, long maxNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return link instanceof LeaderAwareLink aware && aware.isLeaderless().get(maxNanos, TimeUnit.NANOSECONDS);
    }

    private TimeoutException timedOut(Duration timeout) {
        return new TimeoutException("could not acquire " + name + " within " + Durations.text(timeout));
    }

    Acquisition request(boolean waits) {
        return coordination.acquire(new PermitRequest(name, permits, waits, label, side));
    }

    private static void giveBack(CompletableFuture<Held> answer) {
        if (!answer.cancel(false) && !answer.isCompletedExceptionally()) {
            answer.join().close();
        }
    }

    /**
     * Acquires the lock if it is free and has no waiters.
     *
     * @throws io.raftkit.error.RaftException if there is no leader for ten seconds; the lock is then not acquired
     */
    public Optional<Held> tryAcquire() {
        return coordination.await("tryAcquire()", this::tryAcquireAsync);
    }

    /**
     * This lock as a reentrant {@link java.util.concurrent.locks.Lock}, which belongs to a thread.
     *
     * <p>Its {@code unlock()} throws {@code LockLostException} if the lock was lost.
     */
    public ReentrantFencedLock asLock() {
        return new ReentrantFencedLock(coordination, this, name, side);
    }

    /** Like {@link #acquire()}. Cancel the future, or let it time out, to leave the queue. */
    public CompletableFuture<Held> acquireAsync() {
        return request(true);
    }

    /** Like {@link #tryAcquire()}. */
    public CompletableFuture<Optional<Held>> tryAcquireAsync() {
        CompletableFuture<Optional<Held>> answer = coordination.newAnswer();
        CompletableFuture<Held> request = request(false);
        var _ = answer.whenComplete((done, failure) -> request.cancel(false));
        var _ = request.whenComplete((held, failure) -> {
            if (failure == null) {
                if (!answer.complete(Optional.of(held))) {
                    held.close(); // the caller no longer waits for it
                }
            } else if (failure instanceof TimeoutException) {
                answer.complete(Optional.empty());
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }
}
