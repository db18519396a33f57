package io.raftkit.bench.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.bench.compare.LoadGenerator.Latencies;
import io.raftkit.bench.compare.LoadGenerator.Window;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Main class of a JVM that measures one library and exits, so that no library runs with the heap, caches and compiled
 * code that another has left.
 */
final class MeasurementProcess {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Logger LOG = LoggerFactory.getLogger(MeasurementProcess.class);
    private static final int CONCURRENT_WHILE_FILLING = 64;
    private static final long SETTLE_MILLIS = 1000;

    private MeasurementProcess() {}

    /** Arguments: a JSON array of {@link Scenario}, the data directory, and the file for the results. */
    public static void main(String[] arguments) {
        int exit = 1;
        try {
            List<Scenario> scenarios = List.of(JSON.readValue(arguments[0], Scenario[].class));
            JSON.writeValue(Path.of(arguments[2]).toFile(), measure(scenarios, Path.of(arguments[1])));
            exit = 0;
        } catch (Exception | LinkageError e) {
            LOG.error("measurement failed", e);
        }
        // Some libraries leave threads running that would keep the JVM alive.
        System.exit(exit);
    }

    /** Measures scenarios that differ only in their load on one cluster. Several share one warm-up in equal parts. */
    static List<Measurement> measure(List<Scenario> scenarios, Path directory) throws Exception {
        Scenario scenario = scenarios.get(0);
        RaftLibrary library = RaftLibrary.named(scenario.contender());
        Workload workload = Workload.of(scenario);
        ReadLevel level = Workload.level(scenario.workload());
        try (InProcessCluster cluster = InProcessCluster.start(library, scenario.members(), directory, level)) {
            Member leader = cluster.awaitLeader(workload.commands()[0]);
            if (workload.hasReads() || scenario.workload().equals(Workload.IDLE)) {
                writeEachKey(leader, workload.commands());
            }
            Leadership leadership = new Leadership(leader, () -> cluster.awaitLeader(workload.commands()[0]));
            boolean isShared = scenarios.size() > 1;
            if (isShared) {
                for (Scenario each : scenarios) {
                    Window part = Window.startingNow(0, each.warmUpMillis() / scenarios.size());
                    var unused = run(each, generators(library, each, leadership, workload, part), part);
                }
            }
            List<Measurement> results = new ArrayList<>();
            for (Scenario each : scenarios) {
                int changesBefore = leadership.changes();
                Window window =
                        isShared ? Window.startingNow(SETTLE_MILLIS, each.windowMillis()) : Window.startingNow(each);
                results.add(run(each, generators(library, each, leadership, workload, window), window)
                        .withLeaderChanges(leadership.changes() - changesBefore));
            }
            return results;
        }
    }

    /** Gives reads values to find. Before an idle run, it also gets the code compiled. */
    private static void writeEachKey(Member leader, byte[][] commands) {
        CompletionQueue completed = new CompletionQueue(CONCURRENT_WHILE_FILLING);
        for (int from = 0; from < commands.length; from += CONCURRENT_WHILE_FILLING) {
            int to = Math.min(commands.length, from + CONCURRENT_WHILE_FILLING);
            for (int i = from; i < to; i++) {
                leader.submit(commands[i], new Request(completed));
            }
            for (int i = from; i < to; i++) {
                LoadGenerator.requireSuccess(LoadGenerator.await(completed));
            }
        }
    }

    /** In a closed loop, the client threads that the library needs share the requests in flight. */
    private static List<LoadGenerator> generators(
            RaftLibrary library, Scenario scenario, Leadership leadership, Workload workload, Window window) {
        if (scenario.workload().equals(Workload.IDLE)) {
            return List.of();
        }
        if (scenario.rate() > 0) {
            return List.of(new LoadGenerator.FixedRate(leadership, workload, window, scenario.rate()));
        }
        int threads = Math.min(library.submitters(), scenario.outstanding());
        List<LoadGenerator> generators = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int remainder = i < scenario.outstanding() % threads ? 1 : 0;
            int concurrent = scenario.outstanding() / threads + remainder;
            generators.add(new LoadGenerator.ClosedLoop(leadership, workload, window, concurrent));
        }
        return generators;
    }

    private static Measurement run(Scenario scenario, List<LoadGenerator> generators, Window window) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "load"));
        try {
            List<Future<Latencies>> running = new ArrayList<>();
            for (LoadGenerator generator : generators) {
                running.add(threads.submit(generator));
            }
            TimeUnit.NANOSECONDS.sleep(window.begin() - System.nanoTime());
            ProcessCosts before = ProcessCosts.now();
            TimeUnit.NANOSECONDS.sleep(window.end() - System.nanoTime());
            ProcessCosts costs = ProcessCosts.now().since(before);
            Latencies latencies = new Latencies();
            for (Future<Latencies> each : running) {
                latencies.add(each.get());
            }
            return Measurement.of(scenario, latencies, costs);
        } finally {
            threads.shutdownNow();
        }
    }
}
