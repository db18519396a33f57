package io.raftkit.bench.compare.report;

import io.raftkit.bench.compare.CostProfiler;
import io.raftkit.bench.compare.JmhRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** The JSON results of JMH as text and as a page, with the conditions that {@link JmhRun} has recorded in them. */
public final class JmhReport {
    public static final String MACHINE = "machine";

    /** The field of a result with the median time of a synced write in the benchmark's directory. */
    public static final String SYNC_MICROS = "syncMicros";

    /** The suite whose results are compared with {@link #SYNC_MICROS}. */
    public static final String APPENDS = "LogAppendBenchmark";

    private static final Pattern LINE = Pattern.compile("(.{1,120}|\\S+)(?: |$)");
    private static final Set<String> PERCENTILES = Set.of("p0.50", "p0.99", "p0.999");
    private static final Map<String, Double> MICROS = Map.of("ns", 1e-3, "us", 1.0, "ms", 1e3, "s", 1e6, "min", 6e7);

    private static final String LEGEND = "result: the mean of all iterations. +/-: its error at 99.9 % confidence."
            + " CPU us: processor time of the whole JVM for one operation, in microseconds.";

    private final Map<String, String> conditions = new LinkedHashMap<>();
    private final Map<String, TextTable> tables = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    public JmhReport(JsonNode results) {
        Map<String, List<JsonNode>> suites = new LinkedHashMap<>();
        for (JsonNode result : results) {
            suites.computeIfAbsent(name(result, 2), suite -> new ArrayList<>()).add(result);
            result.path(MACHINE)
                    .properties()
                    .forEach(fact ->
                            conditions.put(fact.getKey(), fact.getValue().asString("")));
            conditions.putIfAbsent("machine", "not recorded");
            conditions.put(
                    "JDK",
                    result.path("vmName").asString("") + " "
                            + result.path("vmVersion").asString(""));
            conditions.putIfAbsent(
                    "JVM options",
                    all(result.path("jvmArgs")).map(JsonNode::asString).collect(Collectors.joining(" ")));
        }
        double othersPercent = all(results)
                .mapToDouble(result -> result.path("secondaryMetrics")
                        .path(CostProfiler.OTHERS)
                        .path("score")
                        .asDouble(-1))
                .max()
                .orElse(-1);
        conditions.put(
                "other processes during the run",
                othersPercent < 0
                        ? "not recorded"
                        : String.format(Locale.ROOT, "up to %.0f %% of a core", othersPercent));
        conditions.put("durability", "mapdb and file sync each write to disk, memory syncs nothing");
        conditions.values().removeIf(String::isEmpty);
        suites.forEach(this::addTables);
        ReportTables.warning(othersPercent).ifPresent(warnings::add);
        warnOfMissingSyncs(suites.getOrDefault(APPENDS, List.of()));
    }

