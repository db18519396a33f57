package io.raftkit.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The command {@code compare}: throughput, latency and cost of libraries with a fixed number of concurrent requests.
 */
public final class CompareCommand {
    private static final Usage USAGE = new Usage("compare", """
        Measures the throughput, latency and cost of clusters with a fixed number of concurrent requests.
        For example, half a minute for the throughput of RaftKit with 64 concurrent writes:
          java -jar raft-bench.jar compare --outstanding 64 --rounds 1
        """, """
            --workloads NAMES      write, linearizable, lease, local, mixed, idle; write
            --outstanding NUMBERS  concurrent requests; 1,16,64,256,1024,4096
            --jvm-for WHAT         a new JVM and warm-up for each point, or for each workload; point
            """ + Usage.LOAD);

    private CompareCommand() {}

    /** Runs the command. {@code docs/BENCHMARKS.md} explains its options. */
    public static void run(List<String> arguments) throws IOException, InterruptedException {
        Options options = Options.parse(arguments, USAGE);
        Scenario scenario = defaultScenario(options);
        List<List<Scenario>> jvms = new ArrayList<>();
        for (int members : options.numbers("members", "3")) {
            for (int valueBytes : options.numbers("value", "256")) {
                Scenario sized = scenario.withSizes(members, valueBytes);
                for (String workload : options.texts("workloads", "write")) {
                    jvms.addAll(byJvm(options, points(options, sized.withWorkload(workload))));
                }
            }
        }
        BenchmarkRun run = new BenchmarkRun("compare " + String.join(" ", arguments), options);
        run.measureInRounds(jvms, options.number("rounds", 3));
        run.finish();
    }

    private static List<List<Scenario>> byJvm(Options options, List<Scenario> points) {
        String unit = options.text("jvm-for", "point");
        return switch (unit) {
            case "point" -> points.stream().map(List::of).toList();
            case "workload" -> List.of(points);
            default -> throw new UsageException("--jvm-for is point or workload, not " + unit);
        };
    }

    private static List<Scenario> points(Options options, Scenario scenario) {
        if (scenario.workload().equals(Workload.IDLE)) {
            return List.of(scenario.withOutstanding(0));
        }
        return options.numbers("outstanding", "1,16,64,256,1024,4096").stream()
                .map(scenario::withOutstanding)
                .toList();
    }

    /** Reads {@code --keys}, {@code --warmup} and {@code --window}; the rest has placeholders. */
    static Scenario defaultScenario(Options options) {
        return new Scenario(
                "",
                "write",
                3,
                1,
                0,
                0,
                256,
                options.number("keys", 10_000),
                options.time("warmup", "10s").toMillis(),
                options.time("window", "15s").toMillis());
    }
}
