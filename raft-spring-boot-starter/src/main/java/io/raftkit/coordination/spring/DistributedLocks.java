package io.raftkit.coordination.spring;

import io.raftkit.coordination.Held;
import io.raftkit.coordination.ReentrantFencedLock;
import io.raftkit.phrases.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The locks of a {@link CoordinationLockRegistry} as {@link DistributedLock}s of Spring Integration 7. A lock is lost
 * when the latest time to live that its holder has set expires, or earlier with the holder's session.
 */
final class DistributedLocks implements LockRegistry<DistributedLock> {
    private final CoordinationLockRegistry locks;

    /** The time-to-live timer of each held lock. A timer is cancelled when it is replaced or its lock is released. */
    private final Map<Held, CompletableFuture<Held>> timers = new ConcurrentHashMap<>();

    DistributedLocks(CoordinationLockRegistry locks) {
        this.locks = locks;
    }

    @Override
    public DistributedLock obtain(Object key) {
        return new Expiring(locks.obtain(key));
    }

    private void expire(Held held, long nanos) {
        CompletableFuture<Held> timer = new CompletableFuture<>();
        cancel(timers.put(held, timer));
        var _ = timer.completeOnTimeout(held, nanos, TimeUnit.NANOSECONDS).thenRun(() -> {
            if (timers.remove(held, timer)) {
                held.close();
            }
        });
    }

    private static void cancel(@Nullable CompletableFuture<Held> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private static long nanosOf(Duration ttl) {
        if (ttl.isNegative() || ttl.isZero()) {
            throw new IllegalArgumentException(
                    "the time to live of a lock must be more than zero, but is " + Durations.text(ttl));
        }
        return TimeUnit.NANOSECONDS.convert(ttl);
    }

    private final class Expiring implements DistributedLock {
        private final ReentrantFencedLock lock;

        Expiring(ReentrantFencedLock lock) {
            this.lock = lock;
        }

        @Override
        public void lock() {
            lock.lock();
        }

        @Override
        public void lock(Duration ttl) {
            long nanos = nanosOf(ttl);
            lock();
            expire(lock.held(), nanos);
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            lock.lockInterruptibly();
        }

        @Override
        public boolean tryLock() {
            return lock.tryLock();
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return lock.tryLock(time, unit);
        }

        @Override
        public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
            long nanos = nanosOf(ttl);
            boolean isAcquired = tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
            if (isAcquired) {
                expire(lock.held(), nanos);
            }
            return isAcquired;
        }

        @Override
        public void unlock() {
            Held held = lock.held();
            try {
                lock.unlock();
            } finally {
                if (!held.isSurelyMine()) {
                    cancel(timers.remove(held));
                }
            }
        }

        @Override
        public Condition newCondition() {
            return lock.newCondition();
        }
    }
}
