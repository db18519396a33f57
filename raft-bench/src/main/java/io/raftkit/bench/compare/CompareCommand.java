package io.raftkit.bench.compare;

import io.raftkit.bench.compare.Parser.Names;
import io.raftkit.bench.compare.Parser.Numbers;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code compare}: throughput, latency and cost of libraries with a fixed number of concurrent requests.
 */
@Command(
        name = "compare",
        description = {
            "Measures throughput, latency and cost of whole clusters.",
            "For example, half a minute for the throughput of RaftKit with 64 concurrent writes:",
            "  java -jar raft-bench.jar compare --outstanding 64 --rounds 1"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CompareCommand implements Callable<Integer> {
    @Option(
            names = "--workloads",
            paramLabel = "NAMES",
            defaultValue = "write",
            description = "write, linearizable, lease, local, mixed, idle.")
    private Names workloads;

    @Option(
            names = "--outstanding",
            paramLabel = "NUMBERS",
            defaultValue = "1,16,64,256,1024,4096",
            description = "Concurrent requests.")
    private Numbers outstanding;

    @Option(names = "--members", paramLabel = "NUMBERS", defaultValue = "3", description = "Nodes of the cluster.")
    private Numbers members;

    @Option(names = "--value", paramLabel = "NUMBERS", defaultValue = "256", description = "Bytes of a value.")
    private Numbers values;

    @Option(
            names = "--round-trip",
            paramLabel = "NUMBERS",
            defaultValue = "0",
            description = "Milliseconds that a proxy adds to a round trip between members.")
    private Numbers roundTrips;

    @Option(
            names = "--groups",
            paramLabel = "NUMBERS",
            description = "Busy groups on each server, one chosen at random for each request; 0 is a standalone node,"
                    + " the default without --idle-groups.")
    private @Nullable Numbers groups;

    @Option(
            names = "--idle-groups",
            paramLabel = "NUMBERS",
            defaultValue = "0",
            description = "Groups without requests beside the busy ones.")
    private Numbers idleGroups;

    @Mixin
    private LoadOptions load;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<List<Scenario>> jvms = new ArrayList<>();
        for (Scenario cluster : clusters()) {
            for (String workload : workloads.all()) {
                jvms.addAll(load.byJvm(points(cluster.withWorkload(workload))));
            }
        }
        BenchmarkRun run = load.newRun();
        run.measureInRounds(jvms, load.rounds, load.sideBySide);
        return run.finish();
    }

    private List<Scenario> clusters() {
        List<Scenario> clusters = new ArrayList<>();
        for (int size : members.all()) {
            for (int valueBytes : values.all()) {
                for (Setup setup : setups()) {
                    clusters.addAll(load.withClients(
                            load.scenario().withSizes(size, valueBytes).withSetup(setup)));
                }
            }
        }
        return clusters;
    }

    private Set<Setup> setups() {
        Set<Setup> setups = new LinkedHashSet<>();
        for (int millis : roundTrips.all()) {
            for (int idle : idleGroups.all()) {
                for (int busy : groups == null ? List.of(idle == 0 ? 0 : 1) : groups.all()) {
                    if (busy > load.keys) {
                        throw new UsageException(
                                "--groups " + busy + " needs at least as many --keys, not " + load.keys);
                    }
                    setups.add(load.setup(millis).withGroups(busy, idle));
                }
            }
        }
        return setups;
    }

    private List<Scenario> points(Scenario scenario) {
        if (scenario.workload().equals(Workload.IDLE)) {
            return List.of(scenario.withOutstanding(0));
        }
        return outstanding.all().stream().map(scenario::withOutstanding).toList();
    }
}
