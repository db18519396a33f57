package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftAccess;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks, semaphores, leaders and counters on three healthy machines, until a test breaks one. */
class CoordinationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Machines machines = new Machines(1);
    private final List<Coordination> all = new ArrayList<>();

    @BeforeEach
    void start() {
        machines.start(machine -> all.add(Coordination.on(machine.node(), TIMEOUT)));
    }

    private Coordination at(int machine) {
        return all.get(machine - 1);
    }

    private Held acquire(FencedLock lock) {
        return machines.get(lock.acquireAsync());
    }

    private Optional<Held> tryAcquire(int machine, String lock) {
        return machines.get(at(machine).lock(lock).tryAcquireAsync());
    }

    @Test
    void lockPassesOnInTheOrderOfRequestsWithGrowingTokens() {
        Held first = acquire(at(1).lock("a"));
        List<CompletableFuture<Held>> waiting = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            waiting.add(at(i % 3 + 1).lock("a").acquireAsync());
            machines.pass(Duration.ofMillis(100));
        }
        Held holder = first;
        for (int i = 0; i < waiting.size(); i++) {
            assertThat(waiting.subList(i, waiting.size())).noneMatch(CompletableFuture::isDone);
            assertThat(holder.isSurelyMine()).isTrue();
            holder.close();
            assertThat(holder.isSurelyMine()).isFalse();
            Held granted = machines.get(waiting.get(i));
            assertThat(granted.token()).isGreaterThan(holder.token());
            holder = granted;
        }
    }

    @Test
    void tryAcquireDoesNotWait() {
        Held held = tryAcquire(1, "a").orElseThrow();
        assertThat(tryAcquire(2, "a")).isEmpty();
        assertThat(tryAcquire(2, "b")).isPresent();
        machines.get(held.release());
        assertThat(tryAcquire(2, "a")).isPresent();
    }

    @Test
    void requestThatWasCancelledLeavesNoTrace() {
        Held held = acquire(at(1).lock("a"));
        CompletableFuture<Held> cancelled = at(2).lock("a").acquireAsync();
        CompletableFuture<Held> atOnce = at(2).lock("b").acquireAsync();
        atOnce.cancel(false);
        CompletableFuture<Optional<Held>> attempt = at(3).lock("c").tryAcquireAsync();
        attempt.cancel(false);
        machines.pass(Duration.ofSeconds(1));
        cancelled.cancel(false);
        held.close();
        machines.pass(Duration.ofSeconds(1));
        for (String name : List.of("a", "b", "c")) {
            assertThat(tryAcquire(1, name)).as(name).isPresent();
        }
    }

    /** A release wakes one of many, and the state has nothing left of them. */
    @Test
    void aThousandWaitersGetTheLockOneByOne() {
        FencedLock lock = at(2).lock("a");
        List<Held> granted = new ArrayList<>();
        Held first = acquire(at(1).lock("a"));
        for (int i = 0; i < 1_000; i++) {
            var _ = lock.acquireAsync().thenAccept(granted::add);
        }
        machines.pass(Duration.ofSeconds(1));
        first.close();
        for (int i = 1; i <= 1_000; i++) {
            int expected = i;
            machines.await("turn " + i, () -> granted.size() >= expected);
            assertThat(granted).hasSize(i);
            granted.get(i - 1).close();
        }
        assertThat(granted).isSortedAccordingTo((a, b) -> Long.compare(a.token(), b.token()));
    }

    @Test
    void semaphoreGivesAsManyPermitsAsItHas() {
        List<CompletableFuture<Held>> wanted = IntStream.range(0, 6)
                .mapToObj(i -> at(i % 3 + 1).semaphore("a", 4).acquireAsync())
                .toList();
        machines.pass(Duration.ofSeconds(1));
        List<CompletableFuture<Held>> granted =
                wanted.stream().filter(CompletableFuture::isDone).toList();
        assertThat(granted).hasSize(4);
        granted.get(0).join().close();
        granted.get(1).join().close();
        machines.pass(Duration.ofSeconds(1));
        assertThat(wanted).allMatch(CompletableFuture::isDone);
        assertThatThrownBy(() -> at(1).semaphore("a", 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void counterCountsEachChangeOnce() {
        Counter counter = at(1).counter("orders");
        assertThat(machines.get(counter.addAndGetAsync(5))).isEqualTo(5);
        assertThat(machines.get(at(2).counter("orders").addAndGetAsync(-7))).isEqualTo(-2);
        assertThat(machines.get(counter.compareAndSetAsync(5, 9))).isFalse();
        assertThat(machines.get(counter.compareAndSetAsync(-2, 9))).isTrue();
        assertThat(machines.get(at(3).counter("orders").getAsync())).isEqualTo(9);
        assertThat(machines.get(at(3).counter("others").getAsync())).isZero();
    }

    @Test
    void mapHoldsWhatAllProcessesPut() {
        ReplicatedMap<String> map = at(1).map("a", Codec.TEXT);
        assertThat(machines.get(map.putAsync("x", "1"))).isEmpty();
        assertThat(machines.get(at(2).map("a", Codec.TEXT).putAsync("x", "2"))).contains("1");
        assertThat(machines.get(map.putIfAbsentAsync("x", "3"))).contains("2");
        assertThat(machines.get(map.putIfAbsentAsync("y", "4"))).isEmpty();
        assertThat(machines.get(map.replaceAsync("x", "1", "5"))).isFalse();
        assertThat(machines.get(map.replaceAsync("x", "2", "5"))).isTrue();
        assertThat(machines.get(at(3).map("a", Codec.TEXT).allAsync())).isEqualTo(Map.of("x", "5", "y", "4"));
        assertThat(machines.get(map.removeAsync("x"))).contains("5");
        assertThat(machines.get(map.removeAsync("x"))).isEmpty();
        assertThat(machines.get(map.getAsync("x"))).isEmpty();
        assertThat(machines.get(map.getAsync("y"))).contains("4");
        assertThat(machines.get(at(1).map("b", Codec.TEXT).allAsync())).isEmpty();
    }

    /** Also if nothing else is written to the log, and if the process that put it is gone. */
    @Test
    void valuesExpireAndListenersLearnIt() {
        List<String> seen = new ArrayList<>();
        machines.get(at(1).map("a", Codec.TEXT).putAsync("old", "0"));
        ReplicatedMap.Subscription subscription =
                at(2).map("a", Codec.TEXT).listen((key, value) -> seen.add(key + "=" + value.orElse("")));
        machines.pass(Duration.ofSeconds(1));
        ReplicatedMap<String> map = at(1).map("a", Codec.TEXT);
        machines.get(map.putAsync("x", "1", Duration.ofSeconds(60)));
        machines.get(map.putAsync("y", "2", Duration.ofSeconds(5)));
        machines.get(map.putAsync("y", "3", Duration.ofSeconds(8)));
        machines.pass(Duration.ofSeconds(6));
        machines.all.get(0).crash();
        assertThat(machines.get(at(3).map("a", Codec.TEXT).getAsync("y"))).contains("3");
        machines.pass(Duration.ofSeconds(4));
        assertThat(seen).containsExactly("old=0", "x=1", "y=2", "y=3", "y=");
        machines.pass(Duration.ofSeconds(55));
        assertThat(seen).endsWith("y=", "x=");
        subscription.close();
        machines.get(at(2).map("a", Codec.TEXT).putAsync("z", "4"));
        assertThat(seen).doesNotContain("z=4");
    }

    @Test
    void listenerThatFailsLearnsTheNextChange() {
        List<String> seen = new ArrayList<>();
        ReplicatedMap<String> map = at(1).map("a", Codec.TEXT);
        machines.get(map.putAsync("v", "1"));
        machines.get(map.putAsync("w", "1"));
        map.listen((key, value) -> {
            seen.add(key);
            throw new AssertionError("a listener that fails");
        });
        machines.pass(Duration.ofSeconds(1));
        machines.get(map.putAsync("x", "1"));
        machines.get(map.putAsync("y", "1"));
        machines.pass(Duration.ofSeconds(1));
        assertThat(seen).containsExactly("v", "w", "x", "y");
    }

    @Test
    void listenersEndWithTheirCoordination() {
        List<String> seen = new ArrayList<>();
        Coordination closing = Coordination.on(machines.all.get(0).node());
        closing.map("a", Codec.TEXT).listen((key, value) -> seen.add(key));
        machines.get(at(1).map("a", Codec.TEXT).putAsync("x", "1"));
        machines.pass(Duration.ofSeconds(1));
        machines.get(closing.closeAsync());
        machines.get(at(1).map("a", Codec.TEXT).putAsync("y", "1"));
        machines.pass(Duration.ofSeconds(1));
        assertThat(seen).containsExactly("x");
    }

    /** A snapshot replaces the log of the node that listens. */
    @Test
    void listenerThatHasMissedEventsLearnsTheLatestValues() {
        List<String> seen = new ArrayList<>();
        ReplicatedMap<String> map = at(2).map("a", Codec.TEXT);
        machines.get(map.putAsync("x", "1"));
        machines.get(map.putAsync("y", "1"));
        at(1).map("a", Codec.TEXT).listen((key, value) -> seen.add(key + "=" + value.orElse("")));
        machines.pass(Duration.ofSeconds(1));
        machines.all.get(0).cut(Duration.ofSeconds(10));
        machines.get(map.removeAsync("x"));
        for (int i = 0; i <= 500; i++) {
            machines.get(map.putAsync("z", Integer.toString(i)));
        }
        machines.pass(Duration.ofSeconds(15));
        assertThat(seen).containsExactly("x=1", "y=1", "x=", "z=500");
    }

    /** The owner learns of the loss before another process gets the lock. */
    @Test
    void lostSessionReleasesAllItHeldAndTellsItsOwner() {
        Held a = acquire(at(1).lock("a"));
        Held b = acquire(at(1).lock("b"));
        CompletableFuture<Held> waiting = at(1).lock("c").acquireAsync();
        Held c = machines.get(waiting);
        CompletableFuture<Held> queued = at(1).lock("d").acquireAsync();
        machines.get(queued).close();
        List<CompletableFuture<Held>> others =
                List.of(at(2).lock("a").acquireAsync(), at(2).lock("b").acquireAsync());
        machines.pass(Duration.ofSeconds(20));
        assertThat(a.isSurelyMine()).isTrue();

        machines.all.get(0).cut(Duration.ofSeconds(20));
        machines.await("the loss", () -> !a.isSurelyMine());
        assertThat(others).noneMatch(CompletableFuture::isDone);
        machines.pass(TIMEOUT.plusSeconds(3));
        assertThat(others).allMatch(CompletableFuture::isDone);
        assertThat(others.get(0).join().token()).isGreaterThan(a.token());
        assertThat(List.of(b, c)).noneMatch(Held::isSurelyMine);
        assertThat(a.lost()).succeedsWithin(Duration.ofSeconds(10));

        machines.pass(Duration.ofSeconds(20));
        assertThat(a.isSurelyMine()).as("after the connection is back").isFalse();
        assertThat(acquire(at(1).lock("c")).token()).as("in a new session").isGreaterThan(c.token());
    }

    /** Also if the holder led the Raft cluster: then an election comes first, and the timeout begins anew. */
    @Test
    void lockOfAKilledProcessPassesOnAfterTheSessionTimeoutAndAnElection() {
        for (boolean leads : List.of(false, true)) {
            Machines.Machine holder = machines.all.stream()
                    .filter(each -> each.node().status().isLeader() == leads)
                    .findFirst()
                    .orElseThrow();
            Machines.Machine next = machines.all.stream()
                    .filter(each -> each != holder)
                    .findFirst()
                    .orElseThrow();
            Held held = acquire(Coordination.on(holder.node(), TIMEOUT).lock("a"));
            CompletableFuture<Held> waiting =
                    Coordination.on(next.node(), TIMEOUT).lock("a").acquireAsync();
            machines.pass(Duration.ofSeconds(1));
            holder.crash();
            machines.pass(TIMEOUT.minusSeconds(2));
            assertThat(waiting).isNotDone();
            machines.pass(Duration.ofSeconds(leads ? 6 : 4));
            assertThat(waiting)
                    .as("granted after a holder that " + (leads ? "led" : "followed"))
                    .isDone();
            assertThat(waiting.join().token()).isGreaterThan(held.token());
            waiting.join().close();
            holder.start();
            machines.pass(Duration.ofSeconds(5));
        }
    }

    @Test
    void suspendedMachineKnowsAtOnceThatItsLockMayBeLost() {
        Held held = acquire(at(1).lock("a"));
        machines.all.get(0).suspend(Duration.ofSeconds(10));
        machines.pass(Duration.ofSeconds(10));
        assertThat(held.isSurelyMine()).isFalse();
    }

    /** The answer was sent before the machine was suspended, so it proves nothing when it is read. */
    @Test
    void oldAnswerDoesNotProveThatTheSessionLives() {
        Machines.Machine machine = machines.follower();
        Coordination coordination = at(machines.all.indexOf(machine) + 1);
        Held held = acquire(coordination.lock("a"));
        CompletableFuture<Long> answer = coordination.counter("n").addAndGetAsync(1);
        machines.pass(Duration.ofMillis(1));
        assertThat(answer).as("sent, and not answered yet").isNotDone();
        machine.suspend(Duration.ofSeconds(10));
        machines.await("the answer", answer::isDone);
        assertThat(answer).isCompletedWithValue(1L);
        assertThat(held.isSurelyMine()).isFalse();
    }

    /** A stage that depends on the request holds up the thread that completes it. */
    @Test
    void lossIsAnnouncedAlsoWhileTheCallbackThatGotTheLockStillRuns() {
        List<Boolean> lost = new ArrayList<>();
        machines.get(at(1).lock("a").acquireAsync().thenAccept(held -> {
            held.onLoss(() -> lost.add(true));
            machines.all.get(0).cut(TIMEOUT.multipliedBy(3));
            machines.pass(TIMEOUT);
            lost.add(false);
        }));
        assertThat(lost).startsWith(true);
    }

    /** The session survives, because the leader waits a little longer than its client counts on. */
    @Test
    void lockThatWasNotSurelyHeldOnceStaysLost() {
        Machines.Machine machine = machines.follower();
        Coordination coordination = at(machines.all.indexOf(machine) + 1);
        Held held = acquire(coordination.lock("a"));
        machine.suspend(TIMEOUT.minusMillis(200));
        machines.pass(TIMEOUT.minusMillis(200));
        assertThat(held.isSurelyMine()).isFalse();
        machines.get(coordination.counter("n").addAndGetAsync(1)); // in the same session
        assertThat(held.isSurelyMine()).isFalse();
        assertThat(tryAcquire(1, "a")).as("after the owner was told").isPresent();
    }

    @Test
    void whoWaitsWhenTheSessionIsLostIsQueuedAgain() {
        Held held = acquire(at(2).lock("a"));
        CompletableFuture<Held> first = at(1).lock("a").acquireAsync();
        machines.pass(Duration.ofSeconds(1));
        CompletableFuture<Held> second = at(2).lock("a").acquireAsync();
        machines.all.get(0).cut(Duration.ofSeconds(15));
        machines.pass(Duration.ofSeconds(30));
        assertThat(held.isSurelyMine()).isTrue();
        held.close();
        Held next = machines.get(second);
        assertThat(first).isNotDone();
        next.close();
        assertThat(machines.get(first).isSurelyMine()).isTrue();
    }

    @Test
    void lockWaitsUntilThereIsALeader() {
        machines.all.get(1).crash();
        machines.all.get(2).crash();
        CompletableFuture<Held> wanted = at(1).lock("a").acquireAsync();
        machines.pass(Duration.ofMinutes(1));
        assertThat(wanted).isNotDone();
        machines.all.get(1).start();
        machines.all.get(2).start();
        assertThat(machines.get(wanted).isSurelyMine()).isTrue();
    }

    /** Everything since the snapshot of the survivor is lost. Its wall clock is ten minutes behind that of others. */
    @Test
    void tokensGrowAlsoAfterARecoveryFromALogThatLagged() {
        acquire(at(1).lock("a")).close();
        machines.pass(Duration.ofSeconds(1));
        Machines.Machine survivor = machines.all.get(2);
        survivor.crash();
        long last = 0;
        for (int i = 0; i < 50; i++) {
            Held held = acquire(at(1).lock("a"));
            last = held.token();
            held.close();
        }
        machines.all.forEach(Machines.Machine::crash);
        machines.pass(Duration.ofMinutes(25)); // longer than the clocks differ
        survivor.recover();
        survivor.start();
        assertThat(acquire(all.get(all.size() - 1).lock("a")).token()).isGreaterThan(last);
    }

    @Test
    void othersSeeWhoLeads() {
        Leadership leadership = at(1).leadership("scheduler", "host1:8080");
        assertThat(machines.get(leadership.leaderAsync())).isEmpty();
        Held held = acquire(leadership.lock());
        assertThat(machines.get(at(2).leadership("scheduler").leaderAsync()))
                .contains(new Leadership.Leader("host1:8080", held.token()));
        machines.get(held.release());
        assertThat(machines.get(at(2).leadership("scheduler").leaderAsync())).isEmpty();
    }

    @Test
    void lockIsReleasedAlsoWhenTooManyCommandsArePending() {
        Held held = acquire(at(1).lock("a"));
        machines.all.get(0).cut(Duration.ofSeconds(1));
        Counter counter = at(1).counter("n");
        List<CompletableFuture<Long>> pending = IntStream.range(0, 17_000)
                .mapToObj(i -> counter.addAndGetAsync(1))
                .toList();
        assertThat(pending.get(16_999)).isCompletedExceptionally();
        held.close();
        assertThat(acquire(at(2).lock("a")).token()).isGreaterThan(held.token());
    }

    @Test
    void closedCoordinationReleasesAllAndRefusesTheRest() {
        Held held = acquire(at(1).lock("a"));
        machines.get(at(1).closeAsync());
        assertThat(held.isSurelyMine()).isFalse();
        assertThat(tryAcquire(2, "a")).isPresent();
        assertThatThrownBy(() -> acquire(at(1).lock("a"))).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void requestOfACoordinationThatWasClosedMeanwhileGetsNothing() {
        Coordination early = Coordination.on(machines.all.get(0).node(), TIMEOUT);
        CompletableFuture<Held> wanted = early.lock("a").acquireAsync(); // the session is being opened
        machines.get(early.closeAsync());
        machines.pass(Duration.ofSeconds(1));
        assertThat(tryAcquire(2, "a")).isPresent();
        assertThat(wanted.isCompletedExceptionally() || !wanted.join().isSurelyMine())
                .isTrue();
    }

    /** An event is missed when a snapshot replaces the log of the node. */
    @Test
    void grantIsNoticedAlsoInASnapshot() {
        Held held = acquire(at(2).lock("a"));
        CompletableFuture<Held> waiting = at(1).lock("a").acquireAsync();
        machines.pass(Duration.ofSeconds(1));
        machines.all.get(0).cut(Duration.ofMillis(3_500));
        held.close();
        for (int i = 0; i < 500; i++) {
            machines.get(at(2).counter("n").addAndGetAsync(1));
        }
        assertThat(waiting).isNotDone();
        assertThat(machines.get(waiting).isSurelyMine()).isTrue();
    }

    /** All within one millisecond of the log. */
    @Test
    void tokensGrowAlsoWhenTimeStandsStillAndASnapshotIsRestored() throws IOException {
        ApplyContext context = new ApplyContext(1, 1, 1, 7, 0, event -> {});
        CoordinationState state = new CoordinationState();
        long last = 0;
        for (int request = 1; request <= 5; request++) {
            long token = state.apply(context, Messages.acquire(request, new PermitRequest("a", 9, true, "")))
                    .longAt(0);
            assertThat(token).isGreaterThan(last);
            last = token;
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            state.capture().writeTo(snapshot);
            state = new CoordinationState();
            state.restore(Bytes.wrap(snapshot.toByteArray()).asInputStream());
        }
    }

    @Test
    void unknownAndDamagedCommandsHaveNoEffect() {
        CoordinationState state = new CoordinationState();
        ApplyContext context = new ApplyContext(1, 1, 1);
        Bytes acquire = Messages.acquire(1, new PermitRequest("a", 1, true, ""));
        for (int length = 0; length < acquire.length(); length++) {
            assertThat(state.apply(context, acquire.slice(0, length))).isEqualTo(Bytes.EMPTY);
        }
        assertThat(state.apply(context, acquire)).as("without a session").isEqualTo(Bytes.EMPTY);
        assertThat(state.apply(context, Bytes.wrap(new byte[] {99}))).isEqualTo(Bytes.EMPTY);
        assertThatThrownBy(() -> state.query(Bytes.EMPTY)).isInstanceOf(InvalidRequestException.class);
        RaftAccess access = machines.all.get(0).node();
        assertThatThrownBy(() -> Coordination.on(access, Duration.ofSeconds(2)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Coordination.on(access).lock("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Coordination.on(access).lock("x".repeat(1_001)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
