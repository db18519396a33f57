package io.raftkit.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.bench.RepeatedMeasurement;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs each benchmark once in this process, to check that it works. The results mean nothing. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
class BenchmarksIT {
    /**
     * Benchmarks times parameters: cluster 3 x 5 + 2, log 2, core 2, codec 2 x 3, entry 2, durable append 4, opening 2,
     * transport 2 x 12, snapshots 2, restart 1, state 1, metrics 2, apply 3.
     */
    private static final int RUNS = 70;

    @TempDir
    Path directory;

    @Test
    void everyBenchmarkRunsAndDeletesItsData() throws Exception {
        String cluster = ClusterBenchmark.class.getName();
        List<RunResult> results = new ArrayList<>(run(options().exclude(cluster)));
        // One run for each combination, because failures that are not due to a change of the leader end a run.
        for (String transport : List.of("memory", "netty", "netty-tls")) {
            String log = transport.equals("memory") ? "memory" : "mapdb";
            for (String operation : List.of("write", "linearizable", "lease", "local", "mixed")) {
                results.addAll(RepeatedMeasurement.until(
                        all -> !all.isEmpty(),
                        () -> run(options()
                                .include(cluster)
                                .param("transport", transport)
                                .param("log", log)
                                .param("state", log)
                                .param("operation", operation))));
            }
        }
        for (String operation : List.of("session", "client")) {
            results.addAll(RepeatedMeasurement.until(
                    all -> !all.isEmpty(), () -> run(options().include(cluster).param("operation", operation))));
        }
        assertThat(results).hasSize(RUNS);
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void benchmarksThatAcceptThreadsRunOnSeveral() throws Exception {
        String shared = "SnapshotBenchmark|OpenLogBenchmark.read";

        assertThat(run(options().include(shared).threads(4).measurementIterations(10)))
                .hasSize(4);
    }

    @Test
    void thePlainFileTakesABatchOfAnySize() throws Exception {
        List<LogEntry> entries = Samples.entriesAfter(new LogId(1, 0), 1024, Samples.commands(1024, 4096));
        entries.add(
                Samples.entry(new LogId(1, 1025), Samples.commands(1, 20 << 20).get(0)));

        try (AppendTarget file = AppendTarget.open("file", directory)) {
            file.append(LogWrite.append(entries));
        }

        try (InputStream written = Files.newInputStream(directory.resolve("file"))) {
            for (LogEntry entry : entries) {
                assertThat(Bytes.wrap(written.readNBytes(entry.sizeBytes()))).isEqualTo(entry.record());
            }
        }
    }

    @Test
    void theLogsThatAreOpenedAndReplayedHaveDistinctCommands() throws Exception {
        OpenLogBenchmark opening = new OpenLogBenchmark();
        opening.log = "mapdb";
        opening.logEntries = 2000;
        opening.prepare(directory);
        assertThat(distinctCommandsIn(AdapterKind.LOG.factory("mapdb").log(DiskSuite.SELF, directory)))
                .isEqualTo(2000);

        Path node = Files.createDirectory(directory.resolve("restart"));
        RestartBenchmark restart = new RestartBenchmark();
        restart.log = "mapdb";
        restart.logEntries = 2000;
        restart.prepare(node);
        assertThat(distinctCommandsIn(AdapterKind.LOG.factory("mapdb").log(DiskSuite.SELF, node.resolve("log"))))
                .isEqualTo(2000);
    }

    private static long distinctCommandsIn(LogStore log) {
        try (log) {
            log.recover(new LogStore.Context(GroupId.DEFAULT, DiskSuite.SELF, new AppendTarget.SameThreadEventLoop()));
            return log.read(0, Long.MAX_VALUE, Long.MAX_VALUE).stream()
                    .filter(entry -> entry.type() == EntryType.COMMAND)
                    .map(LogEntry::payload)
                    .distinct()
                    .count();
        }
    }

    private ChainedOptionsBuilder options() {
        return new OptionsBuilder()
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .mode(Mode.SingleShotTime)
                .param("dir", directory.toString())
                .param("outstanding", "64")
                .param("batch", "64")
                .param("size", "256")
                .param("logEntries", "2000")
                .param("pairs", "2000")
                .param("keys", "100")
                .param("accounts", "100")
                .param("mib", "1")
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
    }

    private static Collection<RunResult> run(ChainedOptionsBuilder options) throws RunnerException {
        return new Runner(options.build()).run();
    }

    @Test
    void closedLoopCountsTheOperationsThatItCompletes() throws Exception {
        int concurrent = 16;
        int more = 100;
        long applied = RepeatedMeasurement.until(count -> true, () -> {
            try (LocalCluster cluster = LocalCluster.start(3, directory, inMemory())) {
                RaftNode leader = cluster.leader();
                Client client = Client.of(number -> leader.propose(Samples.command()));
                LoadGenerator.ClosedLoop loop =
                        new LoadGenerator.ClosedLoop(new Leadership(client, () -> client), concurrent);
                loop.fill();
                for (int i = 0; i < more; i++) {
                    loop.completeOne();
                }
                loop.drain();
                Bytes count = leader.query(Bytes.EMPTY).get(1, TimeUnit.MINUTES);
                return count.asByteBuffer().getLong();
            }
        });
        assertThat(applied).isEqualTo(concurrent + more);
    }

    private ClusterBenchmark clusterBenchmark() {
        ClusterBenchmark benchmark = new ClusterBenchmark();
        benchmark.dir = directory.toString();
        benchmark.log = "mapdb";
        benchmark.snapshots = "file";
        benchmark.transport = "netty";
        benchmark.state = "counter";
        benchmark.operation = "write";
        benchmark.nodes = 3;
        benchmark.keys = 1;
        benchmark.value = 16;
        benchmark.outstanding = 16;
        return benchmark;
    }

    @ParameterizedTest
    @CsvSource({"bytes, 0", "bytes, 1", "json, 2", "protobuf, 0"})
    void wholeServerAnswersWritesAndReads(String server, int clients) throws Exception {
        ClusterBenchmark benchmark = clusterBenchmark();
        benchmark.server = server;
        benchmark.clients = clients;
        benchmark.operation = "mixed";
        benchmark.nodes = 1;
        LeaderChanges changes = new LeaderChanges();
        benchmark.start();
        try {
            benchmark.fill();
            for (int i = 0; i < 100; i++) {
                benchmark.requests(changes);
            }
            benchmark.drain();
        } finally {
            benchmark.stop();
        }
        assertThat(changes.leaderChanges).as("failed requests").isZero();
    }

    @Test
    void clusterBenchmarkSurvivesAChangeOfTheLeader() throws Exception {
        ClusterBenchmark benchmark = clusterBenchmark();
        benchmark.log = "memory";
        benchmark.snapshots = "memory";
        benchmark.transport = "memory";
        LeaderChanges changes = new LeaderChanges();
        benchmark.start();
        try {
            benchmark.fill();
            var _ = benchmark.cluster.leader().administration().transferLeadership();
            for (int i = 0; i < 10_000 || changes.leaderChanges == 0; i++) {
                benchmark.requests(changes);
            }
            benchmark.drain();
        } finally {
            benchmark.stop();
        }
        assertThat(changes.leaderChanges).isPositive();
    }

    @Test
    void restartBenchmarkWritesTheMissingCommandsThroughTheNextLeader() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, directory, inMemory())) {
            RaftNode first = cluster.leader();
            cluster.ask(leader -> leader.propose(Samples.command()));
            long term = first.status().term();
            Throwable failure = first.administration()
                    .transferLeadership()
                    .handle((done, cause) -> cause)
                    .get(1, TimeUnit.MINUTES);
            if (failure != null) {
                assertThat(cluster.leader().status().term())
                        .as("the term after %s", failure)
                        .isGreaterThan(term);
            }

            RestartBenchmark.fill(cluster, 2_500);

            Bytes count = cluster.ask(leader -> leader.query(Bytes.EMPTY));
            assertThat(count.asByteBuffer().getLong()).isEqualTo(2_500);
        }
    }

    @Test
    void threeCoresCommitEveryBatch() {
        CoreCluster cores = CoreCluster.elected(1);
        long before = cores.commitIndex();
        Proposal proposal = new Proposal(new RequestId(cores.leader(), 1), Samples.command());
        cores.propose(List.of(proposal, proposal, proposal));
        cores.propose(List.of(proposal));
        assertThat(cores.commitIndex()).isEqualTo(before + 4);
    }

    private static Adapters inMemory() {
        return Adapters.named("memory", "memory", "memory", "counter");
    }
}
