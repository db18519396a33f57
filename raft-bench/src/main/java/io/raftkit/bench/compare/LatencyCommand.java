package io.raftkit.bench.compare;

import io.raftkit.bench.compare.Parser.Numbers;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code latency}: latency at fixed request rates, counted from the time when each request should have been
 * sent. By default, the rates are parts of the throughput that a closed loop has measured just before.
 */
@Command(
        name = "latency",
        description = "Measures latency at fixed request rates, by default at parts of the capacity.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LatencyCommand implements Callable<Integer> {
    private static final long HUNDRED = 100;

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
        BenchmarkRun run = load.newRun();
        if (rates.all().isEmpty()) {
            for (int round = 1; round <= load.rounds; round++) {
                for (Scenario scenario : scenarios) {
                    measureAtPercents(run, scenario.withOutstanding(capacityOutstanding), percents.all(), round);
                }
            }
        } else {
            run.measureInRounds(
                    rates.all().stream()
                            .flatMap(rate -> scenarios.stream().map(each -> List.of(each.withRate(rate, 0))))
                            .toList(),
                    load.rounds);
        }
        return run.finish();
    }

    /** Measures one round, with separate rates for each library because their capacities differ. */
    private static void measureAtPercents(BenchmarkRun run, Scenario capacity, List<Integer> percents, int round)
            throws IOException, InterruptedException {
        for (RaftLibrary library : run.librariesThatSupport(capacity)) {
            Measurement closedLoop = run.measure(capacity.withLibrary(library.name()), round);
            if (closedLoop.succeeded()) {
                for (int percent : percents) {
                    long rate = Math.max(1, Math.round(closedLoop.perSecond() * percent / HUNDRED));
                    run.measure(capacity.withLibrary(library.name()).withRate(rate, percent), round);
                }
            }
        }
    }
}
