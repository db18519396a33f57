package io.raftkit.bench.scenario;

import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Measures 64 concurrent writes to a large state on disk, relative to one on the heap. Two clusters of three nodes are
 * measured alternately.
 */
@Command(name = "state", description = "Measures writes to a state on disk, relative to one on the heap.")
public final class StateCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 100;
    private static final int CONCURRENT = 64;
    private static final int ROUNDS = 3;

    /**
     * The pause after each measurement of the state on disk. It lets that state commit its last changes, which would
     * otherwise slow down the other cluster.
     */
    private static final int COMMIT_SECONDS = 5;

    private static final RaftConfig NO_SNAPSHOTS = RaftConfig.builder()
            .snapshotEntries(Long.MAX_VALUE)
            .snapshotLogBytes(Long.MAX_VALUE)
            .build();

    @Mixin
    private Trial trial = new Trial();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PAIRS",
            converter = Positive.class,
            description = "Pairs, with values of 100 bytes.")
    private int pairs = 1_000_000;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SECONDS",
            converter = Positive.class,
            description = "Time of a turn.")
    private int seconds = 11;

    @Override
    public Integer call() throws Exception {
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT)) {
            Path ofDisk = scratch.path().resolve("disk");
            PairsOnDisk.createForThree(ofDisk, pairs, VALUE_BYTES);
            try (LocalCluster heap = start(scratch.path().resolve("heap"), directory -> new PairsOnHeap(pairs));
                    LocalCluster disk = start(ofDisk, PairsOnDisk::new)) {
                AtomicLong next = new AtomicLong();
                SplittableRandom random = new SplittableRandom(1);
                compare("warm-up", disk, heap, () -> next.getAndIncrement() % pairs);
                compare("ascending keys", disk, heap, () -> next.getAndIncrement() % pairs);
                compare("random keys in a range of 1 %", disk, heap, () -> random.nextInt(pairs) / 100);
                compare("random keys", disk, heap, () -> random.nextInt(pairs));
            }
        }
        return 0;
    }

    private static LocalCluster start(Path directory, Function<Path, StateMachine> machines) throws Exception {
        return LocalCluster.start(
                3, directory, Adapters.durable().withState(machines), (id, node) -> node.config(NO_SNAPSHOTS));
    }

    private void compare(String name, LocalCluster disk, LocalCluster heap, LongSupplier keys) throws Exception {
        Turns rates = Turns.of(
                0,
                trial.choose(ROUNDS, 1),
                List.of(() -> perSecond(disk, keys, trial.choose(COMMIT_SECONDS, 0)), () -> perSecond(heap, keys, 0)));
        double[] ratios = rates.ratios(0, 1);
        System.out.printf(
                Locale.ROOT,
                "%-30s disk %,7.0f writes/s, heap %,7.0f, ratio %.2f (%.2f to %.2f)%n",
                name,
                rates.median(0),
                rates.median(1),
                Turns.quantile(ratios, 0.5),
                Turns.quantile(ratios, 0),
                Turns.quantile(ratios, 1));
    }

    /** Measures writes per second. The measured time lasts until all nodes have applied the writes. */
    private double perSecond(LocalCluster cluster, LongSupplier keys, int restSeconds) throws Exception {
        LoadGenerator load = new LoadGenerator.ClosedLoop(
                cluster.writes(number -> PairsOnDisk.put(keys.getAsLong(), VALUE_BYTES)), CONCURRENT);
        cluster.awaitAllApplied();
        Window turn = Window.startingNow(0, TimeUnit.SECONDS.toMillis(seconds));
        load.run(turn);
        cluster.awaitAllApplied();
        double rate = load.completed() * 1e9 / (System.nanoTime() - turn.start());
        TimeUnit.SECONDS.sleep(restSeconds);
        return rate;
    }

    /** Applies the commands of {@link PairsOnDisk} to a hash map. Does not support snapshots. */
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
