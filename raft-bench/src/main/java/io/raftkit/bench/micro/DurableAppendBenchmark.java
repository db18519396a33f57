package io.raftkit.bench.micro;

import java.nio.file.Path;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Writes and syncs the same entries in different ways. The target {@code file} is a plain file, so the difference to it
 * is a log store's overhead. With {@code -prof gc}, subtract the allocation of {@code file} from that of a store: it
 * comes from creating the entries, which the measured thread does for every target.
 */
@Fork(1)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 5, time = 1)
@State(Scope.Benchmark)
public class DurableAppendBenchmark extends AppendSuite {
    /** How entries are written, see {@link AppendTarget#open}. */
    @Param({"file", "store", "mapped", "tree"})
    public String target = "";

    @Override
    AppendTarget open(Path directory) throws Exception {
        return AppendTarget.open(target, directory);
    }
}
