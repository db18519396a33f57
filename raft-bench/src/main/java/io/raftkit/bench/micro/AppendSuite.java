package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogWrite;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;

/**
 * Writes batches of entries, and waits until each is durable. The time does not include encoding the entries, which
 * {@link EntryBenchmark} measures. It includes compacting the log from time to time, as a running node does.
 */
@State(Scope.Benchmark)
@Threads(1) // a log has one writer
@SuppressWarnings("NullAway.Init") // JMH calls start()
public abstract class AppendSuite extends DiskSuite {
    private static final int PREPARED = 64;

    /** Entries in a write. */
    @Param({"1", "64", "1024"})
    public int batch;

    /** Bytes of an entry's command. */
    @Param("256")
    public int size;

    private final Deque<LogWrite> prepared = new ArrayDeque<>();
    private AppendTarget opened;
    private List<Bytes> commands;
    private long last;

    /** Counts entries in addition to writes. */
    @State(Scope.Thread)
    @AuxCounters
    public static class Written {
        /** Durable entries. */
        public long entries;
    }

    abstract AppendTarget open(Path directory) throws Exception;

    @Override
    void prepare(Path directory) throws Exception {
        opened = closing(open(directory));
        commands = Samples.commands(size);
    }

    /** Encodes several batches in advance. Encoding one before each write would distort the times of short writes. */
    @Setup(Level.Invocation)
    public void encode() {
        for (int i = prepared.isEmpty() ? Math.max(1, PREPARED / batch) : 0; i > 0; i--) {
            prepared.add(LogWrite.append(Samples.entriesAfter(new LogId(1, last), batch, commands)));
            last += batch;
        }
    }

    /** Measures durable writes per second, and entries per second. */
    @Benchmark
    @BenchmarkMode(Mode.Throughput)
    @OutputTimeUnit(TimeUnit.SECONDS)
    public void append(Written written) throws Exception {
        appendNext();
        written.entries += batch;
    }

    final void appendNext() throws Exception {
        opened.append(prepared.remove());
    }
}
