package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Latencies;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.OtherBuild;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.measurement.ClusterJvms;
import io.raftkit.bench.compare.measurement.Counters;
import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.ProcessCosts;
import io.raftkit.bench.compare.measurement.Roles;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;

/**
 * Main class of a JVM that measures one library and exits, so that no library runs with the heap, caches and compiled
 * code that another has left. With {@link Setup#processes}, each member has such a JVM, and the leader's JVM measures.
 * With {@link Setup#clients}, this JVM has the clients, and starts a JVM for each server.
 */
public final class MeasurementProcess {
    /** In place of the port of a {@link Gate}, for a library that does not alternate with other libraries. */
    static final int NO_GATE = 0;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Logger LOG = LoggerFactory.getLogger(MeasurementProcess.class);
    private static final int CONCURRENT_WHILE_FILLING = 256;
    private static final long SETTLE_MILLIS = 1000;

    /**
     * The warm-up time is divided by this for the second warm-up, before the fixed rates. That warm-up is needed
     * because a fixed rate runs some code that the preceding closed loop has not run.
     */
    private static final int SECOND_WARM_UP_RATIO = 4;

    private MeasurementProcess() {}

    /**
     * Arguments: a JSON array of {@link Scenario}, a JSON array of {@link MemberConfig}, the result file, and the port
     * of the {@link Gate}.
     */
    public static void main(String[] arguments) {
        ChildJvm.exitWithParent();
        int exit = 1;
        try {
            List<Scenario> scenarios = List.of(JSON.readValue(arguments[0], Scenario[].class));
            RaftLibrary library = OtherBuild.libraryOf(scenarios.get(0).contender());
            List<MemberConfig> members = List.of(JSON.readValue(arguments[1], MemberConfig[].class));
            Setup setup = scenarios.get(0).setup();
            Path result = Path.of(arguments[2]);
            int gate = Integer.parseInt(arguments[3]);
            if (setup.clients() > 0) {
                try (ServedCluster cluster = new ServedCluster((RemoteLibrary) library, members, setup)) {
                    JSON.writeValue(result.toFile(), measure(scenarios, cluster, gate));
                }
            } else {
                measureInLeader(scenarios, InProcessCluster.start(library, members, setup), result, gate);
            }
            exit = 0;
        } catch (Exception | LinkageError e) {
            LOG.error("measurement failed", e);
        }
        // Some libraries leave threads running that would keep the JVM alive.
        System.exit(exit);
    }

    private static void measureInLeader(List<Scenario> scenarios, InProcessCluster cluster, Path result, int gate)
            throws Exception {
        boolean isAlone = !scenarios.get(0).setup().processes();
        if (!isAlone) {
            ClusterJvms.register();
            cluster.awaitLeadership();
            claimMeasurement(Path.of(result + ".leader"));
        }
        JSON.writeValue(result.toFile(), measure(scenarios, cluster, gate));
        // Close only a cluster that runs entirely in this process: otherwise, another process would become leader and
        // report that as a failure. Do not close hosts of groups, because hundreds of groups may take minutes.
        if (isAlone && scenarios.get(0).setup().groups() == 0) {
            cluster.close();
        }
    }

    private static void claimMeasurement(Path claim) throws IOException {
        try {
            Files.createFile(claim);
        } catch (FileAlreadyExistsException e) {
            throw new IllegalStateException("the leader changed, and the load cannot follow it to another process", e);
        }
    }

    /**
     * Measures scenarios that differ only in their load on one cluster. Those that
     * {@linkplain Scenario#needsCapacity need the capacity} come last, and use the median throughput of the other
     * scenarios as that capacity.
     */
    public static List<Measurement> measure(List<Scenario> scenarios, MeasuredCluster cluster) throws Exception {
        return measure(scenarios, cluster, NO_GATE);
    }

    private static List<Measurement> measure(List<Scenario> scenarios, MeasuredCluster cluster, int gate)
            throws Exception {
        long warmUp = scenarios.get(0).warmUpMillis();
        List<Scenario> given =
                scenarios.stream().filter(each -> !each.needsCapacity()).toList();
        List<Measurement> results = measure(given, cluster, warmUp, gate);
        double[] rates =
                results.stream().mapToDouble(Measurement::perSecond).sorted().toArray();
        double capacity = (rates[(rates.length - 1) / 2] + rates[rates.length / 2]) / 2;
        List<Scenario> parts = scenarios.stream()
                .filter(Scenario::needsCapacity)
                .map(each -> each.withCapacity(capacity))
                .toList();
        if (!parts.isEmpty()) {
            results.addAll(measure(parts, cluster, warmUp / SECOND_WARM_UP_RATIO, gate));
        }
        awaitTurn(gate); // stopping the cluster would disturb the last window of the next contender
        return results;
    }

    private static void awaitTurn(int gate) {
        if (gate != NO_GATE) {
            Gate.awaitTurn(gate);
        }
    }

