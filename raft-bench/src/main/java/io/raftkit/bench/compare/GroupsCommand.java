package io.raftkit.bench.compare;

import static io.raftkit.bench.compare.process.HostProcesses.HOSTS;

import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.Parser.Numbers;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.process.Fault;
import io.raftkit.bench.compare.process.HostProcess;
import io.raftkit.bench.compare.process.HostProcesses;
import io.raftkit.bench.compare.process.JvmLauncher;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code groups}: what idle groups cost in three processes, and how soon all groups have a leader again
 * after one process has failed.
 */
@Command(
        name = "groups",
        description = "Measures three processes with idle groups: start, processor time, heap, threads, and the time"
                + " until every group has a leader after kill -9 and kill -STOP.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class GroupsCommand implements Callable<Integer> {
    private static final double MIB = 1 << 20;
    private static final double NANOS_PER_SECOND = 1e9;

    @Option(names = "--groups", paramLabel = "NUMBERS", defaultValue = "1000", description = "Groups of each host.")
    private Numbers groups;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "Time for compiling and for spreading the leaders, after the start and after a restart.")
    private Duration settle;

    @Option(names = "--window", paramLabel = "TIME", defaultValue = "20s", description = "Time of the measurement.")
    private Duration window;

    @Mixin
    private ClusterOptions clusters;

    private final TextTable table = new TextTable()
            .row(
                    "library",
                    "idle groups",
                    "start s",
                    "% of a core (JIT compilers)",
                    "heap MiB",
                    "threads",
                    "killed: s (leaders lost)",
                    "restart s",
                    "silent: s (leaders lost)");

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (groups.all().stream().anyMatch(count -> count < 1)) {
            throw new UsageException("--groups must be at least 1, not " + groups.all());
        }
        if (window.isZero()) {
            throw new UsageException("--window must be longer than 0");
        }
        List<RaftLibrary> libraries = clusters.libraries();
        libraries.forEach(BenchmarkRun::requireGroups);
        JvmLauncher launcher = clusters.launcher();
        for (int count : groups.all()) {
            for (RaftLibrary library : libraries) {
                measure(launcher, library, count);
            }
        }
        ReportTables.conditions(Machine.inspect(launcher.directory()))
                .forEach((name, value) -> System.out.println("- " + name + ": " + value));
        System.out.println();
        System.out.println(table);
        return 0;
    }

    private void measure(JvmLauncher launcher, RaftLibrary library, int count)
            throws IOException, InterruptedException {
        List<String> row = new ArrayList<>(List.of(library.name(), ReportTables.format("%,d", count)));
        long begin = System.nanoTime();
        try (ScratchDirectory scratch = ScratchDirectory.in(launcher.directory().toString());
                HostProcesses hosts = new HostProcesses(launcher, library, count, scratch.path())) {
            hosts.awaitLeaders(HostProcesses.NONE);
            add(row, secondsSince(begin));
            TimeUnit.NANOSECONDS.sleep(settle.toNanos());
            add(row, cpuPercent(hosts));
            add(row, ReportTables.format("%.0f", most(hosts, HostProcess.HEAP) / MIB));
            add(row, String.valueOf(most(hosts, HostProcess.THREADS)));
            int victim = withMostLeaders(hosts);
            add(row, failover(hosts, Fault.KILLED, victim));
            begin = System.nanoTime();
            hosts.restart(victim);
            add(row, secondsSince(begin));
            TimeUnit.NANOSECONDS.sleep(settle.toNanos());
            add(row, failover(hosts, Fault.SILENT, withMostLeaders(hosts)));
        }
        table.row(row);
    }

    /** Adds a figure, and prints it as progress. */
    private void add(List<String> row, String figure) {
        String column = table.rows().get(0).get(row.size());
        System.out.println(row.get(0) + ", " + row.get(1) + " groups, " + column + ": " + figure);
        row.add(figure);
    }

    /**
     * Measures the processor time of the busiest host, in percent of a core. The part that its JIT compilers use
     * follows in parentheses, because they keep working for minutes in an idle process.
     */
    private String cpuPercent(HostProcesses hosts) throws IOException, InterruptedException {
        List<Usage> before = new ArrayList<>();
        long begin = System.nanoTime();
        for (int host = 0; host < HOSTS; host++) {
            before.add(Usage.of(hosts, host));
        }
        TimeUnit.NANOSECONDS.sleep(window.toNanos());
        Usage most = new Usage(0, 0);
        for (int host = 0; host < HOSTS; host++) {
            Usage used = Usage.of(hosts, host).since(before.get(host));
            most = used.nanos > most.nanos ? used : most;
        }
        double percent = (System.nanoTime() - begin) / 100.0;
        return ReportTables.format("%.1f (%.1f)", most.nanos / percent, most.compilingNanos / percent);
    }

    private record Usage(long nanos, long compilingNanos) {
        static Usage of(HostProcesses hosts, int host) throws IOException, InterruptedException {
            long compilingMillis = Long.parseLong(hosts.ask(host, HostProcess.COMPILING));
            return new Usage(hosts.cpuTime(host).toNanos(), TimeUnit.MILLISECONDS.toNanos(compilingMillis));
        }

        Usage since(Usage before) {
            return new Usage(nanos - before.nanos, compilingNanos - before.compilingNanos);
        }
    }

    private static long most(HostProcesses hosts, String question) throws IOException, InterruptedException {
        long most = 0;
        for (int host = 0; host < HOSTS; host++) {
            most = Math.max(most, Long.parseLong(hosts.ask(host, question)));
        }
        return most;
    }

    private static int withMostLeaders(HostProcesses hosts) throws IOException, InterruptedException {
        int found = 0;
        for (int host = 1; host < HOSTS; host++) {
            found = hosts.leads(host).cardinality() > hosts.leads(found).cardinality() ? host : found;
        }
        return found;
    }

    private static String failover(HostProcesses hosts, Fault fault, int victim)
            throws IOException, InterruptedException {
        hosts.awaitLeaders(HostProcesses.NONE);
        int lost = hosts.leads(victim).cardinality();
        long begin = System.nanoTime();
        hosts.inject(fault, victim);
        hosts.awaitLeaders(victim);
        return secondsSince(begin) + ReportTables.format(" (%,d)", lost);
    }

    private static String secondsSince(long begin) {
        return ReportTables.format("%.2f", (System.nanoTime() - begin) / NANOS_PER_SECOND);
    }
}
