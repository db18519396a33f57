package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.AdapterKind;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Appends to a log store as a node does, including the hand-over to the store's disk thread. */
@Fork(3)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@State(Scope.Benchmark)
public class LogAppendBenchmark extends AppendSuite {
    /** The log store, see {@link AdapterKind#factory}. */
    @Param("mapdb")
    public String log = "";

    @Override
    AppendTarget open(Path directory) throws Exception {
        return AppendTarget.Store.onItsThread(
                AdapterKind.LOG.factory(log).log(SELF, directory), AppendTarget.KEPT_ENTRIES);
    }

    /** Time from the call until the batch is durable: mean and percentiles. */
    @Benchmark
    @BenchmarkMode(Mode.SampleTime)
    @OutputTimeUnit(TimeUnit.MICROSECONDS)
    public void appendLatency() throws Exception {
        appendNext();
    }
}
