package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.RepeatedMeasurement;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.KeyValueStateMachine;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Latencies;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import io.raftkit.bench.compare.measurement.CpuByRole;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import io.raftkit.bench.compare.process.EchoLibrary;
import io.raftkit.bench.compare.process.Fault;
import io.raftkit.bench.compare.process.HostProcess;
import io.raftkit.bench.compare.process.HostProcesses;
import io.raftkit.bench.compare.process.InProcessCluster;
import io.raftkit.bench.compare.process.JvmLauncher;
import io.raftkit.bench.compare.process.MeasurementProcess;
import io.raftkit.bench.compare.process.MultiProcessCluster;
import io.raftkit.bench.compare.process.Network;
import io.raftkit.bench.compare.process.ServedCluster;
import io.raftkit.bench.compare.report.Report;
import io.raftkit.bench.compare.report.ReportTables;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.Transport;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Load generators with a member that completes requests at once, and with a real cluster. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("soak")
class LoadIT {
    private static final long STALL_NANOS = 200_000_000;

    @TempDir
    Path directory;

    /** Completes each request at once, except that one request takes {@link #STALL_NANOS}. */
    private static final class Stalling implements Member {
        private final AtomicLong submitted = new AtomicLong();
        private final long stalledRequest;

        /** Stalls at the request with this number, from 1. */
        Stalling(long stalledRequest) {
            this.stalledRequest = stalledRequest;
        }

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            if (submitted.incrementAndGet() == stalledRequest) {
                long until = System.nanoTime() + STALL_NANOS;
                while (System.nanoTime() < until) {
                    Thread.onSpinWait();
                }
            }
            completion.done(null);
        }

        @Override
        public void read(long key, Completion completion) {
            completion.done(null);
        }

