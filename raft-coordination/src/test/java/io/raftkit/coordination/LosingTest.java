package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a lock is lost, and how its holder hears of it. */
class LosingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final Machines machines = new Machines(1);
    private final Machines.Machine follower;
    private final Coordination here;
    private final Coordination there;
    private final Held held;

    LosingTest() {
        machines.start(machine -> {});
        follower = machines.follower();
        Machines.Machine other = machines.all.get(machines.all.get(0) == follower ? 1 : 0);
        here = Coordination.on(follower.node(), TIMEOUT);
        there = Coordination.on(other.node(), TIMEOUT);
        held = machines.get(here.lock("a").acquireAsync());
    }

    @Test
    void pauseBetweenTheTwoClocksCostsNoLock() {
        follower.pauseBetweenClocks(Duration.ofMillis(30));
        machines.get(here.counter("n").incrementAndGetAsync());
        assertThat(held.isSurelyMine()).isTrue();
    }

    /** At several points between two renewals. */
    @ParameterizedTest
    @ValueSource(ints = {-10, -2_000, 2_000})
    void stepOfAThirdOfTheTimeoutCostsNoLock(int millis) {
        for (int i = 0; i < 5; i++) {
            follower.stepWallClock(millis);
            for (int check = 0; check < 34; check++) {
                assertThat(held.isSurelyMine()).isTrue();
                machines.pass(Duration.ofMillis(100));
            }
        }
    }

    @Test
    void longStepBackCostsTheLockBecauseItMayHideASuspension() {
        follower.suspend(TIMEOUT.multipliedBy(2));
        follower.stepWallClock(-3_600_000);
        machines.pass(TIMEOUT.multipliedBy(2));
        assertThat(held.isSurelyMine()).isFalse();
    }

    @Test
    void futureIsDoneBeforeAnotherProcessHasTheLock() {
        CompletableFuture<Void> lost = held.lost();
        CompletableFuture<Boolean> wasDone = there.lock("a").acquireAsync().thenApply(next -> lost.isDone());
        follower.cut(TIMEOUT.multipliedBy(3));
        assertThat(machines.get(wasDone)).isTrue();
    }

    /** Neither by the common pool nor by the thread of the node. */
    @Test
    void callbackThatBlocksHoldsUpNoOtherAndTheReleaseOnlyForASecond() {
        Held other = machines.get(here.lock("b").acquireAsync());
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        var _ = held.lost().thenRun(mayReturn::join);
        CompletableFuture<String> thread = new CompletableFuture<>();
        var _ = other.lost()
                .thenRun(() -> thread.complete(Thread.currentThread().getName()));
        CompletableFuture<Held> next = there.lock("a").acquireAsync();
        try {
            CompletableFuture<Void> closed = here.closeAsync();
            assertThat(held.lost()).isDone();
            assertThat(thread).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("raftkit-lost-lock");
            machines.pass(Duration.ofMillis(900));
            assertThat(next).as("while the callback runs").isNotDone();
            machines.pass(Duration.ofMillis(600));
            assertThat(next).isDone();
            assertThat(closed).isDone();
        } finally {
            mayReturn.complete(null);
        }
    }

    @Test
    void closingTheLockIsNoLoss() {
        CompletableFuture<Void> lost = held.lost();
        held.close();
        machines.get(here.closeAsync());
        assertThat(lost.isDone()).isFalse();
    }

    @Test
    void cancelledFutureRunsNoCallbackAndDisturbsNoOther() {
        CompletableFuture<Void> kept = held.lost();
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < 3_000; i++) {
            CompletableFuture<Void> given = held.lost();
            var _ = given.thenRun(ran::incrementAndGet);
            assertThat(given.cancel(false)).isTrue();
        }
        assertThat(kept).isNotDone();

        machines.get(here.closeAsync());

        assertThat(kept).succeedsWithin(Duration.ofMinutes(1));
        assertThat(ran).hasValue(0);
    }

    @Test
    void callbackLearnsOfACleanStop() {
        assertThat(held.isStoppedCleanly()).isFalse();
        CompletableFuture<Boolean> isClean = held.lost().thenApply(lost -> held.isStoppedCleanly());
        machines.get(here.closeAsync());
        assertThat(isClean).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
    }

    @Test
    void closeAfterALossIsNoCleanStop() {
        follower.cut(TIMEOUT.multipliedBy(3));
        machines.get(there.lock("a").acquireAsync());
        var _ = here.closeAsync();
        assertThat(held.lost()).isDone();
        assertThat(held.isStoppedCleanly()).isFalse();
    }

    @Test
    void callersThatPollShareAFutureAndDoNotDisturbEachOther() throws InterruptedException {
        for (int i = 0; i < 1_000; i++) {
            assertThat(held.lost()).isNotDone();
        }
        CompletableFuture<Void> lost = held.lost();
        assertThat((Object) held.lost()).isSameAs(lost);
        assertThat(held.lost().cancel(false)).isFalse();
        assertThat(held.lost().complete(null)).isFalse();
        for (int i = 0; i < 100; i++) {
            held.lost().orTimeout(1, TimeUnit.DAYS).cancel(false);
        }
        assertThat(lost.getNumberOfDependents()).isZero();
        assertThat(lost.isDone()).isFalse();

        CountDownLatch told = new CountDownLatch(1);
        var _ = held.lost().orTimeout(1, TimeUnit.DAYS).thenRun(told::countDown);
        machines.get(here.closeAsync());
        assertThat(told.await(1, TimeUnit.MINUTES)).isTrue();
    }
}
