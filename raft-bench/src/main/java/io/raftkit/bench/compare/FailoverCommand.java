package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.process.Fault;
import io.raftkit.bench.compare.process.JvmLauncher;
import io.raftkit.bench.compare.process.MultiProcessCluster;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code failover}: time from a fault of the leader's process until the next leader has committed a
 * command. Each member has its own process, and each library its default election timeout unless its settings say
 * otherwise.
 */
@Command(name = "failover", description = "Measures the time until another leader has committed a command.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class FailoverCommand implements Callable<Integer> {
    private static final double NANOS_PER_MILLI = 1e6;

    @Option(names = "--faults", paramLabel = "NAMES", defaultValue = "killed", description = "killed, silent.")
    private Names faults;

    @Option(names = "--repeats", paramLabel = "N", defaultValue = "20", description = "Faults for each library.")
    private int repeats;

    @Option(names = "--settle", paramLabel = "TIME", defaultValue = "3s", description = "Time between two faults.")
    private Duration settle;

    @Option(names = "--members", paramLabel = "N", defaultValue = "3", description = "Nodes of the cluster.")
    private int members;

    @Mixin
    private ClusterOptions clusters;

    @Override
    public Integer call() throws IOException, InterruptedException {
        JvmLauncher launcher = clusters.launcher();
        TextTable table = new TextTable()
                .row("library", "fault of the leader", "failovers", "median ms", "min ms", "p99 ms", "max ms");
        for (String fault : faults.all()) {
            for (RaftLibrary library : clusters.libraries()) {
                Histogram nanos = failovers(launcher, library, Fault.named(fault));
                table.row(
                        library.name(),
                        fault,
                        String.valueOf(nanos.getTotalCount()),
                        millis(nanos.getValueAtPercentile(50)),
                        millis(nanos.getMinValue()),
                        millis(nanos.getValueAtPercentile(99)),
                        millis(nanos.getMaxValue()));
            }
        }
        ReportTables.conditions(Machine.inspect(launcher.directory()))
                .forEach((name, value) -> System.out.println("- " + name + ": " + value));
        System.out.println();
        System.out.println(table);
        return 0;
    }

    private Histogram failovers(JvmLauncher launcher, RaftLibrary library, Fault fault)
            throws IOException, InterruptedException {
        Histogram nanos = new Histogram(3);
        Path parent = launcher.directory();
        try (ScratchDirectory scratch = ScratchDirectory.in(parent.toString());
                MultiProcessCluster cluster = new MultiProcessCluster(launcher, library, members, scratch.path())) {
            cluster.awaitLeader();
            for (int i = 1; i <= repeats; i++) {
                cluster.settle(settle);
                long took = cluster.failover(fault);
                nanos.recordValue(took);
                System.out.println(library.name() + ", leader " + fault + " " + i + ": " + millis(took) + " ms");
            }
        }
        return nanos;
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.0f", nanos / NANOS_PER_MILLI);
    }
}
