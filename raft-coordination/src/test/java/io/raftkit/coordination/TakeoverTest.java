package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * How long a lock that all want stays free, while one machine after another fails. {@code -Draftkit.seeds=N} sets the
 * number of runs, and {@code -Draftkit.from=S} the first one.
 */
class TakeoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The longest election timeout is 2 s, and a new leader begins to count anew. */
    private static final Duration LONGEST = TIMEOUT.plusSeconds(2);

    private static final int FAILURES = 15;
    private static final int USES = 20;

    private final Map<String, Integer> uses = new HashMap<>();
    private Machines machines = new Machines(0);
    private long lastUse;
    private long longestGap;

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
        machines.await("each machine", () -> uses.size() == machines.all.size());
        longestGap = 0;
        for (int i = 0; i < FAILURES; i++) {
            Machines.Machine machine = machines.any();
            uses.remove(machine.id);
            fail(machine);
            machines.await(machine.id + " after it has failed", () -> uses.containsKey(machine.id));
            machines.pass(machines.upTo(1_000));
        }
        assertThat(Duration.ofNanos(longestGap)).isLessThanOrEqualTo(LONGEST);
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
        var unused = lock.acquireAsync().thenAccept(held -> use(machine, lock, held, USES));
    }

    private void use(Machines.Machine machine, FencedLock lock, Held held, int left) {
        if (left == 0 || !held.isSurelyMine()) {
            held.close();
            useForever(machine, lock);
            return;
        }
        longestGap = Math.max(longestGap, machines.time.now() - lastUse);
        lastUse = machines.time.now();
        uses.merge(machine.id, 1, Integer::sum);
        machine.later(Duration.ofMillis(5), () -> use(machine, lock, held, left - 1));
    }
}
