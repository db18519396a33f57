package io.raftkit.bench.compare;

import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of the commands that put load on clusters of libraries. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class LoadOptions {
    enum JvmFor {
        POINT,
        WORKLOAD
    }

    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Mixin
    ClusterOptions cluster;

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys, or accounts of the bank.")
    int keys = 10_000;

    @Option(names = "--random-keys", description = "Picks keys at random, not in ascending order.")
    boolean randomKeys;

    @Option(names = "--fill", description = "Writes each key once before the warm-up.")
    boolean fill;

    @Option(names = "--processes", description = "Runs each member in its own JVM, and the load in the leader's.")
    boolean processes;

    @Option(
            names = "--clients",
            paramLabel = "NUMBERS",
            defaultValue = "0",
            description = "Remote clients that share the requests, with a JVM for them and one for each server;"
                    + " 0 sends the requests in the leader's JVM.")
    Parser.Numbers clients;

    @Option(
            names = "--spread",
            description = "Spreads the remote clients over all servers; only for raftkit-example and etcd.")
    boolean spread;

    @Option(names = "--tls", description = "Connects the members with TLS 1.3; only for RaftKit.")
    boolean tls;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds; the results are medians over them.")
    int rounds = 3;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "Load before each measurement, such as 500ms, 10s or 1m.")
    Duration warmUp;

    @Option(names = "--window", paramLabel = "TIME", defaultValue = "15s", description = "Time of each measurement.")
    Duration window;

    @Option(
            names = "--windows",
            paramLabel = "N",
            description = "Measurements of each point after one warm-up; each counts as a round.")
    int windows = 1;

    @Option(
            names = "--jvm-for",
            paramLabel = "WHAT",
            defaultValue = "point",
            description = "A new JVM and warm-up for each point, or for each workload.")
    JvmFor jvmFor;

    @Option(
            names = "--side-by-side",
            description = "Keeps all contenders running, and gives each one window in turn."
                    + " Needs memory for all their heaps.")
    boolean sideBySide;

    @Option(names = "--out", paramLabel = "DIR", description = "Directory for results.json and results.html.")
    Path out = Path.of("target/bench-results");

    /**
     * A template scenario with the configured keys, warm-up, window and {@link Setup}. Its other fields are
     * placeholders.
     */
    Scenario scenario() {
        if (keys < 1) {
            throw new UsageException("--keys must be at least 1, not " + keys);
        }
        if (windows < 1) {
            throw new UsageException("--windows must be at least 1, not " + windows);
        }
        return new Scenario("", "write", 3, 1, 0, 0, 256, keys, warmUp.toMillis(), window.toMillis(), setup(0));
    }

    /** Divides the points (the scenarios to measure) of one workload among JVMs. Returns one list per JVM. */
    List<List<Scenario>> byJvm(List<Scenario> points) {
        return jvmFor == JvmFor.POINT
                ? points.stream().map(point -> inWindows(List.of(point))).toList()
                : List.of(inWindows(points));
    }

    /** Repeats the whole list of points once for each measurement window, so that the points alternate. */
    List<Scenario> inWindows(List<Scenario> points) {
        return Collections.nCopies(windows, points).stream()
                .flatMap(List::stream)
                .toList();
    }

    Setup setup(int roundTripMillis) {
        Setup setup = new Setup(processes, tls, roundTripMillis, randomKeys, fill);
        return spread ? setup.withSpreadClients() : setup;
    }

    /** One copy of the scenario for each value of {@code --clients}. */
    List<Scenario> withClients(Scenario scenario) {
        return clients.all().stream()
                .map(count -> scenario.withSetup(scenario.setup().withClients(count)))
                .toList();
    }

    BenchmarkRun newRun() throws IOException {
        List<RaftLibrary> libraries = cluster.libraries();
        for (RaftLibrary library : libraries) {
            if (clients.all().stream().noneMatch(library::worksWith)) {
                throw new UsageException(library.name()
                        + (library.worksWith(0)
                                ? " cannot be measured with --clients: use a server, such as raftkit-json"
                                : " needs --clients of 1 or more"));
            }
        }
        for (int count : clients.all()) {
            if (libraries.stream().noneMatch(library -> library.worksWith(count))) {
                throw new UsageException("none of the contenders can be measured with --clients " + count);
            }
        }
        String line =
                String.join(" ", command.root().commandLine().getParseResult().originalArgs());
        return new BenchmarkRun(line, libraries, cluster.launcher(), out);
    }
}
