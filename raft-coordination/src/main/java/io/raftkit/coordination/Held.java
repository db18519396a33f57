package io.raftkit.coordination;

import io.raftkit.phrases.Durations;
import io.raftkit.phrases.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock, a permit of a semaphore, or the leadership, held by this process until it is closed or lost.
 *
 * <p>It is lost when the cluster has heard nothing from this process for the session timeout. This process reports the
 * loss before the cluster grants the lock to another one, provided that the process and its clocks keep running. Pass
 * the {@link #token} to the protected resource: only that is always safe.
 *
 * <p>Close it also after a loss, when the work under it has stopped. After a revocation, the next holder waits for that
 * {@code close}: up to the session timeout, and at most ten seconds unless a {@link Candidacy} holds it.
 *
 * <p>Other processes get the lock:
 *
 * <ul>
 *   <li>at once, if the holder closes the lock or its {@code Coordination}
 *   <li>not at all, if the holder pauses for up to a third of the session timeout
 *   <li>after the session timeout and up to a second more, if the holder is killed, stalls or is cut off
 *   <li>after an election and a whole session timeout, if the holder is killed and was the Raft leader
 *   <li>within two session timeouts plus the holder's time to stop, if the holder renews its session but cannot read
 *       the state, as on a node with a full disk
 * </ul>
 */
public final class Held implements AutoCloseable {
    private static final Log LOG = Log.of(Held.class);

    /**
     * Limits the futures created by {@link #lost}. Each stays in memory until it completes, so polling would leak them.
     */
    private static final int MAX_OWN_FUTURES = 1_000;

    /** How long the callbacks of {@link #lost} may delay a release that does not wait for {@link #close}. */
    private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The longest wait for a holder to close a revoked lock. Some holders never close a lost lock, and a session
     * timeout may be an hour.
     */
    private static final Duration MAX_STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Connection connection;
    private final String name;
    private final long request;
    private final long token;
    private volatile boolean isOfTask;

    // Guarded by this object.
    private Runnable onLoss = () -> {};
    private boolean isOver;
    private boolean isLost;
    private boolean isReleased;
    private boolean isStoppedCleanly;
    private final List<Loss> losses = new ArrayList<>();
    private @Nullable Loss shared;

    Held(Connection connection, String name, long request, long token) {
        this.connection = connection;
        this.name = name;
        this.request = request;
        this.token = token;
    }

    /**
     * The fencing token: greater than that of every earlier holder. A resource that remembers the greatest token it has
     * seen, and refuses lower ones, is never changed by a former holder.
     */
    public long token() {
        return token;
    }

    /**
     * Whether this process is certain to still hold the lock. Once false, it stays false. Call it before each step that
     * others must not repeat. It sends no message and relies on this machine's clocks, so it is wrong if the whole
     * machine was paused and its clocks missed the pause. The lock may be lost right after the call.
     */
    public boolean isSurelyMine() {
        if (!connection.isSure()) {
            lose(connection.doubt());
        }
        synchronized (this) {
            return !isOver;
        }
    }

    /**
     * Completes when the lock is lost, or taken away by closing its {@link Candidacy} or {@link Coordination}; not when
     * you close this object. Callbacks run on a thread of their own, and may block. After a revocation, {@link #close}
     * releases the lock when they have returned. After other losses, the release waits up to a second for them, or, for
     * a {@link Candidacy}, until its task has ended. {@link #isStoppedCleanly} distinguishes a shutdown from a real
     * loss.
     *
     * <p>Each call returns a new future: cancel it to remove its callbacks. While 1,000 are incomplete, further calls
     * share one that cannot be cancelled, so poll {@link #isSurelyMine} instead. {@code orTimeout} and
     * {@code completeOnTimeout} return a new future.
     */
    public synchronized CompletableFuture<Void> lost() {
        if (isLost) {
            return CompletableFuture.completedFuture(null);
        }
        losses.removeIf(Loss::isDone);
        if (losses.size() < MAX_OWN_FUTURES) {
            return newLoss(false);
        }
        if (shared == null) {
            shared = newLoss(true);
        }
        return shared;
    }

    private Loss newLoss(boolean isShared) {
        Loss loss = new Loss(connection::isOwnThread, isShared);
        losses.add(loss);
        return loss;
    }

    /**
     * Whether {@link #lost} has completed only because this process has closed the {@link Candidacy} or {@link
     * Coordination}. False while the lock is held, and after a timeout or a revocation.
     */
    public synchronized boolean isStoppedCleanly() {
        return isStoppedCleanly;
    }

    /**
     * Marks this lock as held by a leadership task. Such a lock is always closed when its task ends, so the task gets
     * the full session timeout to stop after a loss.
     */
    void belongsToTask() {
        isOfTask = true;
    }

    /** How long the holder may take to stop its work after it has lost the lock. */
    private Duration stopTimeout() {
        Duration session = connection.sessionTimeout();
        return isOfTask || session.compareTo(MAX_STOP_TIMEOUT) < 0 ? session : MAX_STOP_TIMEOUT;
    }

    /**
     * Sets the one short action to run when the lock is lost. Runs it at once if the lock is already lost or released.
     */
    synchronized void onLoss(Runnable action) {
        onLoss = action;
        if (isOver) {
            action.run();
        }
    }

    /**
     * Marks the lock as lost because the session may have ended. Also releases it, in case the session is still open.
     *
     * @param reason why it was lost, for the log message
     */
    void lose(String reason) {
        lose(reason, isOfTask);
    }

    /** Marks the lock as lost while the session lasts. It is released when its holder closes it, or at a timeout. */
    void giveUp(String reason) {
        lose(reason, true);
    }

    private void lose(String reason, boolean awaitsClose) {
        synchronized (this) {
            if (isReleased) {
                return;
            }
            isReleased = true;
            isStoppedCleanly = false; // a task that was told to stop may still run
            withdraw(false);
        }
        LOG.warn("lost {} with token {}: {}", name, token, reason);
        if (!awaitsClose) {
            var _ = connection.releaseAfter(this::hasPendingCallbacks, request, CALLBACK_TIMEOUT);
            return;
        }
        Duration timeout = stopTimeout();
        connection.releaseAtLatest(
                timeout,
                request,
                () -> LOG.warn(
                        "releasing {} with token {}, although its holder has not stopped and closed it within {}",
                        name,
                        token,
                        Durations.text(timeout)));
    }

    /** Takes the lock from its holder because the coordination is closed. Completes when others can acquire it. */
    CompletableFuture<Void> takeAway() {
        synchronized (this) {
            isReleased = true;
        }
        if (withdraw()) {
            LOG.info("lost {} with token {}: the coordination was closed", name, token);
        }
        return connection.releaseAfter(this::hasPendingCallbacks, request, CALLBACK_TIMEOUT);
    }

    /** Tells the holder to stop, but does not release the lock. Returns false if it was lost or closed before. */
    boolean withdraw() {
        return withdraw(connection.isSure());
    }

    private synchronized boolean withdraw(boolean isClean) {
        if (isOver) {
            return false;
        }
        isOver = true;
        isLost = true;
        isStoppedCleanly = isClean;
        onLoss.run();
        losses.forEach(Loss::announce);
        return true;
    }

    private synchronized boolean hasPendingCallbacks() {
        return losses.stream().anyMatch(Loss::hasPendingCallbacks);
    }

    /** Releases the lock, and completes when others can acquire it. Cancelling the future does not stop that. */
    public CompletableFuture<Void> release() {
        synchronized (this) {
            isOver = true;
            isReleased = true;
        }
        return connection.forCaller(connection.release(request));
    }

    /** Releases the lock without waiting for the cluster. To wait, call {@code release().join()}. */
    @Override
    public void close() {
        var _ = hasPendingCallbacks()
                ? connection.releaseAfter(this::hasPendingCallbacks, request, stopTimeout())
                : release();
    }
}