        @Override
        public void close() {}
    }

    @Test
    void latencyAtFixedRateIncludesTheDelayThatAStallCausesToLaterRequests() {
        Scenario scenario = scenario("write", 0, 1000);
        Stalling member = new Stalling(100);
        Latencies latencies = new LoadGenerator.FixedRate(always(member, scenario), 1000).run(second());
        assertThat(latencies.count()).isEqualTo(member.submitted.get());
        long delayed = latencies.fromIntended().getCountBetweenValues(STALL_NANOS / 4, Long.MAX_VALUE);
        assertThat(delayed)
                .as("requests with a latency of a quarter of the stall or more")
                .isGreaterThanOrEqualTo(140);
        assertThat(latencies.fromSubmission().getCountBetweenValues(STALL_NANOS, Long.MAX_VALUE))
                .as("requests that took the whole stall after they were sent")
                .isGreaterThanOrEqualTo(1)
                .isLessThan(delayed);
    }

    @Test
    void closedLoopCountsRequestsThatCompleteWithinTheWindow() throws Exception {
        Scenario scenario = scenario("write", 8, 0);
        Stalling member = new Stalling(-1);
        Latencies latencies = RepeatedMeasurement.until(
                result -> result.count() > 0,
                () -> new LoadGenerator.ClosedLoop(always(member, scenario), 8).run(second()));
        assertThat(latencies.count()).isPositive().isLessThanOrEqualTo(member.submitted.get());
    }

    @Test
    void oneClusterMeasuresSeveralLoads() throws Exception {
        List<Scenario> loads = List.of(scenario("write", 1, 0), scenario("write", 8, 0));

        List<Measurement> results = RepeatedMeasurement.until(
                all -> all.stream().allMatch(each -> each.perSecond() > 0), () -> measureHere(loads));

        assertThat(results).map(Measurement::scenario).isEqualTo(loads);
    }

    @Test
    void oneJvmMeasuresTheCapacityAndThenAPartOfItInSeveralWindows() throws Exception {
        Scenario capacity = scenario("write", 4, 0).withLibrary("echo").withSetup(Setup.PLAIN.withClients(2));
        Scenario half = capacity.withRate(0, 50);
        JvmLauncher launcher = new JvmLauncher(directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));

        List<Measurement> results = launcher.measure(List.of(capacity, half, capacity, half), 2);

        long rate = Math.max(
                1, Math.round((results.get(0).perSecond() + results.get(1).perSecond()) / 4));
        assertThat(results).map(each -> each.scenario().rate()).containsExactly(0L, 0L, rate, rate);
        assertThat(results).map(Measurement::round).containsExactly(3, 4, 3, 4);
    }

    /** Leads until a certain request, which fails as all later ones do. */
    private static final class Deposed implements Member {
        private final AtomicLong submitted = new AtomicLong();

        @Override
        public boolean isLeader() {
            return submitted.get() < 100;
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            completion.done(submitted.incrementAndGet() < 100 ? null : new IllegalStateException("not leader"));
        }

        @Override
        public void read(long key, Completion completion) {
            completion.done(null);
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000})
    void requestsGoToTheNextLeaderAfterAChange(long rate) throws Exception {
        Scenario scenario = scenario("write", 8, rate);
        Stalling next = new Stalling(-1);
        Workload workload = Workload.of(scenario);
        Leadership leadership = new Leadership(workload.to(new Deposed()), () -> workload.to(next));

        Latencies latencies = (rate == 0
                        ? new LoadGenerator.ClosedLoop(leadership, 8)
                        : new LoadGenerator.FixedRate(leadership, rate))
                .run(second());

        assertThat(leadership.changes()).isEqualTo(1);
        assertThat(next.submitted).hasPositiveValue();
        assertThat(latencies.count()).isPositive();
    }

    @Test
    void requestsThatFailWithEveryLeaderEndTheMeasurement() {
        Scenario scenario = scenario("write", 8, 0);
        Workload workload = Workload.of(scenario);
        Leadership leadership = new Leadership(workload.to(new Deposed()), () -> {
            Deposed next = new Deposed();
            next.submitted.set(100);
            return workload.to(next);
        });
        LoadGenerator load = new LoadGenerator.ClosedLoop(leadership, 8);

        assertThatThrownBy(() -> load.run(second()))
                .hasMessageContaining("with every leader")
                .hasRootCauseMessage("not leader");
    }

    private static Leadership always(Member member, Scenario scenario) {
        Client client = Workload.of(scenario).to(member);
        return new Leadership(client, () -> client);
    }

    private static Window second() {
        return Window.startingNow(0, 1000);
    }

    /** All four adapters, with a state machine that fails unless it gets commands and queries in its own format. */
    public static final class Own implements AdapterFactory {
        private static final Bytes COMMAND = Bytes.utf8("write");
        private static final Bytes QUERY = Bytes.utf8("read");

        private final MemoryNetwork network = new MemoryNetwork();

        @Override
        public LogStore log(NodeId node, Path directory) {
            return new MemoryLogStore();
        }

        @Override
        public SnapshotStore snapshots(NodeId node, Path directory) {
            return new MemorySnapshotStore();
        }

        @Override
        public Transport transport(NodeId node, Path directory) {
            return network.transport(node);
        }

        @Override
        public StateMachine stateMachine(NodeId node, Path directory) {
            return new StateMachine() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    assertThat(command).isEqualTo(COMMAND);
                    return Bytes.EMPTY;
                }

                @Override
                public Bytes query(Bytes query) {
                    assertThat(query).isEqualTo(QUERY);
                    return Bytes.EMPTY;
                }

                @Override
                public Capture capture() {
                    return target -> {};
                }

                @Override
                public void restore(InputStream source) {}
            };
        }

        @Override
        public Bytes command(long key, Bytes value) {
            return COMMAND;
        }

        @Override
        public Bytes query(long key) {
            return QUERY;
        }
    }

    @Test
    void measuresAClusterWithTheAdaptersOfAUser() throws Exception {
        Map<AdapterKind, List<String>> own = Arrays.stream(AdapterKind.values())
                .collect(Collectors.toMap(kind -> kind, kind -> List.of(Own.class.getName())));
        Scenario scenario = scenario("mixed", 16, 0)
                .withLibrary(RaftKitWithAdapters.combinations(own).get(0));

        assertThat(measure(scenario, result -> result.perSecond() > 0).perSecond())
                .isPositive();
    }

    /** State machines of which that of n3 fails at its first command. */
    public static final class OneFails implements AdapterFactory {
        @Override
        public StateMachine stateMachine(NodeId node, Path directory) {
            return node.value().equals("n3") ? new Own().stateMachine(node, directory) : new KeyValueStateMachine();
        }
    }

    @Test
    void clusterIsNotMeasuredWithoutOneOfItsMembers() throws Exception {
        String contender = "raftkit-state=" + OneFails.class.getName();
        JvmLauncher launcher = new JvmLauncher(directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        BenchmarkRun run = new BenchmarkRun("compare", List.of(RaftLibrary.named(contender)), launcher, directory);

        Measurement result = run.measure(
                        List.of(new Scenario(contender, "write", 3, 4, 0, 0, 256, 100, 0, 5000, Setup.PLAIN)), 1)
                .get(0);

        assertThat(result.failure()).contains("exit code 1");
        assertThat(run.finish()).isEqualTo(1);
        try (MultiProcessCluster cluster =
                new MultiProcessCluster(launcher, RaftLibrary.named(contender), 3, directory)) {
            assertThatThrownBy(() -> cluster.settle(Duration.ofMinutes(1))).hasMessageContaining("member n3 has ended");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "mixed", "linearizable", "lease", "local"})
    void measuresAClusterWithEachWorkload(String workload) throws Exception {
        Measurement measurement = measure(scenario(workload, 16, 0), result -> result.perSecond() > 0);
        assertThat(measurement.failure()).isNull();
        assertThat(measurement.perSecond()).isPositive();
        assertThat(measurement.latency().p99()).isPositive();
        assertThat(measurement.cpuMicrosPerOperation()).isPositive();
    }

    @Test
    void measuresTheProcessorTimeOfAnIdleCluster() throws Exception {
        Measurement measurement = measure(scenario("idle", 0, 0), result -> result.cpuPercent() > 0);
        assertThat(measurement.perSecond()).isZero();
        assertThat(measurement.cpuPercent()).isPositive();
    }

    private Measurement measure(Scenario scenario, Predicate<Measurement> hasResult) throws Exception {
        return RepeatedMeasurement.until(
                hasResult, () -> measureHere(List.of(scenario)).get(0));
    }

    private static Scenario scenario(String workload, int outstanding, long rate) {
        return new Scenario("raftkit", workload, 3, outstanding, rate, 0, 256, 100, 0, 1000, Setup.PLAIN);
    }

    private List<Measurement> measureHere(List<Scenario> scenarios) throws Exception {
        try (Network network = new Network(scenarios.get(0), Files.createTempDirectory(directory, "run-"));
                InProcessCluster cluster = InProcessCluster.start(
                        RaftLibrary.named(scenarios.get(0).contender()),
                        network.members(),
                        scenarios.get(0).setup())) {
            return MeasurementProcess.measure(scenarios, cluster);
        }
    }

    @Test
    void hostsInProcessesReplaceTheLeadersOfAKilledOneWhichThenRestarts() throws Exception {
        JvmLauncher launcher = new JvmLauncher(directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        try (HostProcesses hosts = new HostProcesses(launcher, new RaftKitLibrary(), 5, directory)) {
            hosts.awaitLeaders(HostProcesses.NONE);
            hosts.inject(Fault.KILLED, 0);
            hosts.awaitLeaders(0);
            hosts.restart(0);
            assertThat(hosts.cpuTime(0)).isPositive();
            assertThat(Long.parseLong(hosts.ask(0, HostProcess.HEAP))).isPositive();
            assertThat(Long.parseLong(hosts.ask(0, HostProcess.THREADS))).isPositive();
        }
    }

    @Test
    void busyGroupsCommitBesideIdleOnesThroughTls() throws Exception {
        Setup setup = new Setup(false, true, 0, false, true).withGroups(4, 6);
        Measurement result = measure(scenario("mixed", 16, 0).withSetup(setup), each -> each.perSecond() > 0);
        assertThat(ReportTables.workload(Report.Point.of(result.scenario()))).contains("4 groups beside 6 idle");
    }

    @ParameterizedTest
    @CsvSource({"raftkit-json, 4, 0", "echo, 0, 1000"})
    void remoteClientsAndTheirLeaderHaveProcessorTimesOfTheirOwn(String contender, int outstanding, long rate)
            throws Exception {
        Scenario scenario =
                scenario("write", outstanding, rate).withLibrary(contender).withSetup(Setup.PLAIN.withClients(2));
        JvmLauncher launcher = new JvmLauncher(directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));

        Measurement result = RepeatedMeasurement.until(
                each -> !each.succeeded() || each.cpuByRole() != null,
                () -> launcher.measure(List.of(scenario), 1).get(0));

        assertThat(result.failure()).isNull();
        CpuByRole used = Objects.requireNonNull(result.cpuByRole());
        assertThat(used.leader()).isPositive();
        assertThat(used.clients()).isPositive();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"false, 0 0 0 0", "true, 0 1 2 0"})
    void clientsConnectToTheLeaderOrToAllServers(boolean spread, String servers) throws Exception {
        List<String> connected = new ArrayList<>();
        RemoteLibrary echo = new EchoLibrary();
        RemoteLibrary recording = new RemoteLibrary() {
            @Override
            public String name() {
                return echo.name();
            }

            @Override
            public RaftLibrary.Settings settings() {
                return echo.settings();
            }

            @Override
            public RunningServer serve(MemberConfig config, int clientPort) throws Exception {
                return echo.serve(config, clientPort);
            }

            @Override
            public Requester connect(MemberConfig server, int clientPort) throws Exception {
                connected.add(String.valueOf(server.self()));
                return echo.connect(server, clientPort);
            }
        };
        Setup setup = new Setup(false, false, 0, false, false, 0, 0, 4, spread);
        try (Network network = new Network(scenario("write", 4, 0), directory);
                ServedCluster cluster = new ServedCluster(recording, network.members(), setup)) {
            assertThat(cluster.awaitRequesters(new byte[Long.BYTES])).hasSize(4);
        }
        assertThat(String.join(" ", connected)).isEqualTo(servers);
    }

    @Test
    void clientsWriteAfterEachTransferAndRestart() throws Exception {
        RestartCommand command = new RestartCommand();
        Parser.of(command)
                .parseArgs(
                        "--clients=4",
                        "--warmup=1s",
                        "--window=200ms",
                        "--windows=2",
                        "--heap=256m",
                        "--jvm-options=-XX:TieredStopAtLevel=1",
                        "--dir=" + directory);

        List<List<String>> rows = command.measure().rows();

        assertThat(rows).hasSize(6);
        assertThat(rows.get(0)).endsWith("0.2", "0.4");
        assertThat(rows.get(5).get(0)).isEqualTo("a restarted server leads");
        assertThat(rows.subList(1, 6)).allSatisfy(row -> assertThat(row.get(2)).matches("[1-9].* \\(.+/.+\\)"));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void clientWritesAgainAfterAKillAStopAndATransfer() throws Exception {
        GapsCommand command = new GapsCommand();
        Parser.of(command)
                .parseArgs(
                        "--repeats=1",
                        "--settle=1s",
                        "--heap=256m",
                        "--jvm-options=-XX:TieredStopAtLevel=1",
                        "--dir=" + directory);

        List<String> gaps = command.measure().rows().get(1);

        assertThat(gaps.subList(1, 4)).allSatisfy(millis -> assertThat(millis).matches("[1-9].*"));
        assertThat(directory).isEmptyDirectory();
    }

    /** No bound from above: that would be a timed test. */
    @Test
    void membersInProcessesCommitThroughTlsAndTheProxy() throws Exception {
        Scenario scenario = scenario("write", 4, 0).withSetup(new Setup(true, true, 20, true, true));
        JvmLauncher launcher = new JvmLauncher(directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        Measurement result = RepeatedMeasurement.until(
                each -> each.perSecond() > 0,
                () -> launcher.measure(List.of(scenario), 1).get(0));
        assertThat(result.latency().p50()).isGreaterThanOrEqualTo(20_000);
    }
}
