package io.raftkit.bench.compare;

import io.raftkit.bench.ScratchDirectory;
import io.raftkit.bench.compare.ConnectionLoad.Kind;
import io.raftkit.bench.compare.RoundStatistics.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** The command {@code servers}: the example server beside etcd, each with clients that are connected over TCP. */
public final class ServersCommand {
    private static final Usage USAGE = new Usage(
            "servers",
            "Measures RaftKit's example server, and etcd beside it. Both have three processes on this machine, which"
                    + " sync\n"
                    + "every write to disk. The clients write, and then read linearizably.",
            """
            --etcd PROGRAM         etcd 3.4 or later, such as Debian's package etcd-server installs; etcd
            --jar FILE             the example server; raft-examples/target/raft-examples.jar
            --heap SIZE            heap of each example server; 512m
            --connections N        clients, spread over the three servers; 64
            --value BYTES          size of a value; 256
            --keys N               number of keys; 10000
            --rounds N             rounds, in which the two take turns; 3
            --warmup TIME          load on RaftKit before the first round, while its three JVMs compile; 180s
            --window TIME          duration of each measurement; 5s
            --dir DIR              data of the servers, not on tmpfs, where a sync costs nothing; target/bench-data
            """);

    /** etcd compiles nothing at run time, and gets this fraction of the warm-up. */
    private static final int WARM_UP_RATIO = 10;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_MICRO = 1e3;

    private ServersCommand() {}

    private record Result(double perSecond, double p50, double p99, double processorMicros) {}

    private record Contender(String name, ServerProcesses servers, ConnectionLoad load) {
        /** Prints the rates meanwhile, which show whether the time was enough. */
        void warmUp(Duration time, Duration window) throws IOException {
            for (Duration done = Duration.ZERO; done.compareTo(time) < 0; done = done.plus(window.multipliedBy(2))) {
                System.out.printf(
                        Locale.ROOT,
                        "warming up %s, %d of %d s: %.0f puts/s, %.0f gets/s%n",
                        name,
                        done.toSeconds(),
                        time.toSeconds(),
                        measure(Kind.PUT, window).perSecond(),
                        measure(Kind.GET, window).perSecond());
            }
        }

        Result measure(Kind kind, Duration window) throws IOException {
            Duration before = servers.processorTime();
            long begun = System.nanoTime();
            Histogram nanos = load.run(kind, window);
            long took = System.nanoTime() - begun;
            Duration used = servers.processorTime().minus(before);
            return new Result(
                    nanos.getTotalCount() * NANOS_PER_SECOND / took,
                    nanos.getValueAtPercentile(50) / NANOS_PER_MILLI,
                    nanos.getValueAtPercentile(99) / NANOS_PER_MILLI,
                    used.toNanos() / NANOS_PER_MICRO / nanos.getTotalCount());
        }
    }

    /** Runs the command. {@code docs/BENCHMARKS.md} explains its options. */
    public static void run(List<String> arguments) throws IOException, InterruptedException {
        Options options = Options.parse(arguments, USAGE);
        Path jar = Path.of(options.text("jar", "raft-examples/target/raft-examples.jar"));
        if (!Files.exists(jar)) {
            throw new UsageException("there is no " + jar + ": build it, or name it with --jar");
        }
        try (ScratchDirectory scratch = ScratchDirectory.in(options.text("dir", ScratchDirectory.PARENT));
                ServerProcesses raftKit = ServerProcesses.raftKit(
                        jar, options.text("heap", "512m"), scratch.path().resolve("raftkit"));
                ServerProcesses etcd = ServerProcesses.etcd(
                        options.text("etcd", "etcd"), scratch.path().resolve("etcd"))) {
            ReportTables.conditions(Machine.inspect(scratch.path()))
                    .forEach((name, value) -> System.out.println("- " + name + ": " + value));
            Contender ours = new Contender("RaftKit", raftKit, connect(raftKit, options));
            Contender other = new Contender("etcd", etcd, connect(etcd, options));
            System.out.println("\n" + measure(ours, other, options));
        }
    }

    private static ConnectionLoad connect(ServerProcesses servers, Options options)
            throws IOException, InterruptedException {
        return servers.connect(
                options.number("connections", 64), options.number("keys", 10_000), options.number("value", 256));
    }

    private static TextTable measure(Contender ours, Contender other, Options options) throws IOException {
        TextTable table =
                new TextTable().row("", "requests/s", "p50 ms", "p99 ms", "CPU µs of the servers", "RaftKit / etcd");
        Duration window = options.time("window", "5s");
        Duration warmUp = options.time("warmup", "180s");
        if (window.isZero()) {
            throw new UsageException("--window must be longer than 0");
        }
        ours.warmUp(warmUp, window);
        other.warmUp(warmUp.dividedBy(WARM_UP_RATIO), window);
        for (Kind kind : Kind.values()) {
            int rounds = options.number("rounds", 3);
            List<Result> results = new ArrayList<>();
            List<Result> others = new ArrayList<>();
            double[] ratios = new double[rounds];
            for (int round = 0; round < rounds; round++) {
                results.add(ours.measure(kind, window));
                others.add(other.measure(kind, window));
                ratios[round] =
                        results.get(round).perSecond() / others.get(round).perSecond();
            }
            addRow(table, ours, kind, results, text(Spread.of(ratios), "%.2f"));
            addRow(table, other, kind, others, "");
        }
        return table;
    }

    private static void addRow(TextTable table, Contender contender, Kind kind, List<Result> rounds, String ratio) {
        table.row(
                contender.name() + ", " + kind.name().toLowerCase(Locale.ROOT),
                text(rounds, Result::perSecond, "%.0f"),
                text(rounds, Result::p50, "%.2f"),
                text(rounds, Result::p99, "%.2f"),
                text(rounds, Result::processorMicros, "%.1f"),
                ratio);
    }

    private static String text(List<Result> rounds, ToDoubleFunction<Result> value, String format) {
        return text(Spread.of(rounds.stream().mapToDouble(value).toArray()), format);
    }

    private static String text(Spread spread, String format) {
        String all = format + " (" + format + " to " + format + ")";
        return String.format(Locale.ROOT, all, spread.median(), spread.min(), spread.max());
    }
}
