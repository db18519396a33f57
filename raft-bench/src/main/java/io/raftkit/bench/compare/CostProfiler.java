package io.raftkit.bench.compare;

import io.raftkit.bench.compare.measurement.ProcessCosts;
import io.raftkit.bench.compare.measurement.Setup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Adds to JMH's results the processor time of an operation, and the processor time that other processes used during the
 * measurement.
 */
public final class CostProfiler implements InternalProfiler {
    public static final String CPU = "cpuTime";
    public static final String OTHERS = "otherProcesses";

    /**
     * The shortest period over which the load of other processes is measured. The kernel counts processor time in ticks
     * of 10 ms, so shorter iterations are combined.
     */
    private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private ProcessCosts atBegin = ProcessCosts.now(Setup.PLAIN);
    private ProcessCosts judged = atBegin;

    @Override
    public String getDescription() {
        return "Processor time of this process and of others";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        atBegin = ProcessCosts.now(Setup.PLAIN);
    }

    @Override
    public Collection<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        ProcessCosts now = ProcessCosts.now(Setup.PLAIN);
        List<ScalarResult> results = new ArrayList<>();
        long operations = result.getMetadata().getAllOps();
        if (benchmark.getMode() == Mode.Throughput && operations > 0) {
            double micros = now.since(atBegin).cpuNanos() / 1e3 / operations;
            results.add(new ScalarResult(CPU, micros, "us/op", AggregationPolicy.AVG));
        }
        ProcessCosts costs = now.since(judged);
        if (costs.nanos() >= MIN_NANOS && costs.machineCpuNanos() >= 0) {
            results.add(new ScalarResult(OTHERS, costs.judgeOtherLoad(), "% of a core", AggregationPolicy.MAX));
            // The next period starts only now, because judgeOtherLoad() may take a second.
            judged = ProcessCosts.now(Setup.PLAIN);
        }
        return results;
    }
}