    /** Warms up, and then measures each scenario. Distinct scenarios share the warm-up time in equal parts. */
    private static List<Measurement> measure(
            List<Scenario> scenarios, MeasuredCluster cluster, long warmUpMillis, int gate) throws Exception {
        Scenario scenario = scenarios.get(0);
        RaftLibrary library = OtherBuild.libraryOf(scenario.contender());
        Leadership leadership = prepare(scenario, cluster);
        // Read the counters once in advance, because the slow first reading would be late for the window.
        var _ = ProcessCosts.now(scenario.setup());
        var _ = new Counters().read();
        boolean warmsUpFirst = scenarios.size() > 1 || gate != NO_GATE;
        if (warmsUpFirst) {
            List<Scenario> distinct = scenarios.stream().distinct().toList();
            for (Scenario each : distinct) {
                Supplier<Window> part = () -> Window.startingNow(0, warmUpMillis / distinct.size());
                var _ = run(each, generators(library, each, leadership), part, cluster);
            }
        }
        List<Measurement> results = new ArrayList<>();
        for (Scenario each : scenarios) {
            awaitTurn(gate);
            int changesBefore = leadership.changes();
            Supplier<Window> window =
                    () -> Window.startingNow(warmsUpFirst ? SETTLE_MILLIS : warmUpMillis, each.windowMillis());
            Measurement result = run(each, generators(library, each, leadership), window, cluster);
            results.add(
                    result.withLeaderChanges(Math.max(result.leaderChanges(), leadership.changes() - changesBefore)));
            cluster.requireNoFailure();
        }
        return results;
    }

    /** Waits for a leader, and writes each key once if the scenario is {@code filled}, has reads, or is idle. */
    public static Leadership prepare(Scenario scenario, MeasuredCluster cluster) throws Exception {
        Workload workload = Workload.of(scenario);
        List<Requester> requesters = cluster.awaitRequesters(workload.command(0));
        requesters.get(0).prepare(scenario.keys());
        if (scenario.setup().filled()
                || workload.hasReads()
                || scenario.workload().equals(Workload.IDLE)) {
            // Gives reads values to find. Before an idle run, it also gets the code compiled.
            LoadGenerator.sendEach(
                    (key, done) ->
                            requesters.get((int) (key % requesters.size())).submit(workload.command((int) key), done),
                    scenario.keys(),
                    CONCURRENT_WHILE_FILLING);
        }
        return new Leadership(workload.to(requesters), () -> workload.to(cluster.awaitRequesters(workload.command(0))));
    }

    /** Creates a load generator for each client thread. In a closed loop, the threads share the requests in flight. */
    private static List<LoadGenerator> generators(RaftLibrary library, Scenario scenario, Leadership leadership) {
        if (scenario.workload().equals(Workload.IDLE)) {
            return List.of();
        }
        if (scenario.rate() > 0) {
            return List.of(new LoadGenerator.FixedRate(leadership, scenario.rate()));
        }
        int threads = Math.min(scenario.setup().clients() > 0 ? 1 : library.submitters(), scenario.outstanding());
        List<LoadGenerator> generators = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int remainder = i < scenario.outstanding() % threads ? 1 : 0;
            int concurrent = scenario.outstanding() / threads + remainder;
            generators.add(new LoadGenerator.ClosedLoop(leadership, concurrent));
        }
        return List.copyOf(generators);
    }

    private static Counters.Reading readAt(long nanoTime, Counters counters) throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanoTime - System.nanoTime());
        return counters.read();
    }

    private static Measurement run(
            Scenario scenario, List<LoadGenerator> generators, Supplier<Window> time, MeasuredCluster cluster)
            throws Exception {
        Optional<Roles> roles = cluster.roles(scenario.setup());
        Counters counters = new Counters();
        Window window = time.get();
        ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "load"));
        try {
            List<Future<Latencies>> running = new ArrayList<>();
            for (LoadGenerator generator : generators) {
                running.add(threads.submit(() -> generator.run(window)));
            }
            // On its own thread, so that it does not delay the readings of the processor time.
            Future<List<Counters.Reading>> counted = threads.submit(() -> generators.isEmpty()
                    ? List.of()
                    : List.of(readAt(window.begin(), counters), readAt(window.end(), counters)));
            TimeUnit.NANOSECONDS.sleep(window.begin() - System.nanoTime());
            Optional<CpuByRole> atBegin = roles.map(Roles::used);
            ProcessCosts before = ProcessCosts.now(scenario.setup());
            TimeUnit.NANOSECONDS.sleep(window.end() - System.nanoTime());
            Optional<CpuByRole> atEnd = roles.map(Roles::used);
            ProcessCosts costs = ProcessCosts.now(scenario.setup()).since(before);
            Latencies latencies = new Latencies();
            for (Future<Latencies> each : running) {
                latencies.add(each.get());
            }
            List<Counters.Reading> readings = counted.get();
            Measurement result = Measurement.of(scenario, latencies, costs);
            if (latencies.count() > 0) {
                result = result.withCounts(readings.get(1).perRequest(readings.get(0), latencies.count()));
            }
            if (!roles.map(Roles::leader).equals(cluster.roles(scenario.setup()).map(Roles::leader))) {
                // The leader has changed. Remote clients may switch to the new one without any failed request.
                return result.withLeaderChanges(1);
            }
            return roles.isEmpty() || latencies.count() == 0
                    ? result
                    : result.withCpuByRole(atEnd.orElseThrow().perRequest(atBegin.orElseThrow(), latencies.count()));
        } finally {
            threads.shutdownNow();
        }
    }
}
