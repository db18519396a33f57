package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.process.ConnectionLoad;
import io.raftkit.bench.compare.process.ConnectionLoad.Kind;
import io.raftkit.bench.compare.process.EtcdLibrary;
import io.raftkit.bench.compare.process.ServerProcesses;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code servers}: the example server beside etcd, each with clients that are connected over TCP. */
@Command(
        name = "servers",
        description = {
            "Measures RaftKit's example server beside etcd.",
            "Both have three processes on this machine, which sync every write to disk. The clients write, and then"
                    + " read linearizably."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ServersCommand implements Callable<Integer> {
    /** The warm-up time is divided by this for etcd, which compiles nothing at run time. */
    private static final int WARM_UP_RATIO = 10;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_MICRO = 1e3;

    @Option(names = "--etcd", defaultValue = "etcd", description = "The program etcd, 3.4 or later.")
    private String etcdProgram;

    @Option(names = "--jar", defaultValue = "raft-examples/target/raft-examples.jar", description = "The server.")
    private Path jar;

    @Option(names = "--heap", defaultValue = "512m", description = "Heap of each example server.")
    private String heap;

    @Option(names = "--connections", defaultValue = "64", description = "Clients, spread over the three servers.")
    private int connections;

    @Option(names = "--value", defaultValue = "256", description = "Bytes of a value.")
    private int valueBytes;

    @Option(names = "--keys", defaultValue = "10000", description = "Number of keys.")
    private int keys;

    @Option(names = "--rounds", defaultValue = "3", description = "Rounds, in which the two take turns.")
    private int rounds;

    @Option(names = "--warmup", defaultValue = "180s", description = "Load on RaftKit before the first round.")
    private Duration warmUp;

    @Option(names = "--window", defaultValue = "5s", description = "Time of each measurement.")
    private Duration window;

    @Option(names = "--dir", defaultValue = ScratchDirectory.PARENT, description = "Data of the servers; not on tmpfs.")
    private String dir;

    private record Result(double perSecond, double p50, double p99, double processorMicros) {}

    private record Contender(String name, ServerProcesses servers, ConnectionLoad load) {
        /**
         * Warms up the servers, and prints their throughput meanwhile, which shows whether the warm-up is long enough.
         */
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

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Files.exists(jar)) {
            throw new UsageException("there is no " + jar + ": build it, or name it with --jar");
        }
        try (ScratchDirectory scratch = ScratchDirectory.in(dir);
                ServerProcesses raftKit =
                        ServerProcesses.raftKit(jar, heap, scratch.path().resolve("raftkit"));
                ServerProcesses etcd =
                        ServerProcesses.etcd(etcdProgram, scratch.path().resolve("etcd"))) {
            ReportTables.conditions(Machine.inspect(scratch.path()))
                    .forEach((name, value) -> System.out.println("- " + name + ": " + value));
            System.out.println("- peer: " + EtcdLibrary.version(etcdProgram));
            Contender ours = new Contender("RaftKit", raftKit, raftKit.connect(connections, keys, valueBytes));
            Contender other = new Contender("etcd", etcd, etcd.connect(connections, keys, valueBytes));
            System.out.println("\n" + measure(ours, other));
        }
        return 0;
    }

    private TextTable measure(Contender ours, Contender other) throws IOException {
        TextTable table =
                new TextTable().row("", "requests/s", "p50 ms", "p99 ms", "CPU µs of the servers", "RaftKit / etcd");
        if (window.isZero()) {
            throw new UsageException("--window must be longer than 0");
        }
        ours.warmUp(warmUp, window);
        other.warmUp(warmUp.dividedBy(WARM_UP_RATIO), window);
        for (Kind kind : Kind.values()) {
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
