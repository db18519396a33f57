package io.raftkit.coordination;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Levels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leases keep their times in real time, on machines whose wall clocks differ by minutes. {@code -Draftkit.seeds=N} sets
 * the number of random runs, and {@code -Draftkit.from=S} the first one.
 */
class LeasesTest {
    private static final Duration AT_MOST = Duration.ofSeconds(40);
    private static final Duration AT_LEAST = Duration.ofSeconds(20);
    private static final Duration STEP = Duration.ofMillis(250);

    /** The monotonic clocks of the machines are this much too fast at most. */
    private static final double DRIFT = 0.02;

    private final Map<String, Coordination> processes = new HashMap<>();
    private Machines machines = new Machines(1);

    static LongStream seeds() {
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Long.getLong("raftkit.seeds", 25));
    }

    private void start() {
        machines.start(machine -> {
            processes.put(machine.id, Coordination.on(machine.node()));
            leases(machine);
        });
    }

    private Coordination process(Machines.Machine machine) {
        return requireNonNull(processes.get(machine.id));
    }

    private Leases leases(Machines.Machine machine) {
        return process(machine).leases();
    }

    private Optional<Lease> tryAt(Machines.Machine machine) {
        return machines.get(leases(machine).tryAcquireAsync("job", AT_MOST, AT_LEAST));
    }

    private double secondsUntilFree(long since, Machines.Machine machine) {
        while (tryAt(machine).isEmpty()) {
            machines.pass(STEP);
        }
        return (machines.time.now() - since) / 1e9;
    }

    private List<LockUse> uses(Machines.Machine machine) {
        return machines.get(Coordination.on(machine.node()).locks().listAsync(""));
    }

    @Test
    void minimumOutlastsTheReleaseAndShutdownOfItsHolder() {
        start();
        Machines.Machine holder = machines.all.get(0);
        Lease lease = tryAt(holder).orElseThrow();
        long began = machines.time.now();
        machines.get(lease.release());
        assertThat(uses(holder))
                .extracting(LockUse::lock, LockUse::state, LockUse::token)
                .containsExactly(tuple("lease/job", LockUse.State.RELEASED, lease.token()));
        machines.get(process(holder).closeAsync());
        assertThat(secondsUntilFree(began, machines.all.get(1))).isBetween(19.6, 23.0);
    }

    @Test
    void leaseOfAKilledHolderEndsAfterItsMaximum() {
        start();
        Machines.Machine holder = machines.follower();
        assertThat(tryAt(holder)).isPresent();
        long began = machines.time.now();
        holder.crash();
        machines.pass(Duration.ofSeconds(1));
        holder.start();
        assertThat(secondsUntilFree(began, holder)).isBetween(39.0, 42.0);
    }

    @Test
    void leaderWhoseClockIsAheadEndsNoLease() {
        start();
        Machines.Machine ahead = machines.follower();
        Lease lease = tryAt(ahead).orElseThrow();
        long began = machines.time.now();
        machines.get(lease.release());
        ahead.crash();
        ahead.stepWallClock(Duration.ofDays(2).toMillis());
        ahead.start();
        machines.pass(Duration.ofSeconds(2));
        machines.get(ahead.node()
                .administration()
                .transferLeadership(ahead.node().status().id()));
        assertThat(secondsUntilFree(began, ahead)).isBetween(19.6, 21.0);
    }

    @Test
    void timeOfTheLogAtTwiceTheSpeedEndsNoLease() {
        start();
        Lease lease = tryAt(machines.all.get(0)).orElseThrow();
        long began = machines.time.now();
        machines.all.forEach(
                machine -> machine.stepWallClock(Duration.ofHours(1).toMillis()));
        lease.close();
        assertThat(secondsUntilFree(began, machines.all.get(1))).isBetween(19.6, 21.0);
    }

    @Test
    void restartOfAllProcessesKeepsWhatTheyHaveMeasured() {
        start();
        assertThat(tryAt(machines.all.get(0))).isPresent();
        long began = machines.time.now();
        machines.pass(Duration.ofSeconds(28));
        machines.all.forEach(Machines.Machine::crash);
        machines.all.forEach(Machines.Machine::start);
        assertThat(secondsUntilFree(began, machines.all.get(1))).isBetween(39.0, 48.0);
    }

    @Test
    void leaseThatNoProcessMeasuresEndsByTheTimeOfTheLog() {
        machines.measuresLeases = false;
        machines.start(machine -> {});
        Machines.Machine machine = machines.follower();
        for (int run = 0; run < 2; run++) {
            processes.put(machine.id, Coordination.on(machine.node()));
            assertThat(tryAt(machine)).isPresent();
            machines.get(processes.get(machine.id).closeAsync());
            machines.pass(Duration.ofSeconds(160));
        }
    }

    /** As a job of cron does. */
    private static CompletableFuture<Optional<Lease>> tryInShortProcess(Machines.Machine machine, Duration time) {
        Coordination process = Coordination.on(machine.node());
        return process.leases().tryAcquireAsync("job", time, time).whenComplete((lease, failure) -> {
            var _ = process.closeAsync();
        });
    }

    @Test
    void leaseOfShortProcessesEndsOnTimeAlthoughTheLogRunsAhead() {
        machines.start(machine -> {});
        machines.follower();
        machines.all.forEach(
                machine -> machine.stepWallClock(Duration.ofHours(1).toMillis()));
        Duration time = Duration.ofSeconds(7);
        for (Machines.Machine machine : machines.all) {
            assertThat(machines.get(tryInShortProcess(machine, time))).isPresent();
            machines.pass(time.minusSeconds(1));
            assertThat(machines.get(tryInShortProcess(machine, time))).isEmpty();
            machines.pass(Duration.ofSeconds(3));
        }
    }

    @Test
    void serversMeasureALeaseOfASnapshotFromTheirRestart() {
        machines.start(machine -> {});
        Machines.Machine machine = machines.follower();
        assertThat(machines.get(tryInShortProcess(machine, AT_LEAST))).isPresent();
        machines.pass(STEP);
        machines.all.forEach(each -> machines.get(each.node().snapshot()));
        machines.all.forEach(Machines.Machine::crash);
        machines.all.forEach(each -> each.stepWallClock(Duration.ofDays(1).toMillis()));
        machines.all.forEach(Machines.Machine::start);
        assertThat(machines.get(tryInShortProcess(machine, AT_LEAST))).isEmpty();
        machines.pass(AT_LEAST.plusSeconds(1));
        assertThat(machines.get(tryInShortProcess(machine, AT_LEAST))).isPresent();
    }

    @Test
    void processThatHearsLateOfAShortLeaseDoesNotMissItsTurn() {
        machines.start(machine -> processes.put(machine.id, Coordination.on(machine.node())));
        assertThat(machines.get(leases(machines.all.get(0)).tryAcquireAsync("job", STEP, Duration.ZERO)))
                .isPresent();
        machines.pass(STEP.multipliedBy(2));
        assertThat(tryAt(machines.all.get(1))).isPresent();
    }

    @Test
    void leasesThatAreOverLeaveTheState() {
        start();
        Machines.Machine machine = machines.follower();
        for (int i = 0; i < 50; i++) {
            machines.get(leases(machine).tryAcquireAsync(i + "x".repeat(500), STEP, Duration.ZERO));
        }
        assertThat(uses(machine)).hasSize(50);
        machines.pass(Duration.ofSeconds(7));
        assertThat(uses(machine)).isEmpty();
    }

    @Test
    void extensionReplacesBothTimesButCannotTakeALeaseBack() {
        start();
        Machines.Machine holder = machines.follower();
        Lease lease = machines.get(leases(holder).tryAcquireAsync("job", STEP, Duration.ZERO))
                .orElseThrow();
        assertThat(machines.get(lease.extendAsync(AT_LEAST, Duration.ZERO))).isTrue();
        assertThat(secondsUntilFree(machines.time.now(), holder)).isBetween(19.5, 23.0);
        assertThat(machines.get(lease.extendAsync(AT_MOST, AT_LEAST))).isFalse();
        machines.get(lease.release());
        assertThat(uses(holder)).extracting(LockUse::state).containsExactly(LockUse.State.HOLDS);
    }

    @Test
    void cancelOfAnExtensionThatWasSentReturnsFalse() {
        start();
        Lease lease = tryAt(machines.follower()).orElseThrow();
        var extension = lease.extendAsync(Duration.ofDays(1), Duration.ZERO);
        awaitRevision(2);

        assertThat(extension).isNotDone();
        assertThat(extension.cancel(false)).isFalse();
        assertThatThrownBy(extension::join).hasCauseInstanceOf(UndecidedException.class);
    }

    /** As at a shutdown, which interrupts the scheduler and then closes the coordination. */
    @Test
    void requestThatIsGivenUpBeforeClosingLeavesNoLease() {
        start();
        Machines.Machine holder = machines.follower();
        machines.get(process(holder).counter("opens the session").addAndGetAsync(1));
        var answer = leases(holder).tryAcquireAsync("job", AT_MOST, AT_LEAST);
        awaitRevision(1);

        assertThat(answer.cancel(false)).isTrue();
        machines.get(process(holder).closeAsync());

        machines.pass(Duration.ofSeconds(1));
        assertThat(uses(holder)).isEmpty();
    }

    @Test
    void closingWaitsForTheReleaseOfALease() {
        start();
        Machines.Machine holder = machines.follower();
        Lease lease = machines.get(leases(holder).tryAcquireAsync("job", AT_MOST, Duration.ZERO))
                .orElseThrow();
        holder.cut(STEP);

        lease.close();
        machines.get(process(holder).closeAsync());

        machines.pass(Duration.ofSeconds(1));
        assertThat(uses(holder)).isEmpty();
    }

    @Test
    void leaseThatIsGrantedJustAsTheThreadIsInterruptedReachesTheCaller() {
        CompletableFuture<String> answer = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterrupt) {
                complete("granted");
                return super.cancel(mayInterrupt);
            }
        };
        Thread.currentThread().interrupt();
        try {
            assertThat(Failures.await(answer)).isEqualTo("granted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    /** Until the first node has applied that change of a lease. */
    private void awaitRevision(long revision) {
        machines.await(
                "the change",
                () -> machines.all.stream()
                        .flatMap(each -> TimeLeft.decodeAll(each.state().query(Messages.queryLeases())).stream())
                        .anyMatch(left -> left.revision() == revision));
    }

    @Test
    void minimumCountsFromALateAnswer() {
        start();
        Machines.Machine holder = machines.follower();
        Machines.Machine other = machines.all.get(holder == machines.all.get(0) ? 1 : 0);
        machines.get(process(holder).counter("opens the session").addAndGetAsync(1));
        var answer = leases(holder).tryAcquireAsync("job", AT_LEAST, AT_LEAST);
        machines.await(
                "the grant",
                () -> machines.all.stream()
                        .anyMatch(each ->
                                !each.state().query(Messages.queryLeases()).isEmpty()));
        assertThat(answer).isNotDone();
        holder.pause(Duration.ofSeconds(5));
        assertThat(machines.get(answer)).isPresent();
        holder.crash();
        assertThat(secondsUntilFree(machines.time.now(), other)).isGreaterThan(20);
    }

    private CompletableFuture<Integer> revoke(Duration timeout) {
        return process(machines.all.get(1)).locks().revokeAsync("lease/job", timeout);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void revokedLeaseOfAKilledHolderEndsWithItsSession(int secondsUntilRevoked) {
        start();
        Duration day = Duration.ofDays(1);
        assertThat(machines.get(leases(machines.all.get(0)).tryAcquireAsync("job", day, day)))
                .isPresent();
        machines.all.get(0).crash();
        machines.pass(Duration.ofSeconds(secondsUntilRevoked));
        assertThat(machines.get(revoke(AT_MOST))).isEqualTo(1);
        assertThat(tryAt(machines.all.get(2))).isPresent();
    }

    @Test
    void revokedLeaseStaysWithAHolderThatRunsUntilItReleasesIt() {
        start();
        Lease lease = tryAt(machines.all.get(0)).orElseThrow();
        assertThatThrownBy(() -> machines.get(revoke(Duration.ofSeconds(12))))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("stop its process");
        assertThat(machines.get(lease.extendAsync(AT_MOST, AT_LEAST))).isFalse();
        assertThat(tryAt(machines.all.get(2))).isEmpty();
        assertThat(uses(machines.all.get(2))).extracting(LockUse::state).containsExactly(LockUse.State.REVOKED);
        machines.get(lease.release());
        assertThat(tryAt(machines.all.get(2))).isPresent();
    }

    @Test
    void revokingEndsTheMinimumOfAReleasedLease() {
        start();
        Lease lease = tryAt(machines.all.get(0)).orElseThrow();
        machines.get(lease.release());
        Locks locks = process(machines.all.get(1)).locks();
        assertThat(machines.get(locks.revokeAsync("lease/job", lease.token() + 1, STEP)))
                .isZero();
        assertThat(tryAt(machines.all.get(2))).isEmpty();
        assertThat(machines.get(revoke(STEP))).isEqualTo(1);
        assertThat(tryAt(machines.all.get(2))).isPresent();
    }

    @Test
    void leasesWaitForAllMembers() {
        machines.newestFeatures = Levels.SESSIONS;
        start();
        assertThatThrownBy(() -> tryAt(machines.follower()))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("feature level 2");
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void noTwoRunsBeginWithinTheMinimumWhateverFails(long seed) {
        Duration atLeast = Duration.ofSeconds(4);
        List<Long> runs = new ArrayList<>();
        machines = new Machines(seed);
        machines.start(machine -> {
            processes.put(machine.id, Coordination.on(machine.node()));
            schedule(
                    machine,
                    () -> seed % 3 == 2
                            ? tryInShortProcess(machine, atLeast)
                            : leases(machine).tryAcquireAsync("job", atLeast, atLeast),
                    runs);
        });
        for (int i = 0; i < 30; i++) {
            machines.pass(machines.upTo(6_000));
            injectFault(machines.any());
        }
        machines.all.stream().filter(machine -> !machine.isUp()).forEach(Machines.Machine::start);
        int before = runs.size();
        machines.await("further runs", () -> runs.size() > before + 2);
        for (int i = 1; i < runs.size(); i++) {
            assertThat(runs.get(i) - runs.get(i - 1)).isGreaterThan((long) (atLeast.toNanos() * (1 - DRIFT)));
        }
    }

    private void schedule(
            Machines.Machine machine, Supplier<CompletableFuture<Optional<Lease>>> turn, List<Long> runs) {
        var _ = turn.get().whenComplete((lease, failure) -> {
            if (failure == null && lease.isPresent()) {
                runs.add(machines.time.now());
                machine.later(machines.upTo(3_000), lease.get()::close);
            }
            machine.later(machines.upTo(1_000), () -> schedule(machine, turn, runs));
        });
    }

    private void injectFault(Machines.Machine machine) {
        if (!machine.isUp()) {
            machine.start();
            return;
        }
        switch (machines.random.nextInt(7)) {
            case 0 -> machine.crash();
            case 1 -> machine.pause(machines.upTo(12_000));
            case 2 -> machine.suspend(machines.upTo(12_000));
            case 3 -> machine.cut(machines.upTo(12_000));
            case 4 -> machine.stepWallClock(machines.upTo(60_000).toMillis());
            case 5 -> machine.fillDisk(machines.upTo(12_000));
            default -> {
                var _ = machine.node().administration().transferLeadership();
            }
        }
    }
}
