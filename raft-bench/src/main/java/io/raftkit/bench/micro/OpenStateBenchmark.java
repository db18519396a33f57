package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.MapDbState;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.mapdb.Serializer;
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
 * Measures opening a {@link MapDbState} and reading one key-value pair. A new process needs additional time to load
 * MapDB's classes.
 */
@State(Scope.Benchmark)
@Threads(1) // a state locks its directory
@Fork(1)
@Warmup(iterations = 2)
@Measurement(iterations = 7)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class OpenStateBenchmark extends DiskSuite {
    private static final int VALUE_BYTES = 100;

    /** Number of key-value pairs in the state. */
    @Param({"100000", "10000000"})
    public int pairs;

    private Path directory;

    private static String key(int number) {
        return String.format(Locale.ROOT, "%010d", number);
    }

    /** Writes the pairs one after the other, as commands would. */
    @Override
    void prepare(Path fresh) throws Exception {
        directory = fresh;
        try (MapDbState state = MapDbState.open(fresh)) {
            Map<String, byte[]> map = state.map("pairs", Serializer.STRING, Serializer.BYTE_ARRAY);
            List<Bytes> values = Samples.commands(VALUE_BYTES);
            for (int i = 0; i < pairs; i++) {
                map.put(key(i), values.get(i % values.size()).toByteArray());
                if (state.isCommitDue()) {
                    state.commit(Bytes.EMPTY).finish();
                }
            }
            state.commit(Bytes.utf8("written")).finish();
        }
    }

    /** Opens the state and reads a pair. */
    @Benchmark
    public byte @Nullable [] open() {
        try (MapDbState state = MapDbState.open(directory)) {
            return state.map("pairs", Serializer.STRING, Serializer.BYTE_ARRAY).get(key(pairs / 2));
        }
    }
}
