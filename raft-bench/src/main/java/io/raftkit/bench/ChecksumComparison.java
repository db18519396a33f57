package io.raftkit.bench;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Bytes;
import io.raftkit.transport.netty.NettyOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Measures writes with {@code compareReplicas}, relative to writes without it. Two clusters take short turns, because
 * the difference is smaller than the changes of a machine's speed. They are started several times in both orders,
 * because two equal clusters differ too.
 *
 * <pre>
 *   java -Xms2g -cp raft-bench/target/raft-bench.jar io.raftkit.bench.ChecksumComparison [PAIRS]
 * </pre>
 */
public final class ChecksumComparison {
    private static final int NODES = 3;
    private static final int CONCURRENT = 1024;
    private static final int PAIRS = 4;
    private static final int WARM_UP_ROUNDS = 6;
    private static final int ROUNDS = 20;
    private static final long TURN_NANOS = 150_000_000;
    private static final Bytes RESULT = Bytes.wrap(new byte[32]);

    private ChecksumComparison() {}

    /** Prints the median and quartiles, for clusters in memory and on disk. */
    public static void main(String[] arguments) throws Exception {
        int pairs = arguments.length == 0 ? PAIRS : Math.max(1, Integer.parseInt(arguments[0]));
        for (boolean isInMemory : new boolean[] {true, false}) {
            List<Double> ratios = new ArrayList<>();
            for (int pair = 0; pair < pairs; pair++) {
                measurePair(isInMemory, pair % 2 == 0, ratios);
            }
            Collections.sort(ratios);
            System.out.printf(
                    Locale.ROOT,
                    "%-14s on / off = %.3f (quartiles %.3f and %.3f of %d turns)%n",
                    isInMemory ? "in memory:" : "TCP and disk:",
                    ratios.get(ratios.size() / 2),
                    ratios.get(ratios.size() / 4),
                    ratios.get(3 * ratios.size() / 4),
                    ratios.size());
        }
    }

    private static void measurePair(boolean isInMemory, boolean isFirstOn, List<Double> ratios) throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                LocalCluster first = start(isInMemory, scratch.path().resolve("first"), isFirstOn);
                LocalCluster second = start(isInMemory, scratch.path().resolve("second"), !isFirstOn);
                Operations onFirst = Operations.writes(first.currentLeader(), Samples.command());
                Operations onSecond = Operations.writes(second.currentLeader(), Samples.command())) {
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                double ratio = SessionComparison.perSecond(onFirst, CONCURRENT, TURN_NANOS)
                        / SessionComparison.perSecond(onSecond, CONCURRENT, TURN_NANOS);
                if (round >= 0) {
                    ratios.add(isFirstOn ? ratio : 1 / ratio);
                }
            }
        }
    }

    private static LocalCluster start(boolean isInMemory, Path directory, boolean isOn) {
        UnaryOperator<RaftNodeBuilder> settings = node -> node.stateMachine(new CountingStateMachine(RESULT))
                .config(LocalCluster.CONFIG.toBuilder().compareReplicas(isOn).build());
        return isInMemory
                ? LocalCluster.inMemory(NODES, settings)
                : LocalCluster.onNettyAndMapDb(NODES, directory, NettyOptions.DEFAULTS, settings);
    }
}
