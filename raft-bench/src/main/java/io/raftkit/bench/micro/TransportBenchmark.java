package io.raftkit.bench.micro;

import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * AppendEntries messages over TCP within one process, with RaftKit's transport and with Netty alone. The results of
 * {@link #stream} are its {@code messages} and {@code megabytes} a second, not its score. The score of {@link
 * #roundTrip} is in round trips a second.
 */
@State(Scope.Benchmark)
@Threads(1) // a link counts the messages of one call at a time
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class TransportBenchmark extends DiskSuite {
    private static final int MAX_MESSAGES = 20_000;
    private static final int MAX_BYTES = 64 << 20;
    private static final int ROUND_TRIPS = 200;
    private static final double MEGA = 1e6;

    /** How messages are sent and received, see {@link Link#open}. */
    @Param({"raw", "heap", "kept", "raftkit"})
    public String line = "";

    /** Entries of 256 bytes in a message. */
    @Param({"1", "64", "1024"})
    public int entries;

    private Link link;

    @Override
    void prepare(Path directory) throws Exception {
        link = closing(Link.open(line, entries, directory));
    }

    /**
     * Counts the messages and bytes that have arrived. JMH's own count of calls is not comparable, because a call sends
     * fewer messages if they are long.
     */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    public static class Arrived {
        /** Number of messages. */
        public long messages;

        /** The total size of the messages in millions of bytes. */
        public double megabytes;
    }

    /** Sends messages without waiting for responses. */
    @Benchmark
    public void stream(Arrived arrived) throws InterruptedException, ExecutionException, TimeoutException {
        int messages = Math.min(MAX_MESSAGES, MAX_BYTES / link.frameBytes());
        link.stream(messages);
        arrived.messages += messages;
        arrived.megabytes += messages * link.frameBytes() / MEGA;
    }

    /** Sends one message at a time and waits for its response. */
    @Benchmark
    @OperationsPerInvocation(ROUND_TRIPS)
    public void roundTrip() throws InterruptedException, ExecutionException, TimeoutException {
        link.roundTrips(ROUND_TRIPS);
    }
}
