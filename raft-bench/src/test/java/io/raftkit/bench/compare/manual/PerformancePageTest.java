package io.raftkit.bench.compare.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.bench.Main;
import io.raftkit.bench.compare.Parser;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.manual.SectionResults.Limits;
import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Measurement.Latency;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the turns of the sections to the manual, with made-up results in place of the commands. */
class PerformancePageTest {
    private static final Limits LIMITS = new Limits(10, 3);
    private static final double WAITING_CONTENDERS = 15;
    private static final Latency LATENCY = new Latency(21_000, 22_000, 23_000, 24_000, 25_000);
    private static final Map<String, Integer> RATES = Map.of(
            "raftkit",
            120_000,
            "raftkit-example",
            60_000,
            "raftkit-json",
            30_000,
            "raftkit-rocksdb",
            80_000,
            "jraft",
            50_000);
    private static final String PRINTED = """
        commits relative to before                                   0.84\s
        | library   | fault  | count | median |
        | --------- | ------ | -----:| ------:|
        | raftkit   | killed |    10 |    205 |
        | etcd      | 2000 (1900-2100) | 1 | 1 |
        """;

    private final List<String> started = new ArrayList<>();
    private final Deque<Double> otherLoads = new ArrayDeque<>();
    private int cores = 2;
    private int disturbedWindows = 2;

    @TempDir
    Path root;

