package io.raftkit.bench.compare.manual;

import static io.raftkit.bench.compare.manual.Figures.text;

import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.report.LineChart;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import io.raftkit.bench.compare.report.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tables of {@code docs/PERFORMANCE.md} and the README, from the results of the sections. */
final class PerformanceTables {
    private static final String OWN = "raftkit";
    private static final String NO_SNAPSHOTS = "raftkit-no-snapshots";
    private static final List<Integer> CONCURRENT = List.of(1, 16, 64, 256, 1024, 4096);
    private static final String RATE = "%,.0f";
    private static final String MILLIS = "%,.1f";
    private static final String RATIO = "%.2f";
    private static final int FAR_MILLIS = 20;

    /** What the log stores for a write in addition to its value: the header of a record, and the key. */
    private static final int ENTRY_OVERHEAD = 33 + Long.BYTES;

    /** A line of {@code snapshot-under-load}: a name, a number and its unit. */
    private static final Pattern SNAPSHOT_FIGURE =
            Pattern.compile("(commit.*relative to before|heap growth, after.*n|transfer relative.*median|bytes sent.*t)"
                    + " +([-0-9.]+ .*)");

    private final Map<String, Figures> figures;
    private final Map<String, List<String>> outputs;

    /** Takes, by name of the section, its figures and what it has printed. */
    PerformanceTables(Map<String, Figures> figures, Map<String, List<String>> outputs) {
        this.figures = figures;
        this.outputs = outputs;
    }

    private Figures of(String section) {
        return figures.getOrDefault(section, Figures.of(List.of()));
    }

    private Stream<String> output(String section) {
        return outputs.getOrDefault(section, List.of()).stream();
    }

    /** The tables of the page, by their names in its template. */
    Map<String, TextTable> all() {
        Map<String, TextTable> tables = new LinkedHashMap<>();
        tables.put("writes", writes());
        tables.put("reads", reads());
        tables.put("network", network());
        tables.put("state", state());
        tables.put("sessions", sessions());
        tables.put("groups", groups());
        tables.put("latency", latency());
        tables.put("snapshots", snapshots());
        tables.put("readme", readme());
        Stream.of("idle", "failover", "servers", "join", "transport").forEach(name -> tables.put(name, printed(name)));
        return tables;
    }

    /** The rates of the first table as SVG. */
    String chart() {
        LineChart chart = new LineChart("writes a second");
        for (String name : of("writes").contenders()) {
            Map<Integer, Double> points = new LinkedHashMap<>();
            CONCURRENT.forEach(
                    count -> points.put(count, of("writes").only(name).at(count).perSecond()));
            chart.line(name, points);
        }
        return chart.svgFile();
    }

    private TextTable writes() {
        Figures writes = of("writes");
        Figures own = writes.only(OWN);
        TextTable table = new TextTable().row(row("writes/s; concurrent:", String::valueOf));
        addRates(table, writes);
        return table.row(row("**`raftkit` relative to the best peer**", count -> range(toBestPeer(writes, OWN, count))))
                .row(row(
                        "`" + NO_SNAPSHOTS + "` relative to the best peer",
                        count -> text(
                                RATIO, toBestPeer(writes, NO_SNAPSHOTS, count).median())))
                .row(row("default snapshots relative to none", count -> text(RATIO, toNone(writes, count))))
                .row(row("the same with a million keys", count -> text(RATIO, toNone(of("million"), count))))
                .row(row(
                        "p99 ms: `raftkit`", count -> text(MILLIS, own.at(count).p99Millis())))
                .row(row(
                        "p99 ms: lowest of the peers",
                        count -> text(MILLIS, writes.peers().at(count).lowestP99Millis())))
                .row(row(
                        "CPU µs a write: `raftkit`",
                        count -> text(MILLIS, own.at(count).median(Measurement::cpuMicrosPerOperation))));
    }

    private TextTable reads() {
        TextTable table = new TextTable().row(row("reads/s; concurrent:", String::valueOf));
        for (String section : List.of("reads", "lease")) {
            Figures reads = of(section);
            String level = section.equals("lease") ? "lease, " : "linearizable, ";
            for (String name : reads.contenders()) {
                table.row(row(
                        level + "`" + name + "`",
                        count -> text(RATE, reads.only(name).at(count).perSecond())));
            }
        }
        return table.row(row(
                "**linearizable, `raftkit` relative to the best peer**",
                count -> range(toBestPeer(of("reads"), OWN, count))));
    }

    private static List<String> row(String name, IntFunction<String> cell) {
        return Stream.concat(Stream.of(name), CONCURRENT.stream().map(cell::apply))
                .toList();
    }

    private static Spread toBestPeer(Figures all, String contender, int outstanding) {
        return all.at(outstanding)
                .only(contender)
                .relativeTo(all.at(outstanding).peers());
    }

    private static double toNone(Figures all, int outstanding) {
        return all.at(outstanding)
                .only(OWN)
                .relativeTo(all.at(outstanding).only(NO_SNAPSHOTS))
                .median();
    }

    private static String range(Spread ratio) {
        return Double.isNaN(ratio.median()) ? "" : ReportTables.format(RATIO, ratio);
    }

    private Figures withRoundTrip(int millis) {
        return of("tls").where(scenario -> scenario.setup().roundTripMillis() == millis);
    }

