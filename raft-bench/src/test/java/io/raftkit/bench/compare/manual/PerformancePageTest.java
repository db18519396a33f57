package io.raftkit.bench.compare.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.bench.Main;
import io.raftkit.bench.compare.Parser;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.manual.SectionResults.Limits;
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
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the turns of the sections to the manual, with made-up results in place of the commands. */
class PerformancePageTest {
    private static final Limits LIMITS = new Limits(10, 3);
    private static final Latency LATENCY = new Latency(21_000, 22_000, 23_000, 24_000, 25_000);
    private static final Map<String, Integer> RATES =
            Map.of("raftkit", 120_000, "raftkit-no-snapshots", 150_000, "raftkit-rocksdb", 80_000, "jraft", 50_000);
    private static final String PRINTED = """
        warming up RaftKit, 0 of 60 s: 1000 puts/s, 2000 gets/s
        warming up RaftKit, 10 of 60 s: 3000 puts/s, 4000 gets/s
        commits relative to before                                   0.84\s
        | name      | fault  | count | median |
        | --------- | ------ | -----:| ------:|
        | raftkit   | killed |    10 |    205 |
        | etcd, put | 2000 (1900 to 2100) | 1 | 1 |
        """;

    private final List<String> started = new ArrayList<>();
    private final Deque<Double> otherLoads = new ArrayDeque<>();
    private int cores = 2;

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

    private double run(List<String> arguments, Path output) throws IOException {
        double otherLoad = otherLoads.isEmpty() ? 1 : otherLoads.remove();
        Files.writeString(output, PRINTED);
        if (arguments.contains("--contenders")) {
            String name = arguments.get(arguments.indexOf("--contenders") + 1);
            started.add(name);
            report(name, otherLoad, arguments.contains("--groups")).write(output.resolveSibling(SectionResults.REPORT));
            return 0;
        }
        return otherLoad;
    }

    private Report report(String name, double otherLoad, boolean hasGroups) {
        List<Measurement> points = new ArrayList<>();
        Setup far = new Setup(true, true, 20, false, false);
        Scenario lone = new Scenario(name, "write", 3, 1024, 0, 50, 256, 100, 0, 1000, Setup.PLAIN);
        List<Scenario> scenarios = hasGroups
                ? List.of(lone, lone.withSetup(Setup.PLAIN.withGroups(100, 0)))
                : Stream.of(1, 16, 64, 256, 1024, 4096)
                        .map(count -> new Scenario(name, "write", 3, count, 0, 50, 256, 100, 0, 1000, far))
                        .toList();
        for (Scenario scenario : scenarios) {
            double rate = RATES.getOrDefault(name, 40_000);
            points.add(new Measurement(
                    scenario, 1, rate, LATENCY, LATENCY, 9, 190, 2000, 980, 0, 0, 0, otherLoad, 17, 0, null));
        }
        Machine machine = new Machine("JDK 17", cores, "Xeon", 1 << 30, "Linux", "ext4", 150, 300, 0);
        RaftLibrary.Settings settings = new RaftLibrary.Settings("1", "sync", "TCP", "none", "settings of " + name);
        return new Report("compare", "now", machine, List.of(), Map.of(name, settings), points);
    }

    private String publish() throws IOException {
        Files.createDirectories(root.resolve("docs"));
        Files.writeString(root.resolve("README.md"), "before\n<!-- figures -->\nold\n<!-- end of figures -->\nafter\n");
        new PerformancePage(Section.ALL, results()).publish(root);
        return Files.readString(root.resolve("docs/PERFORMANCE.md"));
    }

    @Test
    void manualGetsEveryFigureAndNamesEachTuning() throws Exception {
        for (Section section : Section.ALL) {
            results().measure(section, this::run, LIMITS);
        }
        String page = publish();
        assertThat(page)
                .doesNotContainIgnoringCase("not measured")
                .contains("| `raftkit-no-snapshots`: settings of raftkit-no-snapshots | 150,000 |")
                .contains("| **`raftkit` relative to the best peer** | 2.4 |")
                .contains("| 100 groups | 1024 | 120,000 | 1.0 | 2.4 |")
                .contains("| the same with a million keys | 0.80 |")
                .contains("reaches 1.5 times the puts", "writes 1.1 bytes to disk", "| 2,000 (1,900 to 2,100) |")
                .contains("settings of raftkit-rocksdb | 80,000 | 0.67 | 2.0 |");
        assertThat(page.lines()).hasSizeLessThanOrEqualTo(213);
        assertThat(Files.readString(root.resolve("README.md")))
                .startsWith("before\n<!-- figures -->\n")
                .contains("| writes, 64 concurrent | 120,000/s, p99 23 ms |", "median 210 ms", "takes 0.15 ms")
                .doesNotContain("old")
                .endsWith("<!-- end of figures -->\nafter\n");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(root.resolve("docs/performance.svg").toFile())
                        .getElementsByTagName("polyline")
                        .getLength())
                .isEqualTo(section("writes").contenders().size());
    }

    @Test
    void commandsOfAllSectionsAreValid() {
        for (Section section : Section.ALL) {
            for (String line : List.of(section.commandLine(), section.briefly().commandLine())) {
                assertThat(Parser.of(Main.class).parseArgs(line.split(" ", -1)).hasSubcommand())
                        .as(line)
                        .isTrue();
            }
        }
    }

    @Test
    void librariesTakeTurnsAndOneThatSawOtherLoadIsRepeated() throws Exception {
        otherLoads.addAll(List.of(1.0, 11.0));
        results().measure(section("reads"), this::run, LIMITS);
        assertThat(started).containsExactly("raftkit", "jraft", "jraft", "microraft", "jraft", "microraft", "raftkit");
        assertThat(publish()).contains("took at most 1 % of a core", "stole 17 %");
    }

    @Test
    void sectionThatKeepsSeeingOtherLoadIsNotPublishedAndGoesOnLater() throws Exception {
        otherLoads.addAll(List.of(1.0, 50.0, 50.0, 50.0));
        results().measure(section("lease"), this::run, LIMITS);
        assertThat(results().isComplete(section("lease"))).isFalse();
        assertThat(publish()).doesNotContain("120,000").contains("Not measured.", "reaches ? times");

        started.clear();
        results().measure(section("lease"), this::run, LIMITS);
        assertThat(started).containsExactly("jraft");
        assertThat(publish()).contains("| lease, `raftkit` | 120,000 |");
    }

    @Test
    void commandWithoutReportIsJudgedByTheLoadOfItsWholeRun() throws Exception {
        otherLoads.addAll(List.of(50.0, 50.0, 50.0));
        results().measure(section("failover"), this::run, LIMITS);
        assertThat(results().output(section("failover"))).isEmpty();
    }

    @Test
    void resultsOfATrialAreNotThoseOfTheSection() throws Exception {
        results().measure(section("long").briefly(), this::run, LIMITS);
        assertThat(results().isComplete(section("long"))).isFalse();
    }

    @Test
    void resultsOfTwoMachinesMakeNoPage() throws Exception {
        results().measure(section("long"), this::run, LIMITS);
        cores = 8;
        results().measure(section("lease"), this::run, LIMITS);
        assertThatThrownBy(this::publish).hasMessageContaining("different machines");
    }
}