    private static Stream<JsonNode> all(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    /** A part of the benchmark's name, from the end: 1 is the method, and 2 its class. */
    private static String name(JsonNode result, int fromEnd) {
        String[] parts = result.path("benchmark").asString("").split("\\.", -1);
        return parts[Math.max(0, parts.length - fromEnd)];
    }

    /**
     * Adds the table of one benchmark class, whose heading has the parameters that all rows share. If the rows have
     * parameters too, each method gets a table of its own, to fit the width of a terminal.
     */
    private void addTables(String suite, List<JsonNode> results) {
        List<String> shared = parameters(results.get(0));
        results.forEach(result -> shared.retainAll(parameters(result)));
        for (JsonNode result : results) {
            List<String> own = parameters(result);
            own.removeAll(shared);
            String method = name(result, 1);
            String heading = (own.isEmpty() ? suite : suite + "." + method)
                    + (shared.isEmpty() ? "" : " with " + String.join(", ", shared));
            TextTable table = tables.computeIfAbsent(
                    heading,
                    first -> new TextTable().row("benchmark", "parameters", "measured", "result", "+/-", "CPU us"));
            JsonNode score = result.path("primaryMetric");
            JsonNode secondary = result.path("secondaryMetrics");
            table.row(
                    own.isEmpty() ? method : "",
                    String.join(", ", own),
                    mode(result.path("mode").asString("")),
                    withUnit(score, method.equals("requests") ? "requests" : "operations"),
                    number(score.path("scoreError")),
                    number(secondary.path(CostProfiler.CPU).path("score")));
            secondary.properties().stream()
                    .filter(metric -> isShown(metric.getKey(), metric.getValue()))
                    .forEach(
                            metric -> table.row("", "", metric.getKey(), withUnit(metric.getValue(), metric.getKey())));
        }
    }

    /** Names each log whose appends take less than half the time of a sync. Half, because the disk's speed varies. */
    private void warnOfMissingSyncs(List<JsonNode> appends) {
        Map<String, Double> fastest = new TreeMap<>();
        for (JsonNode result : appends) {
            JsonNode median = result.path("secondaryMetrics").path("p0.50"); // the mean includes compactions
            double micros = microsPerOperation(median.isMissingNode() ? result.path("primaryMetric") : median);
            if (micros < result.path(SYNC_MICROS).asDouble(0) / 2) {
                fastest.merge(result.path("params").path("log").asString(""), micros, Math::min);
            }
        }
        fastest.remove("memory");
        fastest.forEach((log, micros) -> warnings.add(String.format(
                Locale.ROOT,
                "The log %s appends in %.0f us, but a sync of this disk takes %.0f us. Unless the store writes to a"
                        + " faster disk, it cannot be syncing each write, and a power failure can lose acknowledged"
                        + " commands.",
                log,
                micros,
                appends.get(0).path(SYNC_MICROS).asDouble(0))));
    }

    /** Converts a score in a unit such as {@code ops/s} or {@code us/op}; NaN for other units. */
    private static double microsPerOperation(JsonNode metric) {
        String unit = metric.path("scoreUnit").asString("");
        double micros = MICROS.getOrDefault(unit.replaceFirst("^ops/|/op$", ""), Double.NaN);
        double score = metric.path("score").asDouble(Double.NaN);
        return unit.startsWith("ops/") ? micros / score : micros * score;
    }

    private static boolean isShown(String name, JsonNode metric) {
        boolean isNoEvent = metric.path("scoreUnit").asString("").equals("#")
                && metric.path("score").asDouble(Double.NaN) == 0;
        boolean isOtherPercentile = name.matches("p\\d\\.\\d+") && !PERCENTILES.contains(name);
        return !isNoEvent && !isOtherPercentile && !name.equals(CostProfiler.CPU) && !name.equals(CostProfiler.OTHERS);
    }

    private static List<String> parameters(JsonNode result) {
        return result.path("params").properties().stream()
                .filter(parameter -> !parameter.getKey().equals("dir"))
                .map(parameter ->
                        parameter.getKey() + "=" + parameter.getValue().asString(""))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Formats a score with its unit. Replaces {@code ops}, JMH's unit for every counter, with {@code counted}. */
    private static String withUnit(JsonNode metric, String counted) {
        String unit = metric.path("scoreUnit")
                .asString("")
                .replace("ops/", counted + "/")
                .replace("#", "");
        return (number(metric.path("score")) + " " + unit).strip();
    }

    private static String mode(String abbreviation) {
        return switch (abbreviation) {
            case "thrpt" -> "throughput";
            case "avgt" -> "average time";
            case "sample" -> "sampled times";
            case "ss" -> "time of one call";
            default -> abbreviation;
        };
    }

    /** Formats a number. Returns an empty text for NaN, which JMH reports as the error of a single measurement. */
    private static String number(JsonNode value) {
        double number = value.asDouble(Double.NaN);
        return Double.isNaN(number) ? "" : String.format(Locale.ROOT, number < 1000 ? "%.2f" : "%,.0f", number);
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        conditions.forEach((name, value) -> text.append(wrapped("- " + name + ": " + value)));
        tables.forEach((heading, table) -> text.append("\n" + wrapped(heading) + "\n" + table));
        text.append("\n" + wrapped(LEGEND));
        warnings.forEach(warning -> text.append(wrapped("WARNING: " + warning)));
        return text.toString();
    }

    private static String wrapped(String paragraph) {
        return LINE.matcher(paragraph).replaceAll("$1\n");
    }

    public String page() {
        HtmlPage page = new HtmlPage("RaftKit benchmarks: JMH");
        warnings.forEach(page::warning);
        page.facts(conditions);
        tables.forEach((heading, table) -> page.heading(heading).table(table));
        return page.facts(Map.of("columns", LEGEND)).toString();
    }
}
