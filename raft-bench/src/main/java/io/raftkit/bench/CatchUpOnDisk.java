package io.raftkit.bench;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Measures the latency of writes to three nodes with a large state on disk, while a fourth node with empty directories
 * catches up. The writes have a fixed rate and are timed from when they should have started. Most go to
 * one of {@value #HOT_PAIRS} pairs. One in {@value #WRITES_PER_COLD} goes to any, which takes up to four reads from the
 * disk at each node: with many of those, the shared disk has no capacity left for catching up.
 *
 * <p>Arguments: size of the state in MiB, limit for the snapshot in MiB/s, writes a second, seconds
 * to measure before and after, and parent directory of the data, which needs seven times the size of the state:
 *
 * <pre>
 *   java -Xms4g -Xmx4g -XX:+AlwaysPreTouch -cp raft-bench/target/raft-bench.jar io.raftkit.bench.CatchUpOnDisk \
 *       10240 32 1000 90
 * </pre>
 */
public final class CatchUpOnDisk {
    private static final int VALUE_BYTES = 1000;
    private static final int PAIRS_PER_MIB = 1024;
    private static final int PADDING_BYTES = 1 << 19;
    private static final int HOT_PAIRS = 10_000;
    private static final int WRITES_PER_COLD = 100;
    private static final int COMPARED_PAIRS = 5_000;
    private static final long PROGRESS_NANOS = 20_000_000_000L;

    private final GrowingCluster cluster;
    private final long pairs;
    private final long rate;
    private final SplittableRandom keys = new SplittableRandom(1);
    private final Recorder latencies = new Recorder(2);
    private final AtomicLong failures = new AtomicLong();

    /** When the next write should start. */
    private long due;

    private CatchUpOnDisk(GrowingCluster cluster, long pairs, long rate) {
        this.cluster = cluster;
        this.pairs = pairs;
        this.rate = rate;
    }

    /** Runs the measurement and prints the results. */
    public static void main(String[] arguments) throws Exception {
        long pairs = PAIRS_PER_MIB * (arguments.length > 0 ? Long.parseLong(arguments[0]) : 1024);
        long limit = (arguments.length > 1 ? Long.parseLong(arguments[1]) : 32) << 20;
        long rate = arguments.length > 2 ? Long.parseLong(arguments[2]) : 1000;
        long seconds = arguments.length > 3 ? Long.parseLong(arguments[3]) : 60;
        RaftConfig config = RaftConfig.builder()
                .trailingEntries(0)
                .maxInFlightBytes(1 << 20) // the new node writes the log that it lacks in steps of this size
                .snapshotWriteBytesPerSecond(limit)
                .snapshotSendBytesPerSecond(limit)
                .build();
        try (ScratchDirectory scratch =
                ScratchDirectory.in(arguments.length > 4 ? arguments[4] : ScratchDirectory.PARENT)) {
            GrowingCluster.createStates(scratch.path(), pairs, VALUE_BYTES);
            try (GrowingCluster cluster = GrowingCluster.ofThree(scratch.path(), config, CatchUpOnDisk::withShortLog)) {
                CatchUpOnDisk run = new CatchUpOnDisk(cluster, pairs, rate);
                run.compactLog();
                run.measure(seconds);
                run.compareStates();
            }
        }
    }

    /** Hides the size of the state. Otherwise the log would have to grow as large before a node needs a snapshot. */
    private static StateMachine withShortLog(Path directory) {
        return new PairsOnDisk(directory) {
            @Override
            public long sizeBytes() {
                return 0;
            }
        };
    }

    private void compactLog() throws InterruptedException {
        while (cluster.leader().status().firstIndex() <= 1) {
            cluster.proposeUntilCommitted(PairsOnDisk.put(pairs, PADDING_BYTES));
        }
    }

    private void measure(long seconds) {
        due = System.nanoTime();
        writeFor("warm-up", seconds);
        Histogram before = writeFor("before", seconds);
        long term = cluster.leader().status().term();
        RaftNode joiner = cluster.join();
        due = System.nanoTime(); // this thread has started the node meanwhile
        Histogram during = writeUntil("snapshot is written", () -> cluster.receivedBytes() > 0);
        during.add(writeUntil("snapshot is sent", () -> joiner.status().snapshotIndex() > 0));
        during.add(writeUntil("snapshot is restored", () -> joiner.status().lastApplied() > 0));
        during.add(writeUntil("log is applied", () -> lag(joiner) <= rate / 10));
        Histogram after = writeFor("after, with four nodes", seconds);
        System.out.printf(
                Locale.ROOT,
                "p99 %.1f ms meanwhile, %.1f ms before, %.1f ms after: %.2f times the lower one%n"
                        + "%d failed writes, %d elections, %d MiB sent, %d MiB of heap%n",
                millis(during, 99),
                millis(before, 99),
                millis(after, 99),
                millis(during, 99) / Math.min(millis(before, 99), millis(after, 99)),
                failures.get(),
                cluster.leader().status().term() - term,
                cluster.sentBytes() >> 20,
                Heap.liveBytes() >> 20);
    }

    private long lag(RaftNode node) {
        return cluster.leader().status().commitIndex() - node.status().lastApplied();
    }

    private Histogram writeFor(String phase, long seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return writeUntil(phase, () -> System.nanoTime() >= end);
    }

    private Histogram writeUntil(String phase, BooleanSupplier isDone) {
        long begun = System.nanoTime();
        Histogram all = new Histogram(2);
        do {
            long end = System.nanoTime() + PROGRESS_NANOS;
            while (System.nanoTime() < end && !isDone.getAsBoolean()) {
                write();
            }
            all.add(latencies.getIntervalHistogram());
            System.out.printf(
                    Locale.ROOT,
                    "%-24s %4d s: p50 %6.1f ms, p99 %6.1f ms, longest %6.0f ms, %d failed, %d MiB received%n",
                    phase,
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
                    millis(all, 50),
                    millis(all, 99),
                    millis(all, 100),
                    failures.get(),
                    cluster.receivedBytes() >> 20);
        } while (!isDone.getAsBoolean());
        return all;
    }

    private void write() {
        long start = due;
        due += TimeUnit.SECONDS.toNanos(1) / rate;
        while (System.nanoTime() < start) {
            LockSupport.parkNanos(start - System.nanoTime());
        }
        var unused = cluster.leader()
                .propose(PairsOnDisk.put(
                        keys.nextLong(keys.nextInt(WRITES_PER_COLD) == 0 ? pairs : HOT_PAIRS), VALUE_BYTES))
                .whenComplete((result, failure) -> {
                    latencies.recordValue(System.nanoTime() - start);
                    if (failure != null && failures.getAndIncrement() == 0) {
                        System.out.println("the first write has failed: " + failure);
                    }
                });
    }

    private static double millis(Histogram nanos, double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    private void compareStates() throws InterruptedException {
        cluster.awaitAllApplied();
        for (int i = 0; i < COMPARED_PAIRS; i++) {
            long key = keys.nextLong(pairs);
            if (!value(cluster.leader(), key).equals(value(cluster.joiner(), key))) {
                throw new IllegalStateException("the new node has another value than the leader for key " + key);
            }
        }
        System.out.println("the new node has the leader's values for " + COMPARED_PAIRS + " random keys");
    }

    private static Bytes value(RaftNode node, long key) {
        return node.query(PairsOnDisk.get(key), Consistency.LOCAL).join();
    }
}
