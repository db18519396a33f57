package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ReentrantFencedLockIT {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
    private final Coordination coordination = Coordination.on(cluster.leader(), LONG);
    private final ReentrantFencedLock lock = coordination.lock("a").asLock();

    @AfterEach
    void stop() {
        coordination.close();
        cluster.close();
    }

    private static <T> T onAnotherThread(Callable<T> task) throws Exception {
        FutureTask<T> result = new FutureTask<>(task);
        new Thread(result).start();
        return result.get();
    }

    @Test
    void threadKeepsTheLockUntilItsLastUnlockThroughAnyView() throws Exception {
        lock.lockInterruptibly();
        long token = lock.held().token();
        Lock other = coordination.lock("a").asLock();
        assertThat(other.tryLock()).isTrue();
        lock.unlock();

        assertThat(lock.held().token()).isEqualTo(token);
        assertThat(onAnotherThread(() -> lock.tryLock() || lock.tryLock(20, TimeUnit.MILLISECONDS)))
                .isFalse();
        assertThatThrownBy(() -> onAnotherThread(() -> {
                    lock.unlock();
                    return null;
                }))
                .hasCauseExactlyInstanceOf(IllegalMonitorStateException.class);
        other.unlock();
        assertThat(onAnotherThread(() -> lock.tryLock(0, TimeUnit.SECONDS))).isTrue();
    }

    @Test
    void lostLockIsReportedByEachUnlockAndCanThenBeAcquiredAnew() throws Exception {
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
        long token = lock.held().token();
        CompletableFuture<Integer> revoked = coordination.locks().revokeAsync("lock/a", LONG);
        assertThat(lock.held().lost()).succeedsWithin(LONG);

        assertThat(lock.held().isSurelyMine()).isFalse();
        assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
        assertThat(revoked).succeedsWithin(LONG).isEqualTo(1);
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.held().token()).isGreaterThan(token);
    }

    @Test
    void timeoutBelowTheRoundTripGetsAFreeLock() throws InterruptedException {
        long began = System.nanoTime();
        boolean isAcquired = lock.tryLock(1, TimeUnit.NANOSECONDS);
        assumeTrue(isAcquired || System.nanoTime() - began < TimeUnit.SECONDS.toNanos(1), "the node has stalled");
        assertThat(isAcquired).isTrue();
    }

    @Test
    void onlyTheInterruptibleMethodsHeedAnInterrupt() {
        Thread.currentThread().interrupt();
        lock.lock();
        try {
            assertThat(lock.tryLock()).isTrue();
            assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
            assertThat(Thread.interrupted()).isFalse();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void threadDoesNotWaitForItsOwnReadLock() {
        FencedReadWriteLock both = coordination.readWriteLock("b");
        assertThat(both.readLock().asLock().tryLock()).isTrue();
        assertThatThrownBy(both.writeLock().asLock()::lock).hasMessageContaining("other side");
    }
}
