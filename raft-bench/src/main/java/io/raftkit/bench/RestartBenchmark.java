package io.raftkit.bench;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Restarts a node that has a log and no snapshot: time until it has applied all commands and answered a linearizable
 * read, including the time to stop it again. It is the only node of its cluster, with an election timeout of 30 ms.
 * If it steps down because its disk stalls, the time includes its next election.
 */
@State(Scope.Benchmark)
@Fork(1)
@Warmup(iterations = 2)
@Measurement(iterations = 7)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class RestartBenchmark {
    private static final int MAX_CONCURRENT = 1024;

    /** Number of commands in the log, of 256 bytes each. */
    @Param({"1000", "1000000"})
    public int logEntries;

    /** Parent directory of the log. */
    @Param(ScratchDirectory.PARENT)
    public String dir = "";

    private @Nullable ScratchDirectory scratch;

    /** Writes the log. */
    @Setup
    public void write() throws Exception {
        ScratchDirectory fresh = ScratchDirectory.in(dir);
        scratch = fresh;
        try (LocalCluster cluster = LocalCluster.ofOne(fresh.path())) {
            fill(cluster, logEntries);
        }
    }

    /** Writes until exactly {@code commands} are applied. Counts before each batch, because one may fail in part. */
    static void fill(LocalCluster cluster, int commands)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (cluster.ask(RestartBenchmark::applied) < commands) {
            cluster.ask(leader -> applied(leader).thenCompose(count -> propose(leader, commands - count)));
        }
    }

    private static CompletableFuture<Void> propose(RaftNode leader, long missing) {
        Bytes command = Samples.command();
        return CompletableFuture.allOf(Stream.generate(() -> leader.propose(command))
                .limit(Math.min(MAX_CONCURRENT, missing))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Long> applied(RaftNode node) {
        return node.query(Bytes.EMPTY).thenApply(count -> count.asByteBuffer().getLong());
    }

    /** Starts the node, waits for the answer, and stops the node. */
    @Benchmark
    public long restart() throws InterruptedException, ExecutionException, TimeoutException {
        try (LocalCluster cluster = LocalCluster.ofOne(directory().path())) {
            long applied = cluster.ask(RestartBenchmark::applied);
            if (applied != logEntries) {
                throw new IllegalStateException(applied + " commands applied, expected " + logEntries);
            }
            return applied;
        }
    }

    private ScratchDirectory directory() {
        ScratchDirectory present = scratch;
        if (present == null) {
            throw new IllegalStateException("not set up");
        }
        return present;
    }

    /** Deletes the log. */
    @TearDown
    public void delete() {
        directory().close();
    }
}
