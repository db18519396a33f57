package io.raftkit.bench.micro;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures opening a log. That reads and verifies every byte, unless the node's state on disk already includes all
 * entries. The baseline, {@link #read}, only reads the same files.
 *
 * <p>The files are in the page cache, as after a restart of the process alone. To include the disk, drop the page cache
 * while the benchmark runs.
 */
@State(Scope.Benchmark)
@Fork(1)
@Warmup(iterations = 2)
@Measurement(iterations = 7)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class OpenLogBenchmark extends DiskSuite {
    private static final int BATCH = 1000;

    /** The log store, see {@link AdapterKind#factory}. */
    @Param("mapdb")
    public String log = "";

    /** Number of entries, of 256 bytes each. */
    @Param({"10000", "1000000"})
    public int logEntries;

    /** Whether the node has its state on disk, which contains all entries. */
    @Param({"false", "true"})
    public boolean stateOnDisk;

    private Path directory;
    private AdapterFactory factory;
    private final Deque<AutoCloseable> recovered = new ArrayDeque<>();

    /** Writes the log. */
    @Override
    void prepare(Path fresh) throws Exception {
        directory = fresh;
        factory = AdapterKind.LOG.factory(log);
        try (AppendTarget.Store store = AppendTarget.Store.onItsThread(factory.log(SELF, fresh), Long.MAX_VALUE)) {
            List<Bytes> commands = Samples.commands(Samples.COMMAND_BYTES);
            LogId last = new LogId(1, 0);
            while (last.index() < logEntries) {
                int count = (int) Math.min(BATCH, logEntries - last.index());
                store.append(LogWrite.append(Samples.entriesAfter(last, count, commands)));
                last = new LogId(1, last.index() + count);
            }
        }
    }

    /** Opens the log. */
    @Benchmark
    @Threads(1) // a log locks its directory
    public void open() throws Exception {
        LogStore store = factory.log(SELF, directory);
        ThreadEventLoops loops = new ThreadEventLoops();
        recovered.addAll(List.of(loops, store));
        long state = stateOnDisk ? logEntries : 0;
        long last = store.recover(
                        new LogStore.Context(GroupId.DEFAULT, SELF, loops.open("disk"), DiskListener.NONE, state))
                .lastIndex();
        if (last != logEntries) {
            throw new IllegalStateException(log + " has recovered " + last + " of " + logEntries + " entries");
        }
    }

    /** Closes the log, outside the measured time. */
    @TearDown(Level.Invocation)
    public void close() throws Exception {
        while (!recovered.isEmpty()) {
            recovered.remove().close();
        }
    }

    /** Reads the log's files in sequence. */
    @Benchmark
    public long read() throws IOException {
        long total = 0;
        ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
        for (Path file : files()) {
            try (FileChannel channel = FileChannel.open(file)) {
                for (int count = channel.read(buffer.clear()); count >= 0; count = channel.read(buffer.clear())) {
                    total += count;
                }
            }
        }
        return total;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
