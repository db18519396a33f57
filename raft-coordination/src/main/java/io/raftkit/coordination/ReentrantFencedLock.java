package io.raftkit.coordination;

import io.raftkit.coordination.PermitRequest.Side;
import io.raftkit.phrases.Log;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FencedLock} as a {@link Lock}: it belongs to a thread, which may lock it again. All views of one name in one
 * {@link Coordination} are the same lock. Threads wait in the cluster's queue, so it is fair. It has no conditions.
 *
 * <p><b>Unlike a local lock, it can be lost while it is held</b>, see {@link Held}. The thread is not interrupted and
 * goes on, while another may get the lock. From then on, locking it again throws {@link LockLostException} and adds no
 * hold. Each {@link #unlock} removes a hold and then throws that exception. After the last one, the thread can acquire
 * the lock anew. To keep the thread from doing harm meanwhile, use the token of {@link #held}.
 *
 * <p>A thread that holds one side of a read-write lock cannot lock the other: that throws {@link
 * IllegalStateException}, because it would wait for itself.
 */
public final class ReentrantFencedLock implements Lock {
    private static final Log LOG = Log.of(ReentrantFencedLock.class);

    /** How long {@link #unlock} waits for the cluster. The release goes on after that. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    /** The locks that the threads of a process hold at present. */
    static final class Holds {
        private final Map<Key, Hold> all = new ConcurrentHashMap<>();
    }

    private record Key(String name, Thread thread) {}

    private record Hold(Held held, Side side, long count) {
        Hold plus(int more) {
            return new Hold(held, side, count + more);
        }
    }

    private final Coordination coordination;
    private final FencedLock lock;
    private final String name;
    private final Side side;
    private final Map<Key, Hold> holds;

    ReentrantFencedLock(Coordination coordination, FencedLock lock, String name, Side side) {
        this.coordination = coordination;
        this.lock = lock;
        this.name = name;
        this.side = side;
        this.holds = coordination.holds().all;
    }

    /** Acquires the lock, waiting as long as others hold it or the cluster cannot be reached. */
    @Override
    public void lock() {
        if (!reenter()) {
            coordination.requireMayWait("lock()");
            enter(join(lock.acquireAsync()));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        checkInterrupt();
        if (!reenter()) {
            enter(lock.acquire());
        }
    }

    /**
     * Acquires the lock if it is free and has no waiters. This waits for the answer of the cluster.
     *
     * @throws io.raftkit.error.RaftException if there is no leader for ten seconds; the lock is then not acquired
     */
    @Override
    public boolean tryLock() {
        if (reenter()) {
            return true;
        }
        coordination.requireMayWait("tryLock()");
        Optional<Held> acquired = join(lock.tryAcquireAsync());
        acquired.ifPresent(this::enter);
        return acquired.isPresent();
    }

    /** Acquires the lock like {@link FencedLock#acquire(Duration)}. */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        checkInterrupt();
        try {
            if (!reenter()) {
                enter(lock.acquire(Duration.ofNanos(unit.toNanos(time))));
            }
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /**
     * Removes a hold of this thread. The last one releases the lock, and waits up to two seconds until others can get
     * it.
     *
     * @throws LockLostException if the lock was lost; the hold is removed all the same
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    @Override
    public void unlock() {
        Hold hold = requireHold();
        boolean wasMine = hold.held.isSurelyMine();
        if (hold.count > 1) {
            holds.put(key(), hold.plus(-1));
        } else {
            holds.remove(key());
            if (wasMine && !coordination.access().sessions().isOwnThread()) {
                awaitRelease(hold.held.release());
            } else {
                hold.held.close();
            }
        }
        if (!wasMine) {
            throw lost(hold);
        }
    }

    /** Not supported. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("the lock " + name + " does not support newCondition()");
    }

    /**
     * This thread's hold: its token, and whether it is still held. Release it by {@link #unlock} only.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public Held held() {
        return requireHold().held;
    }

    private Key key() {
        return new Key(name, Thread.currentThread());
    }

    private Hold requireHold() {
        @Nullable Hold hold = holds.get(key());
        if (hold == null || hold.side != side) {
            throw new IllegalMonitorStateException("this thread has not locked " + name);
        }
        return hold;
    }

    private void enter(Held held) {
        holds.put(key(), new Hold(held, side, 1));
    }

    /**
     * Increments the hold count and returns true if this thread holds the lock already. Throws if the lock was lost, or
     * the thread holds the other side of a read-write lock.
     */
    private boolean reenter() {
        Hold hold = holds.get(key());
        if (hold == null) {
            return false;
        }
        if (hold.side != side) {
            throw new IllegalStateException("this thread holds the other side of " + name + ": unlock that first");
        }
        if (!hold.held.isSurelyMine()) {
            throw lost(hold);
        }
        holds.put(key(), hold.plus(1));
        return true;
    }

    private LockLostException lost(Hold hold) {
        return new LockLostException(name + " with token " + hold.held.token()
                + " was lost while this thread held it: another process may have held it meanwhile");
    }

    private static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Waits uninterruptibly, and preserves the thread's interrupt flag. */
    private static <T> T join(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw Failures.unchecked(e.getCause());
        }
    }

    private void awaitRelease(CompletableFuture<Void> released) {
        try {
            released.get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("the release of {} is not confirmed; it is free when the session ends at the latest", name, e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
