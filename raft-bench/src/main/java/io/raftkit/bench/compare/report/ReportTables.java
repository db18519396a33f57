package io.raftkit.bench.compare.report;

import io.raftkit.bench.compare.measurement.Counts;
import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.OtherLoad;
import io.raftkit.bench.compare.measurement.Workload;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The parts of a {@link Report}, as text and tables for the console and for {@link ReportPage}. */
public final class ReportTables {
    private static final double MIB = 1 << 20;

    /** Number of columns that refer to requests. They are empty for an idle cluster. */
    private static final int REQUEST_COLUMNS = 13;

    static final String RATIOS = "The first library divided by each other one, window by window: median and range";

    /** The columns of the results, each with its explanation. */
    private static final Map<String, String> COLUMNS = columns();

    private static Map<String, String> columns() {
        Map<String, String> columns = new LinkedHashMap<>();
        columns.put("workload", "kind of request, size of a value, nodes in the cluster");
        columns.put("load", "requests in flight at any time, or requests sent each second");
        columns.put("library", "configured as in the table of libraries");
        columns.put("requests/s", "completed requests a second: median of the rounds, and their range");
        columns.put("times best other", "requests/s relative to the fastest other library of the same round");
        columns.put("p50 us", "half of the requests took at most this many microseconds");
        columns.put("p99 us", "99 % of the requests took at most this many microseconds");
        columns.put("p99.9 us", "99.9 % of the requests took at most this many microseconds");
        columns.put("CPU us/request", "processor time of all nodes and the load generator for each request");
        columns.put("leader us", "the part of the leader's process, with the load generator if there are no clients");
        columns.put("follower us", "the part of one follower's process, on average");
        columns.put("clients us", "the part of the process with all remote clients and the load generator");
        columns.put("bytes/request", "heap that the measuring JVM, with its nodes, allocates for each request");
        columns.put("all JVMs' bytes", "heap that all nodes, clients and the load generator allocate for each request");
        columns.put(
                "r/w calls", "system calls of the read and write families per request; no send, recv, sync or wait");
        columns.put("switches", "context switches of all nodes, clients and the load generator for each request");
        columns.put("CPU %", "processor time of all nodes and the load generator, in percent of one core");
        columns.put("full GCs", "full garbage collections, which stop all nodes; the highest number in a round");
        columns.put("others' CPU %", "processor time of other processes and virtual machines, in percent of one core");
        columns.put("stolen %", "processor time that the hypervisor took, also to emulate the disk for this run");
        columns.put("leader changes", "elections under load, in all rounds; failed requests were sent again");
        return columns;
    }

    private ReportTables() {}

    /** The whole report for the console. */
    public static String text(Report report) {
        StringBuilder text = new StringBuilder();
        conditions(report)
                .forEach((name, value) -> text.append("- ")
                        .append(name)
                        .append(": ")
                        .append(value)
                        .append('\n'));
        TextTable results = results(report);
        text.append('\n').append(settings(report)).append('\n').append(results).append('\n');
        legend(results)
                .forEach((column, meaning) -> text.append("- ")
                        .append(column)
                        .append(": ")
                        .append(meaning)
                        .append('\n'));
        ratios(report).ifPresent(table -> text.append("\n" + RATIOS + "\n\n").append(table));
        for (String failure : failures(report)) {
            text.append('\n').append(failure).append('\n');
        }
        return text.toString();
    }

    /** Command, machine and JVM options, which are the same for all results. */
    public static Map<String, String> conditions(Report report) {
        Map<String, String> conditions = new LinkedHashMap<>();
        conditions.put("when", report.when());
        conditions.put("command", report.command());
        conditions.put("JVM options", String.join(" ", report.jvm()));
        conditions.putAll(conditions(report.machine()));
        return conditions;
    }

    public static Map<String, String> conditions(Machine machine) {
        Map<String, String> conditions = new LinkedHashMap<>();
        conditions.put("JDK", machine.jdk());
        conditions.put(
                "machine",
                format("%d cores, %s, %.0f MiB", machine.cores(), machine.processor(), machine.memoryBytes() / MIB));
        conditions.put("kernel", machine.kernel());
        conditions.put(
                "disk",
                format(
                        "%s, write of 256 B + fsync: median %.0f us, p99 %.0f us",
                        machine.fileSystem(), machine.fsyncMicrosMedian(), machine.fsyncMicrosP99()));
        conditions.put("load average before", format("%.1f", machine.loadAverage()));
        return conditions;
    }

