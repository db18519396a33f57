package io.raftkit.bench.scenario;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures the latency of a write in an otherwise idle cluster, and the time from the write's start until every node
 * has answered a read that reflects it. Each read waits locally for the write's index, so it sends no message that
 * could bring the commit index to a follower sooner.
 */
@Command(name = "visibility", description = "Measures the time until all nodes answer with a write.")
public final class VisibilityCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int WARM_UP_FACTOR = 10;
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long PAUSE_MILLIS = 10;
    private static final long TIMEOUT_SECONDS = 30;

    private final Histogram written = new Histogram(3);
    private final Histogram visible = new Histogram(3);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "WRITES",
            converter = Positive.class,
            description = "Writes for each result.")
    private int writes = 400;

    @Override
    public Integer call() throws Exception {
        measure("in memory:", Adapters.inMemory());
        measure("TCP and disk:", Adapters.durable());
        return 0;
    }

    private void measure(String name, Adapters adapters) throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                LocalCluster cluster = LocalCluster.start(NODES, scratch.path(), adapters)) {
            RaftNode leader = cluster.leader();
            long end = System.nanoTime() + WARM_UP_NANOS;
            for (int i = 0; i / WARM_UP_FACTOR < writes && System.nanoTime() < end; i++) {
                write(leader, cluster);
            }
            written.reset();
            visible.reset();
            for (int i = 0; i < writes; i++) {
                Thread.sleep(PAUSE_MILLIS);
                write(leader, cluster);
            }
            print(name);
        }
    }

    private void write(RaftNode leader, LocalCluster cluster) throws Exception {
        Bytes command = Samples.command();
        long begun = System.nanoTime();
        long index =
                leader.apply(command).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).index();
        written.recordValue(System.nanoTime() - begun);
        CompletableFuture.allOf(cluster.nodes().stream()
                        .map(node -> node.query(Bytes.EMPTY, Consistency.atLeast(index)))
                        .toArray(CompletableFuture<?>[]::new))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        visible.recordValue(System.nanoTime() - begun);
    }

    private void print(String name) {
        System.out.printf(
                Locale.ROOT,
                "%-14s write %.3f ms (p99 %.3f), visible everywhere %.3f ms (p99 %.3f): %.2f times%n",
                name,
                written.getValueAtPercentile(50) / 1e6,
                written.getValueAtPercentile(99) / 1e6,
                visible.getValueAtPercentile(50) / 1e6,
                visible.getValueAtPercentile(99) / 1e6,
                (double) visible.getValueAtPercentile(50) / written.getValueAtPercentile(50));
    }
}
