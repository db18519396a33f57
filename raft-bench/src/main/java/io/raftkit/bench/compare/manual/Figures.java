package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Figures from the measurements of a {@link Section}: medians over its rounds. A figure that was not measured is NaN.
 *
 * @param reports one for each turn
 */
record Figures(List<Report> reports, List<Measurement> measurements) {
    private static final Spread NONE = new Spread(Double.NaN, Double.NaN, Double.NaN);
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

    /** Those with so many concurrent requests. */
    Figures at(int outstanding) {
        return where(scenario -> scenario.outstanding() == outstanding);
    }

    /** Those of one library. */
    Figures only(String contender) {
        return where(scenario -> scenario.contender().equals(contender));
    }

    /** Those of all libraries other than RaftKit. */
    Figures peers() {
        return where(scenario -> !scenario.contender().startsWith("raftkit"));
    }

    /** The libraries, in the order of their first turns. */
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

    double median(ToDoubleFunction<Measurement> value) {
        return spread(measurements.stream().mapToDouble(value).toArray()).median();
    }

    double perSecond() {
        return median(Measurement::perSecond);
    }

    double p50Millis() {
        return median(each -> each.latency().p50()) / MICROS_PER_MILLI;
    }

    double p99Millis() {
        return median(each -> each.latency().p99()) / MICROS_PER_MILLI;
    }

    double p999Millis() {
        return median(each -> each.latency().p999()) / MICROS_PER_MILLI;
    }

    /** The p99 of the library that has the lowest one. */
    double lowestP99Millis() {
        return contenders().stream()
                .mapToDouble(name -> only(name).p99Millis())
                .min()
                .orElse(Double.NaN);
    }

    /** The throughput relative to the fastest of {@code others} in the same round. */
    Spread relativeTo(Figures others) {
        return spread(measurements.stream()
                .mapToDouble(own -> own.perSecond()
                        / others.measurements.stream()
                                .filter(other -> other.round() == own.round())
                                .mapToDouble(Measurement::perSecond)
                                .max()
                                .orElse(Double.NaN))
                .toArray());
    }

    private static Spread spread(double[] values) {
        return values.length == 0 || Arrays.stream(values).anyMatch(Double::isNaN) ? NONE : Spread.of(values);
    }

    /** A number for a table, or nothing if it was not measured. */
    static String text(String format, double value) {
        return Double.isNaN(value) ? "" : ReportTables.format(format, value);
    }
}