    /** Version and configuration of each library. */
    static TextTable settings(Report report) {
        TextTable table = new TextTable().row("library", "version", "durability", "transport", "checksum", "tuning");
        report.contenders()
                .forEach((name, settings) -> table.row(
                        name,
                        settings.version(),
                        settings.durability(),
                        settings.transport(),
                        settings.checksum(),
                        settings.tuning()));
        return table;
    }

    /** One row for each {@link Report.Point} and library, with medians over the rounds. */
    static TextTable results(Report report) {
        TextTable table = new TextTable().row(List.copyOf(COLUMNS.keySet()));
        report.byPoint().forEach((point, libraries) -> {
            // At a percentage of its maximum throughput, each library has its own rate.
            boolean isComparable = point.percentOfCapacity() == 0;
            boolean isIdle = point.workload().equals(Workload.IDLE);
            libraries.forEach((name, rounds) -> {
                List<String> cells = new ArrayList<>(List.of(workload(point), load(point), name));
                if (rounds.hasSucceeded()) {
                    cells.addAll(
                            isIdle
                                    ? Collections.nCopies(REQUEST_COLUMNS, "")
                                    : requestCells(name, rounds, isComparable ? libraries : Map.of()));
                    cells.addAll(processCells(rounds));
                } else {
                    cells.add("failed");
                }
                table.row(cells);
            });
        });
        return table;
    }

    /** The first library of each {@link Report.Point} relative to each other one; empty if nothing can be compared. */
    static Optional<TextTable> ratios(Report report) {
        TextTable table = new TextTable()
                .row(
                        "workload",
                        "load",
                        "libraries",
                        "requests/s",
                        "CPU us/request",
                        "all JVMs' bytes",
                        "r/w calls",
                        "switches");
        report.byPoint().forEach((point, libraries) -> {
            if (point.percentOfCapacity() > 0 || point.workload().equals(Workload.IDLE)) {
                return;
            }
            var measured = libraries.entrySet().stream()
                    .filter(each -> each.getValue().hasSucceeded())
                    .toList();
            for (int i = 1; i < measured.size(); i++) {
                String names =
                        measured.getFirst().getKey() + " / " + measured.get(i).getKey();
                List<String> cells = new ArrayList<>(List.of(workload(point), load(point), names));
                cells.addAll(ratioCells(
                        measured.getFirst().getValue(), measured.get(i).getValue()));
                table.row(cells);
            }
        });
        return table.rows().size() > 1 ? Optional.of(table) : Optional.empty();
    }

    private static List<String> ratioCells(RoundStatistics first, RoundStatistics other) {
        return Stream.<ToDoubleFunction<Measurement>>of(
                        Measurement::perSecond,
                        Measurement::cpuMicrosPerOperation,
                        counted(Counts::allocatedBytes),
                        counted(Counts::readWriteCalls),
                        counted(Counts::contextSwitches))
                .map(value -> first.ratiosTo(other, value).toArray())
                .map(ratios -> ratios.length == 0 ? "" : format("%.2f", Spread.of(ratios)))
                .toList();
    }

    /** Explains the columns of the results. */
    static Map<String, String> legend(TextTable results) {
        Map<String, String> legend = new LinkedHashMap<>(COLUMNS);
        legend.keySet().retainAll(results.rows().getFirst());
        return legend;
    }

    /** A warning if other processes used more than {@link OtherLoad#LIMIT} percent of a core during a measurement. */
    public static Optional<String> warning(Report report) {
        return warning(report.mostForeignCpuPercent());
    }

    /**
     * A warning if {@code most}, the peak load of other processes, exceeds {@link OtherLoad#LIMIT} percent of a core.
     */
    static Optional<String> warning(double most) {
        return most <= OtherLoad.LIMIT
                ? Optional.empty()
                : Optional.of(format(
                        "Other processes used up to %.0f %% of a core during the measurements: do not trust these"
                                + " results, and measure again on an idle machine.",
                        most));
    }

