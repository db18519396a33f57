package io.raftkit.bench.scenario;

import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.CountingStateMachine;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Measures write throughput with the setting {@code compareReplicas}, relative to that without it. Two clusters are
 * measured alternately for short periods, because the difference is smaller than the changes of a machine's speed. They
 * are started several times in both orders, because two equal clusters differ too.
 */
@Command(name = "checksums", description = "Measures writes with compareReplicas, relative to writes without it.")
public final class ChecksumsCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CONCURRENT = 1024;
    private static final int WARM_UP_ROUNDS = 6;
    private static final int ROUNDS = 20;
    private static final long TURN_MILLIS = 150;
    private static final Bytes RESULT = Bytes.wrap(new byte[32]);

    @Mixin
    private Trial trial = new Trial();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PAIRS",
            converter = Positive.class,
            description = "How often the two clusters are started.")
    private int pairs = 4;

    @Override
    public Integer call() throws Exception {
        for (boolean isInMemory : new boolean[] {true, false}) {
            DoubleStream.Builder all = DoubleStream.builder();
            for (int pair = 0; pair < pairs; pair++) {
                Arrays.stream(measurePair(isInMemory, pair % 2 == 0)).forEach(all);
            }
            double[] ratios = all.build().toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%-14s on / off = %.3f (quartiles %.3f and %.3f of %d turns)%n",
                    isInMemory ? "in memory:" : "TCP and disk:",
                    Turns.quantile(ratios, 0.5),
                    Turns.quantile(ratios, 0.25),
                    Turns.quantile(ratios, 0.75),
                    ratios.length);
        }
        return 0;
    }

    private double[] measurePair(boolean isInMemory, boolean isFirstOn) throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                LocalCluster first = start(isInMemory, scratch.path().resolve("first"), isFirstOn);
                LocalCluster second = start(isInMemory, scratch.path().resolve("second"), !isFirstOn)) {
            Turns rates = Turns.of(
                    trial.choose(WARM_UP_ROUNDS, 0),
                    trial.choose(ROUNDS, 1),
                    List.of(
                            Turns.closedLoop(first.writes(Samples.command()), CONCURRENT, TURN_MILLIS),
                            Turns.closedLoop(second.writes(Samples.command()), CONCURRENT, TURN_MILLIS)));
            return isFirstOn ? rates.ratios(0, 1) : rates.ratios(1, 0);
        }
    }

    private static LocalCluster start(boolean isInMemory, Path directory, boolean isOn) throws Exception {
        Adapters adapters = (isInMemory ? Adapters.inMemory() : Adapters.durable())
                .withState(own -> new CountingStateMachine(RESULT));
        RaftConfig config =
                LocalCluster.CONFIG.toBuilder().compareReplicas(isOn).build();
        return LocalCluster.start(NODES, directory, adapters, (id, node) -> node.config(config));
    }
}
