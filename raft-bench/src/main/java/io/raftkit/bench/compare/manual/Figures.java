package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Figures from the measurements of a {@link Section}: medians over its windows. A figure that was not measured is NaN,
 * or an empty text.
 *
 * @param reports one for each {@link Section.Round}
 */
record Figures(List<Report> reports, List<Measurement> measurements) {
    private static final double MICROS_PER_MILLI = 1000;

    static Figures of(List<Report> reports) {
        return new Figures(
                reports,
                reports.stream()
                        .flatMap(report -> report.measurements().stream())
                        .toList());
    }

    Figures where(Predicate<Scenario> condition) {
        return new Figures(
                reports,
                measurements.stream()
                        .filter(each -> condition.test(each.scenario()))
                        .toList());
    }

    /** The figures for this number of concurrent requests. */
    Figures at(int outstanding) {
        return where(scenario -> scenario.outstanding() == outstanding);
    }

    /** The figures of one library. */
    Figures only(String contender) {
        return where(scenario -> scenario.contender().equals(contender));
    }

    /** The figures of all variants of RaftKit. */
    Figures own() {
        return where(scenario -> scenario.contender().startsWith("raftkit"));
    }

    /** The figures of all libraries other than RaftKit. */
    Figures peers() {
        return where(scenario -> !scenario.contender().startsWith("raftkit"));
    }

    /** The libraries, in the order in which they were first measured. */
    List<String> contenders() {
        return measurements.stream()
                .map(each -> each.scenario().contender())
                .distinct()
                .toList();
    }

    /** The name of a library with the settings in which it differs from its defaults. */
    String label(String contender) {
        return reports.stream()
                .flatMap(report -> report.contenders().entrySet().stream())
                .filter(entry -> entry.getKey().equals(contender))
                .map(entry -> "`" + contender + "`: " + entry.getValue().tuning())
                .findFirst()
                .orElse(contender);
    }

    /** The libraries with their versions, such as "MicroRaft 0.7". */
    List<String> versions() {
        List<String> measured = contenders();
        return reports.stream()
                .flatMap(report -> report.contenders().entrySet().stream())
                .filter(entry -> measured.contains(entry.getKey()))
                .map(entry -> entry.getValue().version())
                .distinct()
                .toList();
    }

    double median(ToDoubleFunction<Measurement> value) {
        return spread(value).map(Spread::median).orElse(Double.NaN);
    }

    double perSecond() {
        return median(Measurement::perSecond);
    }

    /** The median throughput as text, with its minimum and maximum over the measurement windows. */
    String rate() {
        return range("%,.0f", Measurement::perSecond);
    }

    /** A latency percentile in milliseconds: its median, minimum and maximum over the measurement windows. */
    String millis(ToDoubleFunction<Measurement.Latency> percentile) {
        return range("%,.2f", each -> percentile.applyAsDouble(each.latency()) / MICROS_PER_MILLI);
    }

    /** The processor time of other processes and waiting contenders, in percent of a core, with its range. */
    String otherLoad() {
        return range("%.0f", Measurement::foreignCpuPercent);
    }

    /** The number of elections in all windows. */
    String leaderChanges() {
        int sum = measurements.stream().mapToInt(Measurement::leaderChanges).sum();
        return measurements.isEmpty() ? "" : String.valueOf(sum);
    }

    String p99() {
        return millis(Measurement.Latency::p99);
    }

    /**
     * The median processor microseconds per request of one role, such as the leader. Windows in which the leader
     * changed are left out.
     */
    String cpu(ToDoubleFunction<CpuByRole> role) {
        double micros = median(each -> each.cpuByRole() == null ? Double.NaN : role.applyAsDouble(each.cpuByRole()));
        return micros > 0 ? text("%,.1f", micros) : "";
    }

    /** The figures of the library with the lowest median of a value. */
    Figures lowest(ToDoubleFunction<Measurement> value) {
        return contenders().stream()
                .map(this::only)
                .min(Comparator.comparingDouble(each -> each.median(value)))
                .orElse(this);
    }

    /** The figures of the library with the highest throughput. */
    Figures fastest() {
        return lowest(each -> -each.perSecond());
    }

    /**
     * The throughput of one library at one load, relative to the fastest of {@code others}, which have taken turns
     * with it: median and range of the ratios of corresponding windows.
     */
    String relativeTo(Figures others) {
        List<Measurement> theirs = others.fastest().measurements;
        double[] ratios = IntStream.range(0, Math.min(measurements.size(), theirs.size()))
                .mapToDouble(
                        i -> measurements.get(i).perSecond() / theirs.get(i).perSecond())
                .toArray();
        return ratios.length == 0 ? "" : ReportTables.format("%.2f", Spread.of(ratios));
    }

    private String range(String format, ToDoubleFunction<Measurement> value) {
        return spread(value).map(spread -> ReportTables.format(format, spread)).orElse("");
    }

    private Optional<Spread> spread(ToDoubleFunction<Measurement> value) {
        double[] values = measurements.stream()
                .mapToDouble(value)
                .filter(Double::isFinite)
                .toArray();
        return values.length == 0 ? Optional.empty() : Optional.of(Spread.of(values));
    }

    /** A number for a table, or an empty text if it is NaN because it was not measured. */
    static String text(String format, double value) {
        return Double.isNaN(value) ? "" : ReportTables.format(format, value);
    }
}
