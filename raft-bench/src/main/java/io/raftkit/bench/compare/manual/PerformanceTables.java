package io.raftkit.bench.compare.manual;

import static io.raftkit.bench.compare.manual.Figures.text;

import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Measurement.Latency;
import io.raftkit.bench.compare.report.LineChart;
import io.raftkit.bench.compare.report.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables of {@code docs/reference/PERFORMANCE.md} and the README, from the results of each {@link Section}. */
final class PerformanceTables {
    /** The name of each {@link Section} from which the README takes figures. */
    static final Set<String> IN_README = Set.of("bank", "rivals", "writes", "reads", "failover");

    private static final String OWN = "raftkit";
    private static final List<Integer> CONCURRENT = List.of(1, 64, 1024);
    private static final int FAR_MILLIS = 20;

    /** A line of {@code snapshot-under-load}: a name, a number and its unit. */
    private static final Pattern SNAPSHOT_FIGURE =
            Pattern.compile("(commit.*relative to before|heap growth, after.*n|transfer relative.*median|bytes sent.*t)"
                    + " +([-0-9.]+ .*)");

    private final Map<String, Figures> figures;
    private final Map<String, List<String>> outputs;

    /** Takes the figures and the printed lines of each {@link Section}, both by its name. */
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
        tables.put("bank", bank());
        tables.put("writes", writes());
        tables.put("reads", reads("linearizable", of("reads")));
        tables.put("lease", leaseReads());
        tables.put("network", network());
        tables.put("state", state());
        tables.put("served", served());
        tables.put("groups", groups());
        tables.put("lock", lock());
        tables.put("latency", latency());
        tables.put("snapshots", snapshots());
        tables.put("readme", readme());
        tables.put("restart", printed("restart"));
        tables.put("gaps", printed("gaps"));
        tables.put("servers", servers());
        tables.put("idle", printed("idle", "library"));
        tables.put("failover", printed("failover", "library", "failovers", "p99 ms"));
        tables.put(
                "transport",
                printed(
                        "transport",
                        "entries",
                        "messages/s",
                        "CPU us/message",
                        "round trip us",
                        "round trips relative to raw"));
        return tables;
    }

    /** An SVG chart of each library's writes a second, by the number of concurrent requests. */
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

    /** A Markdown list of the settings in which the libraries other than RaftKit differ from their defaults. */
    String tuning() {
        Figures peers = of("writes").peers();
        return peers.contenders().stream().map(name -> "- " + peers.label(name)).collect(Collectors.joining("\n"));
    }

    private TextTable bank() {
        return new TextTable()
                .row("accounts", "writes/s", "p99 ms", "CPU µs: leader", "follower", "client", "leader changes")
                .row(bank("100,000", of("bank").at(1024)))
                .row(bank("1,000,000", of("bank-million")))
                .row(bank("10,000,000", of("bank-ten-million")));
    }

    private static List<String> bank(String accounts, Figures bank) {
        return byRole(accounts, bank, bank.leaderChanges());
    }

    private TextTable served() {
        return new TextTable()
                .row("64 callers", "writes/s", "p99 ms", "CPU µs: leader", "follower", "clients", "relative")
                .row(served("bank, one shared client", "raftkit-bank-shared"))
                .row(served("bank, 64 clients", "raftkit-bank"))
                .row(served("hash map, 64 clients", "raftkit-json"))
                .row(served("SOFAJRaft: hash map, 64 clients", "jraft-rpc"));
    }

    private List<String> served(String name, String contender) {
        Figures own = of("rivals").only(contender);
        return byRole(name, own, own.relativeTo(of("rivals").peers()));
    }

    private static List<String> byRole(String name, Figures own, String... more) {
        Stream<String> cells = Stream.of(
                name,
                own.rate(),
                own.p99(),
                own.cpu(CpuByRole::leader),
                own.cpu(CpuByRole::follower),
                own.cpu(CpuByRole::clients));
        return Stream.concat(cells, Stream.of(more)).toList();
    }

    private TextTable latency() {
        TextTable table = new TextTable().row("load", "writes/s", "p50 ms", "p99 ms", "p99.9 ms");
        for (int percent : new int[] {50, 80}) {
            Figures own = of("bank").where(scenario -> scenario.percentOfCapacity() == percent);
            table.row(percent + " %", own.rate(), own.millis(Latency::p50), own.p99(), own.millis(Latency::p999));
        }
        return table;
    }

    private TextTable writes() {
        Map<String, Figures> columns = byConcurrency(of("writes"));
        columns.put("64, with values of 64 KiB", of("large").at(64));
        return rates("writes", of("writes").contenders(), columns)
                .row(row("p99 ms: `raftkit`", columns, all -> all.only(OWN).p99()))
                .row(row(
                        "p99 ms: best peer",
                        columns,
                        all -> all.peers().lowest(each -> each.latency().p99()).p99()));
    }

    private static TextTable reads(String kind, Figures all) {
        return rates(kind + " reads", all.contenders(), byConcurrency(all));
    }

    private TextTable leaseReads() {
        return reads("lease", of("lease"))
                .row(row(
                        "**on the caller, relative to the best peer**",
                        byConcurrency(of("lease")),
                        all -> all.only("raftkit-on-caller").relativeTo(all.peers())));
    }

    /** The figures of a table's columns, by their headings. */
    private static Map<String, Figures> byConcurrency(Figures all) {
        Map<String, Figures> columns = new LinkedHashMap<>();
        CONCURRENT.forEach(count -> columns.put(String.valueOf(count), all.at(count)));
        return columns;
    }

    private static TextTable rates(String requests, List<String> contenders, Map<String, Figures> columns) {
        TextTable table = new TextTable()
                .row(Stream.concat(Stream.of(requests + "/s; concurrent:"), columns.keySet().stream())
                        .toList());
        for (String name : contenders) {
            table.row(row("`" + name + "`", columns, all -> all.only(name).rate()));
        }
        return table.row(row(
                "**relative to the best peer**", columns, all -> all.only(OWN).relativeTo(all.peers())));
    }

    private static List<String> row(String name, Map<String, Figures> columns, Function<Figures, String> cell) {
        return Stream.concat(Stream.of(name), columns.values().stream().map(cell))
                .toList();
    }

    private TextTable servers() {
        Figures puts = of("servers").where(scenario -> scenario.workload().equals("write"));
        Figures gets = of("servers").where(scenario -> scenario.workload().equals("linearizable"));
        return new TextTable()
                .row("", "requests/s", "p99 ms", "CPU µs of the servers", "RaftKit / etcd")
                .row(servers("RaftKit, put", puts.own(), puts.own().relativeTo(puts.peers())))
                .row(servers("etcd, put", puts.peers(), ""))
                .row(servers("RaftKit, get", gets.own(), gets.own().relativeTo(gets.peers())))
                .row(servers("etcd, get", gets.peers(), ""));
    }

    private static List<String> servers(String name, Figures own, String ratio) {
        return List.of(name, own.rate(), own.p99(), own.cpu(used -> used.leader() + 2 * used.follower()), ratio);
    }

    private TextTable network() {
        TextTable table = new TextTable()
                .row("network", "64 concurrent: writes/s", "p99 ms", "1024 concurrent: writes/s", "p99 ms");
        for (int millis : new int[] {0, FAR_MILLIS}) {
            Figures own = of("tls").where(scenario -> scenario.setup().roundTripMillis() == millis);
            table.row(
                    millis == 0 ? "TLS" : "TLS, round trip of " + millis + " ms",
                    own.at(64).rate(),
                    own.at(64).p99(),
                    own.at(1024).rate(),
                    own.at(1024).p99());
        }
        return table;
    }

    private TextTable state() {
        Figures state = of("state");
        return new TextTable()
                .row("state", "writes/s", "relative", "p99 ms", "other load %")
                .row(state("RocksDB", state.only("raftkit-rocksdb"), state.peers()))
                .row(state("MapDB", state.only("raftkit-disk"), state.peers()))
                .row(state("SOFAJRaft on RocksDB without write-ahead log", state.peers(), state.peers()))
                .row(state("MapDB, measured alone", of("state-alone"), Figures.of(List.of())));
    }

    private static List<String> state(String name, Figures own, Figures peer) {
        return List.of(name, own.rate(), own.relativeTo(peer), own.p99(), own.otherLoad());
    }

    private TextTable groups() {
        return new TextTable()
                .row("load", "writes/s", "p99 ms", "CPU µs")
                .row(costs("100 groups, 1024 concurrent", of("groups").at(1024)))
                .row(costs("100 groups, 8192 concurrent", of("groups").at(8192)))
                .row(costs("1,000 groups, 256 concurrent", of("active").at(256)));
    }

    private TextTable lock() {
        return new TextTable()
                .row("one lock", "handovers/s", "p99 ms", "CPU µs: leader", "follower", "clients")
                .row(byRole("64 clients", of("lock").at(64)));
    }

    private static List<String> costs(String name, Figures own) {
        return List.of(name, own.rate(), own.p99(), text("%,.1f", own.median(Measurement::cpuMicrosPerOperation)));
    }

    private TextTable snapshots() {
        TextTable table = new TextTable().row("figure", "value");
        output("snapshots")
                .map(SNAPSHOT_FIGURE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> table.row(line.group(1), line.group(2).strip()));
        return table;
    }

    /** The table that a command has printed as Markdown, without some of its columns. */
    private TextTable printed(String section, String... omitted) {
        List<String[]> rows = output(section)
                .filter(line -> line.startsWith("|") && !line.matches("[-|: ]*"))
                .map(line -> line.substring(1, line.lastIndexOf('|')).split("\\|", -1))
                .toList();
        TextTable table = new TextTable();
        for (String[] cells : rows) {
            table.row(IntStream.range(0, cells.length)
                    .filter(column -> !List.of(omitted).contains(rows.getFirst()[column].strip()))
                    .mapToObj(column -> cells[column].strip())
                    .toList());
        }
        return table;
    }

    /** The number that the first group of a pattern finds in the output of a {@link Section}; NaN if there is none. */
    private double printedNumber(String section, String pattern) {
        return output(section)
                .map(Pattern.compile(pattern)::matcher)
                .filter(Matcher::find)
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    private TextTable readme() {
        Figures hashMaps = of("rivals").where(scenario -> !scenario.contender().startsWith("raftkit-bank"));
        double failover = printedNumber("failover", "\\| killed +\\| +\\d+ \\| +(\\d+)");
        return new TextTable()
                .row("measurement", "RaftKit", "best peer", "ratio, side by side")
                .row(besidePeer(
                        "the tutorial's bank: one remote client, 1024 concurrent",
                        of("bank").at(1024)))
                .row(besidePeer("hash map: 64 remote clients", hashMaps))
                .row(besidePeer("engine: writes, 64 concurrent", of("writes").at(64)))
                .row(besidePeer("engine: writes, 1024 concurrent", of("writes").at(1024)))
                .row(besidePeer(
                        "engine: linearizable reads, 64 concurrent", of("reads").at(64)))
                .row("first commit after the leader's process was killed", text("median %.0f ms", failover), "", "");
    }

    private static List<String> besidePeer(String name, Figures all) {
        Figures best = all.peers().fastest();
        String peer = best.versions().stream()
                .findFirst()
                .map(version -> withoutRange(best.rate()) + "/s, " + version.split(" ", 2)[0])
                .orElse("");
        Figures own = all.own();
        return List.of(name, rateAndP99(own), peer, own.relativeTo(best));
    }

    private static String rateAndP99(Figures point) {
        return point.measurements().isEmpty()
                ? ""
                : withoutRange(point.rate()) + "/s, p99 " + withoutRange(point.p99()) + " ms";
    }

    /** Rounds a figure, and then removes its range. The order matters, because the range decides the precision. */
    private static String withoutRange(String figure) {
        return Rounding.of(figure).replaceFirst(" .*", "");
    }
}
