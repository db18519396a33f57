package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * How long a lock that all want stays free, while one machine after another fails. {@code -Draftkit.seeds=N} sets the
 * number of runs, and {@code -Draftkit.from=S} the first one.
 */
@Tag("full")
class TakeoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /**
     * A new leader counts the timeout anew. Its clock is up to 2 % slow, its checks are at least 100 ms apart, and the
     * expiry takes a few messages. The election itself is left out: its time is random, and has no upper bound.
     */
    private static final Duration AFTER_ELECTION = TIMEOUT.plusMillis(200);

    /** A leader notices the last request of a session at its next check, up to a second later. */
    private static final Duration WITHOUT_ELECTION = AFTER_ELECTION.plusSeconds(1);

    private static final long SAMPLE_NANOS = 10_000_000;

    private static final int FAILURES = 15;
    private static final int USES = 20;

    private final Set<String> holders = new HashSet<>();
    private Machines machines = new Machines(0);
    private long lastUse;
    private long term;
    private long electedAt;
    private long longestGap;
    private long longestAfterElection;

    static LongStream seeds() {
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Long.getLong("raftkit.seeds", 25));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lockPassesOnAfterTheSessionTimeoutAndAnElection(long seed) {
        machines = new Machines(seed);
        machines.start(machine ->
                useForever(machine, Coordination.on(machine.node(), TIMEOUT).lock("a")));
        watchElections();
        machines.await("each machine", () -> holders.size() == machines.all.size());
        longestGap = 0;
        longestAfterElection = 0;
        for (int i = 0; i < FAILURES; i++) {
            Machines.Machine machine = machines.any();
            holders.remove(machine.id);
            fail(machine);
            machines.await(machine.id + " after it has failed", () -> holders.contains(machine.id));
            machines.pass(machines.upTo(1_000));
        }
        assertThat(Duration.ofNanos(longestGap)).isLessThanOrEqualTo(WITHOUT_ELECTION);
        assertThat(Duration.ofNanos(longestAfterElection)).isLessThanOrEqualTo(AFTER_ELECTION);
    }

    private void watchElections() {
        for (Machines.Machine machine : machines.all) {
            if (machine.isUp()) {
                NodeStatus status = machine.node().status();
                if (status.isLeader() && status.term() > term) {
                    term = status.term();
                    electedAt = machines.time.now();
                }
            }
        }
        machines.time.schedule(SAMPLE_NANOS, VirtualTime.Owner.SIMULATION, this::watchElections);
    }

    private void fail(Machines.Machine machine) {
        switch (machines.random.nextInt(3)) {
            case 0 -> {
                machine.crash();
                machines.pass(machines.upTo(1_000));
                machine.start();
            }
            case 1 -> machine.pause(machines.upTo(7_000));
            default -> machine.cut(machines.upTo(1_000));
        }
    }

    private void useForever(Machines.Machine machine, FencedLock lock) {
        var _ = lock.acquireAsync().thenAccept(held -> {
            holders.add(machine.id); // a grant shows that its failure is over; a further use does not
            use(machine, lock, held, USES);
        });
    }

    private void use(Machines.Machine machine, FencedLock lock, Held held, int left) {
        if (left == 0 || !held.isSurelyMine()) {
            held.close();
            useForever(machine, lock);
            return;
        }
        if (electedAt > lastUse) {
            longestAfterElection = Math.max(longestAfterElection, machines.time.now() - electedAt);
        } else {
            longestGap = Math.max(longestGap, machines.time.now() - lastUse);
        }
        lastUse = machines.time.now();
        machine.later(Duration.ofMillis(5), () -> use(machine, lock, held, left - 1));
    }
}
