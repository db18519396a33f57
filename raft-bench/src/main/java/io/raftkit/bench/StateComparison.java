package io.raftkit.bench;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Measures 64 concurrent writes to a large state on disk, relative to one on the heap. Two clusters of three nodes take
 * turns. Arguments: the number of pairs, whose values have 100 bytes, and the seconds of a turn:
 *
 * <pre>
 *   java -Xms10g -Xmx10g -cp raft-bench/target/raft-bench.jar io.raftkit.bench.StateComparison 10000000 11
 * </pre>
 */
public final class StateComparison {
    private static final int VALUE_BYTES = 100;
    private static final int CONCURRENT = 64;
    private static final int ROUNDS = 3;

    /** Until the last changes of a turn are committed, which would slow down the other cluster. */
    private static final int COMMIT_SECONDS = 5;

    private static final RaftConfig NO_SNAPSHOTS = RaftConfig.builder()
            .snapshotEntries(Long.MAX_VALUE)
            .snapshotLogBytes(Long.MAX_VALUE)
            .build();

    private final GrowingCluster disk;
    private final GrowingCluster heap;
    private final long turnNanos;

    private StateComparison(GrowingCluster disk, GrowingCluster heap, long turnNanos) {
        this.disk = disk;
        this.heap = heap;
        this.turnNanos = turnNanos;
    }

    /** Runs the measurements, and prints medians and ranges. */
    public static void main(String[] arguments) throws Exception {
        int pairs = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000_000;
        long seconds = arguments.length > 1 ? Long.parseLong(arguments[1]) : 11;
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT)) {
            Path ofDisk = scratch.path().resolve("disk");
            GrowingCluster.createStates(ofDisk, pairs, VALUE_BYTES);
            try (GrowingCluster heap = GrowingCluster.ofThree(
                            scratch.path().resolve("heap"), NO_SNAPSHOTS, directory -> new PairsOnHeap(pairs));
                    GrowingCluster disk = GrowingCluster.ofThree(ofDisk, NO_SNAPSHOTS, PairsOnDisk::new)) {
                StateComparison run = new StateComparison(disk, heap, TimeUnit.SECONDS.toNanos(seconds));
                AtomicLong next = new AtomicLong();
                SplittableRandom random = new SplittableRandom(1);
                run.compare("warm-up", () -> next.getAndIncrement() % pairs);
                run.compare("ascending keys", () -> next.getAndIncrement() % pairs);
                run.compare("random keys in a range of 1 %", () -> random.nextInt(pairs) / 100);
                run.compare("random keys", () -> random.nextInt(pairs));
            }
        }
    }

    private void compare(String name, LongSupplier keys) throws InterruptedException {
        double[] onDisk = new double[ROUNDS];
        double[] onHeap = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            onDisk[round] = perSecond(disk, keys);
            TimeUnit.SECONDS.sleep(COMMIT_SECONDS);
            onHeap[round] = perSecond(heap, keys);
            ratios[round] = onDisk[round] / onHeap[round];
        }
        Arrays.sort(onDisk);
        Arrays.sort(onHeap);
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "%-30s disk %,7.0f writes/s, heap %,7.0f, ratio %.2f (%.2f to %.2f)%n",
                name,
                onDisk[ROUNDS / 2],
                onHeap[ROUNDS / 2],
                ratios[ROUNDS / 2],
                ratios[0],
                ratios[ROUNDS - 1]);
    }

    private double perSecond(GrowingCluster cluster, LongSupplier keys) throws InterruptedException {
        cluster.awaitAllApplied();
        RaftNode leader = cluster.leader();
        ClosedLoop writes =
                new ClosedLoop(() -> leader.propose(PairsOnDisk.put(keys.getAsLong(), VALUE_BYTES)), CONCURRENT);
        long begun = System.nanoTime();
        writes.fill();
        long count = CONCURRENT;
        for (; System.nanoTime() - begun < turnNanos; count++) {
            writes.completeOne();
        }
        writes.drain();
        cluster.awaitAllApplied();
        return count * 1e9 / (System.nanoTime() - begun);
    }

    /** The commands of {@link PairsOnDisk} in a hash map, without snapshots. */
    private static final class PairsOnHeap implements StateMachine {
        private final Map<Long, byte[]> pairs = new HashMap<>();

        PairsOnHeap(int count) {
            for (long key = 0; key < count; key++) {
                pairs.put(key, new byte[VALUE_BYTES]);
            }
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            pairs.put(command.longAt(0), PairsOnDisk.value(command));
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.wrap(pairs.getOrDefault(query.longAt(0), new byte[0]));
        }

        @Override
        public Capture capture() {
            throw new UnsupportedOperationException("this benchmark takes no snapshots");
        }

        @Override
        public void restore(InputStream source) {
            throw new UnsupportedOperationException("this benchmark takes no snapshots");
        }
    }
}
