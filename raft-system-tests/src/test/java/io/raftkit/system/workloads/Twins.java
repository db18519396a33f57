package io.raftkit.system.workloads;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftkit.system.workloads.Outcome.Call;
import io.raftkit.system.workloads.Outcome.Calls;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that a disturbance leaves nothing behind. Two equal clusters get the same light load, and only one meets the
 * disturbance. From 15 s after its backlog has drained, it must fail no call that succeeds in its twin, and its
 * latencies must be close to the twin's. A burst for a slow state machine must not cost a lock either.
 */
public final class Twins {
    private static final long RECOVERY_NANOS = SECONDS.toNanos(15);
    private static final long COMPARED_NANOS = SECONDS.toNanos(12);

    /** How many times the twin's latency is close to it. */
    private static final double MAX_RATIO = 1.5;

    /** A batch has one latency for each write that it needs. Chance decides which write gets its middle commands. */
    private static final double NEAR_MEDIAN = 0.55;

    /** A node applies commands for this long, and finishes one more, before it looks at answers of the leader. */
    private static final int APPLY_TURN_MILLIS = 20;

    private Twins() {}

    /** Checks the workload of a seed. A failure names the command that replays it. */
    public static void check(long seed) {
        try {
            check(Workload.draw(seed));
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure.getMessage() + "\nReplay: mvn -pl raft-system-tests -am test"
                            + " -Dtest=TwinTest#aDisturbanceLeavesNothingBehind"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Draftkit.seed=" + seed,
                    failure);
        }
    }

    static void check(Workload workload) {
        WorkloadRun run = new WorkloadRun(workload);
        run.disturb();
        run.drain();
        long from = run.now() + RECOVERY_NANOS;
        Outcome disturbed = run.finishAt(from + COMPARED_NANOS);
        Outcome twin = new WorkloadRun(workload).finishAt(from + COMPARED_NANOS);

        List<String> findings = new ArrayList<>();
        for (Load load : workload.light()) {
            Calls calls = disturbed.of(load.toString()).begunSince(from);
            Calls ofTwin = twin.of(load.toString()).begunSince(from);
            List<String> differences = differences(calls, ofTwin, workload.platform());
            if (!differences.isEmpty()) {
                findings.add("%s in %s\n  disturbed: %s\n  twin:      %s".formatted(differences, load, calls, ofTwin));
            }
        }
        if (workload.disturbance() instanceof Disturbance.Burst && disturbed.lostLocks() > 0) {
            findings.add("the backlog has cost " + disturbed.lostLocks() + " locks");
        }
        if (!findings.isEmpty()) {
            throw new AssertionError(String.join("\n", findings) + "\nWorkload:\n" + workload);
        }
    }

    /** In which ways the calls of the disturbed cluster are worse than the same calls of its twin. */
    static List<String> differences(Calls calls, Calls ofTwin, Platform platform) {
        if (!begins(calls).equals(begins(ofTwin)) || ofTwin.all().stream().allMatch(call -> call.failure() != null)) {
            return List.of("no comparable calls");
        }
        List<String> differences = new ArrayList<>();
        if (IntStream.range(0, calls.all().size())
                .anyMatch(i -> calls.all().get(i).failure() != null
                        && ofTwin.all().get(i).failure() == null)) {
            differences.add("more failures");
        }
        // By chance, a command may just miss a sync, or a turn of the state machine, that it gets in the twin.
        double turnMillis = platform.applyMicros() > 0 ? APPLY_TURN_MILLIS + platform.applyMicros() / 1000.0 : 0;
        double chanceMillis = platform.syncMillis() + turnMillis;
        if (calls.millis(0.5) > MAX_RATIO * ofTwin.millis(NEAR_MEDIAN) + chanceMillis) {
            differences.add("higher median");
        }
        if (calls.millis(0.99) > MAX_RATIO * ofTwin.millis(0.99) + chanceMillis) {
            differences.add("higher p99");
        }
        return List.copyOf(differences);
    }

    private static List<Long> begins(Calls calls) {
        return calls.all().stream().map(Call::begunNanos).toList();
    }
}
