package io.raftkit.bench.compare;

import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Workload;
import io.raftkit.bench.compare.process.JvmLauncher;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportPage;
import io.raftkit.bench.compare.report.ReportTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** One run of {@code compare} or {@code latency}: measures the libraries, prints each result, and writes the report. */
final class BenchmarkRun {
    private final String command;
    private final String when = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    private final JvmLauncher launcher;
    private final Machine machine;
    private final List<RaftLibrary> libraries;
    private final Map<String, RaftLibrary.Settings> settings = new LinkedHashMap<>();
    private final Path out;
    private final List<Measurement> measurements = new ArrayList<>();

    BenchmarkRun(String command, List<RaftLibrary> libraries, JvmLauncher launcher, Path out) throws IOException {
        this.command = command;
        this.libraries = libraries;
        libraries.forEach(library -> settings.put(library.name(), library.settings()));
        this.out = Files.createDirectories(out);
        this.launcher = launcher;
        this.machine = Machine.inspect(launcher.directory());
    }

    /**
     * Measures each library at each point (a {@link Scenario} without its library) in each round. All libraries run at
     * a point before the next point, and each round starts with another library.
     *
     * @param jvms lists of points that share a JVM, and differ only in their load
     * @param sideBySide whether the libraries alternate window by window, and not JVM by JVM
     */
    void measureInRounds(List<List<Scenario>> jvms, int rounds, boolean sideBySide)
            throws IOException, InterruptedException {
        jvms.forEach(points -> points.forEach(this::requireSupportedSetup));
        List<RaftLibrary> order = new ArrayList<>(libraries);
        for (int round = 1; round <= rounds; round++) {
            for (List<Scenario> points : jvms) {
                List<List<Scenario>> contenders = order.stream()
                        .filter(library -> points.stream().anyMatch(point -> supports(library, point)))
                        .map(library -> points.stream()
                                .map(point -> point.withLibrary(library.name()))
                                .toList())
                        .toList();
                if (sideBySide) {
                    save(launcher.measureInTurns(contenders, round));
                } else {
                    for (List<Scenario> scenarios : contenders) {
                        measure(scenarios, round);
                    }
                }
            }
            Collections.rotate(order, -1);
        }
    }

    /** The libraries that support this scenario's workload and its number of remote clients. */
    List<RaftLibrary> librariesThatSupport(Scenario scenario) {
        requireSupportedSetup(scenario);
        return libraries.stream().filter(library -> supports(library, scenario)).toList();
    }

    private void requireSupportedSetup(Scenario scenario) {
        for (RaftLibrary library : libraries) {
            if (scenario.setup().groups() > 0) {
                requireGroups(library);
            }
            if (scenario.setup().spread() && !library.servesAtFollowers()) {
                throw new UsageException(library.name() + " cannot be measured with --spread");
            }
            if (scenario.setup().tls() && !library.hasTls()) {
                throw new UsageException(library.name() + " cannot be measured with --tls");
            }
            if (scenario.setup().roundTripMillis() > 0 && !library.worksThroughProxy()) {
                throw new UsageException(library.name() + " cannot be measured with --round-trip");
            }
        }
    }

    static void requireGroups(RaftLibrary library) {
        if (!library.hasGroups()) {
            throw new UsageException(library.name() + " cannot be measured with --groups: only raftkit with its"
                    + " shipped adapters, and jraft, support this option");
        }
    }

    private static boolean supports(RaftLibrary library, Scenario scenario) {
        boolean hasReads = !Set.of("write", Workload.IDLE).contains(scenario.workload());
        return library.worksWith(scenario.setup().clients())
                && (!hasReads || library.reads().contains(Workload.level(scenario.workload())));
    }

    /** Measures scenarios in one JVM, prints the results, and saves all results so far. */
    List<Measurement> measure(List<Scenario> scenarios, int round) throws IOException, InterruptedException {
        List<Measurement> results = launcher.measure(scenarios, round);
        save(results);
        return results;
    }

    private void save(List<Measurement> results) throws IOException {
        measurements.addAll(results);
        results.forEach(result -> System.out.println(line(result)));
        report().write(out.resolve("results.json"));
    }

    private static String line(Measurement measurement) {
        Scenario scenario = measurement.scenario();
        Report.Point point = Report.Point.of(scenario);
        String prefix = String.format(
                Locale.ROOT,
                "round %d, %s, %s, %s: ",
                measurement.round(),
                scenario.contender(),
                ReportTables.workload(point),
                ReportTables.load(point));
        if (!measurement.succeeded()) {
            return prefix + measurement.failure();
        }
        if (scenario.workload().equals(Workload.IDLE)) {
            return prefix + String.format(Locale.ROOT, "%.1f %% of a core", measurement.cpuPercent());
        }
        return prefix
                + String.format(
                        Locale.ROOT,
                        "%,.0f requests/s, p50 %,.0f us, p99 %,.0f us, %.1f us of CPU and %,.0f bytes per request",
                        measurement.perSecond(),
                        measurement.latency().p50(),
                        measurement.latency().p99(),
                        measurement.cpuMicrosPerOperation(),
                        measurement.bytesPerOperation());
    }

    /** Prints the report and writes it as a page. Returns the exit code: 1 if a measurement has failed. */
    int finish() throws IOException {
        System.out.println();
        System.out.println(ReportTables.text(report()));
        ReportTables.warning(report()).ifPresent(text -> System.out.println("WARNING: " + text));
        Path page = out.resolve("results.html");
        Files.writeString(page, ReportPage.of(report()));
        System.out.println("written: " + out.resolve("results.json") + ", " + page);
        return measurements.stream().allMatch(Measurement::succeeded) ? 0 : 1;
    }

    private Report report() {
        return new Report(command, when, machine, launcher.options(), settings, List.copyOf(measurements));
    }
}