    private static Section section(String name) {
        return Section.ALL.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private SectionResults results() {
        return new SectionResults(root.resolve("results"));
    }

    private double run(List<String> given, Path output) throws IOException {
        List<String> arguments = new ArrayList<>(given);
        if (given.get(0).equals("servers")) {
            arguments.addAll(1, List.of("--windows", "3"));
        }
        double otherLoad = otherLoads.isEmpty() ? 1 : otherLoads.remove();
        Files.writeString(output, PRINTED);
        if (arguments.contains("--contenders") && arguments.contains("--windows")) {
            String names = arguments.get(arguments.indexOf("--contenders") + 1);
            started.add(names);
            boolean isAlone = !names.contains(",");
            report(names, isAlone ? otherLoad : WAITING_CONTENDERS, arguments)
                    .write(output.resolveSibling(SectionResults.REPORT));
            return isAlone ? 0 : otherLoad;
        }
        return otherLoad;
    }

    private Report report(String names, double otherLoad, List<String> arguments) {
        List<Measurement> points = new ArrayList<>();
        Map<String, RaftLibrary.Settings> settings = new LinkedHashMap<>();
        int windows = Integer.parseInt(arguments.get(arguments.lastIndexOf("--windows") + 1));
        for (String name : names.split(",", -1)) {
            String version = name.startsWith("raftkit") ? "RaftKit 7.0" : name + " 1.0";
            settings.put(name, new RaftLibrary.Settings(version, "sync", "TCP", "none", "settings of " + name));
            points.addAll(measurements(name, windows, otherLoad, arguments.get(0)));
        }
        Machine machine = new Machine("JDK 17", cores, "Xeon", 1 << 30, "Linux", "ext4", 150, 300, 0);
        return new Report("compare", "now", machine, List.of(), settings, points);
    }

    /** All libraries get faster from window to window, so only ratios of corresponding windows have no range. */
    private List<Measurement> measurements(String name, int windows, double otherLoad, String command) {
        List<Measurement> points = new ArrayList<>();
        Scenario base =
                new Scenario(name, "write", 3, 1, 0, 0, 256, 100, 0, 1000, new Setup(true, true, 20, false, false));
        List<Scenario> scenarios = switch (command) {
            case "latency" -> List.of(base.withOutstanding(1024), base.withRate(5, 50), base.withRate(8, 80));
            case "servers" -> List.of(base, base.withWorkload("linearizable"));
            default ->
                Stream.of(1, 64, 256, 1024, 8192).map(base::withOutstanding).toList();
        };
        for (Scenario scenario : scenarios) {
            for (int window = 1; window <= windows; window++) {
                double rate = RATES.getOrDefault(name, 40_000) * (0.8 + window / 10.0) / (scenario.rate() > 0 ? 2 : 1);
                double load = window <= disturbedWindows ? otherLoad : 0;
                Measurement point = new Measurement(
                        scenario, window, rate, LATENCY, LATENCY, 9, 190, 2000, 980, 0, 0, 0, load, 17, 0, null);
                points.add(window == 1 ? point.withLeaderChanges(1) : point.withCpuByRole(new CpuByRole(31, 12, 44)));
            }
        }
        return points;
    }

    private String publish() throws IOException {
        Files.createDirectories(root.resolve("docs/reference"));
        Files.writeString(root.resolve("README.md"), "before\n<!-- figures -->\nold\n<!-- end of figures -->\nafter\n");
        new PerformancePage(Section.ALL, results()).publish(root);
        return Files.readString(root.resolve("docs/reference/PERFORMANCE.md"));
    }

    @Test
    void manualGetsEveryFigureAndNamesEachTuning() throws Exception {
        for (Section section : Section.ALL) {
            results().measure(section, this::run, LIMITS);
        }
        String page = publish();
        assertThat(page)
                .doesNotContainIgnoringCase("not measured")
                .contains("| hash map, 64 clients | 30,000 (27,000-33,000) | 23 | 31 | 12 | 44 | 0.75 |")
                .contains("| 10,000,000 | 40,000 (36,000-44,000) | 23 | 31 | 12 | 44 | 10 |")
                .contains("| 80 % | 20,000 (18,000-22,000) | 21 | 23 | 24 |", "**Release:** RaftKit 7.0.")
                .contains("- **Peers:** jraft-rpc 1.0; jraft-defaults 1.0; jraft 1.0; microraft 1.0;", "; etcd 1.0;")
                .contains("- `jraft`: settings of jraft", "| **relative to the best peer** | 2.4 |")
                .contains(
                        "| 1024 | 64, with values of 64 KiB |",
                        "| `microraft` |" + " 40,000 (36,000-44,000) |".repeat(3) + " |\n")
                .contains("| `jraft` |" + " 50,000 (45,000-55,000) |".repeat(4), "--value 65536")
                .contains("| 100 groups, 8192 concurrent | 120,000 (110,000-130,000) | 23 | 9.0 |")
                .contains("| 1,000 groups, 256 concurrent | 120,000 (110,000-130,000) | 23 | 9.0 |")
                .contains("| 64 clients | 40,000 (36,000-44,000) | 23 | 31 | 12 | 44 |")
                .contains("| 2,000 (1,900-2,100) |", "\n| killed | 10 | 210 |", "--side-by-side --windows 3 --rounds 2")
                .contains(
                        "| RaftKit, put | 60,000 (54,000-66,000) | 23 | 55 | 1.5 |",
                        "servers --warmup 60s --window 3s`")
                .contains("| etcd, get | 40,000 (36,000-44,000) | 23 | 55 | |")
                .contains("| RocksDB | 100,000 (72,000-140,000) | 2.0 | 23 |");
        assertThat(page.lines().count()).isLessThanOrEqualTo(248);
        assertThat(Files.readString(root.resolve("README.md")))
                .startsWith("before\n<!-- figures -->\n")
                .contains("---:|\n| the tutorial's bank: one remote client, 1024 concurrent | 40,000/s, p99 23 ms |")
                .contains("RaftKit 7.0", "2 cores of Xeon")
                .contains("| engine: writes, 1024 concurrent | 120,000/s, p99 23 ms | 50,000/s, jraft | 2.4 |")
                .contains("| engine: writes, 64 concurrent | 120,000/s, p99 23 ms |", "median 210 ms", "takes 0.15 ms")
                .doesNotContain("old")
                .endsWith("<!-- end of figures -->\nafter\n");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(root.resolve("docs/reference/performance.svg").toFile())
                        .getElementsByTagName("polyline")
                        .getLength())
                .isEqualTo(section("writes").contenders().size());
    }

    @Test
    void aChapterThatTheReadmeDoesNotSummarizeCanBeMeasuredAlone() throws Exception {
        for (Section section : Section.ALL) {
            results().measure(section, this::run, LIMITS);
        }
        String before = publish();
        SectionResults later = new SectionResults(root.resolve("later"));
        cores = 8;
        for (String name : List.of("state", "state-alone", "groups", "lease", "servers", "writes", "reads")) {
            later.measure(section(name), this::run, LIMITS);
        }

        assertThat(new PerformancePage(Section.ALL, later).update(root))
                .containsExactly("The example server beside etcd", "State on disk");

        String after = Files.readString(root.resolve("docs/reference/PERFORMANCE.md"));
        assertThat(after).contains("--contenders raftkit-disk\n```\n\nMeasured separately", "\n8 cores of Xeon");
        assertThat(after.replaceAll("(?s)Measured separately.*?\n\n", "")).isEqualTo(before);
    }

