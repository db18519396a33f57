package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.compare.measurement.Counts;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Measurement.Latency;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.report.JmhReport;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportPage;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.RoundStatistics;
import io.raftkit.bench.compare.report.RoundStatistics.Spread;
import io.raftkit.bench.compare.report.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

class ReportTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Latency LATENCY = new Latency(1, 2, 3, 4, 5);

    /** Results of {@code compare} as version 0.1.0 wrote them. */
    private static final String RELEASED_RESULTS = """
        {
          "command" : "compare --outstanding 16",
          "when" : "2026-01-02T03:04:05Z",
          "machine" : {
            "jdk" : "OpenJDK 17", "cores" : 2, "processor" : "Xeon", "memoryBytes" : 1073741824,
            "kernel" : "Linux 6", "fileSystem" : "ext4", "fsyncMicrosMedian" : 100.0, "fsyncMicrosP99" : 200.0,
            "loadAverage" : 0.1
          },
          "jvm" : [ "-Xmx2g" ],
          "contenders" : {
            "raftkit" : {
              "version" : "RaftKit 0.1.0", "durability" : "fdatasync", "transport" : "TCP", "checksum" : "CRC32C",
              "tuning" : "defaults"
            }
          },
          "measurements" : [ {
            "scenario" : {
              "contender" : "raftkit", "workload" : "write", "members" : 3, "outstanding" : 16, "rate" : 0,
              "percentOfCapacity" : 0, "valueBytes" : 256, "keys" : 10000, "warmUpMillis" : 10000,
              "windowMillis" : 15000
            },
            "round" : 1,
            "perSecond" : 40427.5,
            "latency" : { "p50" : 350.0, "p90" : 600.0, "p99" : 1200.0, "p999" : 3000.0, "max" : 9000.0 },
            "fromSubmission" : { "p50" : 350.0, "p90" : 600.0, "p99" : 1200.0, "p999" : 3000.0, "max" : 9000.0 },
            "cpuMicrosPerOperation" : 38.3, "cpuPercent" : 155.0, "bytesPerOperation" : 3544.0,
            "collections" : 7, "collectionMillis" : 30, "fullCollections" : 0, "foreignCpuPercent" : 2.0,
            "failure" : null
          } ]
        }
        """;

    @Test
    void medianOfAnEvenNumberIsTheMeanOfTheMiddleTwo() {
        assertThat(Spread.of(new double[] {9, 1, 5})).isEqualTo(new Spread(5, 1, 9));
        assertThat(Spread.of(new double[] {9, 1, 5, 7})).isEqualTo(new Spread(6, 1, 9));
    }

    @Test
    void ratioIsRelativeToTheFastestOtherLibraryOfTheSameRound() {
        RoundStatistics own = new RoundStatistics(List.of(measured("a", 1, 300), measured("a", 2, 100)));
        RoundStatistics slow = new RoundStatistics(List.of(measured("b", 1, 100), measured("b", 2, 100)));
        RoundStatistics uneven = new RoundStatistics(List.of(measured("c", 1, 50), measured("c", 2, 200)));
        assertThat(own.ratioToBest("a", Map.of("a", own, "b", slow, "c", uneven)))
                .isEqualTo(new Spread(1.75, 0.5, 3));
    }

    @Test
    void ratiosCompareWindowsOfTheSameTurnAndLeaveOutUnknownCounts() {
        Counts own = new Counts(500, -1, 3);
        Counts other = new Counts(2000, -1, 4);
        Report report = report(List.of(
                measured("a", 1, 100).withCounts(own),
                measured("a", 2, 900).withCounts(own),
                measured("b", 1, 50).withCounts(other),
                measured("b", 2, 300).withCounts(other)));

        assertThat(ReportTables.text(report).replaceAll(" +", " "))
                .contains("| a / b | 2.50 (2.00-3.00) | 1.00 | 0.25 | 0.75 |", "| 2,000 | 4.000 |")
                .doesNotContain("r/w calls");
        assertThat(ReportPage.of(report)).contains("a / b");
    }

    @Test
    void failedRoundsDoNotCount() {
        Measurement failed = Measurement.failed(scenario("b", 16), 1, "exit 1");
        RoundStatistics own = new RoundStatistics(List.of(measured("a", 1, 300)));
        RoundStatistics broken = new RoundStatistics(List.of(failed));
        assertThat(own.ratioToBest("a", Map.of("a", own, "b", broken))).isNull();
        assertThat(broken.hasSucceeded()).isFalse();
        assertThat(new RoundStatistics(List.of(failed, measured("b", 2, 7))).median(Measurement::perSecond))
                .isEqualTo(7);
    }

    @Test
    void textAndPageShowResultsFailuresAndSettings() {
        Measurement failed = Measurement.failed(scenario("b", 16), 1, "exit 1: <no> leader");
        Report report = report(List.of(measured("a", 1, 123_456), measured("a", 2, 99_999), failed));
        assertThat(ReportTables.text(report))
                .contains(
                        "111,728 (99,999-123,456)",
                        "- requests/s: ",
                        "b failed: exit 1: <no> leader",
                        "fsync of everything");
        assertThat(ReportPage.of(report))
                .contains("111,728", "exit 1: &lt;no&gt; leader", "fsync of everything", "<polyline")
                .doesNotContain("http");
    }

    @Test
    void summaryComparesWithTheFastestOtherLibraryAndNamesFailures() {
        Measurement failed = Measurement.failed(scenario("c", 16), 1, "exit 1");
        Report compared = report(List.of(
                measured("raftkit", 1, 3_000),
                measured("a", 1, 1_000),
                measured("b", 1, 2_000),
                measured("raftkit-session", 1, 2_500),
                failed));
        Report alone = report(List.of(measured("raftkit", 1, 7_777)));

        assertThat(SummaryCommand.text(List.of(compared, alone)))
                .containsPattern("write, 256 B, 3 nodes +\\| +100 \\| +16 \\| +3,000 \\| +2,000 b \\| +1.50 \\|")
                .contains("c failed: exit 1")
                .doesNotContain("7,777");
    }

    @Test
    void idleClusterHasNoResultsPerRequest() {
        Scenario idle = scenario("a", 0).withWorkload("idle");
        Report report = report(List.of(new Measurement(
                idle, 1, 0, Latency.NONE, Latency.NONE, 27_000, 2.7, 9_999, 0, 0, 0, 0, -1, 0, 0, null)));
        assertThat(ReportTables.text(report))
                .contains("no requests", "2.7", "unknown")
                .doesNotContain("27,000", "9,999");
    }

    @Test
    void unknownWorkloadIsRefused() {
        assertThatThrownBy(() -> scenario("a", 1).withWorkload("reads"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("linearizable");
    }

    @Test
    void reportCommandReadsResultsOfTheReleasedVersion(@TempDir Path directory) throws IOException {
        Path results = Files.writeString(directory.resolve("results.json"), RELEASED_RESULTS);
        Parser.of(new ReportCommand()).execute("--in", results.toString());
        assertThat(directory.resolve("results.html")).content().contains("40,428", "RaftKit 0.1.0", "fdatasync");
    }

    @Test
    void formatOfResultsIsThatOfTheReleasedVersion(@TempDir Path directory) throws IOException {
        Path results = Files.writeString(directory.resolve("results.json"), RELEASED_RESULTS);
        Path written = directory.resolve("written.json");
        Report.read(results).write(written);
        assertThat(JSON.readTree(written.toFile())).isEqualTo(JSON.readTree(RELEASED_RESULTS));
    }

    @Test
    void tableLeavesOutEmptyColumnsAndAlignsNumbersToTheRight() {
        TextTable table =
                new TextTable().row("name", "of", "number").row("a", "", "1").row("bcdef", "", "1,234");

        assertThat(table.toString()).isEqualTo("""
            | name  | number |
            | ----- | ------:|
            | a     |      1 |
            | bcdef |  1,234 |
            """);
    }

    @Test
    void processorTimeOfOtherProcessesIsAWarning() {
        Measurement quiet = measured("a", 1, 300);
        Measurement disturbed =
                new Measurement(scenario("a", 16), 2, 200, LATENCY, LATENCY, 10, 100, 1000, 0, 0, 0, 0, 85, 0, 0, null);

        assertThat(ReportTables.warning(report(List.of(quiet)))).isEmpty();
        assertThat(ReportPage.of(report(List.of(quiet, disturbed))))
                .contains("<p class=\"warning\" role=\"alert\">Other processes used up to 85 % of a core");
    }

    @Test
    void leaderChangesAreShownAndSaved() throws IOException {
        Measurement changed = measured("a", 1, 300).withLeaderChanges(2);

        assertThat(ReportTables.text(report(List.of(changed)))).contains("leader changes |", "- leader changes: ");
        assertThat(ReportTables.text(report(List.of(measured("a", 1, 300))))).doesNotContain("leader changes");
        assertThat(JSON.readValue(JSON.writeValueAsString(changed), Measurement.class))
                .isEqualTo(changed);
    }

    @Test
    void reportOfJmhShowsNothingThatWasNotRecorded() throws IOException {
        String page = new JmhReport(JSON.readTree("""
            [{"benchmark": "io.raftkit.bench.ClusterBenchmark.requests", "mode": "thrpt",
              "primaryMetric": {"score": 105000.0, "scoreError": "NaN", "scoreUnit": "ops/s"}}]
            """)).page();

        assertThat(page)
                .contains("105,000 requests/s", "throughput", "<dt>machine</dt><dd>not recorded")
                .doesNotContain("NaN", ">+/-<", "cores");
    }

    @Test
    void reportOfJmhShowsTheMachineAndTheLoadOfTheRun() throws IOException {
        JmhReport report = new JmhReport(JSON.readTree("""
            [{"benchmark": "a.ClusterBenchmark.requests", "mode": "thrpt", "params": {"log": "mapdb", "nodes": "3"},
              "primaryMetric": {"score": 2000, "scoreUnit": "ops/s"}, "machine": {"machine": "96 cores"},
              "secondaryMetrics": {"cpuTime": {"score": 38.5}, "otherProcesses": {"score": 85}}},
             {"benchmark": "a.ClusterBenchmark.requests", "mode": "thrpt", "params": {"log": "a.Own", "nodes": "3"},
              "primaryMetric": {"score": 1000, "scoreUnit": "ops/s"}}]
            """));

        assertThat(List.of(report.text(), report.page()))
                .allSatisfy(shown -> assertThat(shown)
                        .contains(
                                "96 cores",
                                "Other processes used up to 85 %",
                                "ClusterBenchmark.requests with nodes=3",
                                "log=a.Own",
                                "38.50")
                        .doesNotContain("ops/s"));
    }

    private static JmhReport appends(String log, String mode, double score, String unit) throws IOException {
        String result = """
            {"benchmark": "a.LogAppendBenchmark.appendLatency", "mode": "%s", "syncMicros": 128.0,
             "params": {"batch": "%s", "log": "%s", "size": "256"},
             "primaryMetric": {"score": %s, "scoreError": 12345, "scoreUnit": "%s"},
             "secondaryMetrics": {"cpuTime": {"score": 1038.5}, "entries": {"score": 1234567, "scoreUnit": "ops/s"},
                                  "p0.90": {"score": 2222, "scoreUnit": "us/op"},
                                  "p0.99": {"score": 3333, "scoreUnit": "us/op"}}}
            """;
        return new JmhReport(JSON.readTree("[" + result.formatted(mode, 1, log, score, unit) + ","
                + result.formatted("thrpt", 1024, "mapdb", 900, "ops/s") + "]"));
    }

    @ParameterizedTest
    @CsvSource({
        "a.Own, sample, 12, us/op, true",
        "a.Own, thrpt, 83333, ops/s, true",
        "a.Own, avgt, 0.012, ms/op, true",
        "a.Own, sample, 100, us/op, false",
        "a.Own, thrpt, 12, ops/s, false",
        "memory, sample, 12, us/op, false"
    })
    void logThatIsFasterThanASyncIsNamed(String log, String mode, double score, String unit, boolean isNamed)
            throws IOException {
        JmhReport report = appends(log, mode, score, unit);

        for (String shown : List.of(report.text(), report.page())) {
            assertThat(shown.contains(log + " appends in 12 us, but a sync of this disk takes 128 us"))
                    .as(shown)
                    .isEqualTo(isNamed);
            assertThat(shown.contains("cannot be syncing")).as(shown).isEqualTo(isNamed);
            assertThat(shown).doesNotContain("mapdb appends");
        }
    }

    @Test
    void rareSlowAppendsDoNotHideThatTheOthersAreNotSynced() throws IOException {
        JmhReport report = new JmhReport(JSON.readTree("""
            [{"benchmark": "a.LogAppendBenchmark.appendLatency", "mode": "sample", "syncMicros": 128.0,
              "params": {"log": "a.Own"}, "primaryMetric": {"score": 99, "scoreUnit": "us/op"},
              "secondaryMetrics": {"p0.50": {"score": 12, "scoreUnit": "us/op"}}}]
            """));

        assertThat(report.text()).contains("a.Own appends in 12 us");
    }

    @Test
    void summaryOfJmhFitsATerminal() throws IOException {
        String text = appends("com.example.storage.BerkeleyAdapters", "thrpt", 123_456, "ops/s")
                .text();

        assertThat(text.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
        assertThat(text).contains("123,456 operations/s", "1,234,567 entries/s", "3,333 us/op", "in microseconds.");
    }

    @Test
    void eachCombinationOfAdaptersIsAContender() {
        assertThat(RaftKitWithAdapters.combinations(
                        Map.of(AdapterKind.STATE, List.of("memory", "b.S"), AdapterKind.LOG, List.of("a.L", "mapdb"))))
                .containsExactly("raftkit-log=a.L", "raftkit-log=a.L+state=b.S", "raftkit", "raftkit-state=b.S");
    }

    private static Report report(List<Measurement> measurements) {
        Machine machine = new Machine("JDK", 2, "a processor", 1 << 30, "Linux", "ext4", 100, 200, 0.1);
        RaftLibrary.Settings settings =
                new RaftLibrary.Settings("1.0", "fsync of everything", "TCP", "CRC32C", "defaults");
        Map<String, RaftLibrary.Settings> libraries = new TreeMap<>();
        measurements.forEach(each -> libraries.put(each.scenario().contender(), settings));
        return new Report("compare", "now", machine, List.of("-Xmx1g"), libraries, measurements);
    }

    private static Scenario scenario(String library, int outstanding) {
        return new Scenario(library, "write", 3, outstanding, 0, 0, 256, 100, 0, 1000, Setup.PLAIN);
    }

    private static Measurement measured(String library, int round, double perSecond) {
        return new Measurement(
                scenario(library, 16), round, perSecond, LATENCY, LATENCY, 10, 100, 1000, 0, 0, 0, 0, 0, 0, 0, null);
    }
}
