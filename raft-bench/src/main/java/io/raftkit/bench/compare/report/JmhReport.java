package io.raftkit.bench.compare.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.bench.compare.CostProfiler;
import io.raftkit.bench.compare.JmhRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The JSON results of JMH as text and as a page, with the conditions that {@link JmhRun} has recorded in them. */
public final class JmhReport {
    public static final String MACHINE = "machine";

    private static final String LEGEND = "result: the mean of all iterations. +/-: its error at 99.9 % confidence."
            + " CPU us: processor time of the whole JVM for one operation, in microseconds.";

    private final Map<String, String> conditions = new LinkedHashMap<>();
    private final Map<String, TextTable> tables = new LinkedHashMap<>();
    private final double othersPercent;

    public JmhReport(JsonNode results) {
        Map<String, List<JsonNode>> suites = new LinkedHashMap<>();
        for (JsonNode result : results) {
            suites.computeIfAbsent(name(result, 2), suite -> new ArrayList<>()).add(result);
            result.path(MACHINE)
                    .properties()
                    .forEach(fact ->
                            conditions.put(fact.getKey(), fact.getValue().asText()));
            conditions.putIfAbsent("machine", "not recorded");
            conditions.put(
                    "JDK",
                    result.path("vmName").asText() + " "
                            + result.path("vmVersion").asText());
            conditions.putIfAbsent(
                    "JVM options",
                    all(result.path("jvmArgs")).map(JsonNode::asText).collect(Collectors.joining(" ")));
        }
        othersPercent = all(results)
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
        suites.forEach(this::addTable);
    }

    private static Stream<JsonNode> all(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    /** A part of the benchmark's name, from the end: 1 is the method, and 2 its class. */
    private static String name(JsonNode result, int fromEnd) {
        String[] parts = result.path("benchmark").asText().split("\\.", -1);
        return parts[Math.max(0, parts.length - fromEnd)];
    }

    /** Adds the table of one benchmark class. Its heading has the parameters that all rows share. */
    private void addTable(String suite, List<JsonNode> results) {
        List<String> shared = parameters(results.get(0));
        results.forEach(result -> shared.retainAll(parameters(result)));
        TextTable table =
                new TextTable().row("benchmark", "parameters", "measured", "result", "+/-", "CPU us", "also measured");
        for (JsonNode result : results) {
            List<String> own = parameters(result);
            own.removeAll(shared);
            JsonNode score = result.path("primaryMetric");
            JsonNode secondary = result.path("secondaryMetrics");
            table.row(
                    name(result, 1),
                    String.join(", ", own),
                    mode(result.path("mode").asText()),
                    withUnit(score, name(result, 1).equals("requests") ? "requests" : "operations"),
                    number(score.path("scoreError")),
                    number(secondary.path(CostProfiler.CPU).path("score")),
                    secondary.properties().stream()
                            .filter(metric -> isShown(metric.getKey(), metric.getValue()))
                            .map(metric ->
                                    metric.getValue().path("scoreUnit").asText().startsWith("ops/")
                                            ? withUnit(metric.getValue(), metric.getKey())
                                            : metric.getKey() + " " + withUnit(metric.getValue(), ""))
                            .collect(Collectors.joining("; ")));
        }
        tables.put(shared.isEmpty() ? suite : suite + " with " + String.join(", ", shared), table);
    }

    private static boolean isShown(String name, JsonNode metric) {
        boolean isNoEvent = metric.path("scoreUnit").asText().equals("#")
                && metric.path("score").asDouble() == 0;
        return !isNoEvent && !name.equals(CostProfiler.CPU) && !name.equals(CostProfiler.OTHERS);
    }

    private static List<String> parameters(JsonNode result) {
        return result.path("params").properties().stream()
                .filter(parameter -> !parameter.getKey().equals("dir"))
                .map(parameter ->
                        parameter.getKey() + "=" + parameter.getValue().asText())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Formats a score with its unit. Replaces {@code ops}, JMH's unit for every counter, with {@code counted}. */
    private static String withUnit(JsonNode metric, String counted) {
        String unit =
                metric.path("scoreUnit").asText().replace("ops/", counted + "/").replace("#", "");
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
        conditions.forEach((name, value) -> text.append("- " + name + ": " + value + "\n"));
        tables.forEach((heading, table) -> text.append("\n" + heading + "\n\n" + table));
        text.append("\n" + LEGEND + "\n");
        ReportTables.warning(othersPercent).ifPresent(warning -> text.append("WARNING: " + warning + "\n"));
        return text.toString();
    }

    public String page() {
        HtmlPage page = new HtmlPage("RaftKit benchmarks: JMH");
        ReportTables.warning(othersPercent).ifPresent(page::warning);
        page.facts(conditions);
        tables.forEach((heading, table) -> page.heading(heading).table(table));
        return page.facts(Map.of("columns", LEGEND)).toString();
    }
}