    /** The {@link #REQUEST_COLUMNS} columns about requests. */
    private static List<String> requestCells(
            String name, RoundStatistics rounds, Map<String, RoundStatistics> compared) {
        Spread throughput = rounds.spread(Measurement::perSecond);
        Spread ratio = rounds.ratioToBest(name, compared);
        return List.of(
                format("%,.0f", throughput),
                ratio == null ? "" : format("%.2f", ratio),
                format("%,.0f", rounds.median(round -> round.latency().p50())),
                format("%,.0f", rounds.median(round -> round.latency().p99())),
                format("%,.0f", rounds.median(round -> round.latency().p999())),
                format("%,.1f", rounds.median(Measurement::cpuMicrosPerOperation)),
                cpu(rounds, CpuByRole::leader),
                cpu(rounds, CpuByRole::follower),
                cpu(rounds, CpuByRole::clients),
                format("%,.0f", rounds.median(Measurement::bytesPerOperation)),
                median("%,.0f", rounds, Counts::allocatedBytes),
                median("%,.3f", rounds, Counts::readWriteCalls),
                median("%,.3f", rounds, Counts::contextSwitches));
    }

    /** Formats the median of one of the {@link Counts} over the rounds; empty if no round has that value. */
    private static String median(String pattern, RoundStatistics rounds, ToDoubleFunction<Counts> count) {
        double[] known = rounds.rounds().stream()
                .mapToDouble(counted(count))
                .filter(value -> value >= 0)
                .toArray();
        return known.length == 0 ? "" : format(pattern, Spread.of(known).median());
    }

    private static ToDoubleFunction<Measurement> counted(ToDoubleFunction<Counts> count) {
        return round -> round.counts() == null ? -1 : count.applyAsDouble(round.counts());
    }

    /** Formats the median processor time of one role, such as the leader; empty if no round has a time for it. */
    private static String cpu(RoundStatistics rounds, ToDoubleFunction<CpuByRole> role) {
        double[] micros = rounds.rounds().stream()
                .flatMap(round -> Stream.ofNullable(round.cpuByRole()))
                .mapToDouble(role)
                .filter(time -> time > 0)
                .toArray();
        return micros.length == 0 ? "" : format("%,.1f", Spread.of(micros).median());
    }

    private static List<String> processCells(RoundStatistics rounds) {
        double foreignCpuPercent = rounds.median(Measurement::foreignCpuPercent);
        double stolenPercent = rounds.median(Measurement::stolenPercent);
        int leaderChanges =
                rounds.rounds().stream().mapToInt(Measurement::leaderChanges).sum();
        return List.of(
                format("%.1f", rounds.median(Measurement::cpuPercent)),
                format("%.0f", rounds.spread(Measurement::fullCollections).max()),
                foreignCpuPercent < 0 ? "unknown" : format("%.0f", foreignCpuPercent),
                stolenPercent == 0 ? "" : format("%.0f", stolenPercent),
                leaderChanges == 0 ? "" : String.valueOf(leaderChanges));
    }

    /** The median, followed by the range if there is one. */
    public static String format(String format, Spread spread) {
        String median = format(format, spread.median());
        return spread.min() == spread.max()
                ? median
                : median + " (" + format(format, spread.min()) + "-" + format(format, spread.max()) + ")";
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would need a dependency
    public static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    /** Workload, value size, cluster size and setup. */
    public static String workload(Report.Point point) {
        return format("%s, %d B, %d nodes", point.workload(), point.valueBytes(), point.members())
                + point.setup().describe();
    }

    /** Number of concurrent requests, or their rate. */
    public static String load(Report.Point point) {
        if (point.percentOfCapacity() > 0) {
            return point.percentOfCapacity() + " % of capacity";
        }
        if (point.workload().equals(Workload.IDLE)) {
            return "no requests";
        }
        return point.rate() > 0 ? format("%,d requests/s", point.rate()) : point.outstanding() + " concurrent";
    }

    /** The reasons for failed measurements, without duplicates. */
    public static Set<String> failures(Report report) {
        Set<String> failures = new TreeSet<>();
        for (Measurement measurement : report.measurements()) {
            if (measurement.failure() != null) {
                failures.add(measurement.scenario().contender() + " failed: " + measurement.failure());
            }
        }
        return failures;
    }
}
