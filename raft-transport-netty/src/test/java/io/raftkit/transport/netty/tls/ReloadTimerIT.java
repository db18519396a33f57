package io.raftkit.transport.netty.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("full")
class ReloadTimerIT {
    private static final Duration PERIOD = Duration.ofMillis(10);

    @Test
    void allReloadsShareOneThreadThatEndsWithTheLast() throws InterruptedException {
        ReloadTimer timer = new ReloadTimer("counted-timer");
        List<Runnable> stops = Stream.generate(() -> timer.repeat(Duration.ofDays(1), () -> {}))
                .limit(100)
                .toList();
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("counted-timer"))
                .toList();
        stops.forEach(Runnable::run);
        assertThat(threads).hasSize(1);
        threads.get(0).join();
        awaitReloads(timer);
    }

    @Test
    void aBlockedReloadDelaysNoOtherAndIsInterruptedAtItsEnd() throws InterruptedException {
        ReloadTimer timer = new ReloadTimer("timer");
        Semaphore begun = new Semaphore(0);
        CountDownLatch interrupted = new CountDownLatch(1);
        Runnable stop = timer.repeat(PERIOD, () -> {
            begun.release();
            try {
                interrupted.await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        });
        begun.acquire();
        awaitReloads(timer);
        assertThat(begun.availablePermits()).isZero();
        stop.run();
        interrupted.await();
    }

    @Test
    void aReloadHasTheClassLoaderOfItsOwner() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        ClassLoader own = new ClassLoader(before) {};
        CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
        Thread.currentThread().setContextClassLoader(own);
        Runnable stop = new ReloadTimer("timer")
                .repeat(PERIOD, () -> seen.complete(Thread.currentThread().getContextClassLoader()));
        Thread.currentThread().setContextClassLoader(before);
        assertThat(seen.get()).isSameAs(own);
        stop.run();
    }

    private static void awaitReloads(ReloadTimer timer) throws InterruptedException {
        CountDownLatch reloads = new CountDownLatch(5);
        Runnable stop = timer.repeat(PERIOD, reloads::countDown);
        reloads.await();
        stop.run();
    }
}
