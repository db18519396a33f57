package io.raftkit.bench.scenario;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Operations;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.ScratchDirectory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Measures write throughput through a {@code Session} and through a {@code RaftClient}, relative to
 * {@code RaftNode.propose}. They are measured alternately for short periods on one cluster, because the differences are
 * smaller than the changes of a machine's speed between two runs.
 */
@Command(name = "sessions", description = "Measures writes through a session and a client, relative to propose.")
public final class SessionsCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int ROUNDS = 41;
    private static final long TURN_MILLIS = 300;

    @Mixin
    private Trial trial = new Trial();

    @Override
    public Integer call() throws Exception {
        Adapters adapters = Adapters.durable();
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                LocalCluster cluster = LocalCluster.start(NODES, scratch.path(), adapters)) {
            for (String phase : new String[] {"warm-up:", "result:"}) {
                System.out.println(phase);
                compare(cluster, adapters.state(), "client", 256);
                compare(cluster, adapters.state(), "session", 64);
                compare(cluster, adapters.state(), "session", 1024);
            }
        }
        return 0;
    }

    private void compare(LocalCluster cluster, AdapterFactory state, String kind, int concurrent) throws Exception {
        try (Operations other = new Operations(kind, state, 1, Samples.COMMAND_BYTES)) {
            Leadership leadership = cluster.leadership(Samples.command(), other::to);
            Turns rates = Turns.of(
                    0,
                    trial.choose(ROUNDS, 1),
                    List.of(
                            Turns.closedLoop(leadership, concurrent, TURN_MILLIS),
                            Turns.closedLoop(cluster.writes(Samples.command()), concurrent, TURN_MILLIS)));
            double[] ratios = rates.ratios(0, 1);
            System.out.printf(
                    Locale.ROOT,
                    "  %-7s %4d concurrent: %,9.0f writes/s, %.2f of propose (quartiles %.2f and %.2f)%n",
                    kind,
                    concurrent,
                    rates.median(0),
                    Turns.quantile(ratios, 0.5),
                    Turns.quantile(ratios, 0.25),
                    Turns.quantile(ratios, 0.75));
        }
    }
}
