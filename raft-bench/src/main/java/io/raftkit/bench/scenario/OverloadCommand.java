package io.raftkit.bench.scenario;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures a cluster whose state machine is busy. Each {@link Part} runs on a new cluster with TCP and disk. The
 * capacity is the throughput with a fixed number of requests in flight. Reads and writes sleep in the state machine, so
 * that one process can offer ten times the capacity.
 */
@Command(name = "overload", description = "Measures writes beside a slow query, and ten times the load that fits.")
public final class OverloadCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CONCURRENT = 64;
    private static final int FACTOR = 10;
    private static final double MIN_WRITE_RATIO = 0.9;
    private static final double MAX_RECOVERY_SECONDS = 5;

    /** The cluster counts as responsive if it opens a session, writes and reads within this time. */
    private static final long NORMAL_MILLIS = 500;

    private enum Part {
        BESIDE,
        READS,
        REPORTS,
        WRITES,
        SESSIONS
    }

    @Mixin
    private Trial trial = new Trial();

    @Option(names = "--millis", converter = Positive.class, description = "The time of a read or write. Default: 10.")
    private int millis = 10;

    @Option(names = "--embedded", description = "Overloads the leader's node directly, not through a client.")
    private boolean isEmbedded;

    @Parameters(paramLabel = "PART", description = "${COMPLETION-CANDIDATES}. Default: all.")
    private List<Part> parts = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        Adapters adapters = Adapters.durable().withState(directory -> new SleepingStateMachine());
        for (Part part : parts.isEmpty() ? List.of(Part.values()) : parts) {
            try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT);
                    LocalCluster cluster = LocalCluster.start(NODES, scratch.path(), adapters, (id, node) -> {})) {
                cluster.ask(Session::open).close();
                boolean holds = part == Part.BESIDE ? writeBesideQuery(cluster) : overload(cluster, part);
                System.out.println(holds ? ": holds" : ": MISSED");
            }
        }
        return 0;
    }

    private boolean writeBesideQuery(LocalCluster cluster) throws Exception {
        int turnMillis = trial.choose(5000, 500);
        Callable<Double> alone = Turns.closedLoop(cluster.writes(Samples.command()), CONCURRENT, turnMillis);
        Callable<Double> beside = () -> {
            CompletableFuture<Bytes> query = cluster.leader().query(SleepingStateMachine.taking(turnMillis, true));
            double rate = alone.call();
            query.join();
            return rate;
        };
        Turns rates = Turns.of(1, trial.choose(7, 3), List.of(beside, alone));
        double ratio = Turns.quantile(rates.ratios(0, 1), 0.5);
        System.out.printf(
                Locale.ROOT,
                "BESIDE a query of %d ms: %,.0f writes/s, %.2f of those without it",
                turnMillis,
                rates.median(0),
                ratio);
        return ratio >= MIN_WRITE_RATIO;
    }

    private boolean overload(LocalCluster cluster, Part part) throws Exception {
        if (isEmbedded) {
            return overload(cluster, part, cluster.leader());
        }
        Map<NodeId, ClientPort> ports = new LinkedHashMap<>();
        cluster.nodes().forEach(node -> ports.put(node.id(), ClientPort.open(node, "127.0.0.1:0")));
        try (RaftClient client = RaftClient.connect(ports.entrySet().stream()
                .map(each -> each.getKey() + "=127.0.0.1:" + each.getValue().port())
                .toArray(String[]::new))) {
            return overload(cluster, part, client);
        } finally {
            ports.values().forEach(ClientPort::close);
        }
    }

    private boolean overload(LocalCluster cluster, Part part, RaftAccess access) throws Exception {
        Session session = Session.open(access).get();
        Bytes slow = SleepingStateMachine.taking(millis, part == Part.REPORTS);
        Supplier<CompletableFuture<?>> request = switch (part) {
            case SESSIONS -> () -> Session.open(access).thenAccept(Session::close);
            case WRITES -> () -> session.propose(slow);
            default -> () -> access.query(slow);
        };
        Leadership target = cluster.leadership(
                Bytes.EMPTY, leader -> Client.of(number -> request.get().thenApply(done -> Bytes.EMPTY)));
        double capacity = Turns.of(
                        trial.choose(3, 1), 1, List.of(Turns.closedLoop(target, CONCURRENT, trial.choose(3000, 300))))
                .median(0);
        long term = cluster.leader().status().term();

        Flood flood = new Flood();
        double offered = flood.run(request, FACTOR * capacity, trial.choose(20, 1));
        long ended = System.nanoTime();
        cluster.await("the cluster to recover", () -> flood.isOver() && isNormal(cluster, access));
        double recovery = (System.nanoTime() - ended) / 1e9;
        long elections = cluster.leader().status().term() - term;
        System.out.printf(
                Locale.ROOT,
                "%s at %.1f times %,.0f/s: %,d answered, %,d refused (99 %% within %d ms), %,d failed;"
                        + " %d elections, normal after %.1f s",
                part,
                offered / capacity,
                capacity,
                flood.answered.sum(),
                flood.refusals.getTotalCount(),
                flood.refusals.getValueAtPercentile(99),
                flood.failed.sum(),
                elections,
                recovery);
        return elections == 0 && recovery <= MAX_RECOVERY_SECONDS && Math.round(offered / capacity) >= FACTOR;
    }

    private static boolean isNormal(LocalCluster cluster, RaftAccess access) {
        return cluster.nodes().stream().allMatch(node -> node.health().isReady())
                && Session.open(access)
                        .thenCompose(session -> session.propose(Bytes.EMPTY).thenRun(session::close))
                        .thenCompose(written -> access.query(Bytes.EMPTY))
                        .handle((answer, failure) -> failure == null)
                        .completeOnTimeout(false, NORMAL_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
    }
}
