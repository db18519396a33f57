package io.raftkit.bench.compare;

import io.raftkit.bench.compare.Parser.Numbers;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.report.RoundStatistics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code latency}: latency at fixed request rates, counted from the time when each request should have been
 * sent. By default, the rates are percentages of the throughput that a closed loop has measured just before.
 */
@Command(
        name = "latency",
        description = "Measures latency at fixed request rates, by default at parts of the capacity.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LatencyCommand implements Callable<Integer> {
    @Option(names = "--workload", defaultValue = "write", description = "write, linearizable, lease, local or mixed.")
    private String workload;

    @Option(names = "--percents", defaultValue = "50,80", description = "Rates in percent of the capacity.")
    private Numbers percents;

    @Option(
            names = "--capacity-outstanding",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Concurrent requests while the capacity is measured.")
    private int capacityOutstanding;

    @Option(names = "--rates", defaultValue = "", description = "Requests a second, instead of --percents.")
    private Numbers rates;

    @Option(names = "--members", paramLabel = "N", defaultValue = "3", description = "Nodes of the cluster.")
    private int members;

    @Option(names = "--value", paramLabel = "N", defaultValue = "256", description = "Bytes of a value.")
    private int value;

    @Mixin
    private LoadOptions load;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Scenario> scenarios =
                load.withClients(load.scenario().withSizes(members, value).withWorkload(workload));
        if ((load.jvmFor == LoadOptions.JvmFor.WORKLOAD || load.sideBySide)
                && percents.all().stream().anyMatch(each -> each < 1)) {
            throw new UsageException("--percents must be at least 1, not " + percents.all());
        }
        BenchmarkRun run = load.newRun();
        if (rates.all().isEmpty() && load.sideBySide) {
            List<List<Scenario>> jvms = scenarios.stream()
                    .map(each -> inOneJvm(each.withOutstanding(capacityOutstanding)))
                    .toList();
            run.measureInRounds(jvms, load.rounds, load.sideBySide);
        } else if (rates.all().isEmpty()) {
            for (int round = 1; round <= load.rounds; round++) {
                for (Scenario scenario : scenarios) {
                    for (RaftLibrary library : run.librariesThatSupport(scenario)) {
                        measureAtPercents(
                                run, scenario.withLibrary(library.name()).withOutstanding(capacityOutstanding), round);
                    }
                }
            }
        } else {
            List<List<Scenario>> jvms = new ArrayList<>();
            for (Scenario scenario : scenarios) {
                jvms.addAll(load.byJvm(rates.all().stream()
                        .map(rate -> scenario.withRate(rate, 0))
                        .toList()));
            }
            run.measureInRounds(jvms, load.rounds, load.sideBySide);
        }
        return run.finish();
    }

    private List<Scenario> parts(Scenario capacity) {
        return percents.all().stream()
                .map(percent -> capacity.withRate(0, percent))
                .toList();
    }

    private List<Scenario> inOneJvm(Scenario capacity) {
        return load.inWindows(
                Stream.concat(Stream.of(capacity), parts(capacity).stream()).toList());
    }

    /** Measures one library's capacity (its closed-loop throughput), and then its latency at percentages of that. */
    private void measureAtPercents(BenchmarkRun run, Scenario capacity, int round)
            throws IOException, InterruptedException {
        if (load.jvmFor == LoadOptions.JvmFor.WORKLOAD) {
            run.measure(inOneJvm(capacity), round);
            return;
        }
        RoundStatistics closedLoop = new RoundStatistics(run.measure(load.inWindows(List.of(capacity)), round));
        if (closedLoop.hasSucceeded()) {
            for (Scenario part : parts(capacity)) {
                run.measure(
                        load.inWindows(List.of(part.withCapacity(closedLoop.median(Measurement::perSecond)))), round);
            }
        }
    }
}
