package io.raftkit.bench.compare;

import static io.raftkit.bench.compare.report.ReportTables.format;

import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code summary}: one table that sets RaftKit beside the fastest other library in several results. */
@Command(name = "summary", description = "Prints one table of raftkit and the fastest other library.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SummaryCommand implements Callable<Integer> {
    private static final String OWN = "raftkit";

    @Option(
            names = "--in",
            paramLabel = "FILES",
            defaultValue = "target/bench-results/results.json",
            description = "Results of compare, separated by commas.")
    private Names files;

    @Override
    public Integer call() throws IOException {
        List<Report> reports = new ArrayList<>();
        for (String file : files.all()) {
            if (!Files.isRegularFile(Path.of(file))) {
                throw new UsageException("--in names the results of compare, but there is no file " + file);
            }
            reports.add(Report.read(Path.of(file)));
        }
        System.out.print(text(reports));
        return 0;
    }

    /** The table, followed by the conditions, warnings and failures of each report. */
    static String text(List<Report> reports) {
        TextTable table = new TextTable()
                .row("workload", "keys", "concurrent", "RaftKit/s", "best other/s", "ratio", "p99 ms", "CPU us");
        StringBuilder notes = new StringBuilder();
        for (Report report : reports) {
            report.byPoint().forEach((point, libraries) -> row(point, libraries).ifPresent(table::row));
            notes.append('\n');
            ReportTables.conditions(report).forEach((name, value) -> notes.append(format("- %s: %s%n", name, value)));
            ReportTables.warning(report).ifPresent(text -> notes.append(format("- WARNING: %s%n", text)));
            ReportTables.failures(report).forEach(text -> notes.append(format("- %s%n", text)));
        }
        return table + "\np99 and CPU time per request: RaftKit / best other.\n" + notes;
    }

    /** Empty unless RaftKit and another library have completed requests under the conditions of {@code point}. */
    private static Optional<List<String>> row(Report.Point point, Map<String, RoundStatistics> all) {
        Map<String, RoundStatistics> libraries = new LinkedHashMap<>(all);
        libraries.keySet().removeIf(name -> name.startsWith(OWN + "-")); // variants of RaftKit
        RoundStatistics own = libraries.get(OWN);
        Spread ratio = own == null ? null : own.ratioToBest(OWN, libraries);
        if (own == null || ratio == null) {
            return Optional.empty();
        }
        return libraries.entrySet().stream()
                .filter(each -> !each.getKey().equals(OWN) && each.getValue().hasSucceeded())
                .max(Comparator.comparingDouble(each -> each.getValue().median(Measurement::perSecond)))
                .map(best -> List.of(
                        ReportTables.workload(point),
                        format("%,d", point.keys()),
                        String.valueOf(point.outstanding()),
                        format("%,.0f", own.median(Measurement::perSecond)),
                        format("%,.0f %s", best.getValue().median(Measurement::perSecond), best.getKey()),
                        format("%.2f", ratio),
                        both(own, best.getValue(), round -> round.latency().p99() / 1000),
                        both(own, best.getValue(), Measurement::cpuMicrosPerOperation)));
    }

    private static String both(RoundStatistics own, RoundStatistics other, ToDoubleFunction<Measurement> value) {
        return format("%,.1f / %,.1f", own.median(value), other.median(value));
    }
}
