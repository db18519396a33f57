package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each machine holds a lock, while the state machines work off a backlog of three session timeouts. */
class BacklogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final Duration BACKLOG = TIMEOUT.multipliedBy(3);

    private final Machines machines = new Machines(1);
    private final Machines.Machine follower;
    private final Machines.Machine leader;
    private final List<Held> held;

    BacklogTest() {
        machines.start(machine -> {});
        follower = machines.follower();
        leader = machines.all.stream()
                .filter(each -> each.node().status().isLeader())
                .findFirst()
                .orElseThrow();
        held = machines.all.stream()
                .map(each -> machines.get(on(each).lock(each.id).acquireAsync()))
                .toList();
    }

    private static Coordination on(Machines.Machine machine) {
        return Coordination.on(machine.node(), TIMEOUT);
    }

    private Held heldBy(Machines.Machine machine) {
        return held.get(machines.all.indexOf(machine));
    }

    private void assertThatBacklogCostsNoLock() {
        machines.pass(TIMEOUT.multipliedBy(2));
        assertThat(leader.node().status().commitIndex() - leader.node().status().lastApplied())
                .as("entries that still wait")
                .isGreaterThan(100);
        machines.pass(BACKLOG);
        assertThat(held).allMatch(Held::isSurelyMine);
    }

    @Test
    void aBatchAtAFollowerCostsNoLock() {
        follower.proposeWork(BACKLOG, machines.all);

        assertThatBacklogCostsNoLock();
    }

    @Test
    void aLeaderThatInheritsTheBacklogCostsNoLock() {
        leader.proposeWork(BACKLOG, machines.all);
        machines.pass(Duration.ofMillis(500));
        leader.pause(Duration.ofMillis(2_200));
        machines.await(
                "another leader",
                () -> machines.all.stream()
                        .anyMatch(each -> each != leader && each.node().status().isLeader()));

        assertThatBacklogCostsNoLock();
    }

    @Test
    void aFollowerThatLagsAloneGivesUpItsLock() {
        leader.proposeWork(BACKLOG, List.of(follower));
        machines.pass(TIMEOUT.multipliedBy(2));

        assertThat(heldBy(follower).isSurelyMine()).isFalse();
        assertThat(heldBy(leader).isSurelyMine()).isTrue();
    }

    @Test
    void aRevocationBehindTheBacklogWaitsForTheHolder() {
        Coordination other = on(leader);
        machines.get(other.counter("n").addAndGetAsync(1)); // opens the session
        leader.proposeWork(BACKLOG.dividedBy(2), machines.all);
        CompletableFuture<Integer> revoked = other.locks().revokeAsync("lock/" + follower.id, Duration.ofMinutes(1));
        CompletableFuture<Boolean> wasSure = other.lock(follower.id)
                .acquireAsync()
                .thenApply(next -> heldBy(follower).isSurelyMine());

        machines.pass(TIMEOUT);
        assertThat(heldBy(follower).isSurelyMine()).isTrue();
        assertThat(machines.get(wasSure)).isFalse();
        assertThat(machines.get(revoked)).isOne();
    }

    @Test
    void aConfirmedRenewalResendsNoCommand() {
        Session session = machines.get(Session.open(follower.node(), TIMEOUT));
        long before = leader.node().status().lastIndex();
        int work = leader.proposeWork(Duration.ofSeconds(8), machines.all);
        List<CompletableFuture<Bytes>> answers = Stream.generate(() -> session.propose(Messages.release(0)))
                .limit(200)
                .toList();
        answers.forEach(machines::get);

        assertThat(leader.node().status().lastIndex() - before - work).isBetween(200L, 260L);
    }

    @Test
    void aCrashedHolderLosesItsLockAfterTheBacklog() {
        leader.proposeWork(BACKLOG, machines.all);
        machines.pass(TIMEOUT);
        follower.crash();
        CompletableFuture<Held> next = on(leader).lock(follower.id).acquireAsync();

        machines.pass(BACKLOG.plus(TIMEOUT));
        assertThat(next).isCompleted();
    }
}
