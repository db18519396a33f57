package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks pass on from processes that cannot hear of them, that were told to stop, or that no longer wait. */
@SuppressWarnings("NullAway.Init") // each test calls start
@Tag("full")
class HandoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MOMENT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(1);

    enum Kind {
        LOCK,
        SEMAPHORE,
        LEADERSHIP,
        READ_WRITE;

        FencedLock of(Coordination process) {
            return switch (this) {
                case LOCK -> process.lock("a");
                case SEMAPHORE -> process.semaphore("a", 1);
                case LEADERSHIP -> process.leadership("a").lock();
                case READ_WRITE -> process.readWriteLock("a").writeLock();
            };
        }
    }

    private final Machines machines = new Machines(1);
    private Machines.Machine follower;
    private Coordination here;
    private Coordination there;
    private boolean losesEvents;
    private boolean refusesReads;
    private int failingEvents;

    /** The follower's node, with the faults that a test sets. */
    private final class Access implements RaftAccess {
        @Override
        public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
            return refusesReads
                    ? CompletableFuture.failedFuture(new OverloadedException("too many reads"))
                    : follower.node().read(query, consistency);
        }

        @Override
        public CompletableFuture<List<Published>> events(long index) {
            if (failingEvents-- > 0) {
                return CompletableFuture.failedFuture(new UnreachableException("the connection was lost"));
            }
            return losesEvents ? new CompletableFuture<>() : follower.node().events(index);
        }

        @Override
        public SessionLink sessions() {
            return follower.node().sessions();
        }
    }

    private void start() {
        machines.start(machine -> {});
        follower = machines.follower();
        here = Coordination.on(new Access(), TIMEOUT);
        there = Coordination.on(
                machines.all.get(follower == machines.all.get(0) ? 1 : 0).node(), TIMEOUT);
    }

    private Acquisition ask(FencedLock lock) {
        Acquisition answer = lock.request(true);
        machines.pass(MOMENT);
        return answer;
    }

    /** A follower still applies the entries that the leader sends without waiting for an acknowledgement. */
    private void fillDisk(Duration time) {
        follower.fillDisk(time);
        do {
            machines.get(there.counter("traffic").incrementAndGetAsync());
        } while (machines.all.stream()
                .allMatch(each -> each.node().status().lastApplied()
                        < follower.node().status().lastApplied() + 5));
    }

    private List<LockUse> uses() {
        return machines.get(there.locks().listAsync(""));
    }

    private CompletableFuture<Integer> revoke() {
        return there.locks().revokeAsync(uses().get(0).lock(), LONG);
    }

    @ParameterizedTest
    @EnumSource
    void waiterWithAFullDiskIsPassedOverUntilItHasRoom(Kind kind) {
        start();
        Held first = machines.get(ask(kind.of(there)));
        Acquisition sick = ask(kind.of(here));
        Acquisition healthy = ask(kind.of(there));
        fillDisk(TIMEOUT.multipliedBy(3));
        first.close();

        machines.pass(TIMEOUT.multipliedBy(2));
        assertThat(healthy).isDone();
        machines.get(healthy.join().release());
        assertThat(uses()).isEmpty();
        assertThat(sick).isNotDone();
        assertThat(machines.get(sick).token()).isGreaterThan(healthy.join().token());
    }

    @Test
    void holderWithAFullDiskLosesARevokedLockAndGetsNoOther() {
        start();
        Held held = machines.get(ask(here.lock("a")));
        fillDisk(LONG.multipliedBy(2));

        assertThat(machines.get(revoke())).isEqualTo(1);
        assertThat(held.isSurelyMine()).isFalse();
        assertThatThrownBy(() -> machines.get(here.lock("b").tryAcquireAsync()))
                .hasCauseInstanceOf(UnreachableException.class)
                .hasMessageContaining("health of its node");
        assertThat(machines.get(here.counter("n").incrementAndGetAsync())).isEqualTo(1);
        Acquisition waiting = ask(here.lock("b"));
        var _ = here.closeAsync();
        assertThat(waiting).isCompletedExceptionally();
    }

    @Test
    void diskThatIsFullForLessThanTheTimeoutCostsNoLock() {
        start();
        Held held = machines.get(ask(here.lock("a")));
        fillDisk(TIMEOUT.minus(MOMENT));
        machines.pass(TIMEOUT.multipliedBy(2));
        assertThat(held.isSurelyMine()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void refusedReadsCostALockOnlyIfEventsKeepFailingToo(int failures) {
        start();
        failingEvents = failures;
        refusesReads = true;
        Held held = machines.get(ask(here.lock("a")));
        machines.pass(TIMEOUT.multipliedBy(3));
        assertThat(held.isSurelyMine()).isTrue();

        fillDisk(LONG.multipliedBy(2));
        assertThat(machines.get(revoke())).isEqualTo(1);
    }

    @Test
    void grantArrivesWithoutEvents() {
        start();
        losesEvents = true;
        Held first = machines.get(ask(there.lock("a")));
        Acquisition next = ask(here.lock("a"));
        first.close();
        machines.pass(TIMEOUT);
        assertThat(next).isCompleted();
    }

    @ParameterizedTest
    @EnumSource
    void revokedLockPassesOnWhenItsHolderClosesIt(Kind kind) {
        start();
        Held held = machines.get(ask(kind.of(here)));
        List<CompletableFuture<?>> waiting = List.of(ask(kind.of(there)), revoke());
        machines.pass(TIMEOUT.dividedBy(2));
        assertThat(held.isSurelyMine()).isFalse();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        held.close();
        machines.pass(MOMENT);
        assertThat(waiting).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @ParameterizedTest
    @CsvSource({"3, false, 3", "15, false, 10", "15, true, 15"})
    void holderThatDoesNotStopLosesARevokedLockAtTheTimeout(int session, boolean isTask, int seconds) {
        start();
        Held held = machines.get(ask(
                Coordination.on(follower.node(), Duration.ofSeconds(session)).lock("a")));
        if (isTask) {
            held.belongsToTask();
        }
        long began = machines.time.now();
        machines.get(revoke());
        assertThat(Math.round((machines.time.now() - began) / 1e9)).isEqualTo(seconds);
    }

    @Test
    void revokedLockAlsoWaitsForTheCallbacksOfTheLoss() {
        start();
        Held held = machines.get(ask(here.lock("a")));
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        var _ = held.lost().thenRun(mayReturn::join);
        try {
            CompletableFuture<Integer> revoked = revoke();
            machines.pass(MOMENT);
            held.close();
            machines.pass(TIMEOUT.dividedBy(2));
            assertThat(revoked).isNotDone();
            assertThat(machines.get(revoked)).isEqualTo(1);
        } finally {
            mayReturn.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.REVISED_RULES, Levels.SHAPES})
    void requestWhoseTimeIsOverGetsAFreeLockAndLeavesTheQueueOfATakenOne(int level) {
        machines.newestFeatures = level;
        start();
        Acquisition first = here.lock("a").request(true);
        Acquisition second = here.lock("a").request(true);
        first.stopWaiting();
        second.stopWaiting();

        assertThatThrownBy(() -> machines.get(second)).hasCauseInstanceOf(TimeoutException.class);
        machines.pass(MOMENT);
        assertThat(uses())
                .extracting(LockUse::token)
                .containsExactly(machines.get(first).token());
    }

    @Test
    void grantThatIsOnItsWayAtTheTimeoutIsTaken() {
        start();
        losesEvents = true;
        Held first = machines.get(ask(there.lock("a")));
        Acquisition next = ask(here.lock("a"));
        machines.get(first.release());
        assertThat(next).isNotDone();

        next.stopWaiting();
        assertThat(machines.get(next).isSurelyMine()).isTrue();
    }
}
