package io.raftkit.bench.micro;

import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Restarts a node that has a log and no snapshot: time until it has applied all commands and answered a linearizable
 * read, including the time to stop it again. It is the only node of its cluster, with an election timeout of 30 ms.
 * If it steps down because its disk stalls, the time includes its next election.
 */
@State(Scope.Benchmark)
@Threads(1) // a node locks its directory
@Fork(1)
@Warmup(iterations = 2)
@Measurement(iterations = 7)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class RestartBenchmark extends DiskSuite {
    private static final int MAX_CONCURRENT = 1024;

    /**
     * With a longer election timeout, the benchmark would mostly measure the wait for the election. Snapshots are off,
     * so that the log is never compacted.
     */
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(30))
            .heartbeatInterval(Duration.ofMillis(10))
            .snapshotEntries(Long.MAX_VALUE)
            .snapshotLogBytes(Long.MAX_VALUE)
            .build();

    /** The log store, see {@link AdapterKind#factory}. */
    @Param("mapdb")
    public String log = "";

    /** Number of commands in the log, of 256 bytes each. */
    @Param({"1000", "1000000"})
    public int logEntries;

    private Path directory;

    /** Writes the log. */
    @Override
    void prepare(Path fresh) throws Exception {
        directory = fresh;
        try (LocalCluster cluster = startNode()) {
            fill(cluster, logEntries);
        }
    }

    /**
     * Writes until exactly {@code commands} are applied. Reads the count before each batch of proposals, because a
     * batch may fail in part.
     */
    static void fill(LocalCluster cluster, int commands)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<Bytes> values = Samples.commands(Samples.COMMAND_BYTES);
        while (cluster.ask(RestartBenchmark::applied) < commands) {
            cluster.ask(leader -> applied(leader).thenCompose(count -> propose(leader, values, count, commands)));
        }
    }

    private static CompletableFuture<Void> propose(RaftNode leader, List<Bytes> values, long from, long to) {
        return CompletableFuture.allOf(LongStream.range(from, Math.min(to, from + MAX_CONCURRENT))
                .mapToObj(number -> leader.propose(values.get((int) (number % values.size()))))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Long> applied(RaftNode node) {
        return node.query(Bytes.EMPTY).thenApply(count -> count.asByteBuffer().getLong());
    }

    /** Starts the node, waits until it answers a linearizable read, and stops the node. */
    @Benchmark
    public long restart() throws Exception {
        try (LocalCluster cluster = startNode()) {
            long applied = cluster.ask(RestartBenchmark::applied);
            if (applied != logEntries) {
                throw new IllegalStateException(applied + " commands applied, expected " + logEntries);
            }
            return applied;
        }
    }

    private LocalCluster startNode() throws Exception {
        return LocalCluster.ofOne(directory, Adapters.named(log, "file", "memory", "counter"), CONFIG);
    }
}
