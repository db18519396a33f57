package io.raftkit.bench.micro;

import io.raftkit.RaftNode;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Operations;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftKitServer;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.process.InProcessCluster;
import io.raftkit.bench.compare.process.MeasuredCluster;
import io.raftkit.bench.compare.process.MeasurementProcess;
import io.raftkit.bench.compare.process.Network;
import io.raftkit.bench.compare.process.ServedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Operations a second of a cluster in one process. One client thread in the same process keeps a fixed number of them
 * in flight. A write is complete when its command is committed and applied and its future has completed.
 *
 * <p>The mean latency is {@code outstanding / score}. The score of an iteration may include up to {@code outstanding}
 * operations that were in flight when it started. If the leader changes, the benchmark continues with the new leader.
 */
@State(Scope.Benchmark)
@Threads(1) // the loop of requests belongs to one thread
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
// A heap of fixed size. The user's -Xmx follows these options and wins; an -Xms here could contradict it.
@Fork(
        value = 3,
        jvmArgsPrepend = {"-Xmx2g", "-XX:InitialRAMPercentage=100", "-XX:MaxHeapFreeRatio=100"})
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@SuppressWarnings("NullAway.Init") // JMH calls start()
public class ClusterBenchmark extends DiskSuite {
    /** The number of concurrent writes while each key gets an initial value for the reads. */
    private static final int FILLING = 256;

    private static final String NO_SERVER = "none";

    /** The log store, see {@link AdapterKind#factory}. */
    @Param("mapdb")
    public String log = "";

    /** The snapshot store, see {@link AdapterKind#factory}. */
    @Param("file")
    public String snapshots = "";

    /** The transport, see {@link AdapterKind#factory}. */
    @Param("netty")
    public String transport = "";

    /** The state machine, see {@link AdapterKind#factory}. */
    @Param("counter")
    public String state = "";

    /** Kind of operation, see {@link Operations}. */
    @Param("write")
    public String operation = "";

    /**
     * {@code none} for bare nodes; or whole servers with metrics, the default adapters and a hash map as state, whose
     * commands are {@code bytes}, {@code json} or {@code protobuf}.
     */
    @Param(NO_SERVER)
    public String server = NO_SERVER;

    /** Number of clients, each with a connection and a session; with 0, operations go directly to the leader node. */
    @Param("0")
    public int clients;

    /** Number of nodes. */
    @Param("3")
    public int nodes;

    /** Bytes of a value. */
    @Param("256")
    public int value;

    /** Number of concurrent operations. */
    @Param("64")
    public int outstanding;

    /** Number of keys, which the operations take in turn. */
    @Param("10000")
    public int keys;

    LocalCluster cluster;
    private Runnable requireNoFailure;
    private Leadership leadership;
    private LoadGenerator.ClosedLoop loop;

    /** The number of leader changes already added to JMH's {@link LeaderChanges} counter. */
    private int counted;

    @Override
    void prepare(Path directory) throws Exception {
        if (nodes < 1 || keys < 1 || outstanding < 1 || value < 0) {
            throw new IllegalArgumentException("nodes, keys and outstanding must be 1 or more, and value 0 or more");
        }
        if (server.equals(NO_SERVER) && clients == 0) {
            startNodes(directory);
        } else {
            startServers(directory);
        }
        loop = new LoadGenerator.ClosedLoop(leadership, outstanding);
    }

    private void startNodes(Path directory) throws Exception {
        Adapters adapters = Adapters.named(log, snapshots, transport, state);
        cluster = closing(LocalCluster.start(nodes, directory, adapters));
        Operations operations = closing(new Operations(operation, adapters.state(), keys, value));
        leadership = cluster.leadership(operations.command(0), operations::to);
        if (operations.hasReads()) {
            RaftNode leader = cluster.leader();
            LoadGenerator.sendEach(Client.of(key -> leader.propose(operations.command(key))), keys, FILLING);
        }
        if (operation.equals("lease")) {
            cluster.grantLease();
        }
        requireNoFailure = cluster::requireNoFailure;
    }

    private void startServers(Path directory) throws Exception {
        RaftKitServer library = switch (server) {
            case "bytes" -> new RaftKitServer();
            case "json" -> new RaftKitServer.WithJson();
            case "protobuf" -> new RaftKitServer.WithProtobuf();
            default ->
                throw new IllegalArgumentException(
                        "server must be bytes, json or protobuf, or none without clients, but is " + server);
        };
        if (!List.of(log, snapshots, transport, state).equals(List.of("mapdb", "file", "netty", "counter"))
                || !Set.of("write", "linearizable", "mixed").contains(operation)) {
            throw new IllegalArgumentException(
                    "server=" + server + " needs the default log, snapshots, transport and state,"
                            + " and operation=write, linearizable or mixed");
        }
        var setup = new io.raftkit.bench.compare.measurement.Setup(false, false, 0, false, false, 0, 0, clients, false);
        Scenario scenario = new Scenario(library.name(), operation, nodes, outstanding, 0, 0, value, keys, 0, 0, setup);
        List<MemberConfig> members = closing(new Network(scenario, directory)).members();
        MeasuredCluster servers = closing(
                clients > 0
                        ? new ServedCluster(library, members, setup)
                        : InProcessCluster.start(library, members, setup));
        leadership = MeasurementProcess.prepare(scenario, servers);
        requireNoFailure = servers::requireNoFailure;
    }

    /** Starts the concurrent operations. */
    @Setup(Level.Iteration)
    public void fill() {
        loop.fill();
    }

    /** Completes one request. */
    @Benchmark
    public void requests(LeaderChanges changes) throws Exception {
        try {
            loop.completeOne();
            changes.leaderChanges += leadership.changes() - counted;
            counted = leadership.changes();
        } catch (IllegalStateException e) {
            stop();
            throw e;
        }
    }

    /** Waits for the operations in flight. */
    @TearDown(Level.Iteration)
    public void drain() throws Exception {
        try {
            loop.drain();
            requireNoFailure.run();
        } catch (IllegalStateException e) {
            stop();
            throw e;
        }
    }
}
