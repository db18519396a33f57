package io.raftkit.bench.compare.manual;

import io.raftkit.bench.compare.UsageException;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills the template of {@code docs/reference/PERFORMANCE.md}. In it, {@code {{NAME}}} stands for a table or a fact about the
 * machine, and {@code {{NAME.command}}} for the command of a {@link Section}.
 */
public final class PerformancePage {
    public static final String PAGE = "PERFORMANCE.md";
    public static final String CHART = "performance.svg";

    private static final String TEMPLATE = "PERFORMANCE.template";
    private static final String MEASURED_APART =
            "Measured separately, with {{release}} and `{{shared}}`, on\n{{machine}}.\n"
                    + "A sync took {{sync}} ms, and other load at most {{load}} % of a core.";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([-a-z.]+)}}");
    private static final Pattern COMMAND = Pattern.compile("\\{\\{([-a-z]+)\\.command}}");
    private static final Pattern CHAPTER = Pattern.compile("(?m)(?=^## )");
    private static final Pattern README_FIGURES =
            Pattern.compile("(?s)(?<=<!-- figures -->).*(?=<!-- end of figures -->)");
    private static final int COLUMNS = 116;

    private final Map<String, String> values = new HashMap<>();
    private final Set<String> complete = new HashSet<>();
    private final PerformanceTables tables;
    private final boolean hasChart;
    private final boolean knowsMachine;

    /**
     * Reads the results of each {@link Section} that has been measured completely.
     *
     * @throws UsageException if they are from different machines
     */
    public PerformancePage(List<Section> sections, SectionResults results) throws IOException {
        Map<String, Figures> figures = new HashMap<>();
        Map<String, List<String>> outputs = new HashMap<>();
        List<Report> reports = new ArrayList<>();
        for (Section section : sections) {
            if (section.hasReport()) {
                List<Report> own = results.reports(section);
                figures.put(section.name(), Figures.of(own));
                reports.addAll(own);
            } else {
                outputs.put(section.name(), results.output(section));
            }
            if (results.isComplete(section)) {
                complete.add(section.name());
            }
            values.put(section.name() + ".command", wrap(section.commandLine()));
        }
        tables = new PerformanceTables(figures, outputs);
        tables.all().forEach((name, table) -> values.put(name, markdown(Rounding.of(table))));
        int rounds = sections.stream().mapToInt(Section::rounds).max().orElse(1);
        values.put("shared", Section.SHARED + " --rounds " + rounds);
        values.put("tuning", tables.tuning());
        hasChart = !figures.getOrDefault("writes", Figures.of(List.of()))
                .measurements()
                .isEmpty();
        values.put("chart", hasChart ? "![Writes a second of each library](" + CHART + ")" : "");
        Figures all = Figures.of(reports);
        values.put("versions", String.join("; ", all.peers().versions()));
        values.put("release", String.join(" and ", all.own().versions()));
        knowsMachine = !reports.isEmpty();
        describeMachine(reports);
    }

    private void describeMachine(List<Report> reports) {
        List<String> machines = reports.stream()
                .map(Report::machine)
                .map(each -> ReportTables.format(
                        "%d cores of %s, %s, %s, %s",
                        each.cores(), each.processor(), each.kernel(), each.fileSystem(), each.jdk()))
                .distinct()
                .toList();
        if (machines.size() > 1) {
            throw new UsageException(
                    "the results are from different machines, " + machines + ": use --again to measure them anew");
        }
        double[] syncs = reports.stream()
                .mapToDouble(each -> each.machine().fsyncMicrosMedian() / 1000)
                .toArray();
        double load = reports.stream()
                .mapToDouble(Report::mostForeignCpuPercent)
                .max()
                .orElse(0);
        values.put("machine", machines.isEmpty() ? "unknown" : machines.getFirst());
        values.put(
                "processor",
                reports.isEmpty() ? "?" : reports.getFirst().machine().processor());
        values.put(
                "cores",
                reports.isEmpty()
                        ? "?"
                        : String.valueOf(reports.getFirst().machine().cores()));
        values.put(
                "sync",
                syncs.length == 0
                        ? "?"
                        : Figures.text("%.2f", RoundStatistics.Spread.of(syncs).median()));
        values.put("load", Figures.text("%.0f", load));
        double[] stolen = reports.stream()
                .flatMap(each -> each.measurements().stream())
                .mapToDouble(Measurement::stolenPercent)
                .toArray();
        values.put("stolen", stolen.length == 0 ? "?" : ReportTables.format("%.0f", RoundStatistics.Spread.of(stolen)));
    }

    /** Formats a table as Markdown without padding, which would make each line as long as the longest. */
    private static String markdown(TextTable table) {
        List<List<String>> rows = table.rows();
        if (rows.size() < 2 || rows.getFirst().size() < 2) {
            return "Not measured.";
        }
        return table.toString().strip().replaceAll(" +", " ").replaceAll("-{4,}", "---");
    }

    /** Breaks a command before the option that does not fit on its line. */
    private static String wrap(String arguments) {
        StringBuilder text = new StringBuilder("bench");
        for (String part : arguments.split(" (?=--)", -1)) {
            int used = text.length() - text.lastIndexOf("\n");
            text.append(used + part.length() > COLUMNS ? " \\\n    " : " ").append(part);
        }
        return text.toString();
    }

    private static String template(String name) throws IOException {
        try (InputStream input = Objects.requireNonNull(PerformancePage.class.getResourceAsStream(name), name)) {
            return new String(input.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String fill(String template) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(name ->
                        Matcher.quoteReplacement(Objects.requireNonNull(values.get(name.group(1)), name.group())));
    }

    /** Writes the page and its chart. */
    public void writeTo(Path directory) throws IOException {
        Files.writeString(directory.resolve(PAGE), fill(template(TEMPLATE)));
        if (hasChart) {
            Files.writeString(directory.resolve(CHART), tables.chart());
        }
    }

    /** Writes the page, its chart and the figures of the README into a checkout. */
    public void publish(Path root) throws IOException {
        Path readme = root.resolve("README.md");
        Matcher figures = README_FIGURES.matcher(Files.readString(readme));
        if (!figures.find()) {
            throw new UsageException(readme + " lacks the lines <!-- figures --> and <!-- end of figures -->");
        }
        writeTo(root.resolve("docs/reference"));
        Files.writeString(
                readme,
                figures.replaceFirst(Matcher.quoteReplacement("\n\n" + fill(template("README.template")) + "\n")));
    }

    /**
     * Updates {@code PERFORMANCE.md} in a checkout. Replaces each chapter for which every {@link Section} that it shows
     * has results, and names the machine in it. Chapters that the README summarizes stay, so that the two agree. All
     * stay if no section has recorded the machine.
     *
     * @return the headings of the replaced chapters
     */
    public List<String> update(Path root) throws IOException {
        Path page = root.resolve("docs/reference").resolve(PAGE);
        List<String> chapters = new ArrayList<>(List.of(CHAPTER.split(Files.readString(page), -1)));
        List<String> replaced = new ArrayList<>();
        for (String chapter : CHAPTER.split(template(TEMPLATE), -1)) {
            List<String> needed = COMMAND.matcher(chapter)
                    .results()
                    .map(name -> name.group(1))
                    .toList();
            if (knowsMachine
                    && !needed.isEmpty()
                    && complete.containsAll(needed)
                    && Collections.disjoint(needed, PerformanceTables.IN_README)) {
                String heading = chapter.substring(0, chapter.indexOf('\n') + 1);
                String text = fill(chapter.strip() + "\n\n" + MEASURED_APART + "\n\n");
                if (chapters.stream().noneMatch(old -> old.startsWith(heading))) {
                    throw new UsageException(page + " lacks the heading '" + heading.strip() + "': add it");
                }
                chapters.replaceAll(old -> old.startsWith(heading) ? text : old);
                replaced.add(heading.substring("## ".length()).strip());
            }
        }
        Files.writeString(page, String.join("", chapters).stripTrailing() + "\n");
        return replaced;
    }
}
