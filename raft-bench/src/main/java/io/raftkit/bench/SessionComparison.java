package io.raftkit.bench;

import io.raftkit.RaftNode;
import io.raftkit.transport.netty.NettyOptions;
import java.util.Arrays;
import java.util.Locale;

/**
 * Measures writes through a session and through a client, relative to {@code propose}. They take short turns on one
 * cluster, because the differences are smaller than the changes of a machine's speed between two runs.
 *
 * <pre>
 *   java -Xms2g -cp raft-bench/target/raft-bench.jar io.raftkit.bench.SessionComparison
 * </pre>
 */
public final class SessionComparison {
    private static final int NODES = 3;
    private static final int ROUNDS = 41;
    private static final long TURN_NANOS = 300_000_000;
    private static final double NANOS = 1e9;

    private SessionComparison() {}

    /** Runs all measurements twice, the first time to warm up, and prints medians and quartiles. */
    public static void main(String[] arguments) throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                LocalCluster cluster = LocalCluster.onNettyAndMapDb(NODES, scratch.path(), NettyOptions.DEFAULTS)) {
            for (String phase : new String[] {"warm-up:", "result:"}) {
                System.out.println(phase);
                compare(cluster.currentLeader(), "client", 256);
                compare(cluster.currentLeader(), "session", 64);
                compare(cluster.currentLeader(), "session", 1024);
            }
        }
    }

    private static void compare(RaftNode leader, String kind, int concurrent) throws InterruptedException {
        double[] rates = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        try (Operations plain = Operations.writes(leader, Samples.command());
                Operations other = Operations.of(kind, leader, Samples.command())) {
            for (int round = 0; round < ROUNDS; round++) {
                rates[round] = perSecond(other, concurrent, TURN_NANOS);
                ratios[round] = rates[round] / perSecond(plain, concurrent, TURN_NANOS);
            }
        }
        Arrays.sort(rates);
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "  %-7s %4d concurrent: %,9.0f writes/s, %.2f of propose (quartiles %.2f and %.2f)%n",
                kind,
                concurrent,
                rates[ROUNDS / 2],
                ratios[ROUNDS / 2],
                ratios[ROUNDS / 4],
                ratios[3 * ROUNDS / 4]);
    }

    /** The operations per second in one turn. */
    static double perSecond(Operations operations, int concurrent, long turnNanos) throws InterruptedException {
        ClosedLoop loop = new ClosedLoop(operations, concurrent);
        long begun = System.nanoTime();
        long count = concurrent;
        loop.fill();
        while (System.nanoTime() - begun < turnNanos) {
            loop.completeOne();
            count++;
        }
        loop.drain();
        return count * NANOS / (System.nanoTime() - begun);
    }
}