    @Test
    void noChapterIsReplacedWhileTheMachineIsUnknown() throws Exception {
        String before = publish();
        results().measure(section("snapshots"), this::run, LIMITS);
        assertThat(new PerformancePage(Section.ALL, results()).update(root)).isEmpty();
        assertThat(root.resolve("docs/reference/PERFORMANCE.md")).hasContent(before);
    }

    @Test
    void commandsOfAllSectionsAreValid() {
        for (Section section :
                Stream.concat(Section.ALL.stream(), Section.EXTRA.stream()).toList()) {
            for (String line : List.of(section.commandLine(), section.command(), section.brief())) {
                assertThat(Parser.of(Main.class).parseArgs(line.split(" ", -1)).hasSubcommand())
                        .as(line)
                        .isTrue();
            }
        }
    }

    @Test
    void librariesTakeTurnsAndARoundThatSawOtherLoadIsRepeated() throws Exception {
        otherLoads.addAll(List.of(1.0, 11.0));
        results().measure(section("reads"), this::run, LIMITS);
        assertThat(started)
                .containsExactly("raftkit,jraft,microraft", "jraft,microraft,raftkit", "jraft,microraft,raftkit");
        assertThat(publish()).contains("took at most 15 % of a core", "stole 17 %");
    }

    @Test
    void sectionThatKeepsSeeingOtherLoadIsNotPublishedAndGoesOnLater() throws Exception {
        otherLoads.addAll(List.of(1.0, 50.0, 50.0, 50.0));
        results().measure(section("lease"), this::run, LIMITS);
        assertThat(results().isComplete(section("lease"))).isFalse();
        assertThat(publish()).doesNotContain("120,000").contains("Not measured.");

        started.clear();
        results().measure(section("lease"), this::run, LIMITS);
        assertThat(started).containsExactly("raftkit-on-caller,jraft,raftkit");
        String header = "| lease reads/s; concurrent: | 1 | 64 | 1024 |\n| --- | ---:| ---:| ---:|\n";
        assertThat(publish()).contains(header + "| `raftkit` | 120,000 (110,000-130,000) |");
    }

    @Test
    void otherLoadInOneOfThreeWindowsIsAcceptedAndNamed() throws Exception {
        disturbedWindows = 1;
        otherLoads.add(50.0);
        results().measure(section("groups").limitedTo(1), this::run, LIMITS);
        assertThat(started).hasSize(1);
        results().measure(section("groups"), this::run, LIMITS);
        assertThat(publish()).contains("took at most 50 % of a core");
    }

    @Test
    void sectionsThatAreNotOnThePageCanBeNamed() throws Exception {
        SectionResults trial = new SectionResults(root.resolve("brief"));
        for (Section section : Section.EXTRA) {
            trial.measure(section.briefly(), this::run, LIMITS);
        }
        String names = "million,processes,sessions,crowd,neighbours,long,propose,client,clients,etcd,latency";
        assertThat(Parser.of(Main.class)
                        .execute("performance", "--brief", "--sections", names, "--out", root.toString()))
                .isZero();
        assertThat(trial.output(Section.EXTRA.get(0).briefly()))
                .isEqualTo(PRINTED.lines().toList());
        assertThat(root.resolve("brief/PERFORMANCE.md")).content().doesNotContain("120,000");
    }

    @Test
    void figuresHaveTwoDigits() {
        assertThat(Rounding.of("p99 33.4 (21.0-41.9)")).isEqualTo("p99 33 (21-42)");
        assertThat(Rounding.of("33.4 (21.0-142.0)")).isEqualTo("33 (21-140)");
        assertThat(Rounding.of("7112 (7090-7140)")).isEqualTo("7,100");
        assertThat(Rounding.of("9,712 (6.14/20.3)")).isEqualTo("9,700 (6.1/20)");
    }

    @Test
    void commandWithoutReportIsJudgedByTheLoadOfItsWholeRun() throws Exception {
        otherLoads.addAll(List.of(50.0, 50.0, 50.0));
        results().measure(section("failover"), this::run, LIMITS);
        assertThat(results().output(section("failover"))).isEmpty();
    }

    @Test
    void resultsOfATrialAreNotThoseOfTheSection() throws Exception {
        results().measure(section("groups").briefly(), this::run, LIMITS);
        assertThat(results().isComplete(section("groups"))).isFalse();
    }

    @Test
    void resultsOfTwoMachinesMakeNoPage() throws Exception {
        results().measure(section("groups"), this::run, LIMITS);
        cores = 8;
        results().measure(section("lease"), this::run, LIMITS);
        assertThatThrownBy(this::publish).hasMessageContaining("different machines");
    }
}
