package io.raftkit.bench.compare;

import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.measurement.Machine;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import io.raftkit.bench.compare.process.Network;
import io.raftkit.bench.compare.process.ServedCluster;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.bench.compare.report.TextTable;
import io.raftkit.client.RaftClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code restart}: measures how a restarted server, whose code the JIT has not compiled yet, affects
 * clients.
 *
 * <p>A follower that has warmed up has not run the leader's code either, so a leadership transfer to such a follower
 * serves as the baseline. Leadership then returns to the first leader, so that the restarts happen under a leader that
 * has warmed up.
 */
@Command(
        name = "restart",
        description = "Measures writes of remote clients after one server of a warm cluster has restarted.")
@SuppressWarnings("NullAway.Init") // picocli and measure() set the fields
public final class RestartCommand implements Callable<Integer> {
    private static final int SERVERS = 3;
    private static final int VALUE_BYTES = 16;
    private static final int KEYS = 10_000;
    private static final long EVENT_MILLIS = 120_000;
    private static final long RETRY_MILLIS = 200;

    @Option(names = "--clients", paramLabel = "N", description = "Clients, each with one record in JSON in flight.")
    private int clients = 64;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "70s", description = "Load before all windows.")
    private Duration warmUp;

    @Option(names = "--window", paramLabel = "TIME", defaultValue = "5s", description = "Time of each measurement.")
    private Duration window;

    @Option(names = "--windows", paramLabel = "N", description = "Measurements after each event.")
    private int windows = 4;

    @Mixin
    private JvmOptions jvms;

    private final TextTable table = new TextTable();
    private ServedCluster cluster;
    private LoadGenerator load;

    @Override
    public Integer call() throws Exception {
        System.out.println("\n" + measure());
        return 0;
    }

    TextTable measure() throws Exception {
        if (clients < 1 || windows < 1 || window.isZero()) {
            throw new UsageException("--clients, --windows and --window must be more than 0");
        }
        Setup setup = Setup.PLAIN.withClients(clients);
        Scenario scenario = new Scenario("", "write", SERVERS, clients, 0, 0, VALUE_BYTES, KEYS, 0, 0, setup);
        List<Requester> requesters = new ArrayList<>();
        try (ScratchDirectory scratch = ScratchDirectory.in(jvms.dir.toString());
                Network network = new Network(scenario, scratch.path())) {
            ReportTables.conditions(Machine.inspect(scratch.path()))
                    .forEach((name, value) -> System.out.println("- " + name + ": " + value));
            cluster = new ServedCluster(
                    new RaftKitServer.WithJson(),
                    network.members(),
                    setup,
                    jvms.launcher().options());
            try {
                var _ = cluster.awaitLeader();
                RecordStore<?> records = RecordStore.json();
                while (requesters.size() < clients) {
                    RaftClient client = connect();
                    requesters.add(records.requester(client, client::close));
                }
                Client all = Workload.of(scenario).to(requesters);
                load = new LoadGenerator.ClosedLoop(new Leadership(all, () -> all), clients);
                load.run(Window.startingNow(warmUp.toMillis(), 0));
                measureEvents();
            } finally {
                requesters.forEach(Requester::close);
                cluster.close();
            }
        }
        return table;
    }

    private RaftClient connect() {
        return RaftClient.connect(IntStream.range(0, SERVERS)
                .mapToObj(server -> RaftKitLibrary.id(server) + "=" + cluster.clientAddress(server))
                .toArray(String[]::new));
    }

    private void measureEvents() throws Exception {
        List<String> header = new ArrayList<>(List.of("writes/s (p50/p99 ms) until second"));
        for (int i = 1; i <= windows; i++) {
            header.add(ReportTables.format("%.1f", i * window.toMillis() / 1e3).replace(".0", ""));
        }
        table.row(header);
        int first = cluster.awaitLeader();
        int restarted = (first + 2) % SERVERS;
        measureAfter("warm", () -> first);
        measureAfter("a warm follower leads", () -> transferTo((first + 1) % SERVERS));
        measureAfter("the first leader again", () -> transferTo(first));
        measureAfter("a restarted server follows", () -> {
            cluster.restart(restarted);
            return first;
        });
        measureAfter("a restarted server leads", () -> {
            cluster.restart(restarted);
            return transferTo(restarted);
        });
    }

    /**
     * Transfers leadership to a server. First waits until that server has applied the committed entries, because it
     * would otherwise transfer leadership back.
     */
    private int transferTo(int server) throws Exception {
        try (RaftClient client = connect()) {
            while (!hasCaughtUp(client, server)
                    || !client.administration()
                            .transferLeadership(RaftKitLibrary.id(server))
                            .handle((done, failure) -> failure == null)
                            .get()) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
        return server;
    }

    private static boolean hasCaughtUp(RaftClient client, int server) throws Exception {
        long committed = client.administration().status().get().commitIndex();
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        return client.administration()
                .report(RaftKitLibrary.id(server))
                .handle((report, failure) -> failure == null && report.status().lastApplied() >= committed)
                .get();
    }

    /** Runs an event under load, and measures from its end. The event returns the server that should lead then. */
    private void measureAfter(String name, Callable<Integer> event) throws Exception {
        FutureTask<Integer> running = new FutureTask<>(event);
        long begin = System.nanoTime();
        new Thread(running, name).start();
        try {
            load.run(Window.startingNow(0, EVENT_MILLIS), running::isDone);
        } finally {
            running.cancel(true);
        }
        if (running.isCancelled()) {
            throw new IllegalStateException(
                    "the cluster has not reached this state within " + EVENT_MILLIS + " ms: " + name);
        }
        int leader = running.get();
        double took = (System.nanoTime() - begin) / 1e9;
        List<String> row = new ArrayList<>();
        for (int i = 0; i < windows; i++) {
            row.add(measureWindow());
        }
        row.add(0, cluster.awaitLeader() == leader ? name : name + ", but the leader changed");
        System.out.println(ReportTables.format("after %.1f s: %s", took, String.join("; ", row)));
        table.row(row);
    }

    /**
     * Measures one window, and formats its write rate and latency. The rate includes the wait for the last requests, so
     * that no stall falls between two windows.
     */
    private String measureWindow() {
        long before = load.completed();
        Window time = Window.startingNow(0, window.toMillis());
        Histogram nanos = load.run(time).fromIntended();
        return ReportTables.format(
                "%,.0f (%.1f/%.1f)",
                (load.completed() - before) * 1e9 / (System.nanoTime() - time.start()),
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6);
    }
}
