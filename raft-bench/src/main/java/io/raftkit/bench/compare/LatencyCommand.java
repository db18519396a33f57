package io.raftkit.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The command {@code latency}: latency at fixed request rates, counted from the time when each request should have been
 * sent. By default, the rates are parts of the throughput that a closed loop has measured just before.
 */
public final class LatencyCommand {
    private static final Usage USAGE = new Usage(
            "latency",
            "Measures latency at fixed request rates, by default at parts of the capacity that it measures first.",
            """
                --workload NAME        write, linearizable, lease, local or mixed; write
                --percents NUMBERS     rates in percent of the capacity; 50,80
                --capacity-outstanding N
                                       concurrent requests while the capacity is measured; 1024
                --rates NUMBERS        requests a second, instead of --percents; none
                """ + Usage.LOAD);

    private static final long HUNDRED = 100;

    private LatencyCommand() {}

    /** Runs the command. {@code docs/BENCHMARKS.md} explains its options. */
    public static void run(List<String> arguments) throws IOException, InterruptedException {
        Options options = Options.parse(arguments, USAGE);
        Scenario scenario = CompareCommand.defaultScenario(options)
                .withSizes(options.number("members", 3), options.number("value", 256))
                .withWorkload(options.text("workload", "write"));
        BenchmarkRun run = new BenchmarkRun("latency " + String.join(" ", arguments), options);
        int rounds = options.number("rounds", 3);
        List<Scenario> points = new ArrayList<>();
        for (int rate : options.numbers("rates", "")) {
            points.add(scenario.withRate(rate, 0));
        }
        if (!points.isEmpty()) {
            run.measureInRounds(points.stream().map(List::of).toList(), rounds);
        } else {
            Scenario capacity = scenario.withOutstanding(options.number("capacity-outstanding", 1024));
            for (int round = 1; round <= rounds; round++) {
                measureAtPercents(run, capacity, options.numbers("percents", "50,80"), round);
            }
        }
        run.finish();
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