    private TextTable network() {
        Map<String, Figures> rows = new LinkedHashMap<>();
        rows.put("loopback", of("processes"));
        rows.put("TLS", withRoundTrip(0));
        rows.put("TLS, round trip of 1 ms", withRoundTrip(1));
        rows.put("TLS, round trip of 20 ms", withRoundTrip(FAR_MILLIS));
        TextTable table = new TextTable()
                .row(
                        "network",
                        "one write: p50 ms",
                        "64 concurrent: writes/s",
                        "p99 ms",
                        "4096 concurrent: writes/s",
                        "p99 ms");
        rows.forEach((name, row) -> table.row(
                name,
                text(MILLIS, row.at(1).p50Millis()),
                text(RATE, row.at(64).perSecond()),
                text(MILLIS, row.at(64).p99Millis()),
                text(RATE, row.at(4096).perSecond()),
                text(MILLIS, row.at(4096).p99Millis())));
        return table;
    }

    private TextTable state() {
        Figures state = of("state");
        TextTable table =
                new TextTable().row("library", "writes/s", "relative to the heap", "to SOFAJRaft", "p99 ms", "CPU µs");
        for (String name : state.contenders()) {
            Figures own = state.only(name);
            table.row(
                    state.label(name) + (name.equals(OWN) ? ", state on the heap" : ""),
                    text(RATE, own.perSecond()),
                    range(own.relativeTo(state.only(OWN))),
                    range(own.relativeTo(state.peers())),
                    text(MILLIS, own.p99Millis()),
                    text(MILLIS, own.median(Measurement::cpuMicrosPerOperation)));
        }
        return table;
    }

    private TextTable sessions() {
        Figures all = of("sessions");
        TextTable table = new TextTable().row(row("writes/s; concurrent:", String::valueOf));
        addRates(table, all);
        return table;
    }

    private TextTable groups() {
        TextTable table = new TextTable()
                .row("`raftkit`", "concurrent", "writes/s", "relative to a lone node", "to SOFAJRaft", "CPU µs");
        for (Figures all : List.of(of("groups"), of("crowd"), of("neighbours"))) {
            Figures lone = all.only(OWN).where(each -> each.setup().groups() == 0);
            all.only(OWN).measurements().stream()
                    .map(Measurement::scenario)
                    .filter(point -> point.setup().groups() > 0)
                    .distinct()
                    .forEach(point -> {
                        Figures same = all.at(point.outstanding())
                                .where(each -> each.setup().equals(point.setup()));
                        Figures own = same.only(OWN);
                        table.row(
                                point.setup().describeGroups(),
                                String.valueOf(point.outstanding()),
                                text(RATE, own.perSecond()),
                                range(own.relativeTo(lone.at(point.outstanding()))),
                                range(own.relativeTo(same.peers())),
                                text(MILLIS, own.median(Measurement::cpuMicrosPerOperation)));
                    });
        }
        return table;
    }

    private static void addRates(TextTable table, Figures all) {
        for (String name : all.contenders()) {
            table.row(row(
                    all.label(name),
                    count -> text(RATE, all.only(name).at(count).perSecond())));
        }
    }

    private TextTable latency() {
        Map<String, Figures> rows = new LinkedHashMap<>();
        for (int percent : new int[] {50, 80}) {
            rows.put(
                    "fixed rate, " + percent + " % of the capacity",
                    of("latency").where(scenario -> scenario.percentOfCapacity() == percent));
        }
        rows.put("1024 concurrent for a minute, 512 MiB of heap", of("long"));
        TextTable table = new TextTable().row("load", "writes/s", "p50 ms", "p99 ms", "p99.9 ms");
        rows.forEach((name, row) -> table.row(
                name,
                text(RATE, row.perSecond()),
                text(MILLIS, row.p50Millis()),
                text(MILLIS, row.p99Millis()),
                text(MILLIS, row.p999Millis())));
        return table;
    }

    private TextTable snapshots() {
        TextTable table = new TextTable().row("figure", "value");
        output("snapshots")
                .map(SNAPSHOT_FIGURE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> table.row(line.group(1), line.group(2).strip()));
        return table;
    }

    /** The table that a command has printed as Markdown. */
    private TextTable printed(String section) {
        TextTable table = new TextTable();
        output(section)
                .filter(line -> line.startsWith("|") && !line.matches("[-|: ]*"))
                .forEach(line -> table.row(
                        Stream.of(line.substring(1, line.lastIndexOf('|')).split("\\|", -1))
                                .map(String::strip)
                                .toList()));
        return table;
    }

    /** The number that the first group of a pattern finds in the output of a section. */
    private double printedNumber(String section, String pattern) {
        return output(section)
                .map(Pattern.compile(pattern)::matcher)
                .filter(Matcher::find)
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    /** The figures in the text of the page, by their names in its template. */
    Map<String, Double> inText() {
        double written = of("long")
                .median(each -> each.writtenBytesPerOperation()
                        / (each.scenario().members()
                                * (ENTRY_OVERHEAD + each.scenario().valueBytes())));
        double toEtcd = printedNumber("servers", "warming up RaftKit, 10 of .*: (\\d+) puts/s")
                / printedNumber("servers", "etcd, put +\\| +(\\d+)");
        return Map.of("written", written, "cold", toEtcd);
    }

    private TextTable readme() {
        Figures writes = of("writes").only(OWN);
        double failover = printedNumber("failover", "\\| killed +\\| +\\d+ \\| +(\\d+)");
        return new TextTable()
                .row("measurement", "result")
                .row("writes, 64 concurrent", rateAndP99(writes.at(64)))
                .row("writes, 1024 concurrent", rateAndP99(writes.at(1024)))
                .row(
                        "linearizable reads, 64 concurrent",
                        rateAndP99(of("reads").only(OWN).at(64)))
                .row("first commit after the leader's process was killed", text("median %.0f ms", failover));
    }

    private static String rateAndP99(Figures point) {
        return text("%,.0f/s", point.perSecond()) + text(", p99 %.1f ms", point.p99Millis());
    }
}
