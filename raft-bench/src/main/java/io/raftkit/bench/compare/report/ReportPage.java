package io.raftkit.bench.compare.report;

import io.raftkit.bench.compare.measurement.Measurement;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/** Makes an HTML page with tables and charts from a {@link Report}. */
public final class ReportPage {
    private ReportPage() {}

    public static String of(Report report) {
        HtmlPage page = new HtmlPage("RaftKit benchmarks: " + firstWord(report.command()));
        ReportTables.warning(report).ifPresent(page::warning);
        page.facts(ReportTables.conditions(report));
        page.heading("Libraries").table(ReportTables.settings(report));
        TextTable results = ReportTables.results(report);
        page.heading("Results").table(results).facts(ReportTables.legend(results));
        ReportTables.ratios(report)
                .ifPresent(ratios -> page.heading(ReportTables.RATIOS).table(ratios));
        Set<String> workloads = new LinkedHashSet<>();
        report.byPoint().keySet().stream()
                .filter(point -> point.outstanding() > 0)
                .forEach(point -> workloads.add(ReportTables.workload(point)));
        for (String workload : workloads) {
            page.heading(workload);
            chart(page, report, workload, "requests a second", Measurement::perSecond);
            chart(
                    page,
                    report,
                    workload,
                    "median latency in us",
                    round -> round.latency().p50());
            chart(
                    page,
                    report,
                    workload,
                    "99 % latency in us",
                    round -> round.latency().p99());
            chart(page, report, workload, "CPU us per request", Measurement::cpuMicrosPerOperation);
            chart(page, report, workload, "bytes allocated per request", Measurement::bytesPerOperation);
        }
        Set<String> failures = ReportTables.failures(report);
        if (!failures.isEmpty()) {
            page.heading("Failures");
            failures.forEach(page::preformatted);
        }
        return page.toString();
    }

    private static String firstWord(String command) {
        int end = command.indexOf(' ');
        return end < 0 ? command : command.substring(0, end);
    }

    private static void chart(
            HtmlPage page, Report report, String workload, String yAxis, ToDoubleFunction<Measurement> value) {
        Map<String, Map<Integer, Double>> lines = new LinkedHashMap<>();
        report.byPoint().forEach((point, libraries) -> {
            if (point.outstanding() > 0 && ReportTables.workload(point).equals(workload)) {
                libraries.forEach((name, rounds) -> {
                    if (rounds.hasSucceeded()) {
                        lines.computeIfAbsent(name, key -> new LinkedHashMap<>())
                                .put(point.outstanding(), rounds.median(value));
                    }
                });
            }
        });
        LineChart chart = new LineChart(yAxis);
        lines.forEach(chart::line);
        if (!chart.isEmpty()) {
            page.figure(chart.svg());
        }
    }
}
