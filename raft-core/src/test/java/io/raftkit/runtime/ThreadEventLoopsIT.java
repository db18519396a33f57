package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.spi.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@Tag("full")
class ThreadEventLoopsIT {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(50);

    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final EventLoop loop = loops.open("test");

    @AfterEach
    void close() {
        loops.close();
    }

    private static Duration timeOf(Runnable action) {
        long before = System.nanoTime();
        action.run();
        return Duration.ofNanos(System.nanoTime() - before);
    }

    @Test
    void awaitReturnsWhenTheStageCompletesOrFails() {
        CompletableFuture<String> done = new CompletableFuture<>();
        CompletableFuture<String> failed = new CompletableFuture<>();
        loop.schedule(SHORT.toNanos(), () -> done.complete("done"));
        loop.schedule(SHORT.toNanos(), () -> failed.completeExceptionally(new IllegalStateException("no")));
        assertThat(timeOf(() -> loops.await(done, LONG))).isLessThan(LONG);
        assertThat(done).isDone();
        assertThat(timeOf(() -> loops.await(failed, LONG))).isLessThan(LONG);
        assertThat(failed).isDone();
    }

    @Test
    void closeWaitsForTheThreadsOfCallbacks() {
        ThreadEventLoops closed = new ThreadEventLoops();

        closed.open("closed").executeApart(() -> {});
        closed.close();

        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().contains("closed-callback"));
    }

    @Test
    void awaitReturnsAfterTheTimeout() {
        assertThat(timeOf(() -> loops.await(new CompletableFuture<>(), SHORT))).isBetween(SHORT, LONG);
    }

    @Test
    void awaitReturnsAtOnceInATaskOfTheLoops() throws Exception {
        CompletableFuture<Duration> waited = new CompletableFuture<>();
        loop.execute(() -> waited.complete(timeOf(() -> loops.await(new CompletableFuture<>(), LONG))));
        assertThat(waited.get(60, TimeUnit.SECONDS)).isLessThan(LONG);
    }

    /** The last task of the apply loop may begin a snapshot, for instance, which the snapshot loop must end. */
    @Test
    void lastTaskOfALoopCanAddOneToALoopThatWasOpenedBefore() throws Exception {
        EventLoop later = loops.open("later");
        CompletableFuture<Void> ran = new CompletableFuture<>();
        Thread closing = new Thread(loops::close);
        later.execute(() -> {
            awaitWaiting(closing);
            loop.execute(() -> ran.complete(null));
        });
        closing.start();
        closing.join();
        assertThat(ran).isDone();
    }

    private static void awaitWaiting(Thread thread) {
        Eventually.holds(thread + " waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void interruptedThreadClosesTheLoopsAllTheSame() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread closing = Thread.currentThread();
        loop.execute(() -> {
            awaitWaiting(closing);
            closing.interrupt();
            loops.pause(SHORT);
            ended.complete(null);
        });
        loops.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(ended).isDone();
    }

    @Test
    void awaitReturnsIfInterruptedAndKeepsTheInterruptStatus() {
        Thread.currentThread().interrupt();
        assertThat(timeOf(() -> loops.await(new CompletableFuture<>(), LONG))).isLessThan(LONG);
        assertThat(Thread.interrupted()).isTrue();
    }
}
