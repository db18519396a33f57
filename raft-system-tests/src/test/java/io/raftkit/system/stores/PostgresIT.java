package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.examples.jdbc.JdbcLog;
import io.raftkit.examples.jdbc.Postgres;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Leaders;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.system.consumers.Outcome;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LogStoreContract;
import io.raftkit.testkit.contract.SnapshotStoreContract;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The example stores on a real PostgreSQL. */
@Tag("full")
@Tag("runbooks")
@EnabledIf(value = "isInstalled", disabledReason = "needs the PostgreSQL server: apt-get install postgresql")
class PostgresIT {
    private static final NodeId SELF = NodeId.of("n1");

    @AutoClose
    private static PostgresServer server;

    /** Needs quotes in SQL. */
    private final String schema = "Test-" + UUID.randomUUID();

    static boolean isInstalled() {
        return PostgresServer.programs().isPresent();
    }

    @BeforeAll
    static void startServer() throws IOException {
        server = new PostgresServer();
    }

    @Nested
    class LogContract extends LogStoreContract {
        @Override
        protected LogStore open(Path directory) {
            return Postgres.log(server.url(), schema + directory.getFileName());
        }

        @Override
        protected boolean breakStoreConnection(Path directory) {
            server.endSessions();
            return true;
        }
    }

    @Nested
    class SnapshotContract extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open() {
            return Postgres.snapshots(server.url(), schema);
        }

        @Override
        protected boolean breakStoreConnection() {
            server.endSessions();
            return true;
        }
    }

    @Test
    void aClusterSurvivesRestartsOfItsDatabase() {
        try (TestCluster<Text> cluster = cluster(3)) {
            snapshotAndWrite(cluster, "a");

            server.crash();
            server.start();
            snapshotAndWrite(cluster, "b");

            server.stop();
            var _ = cluster.leader().propose(Bytes.utf8("c")); // a leader whose log hangs may step down
            try {
                cluster.await(
                        "a node reports the outage", () -> risksOf(cluster).contains("the connection to jdbc:"));
            } finally {
                server.start();
            }
            cluster.await("all nodes have reconnected", () -> !risksOf(cluster).contains("the connection to jdbc:"));
            snapshotAndWrite(cluster, "d");
            assertThat(cluster.nodes())
                    .hasSize(3)
                    .allMatch(node -> node.failure().isEmpty());

            List<NodeId> ids = cluster.nodes().stream().map(RaftNode::id).toList();
            ids.forEach(cluster::crash);
            ids.forEach(cluster::restart);
            cluster.awaitApplied();
            assertThat(ids)
                    .extracting(id -> cluster.stateMachine(id).text())
                    .allMatch(text -> text.matches("a+b+c?d+"));
        }
    }

    @Test
    void aNodeStopsIfAnotherProcessHasClaimedItsLog() throws IOException {
        try (TestCluster<Text> cluster = cluster(1)) {
            snapshotAndWrite(cluster, "a");
            server.endSessions();
            openLog().close();

            var _ = cluster.node(SELF).propose(Bytes.utf8("b"));

            assertThat(traceOf(cluster.awaitFailure(SELF)))
                    .contains("connection", schema, "another process has claimed")
                    .doesNotContain("the disk", server.password);
        }
    }

    @Test
    void aStoreWaitsForThePrimaryIfItsUrlAlsoListsAStandby() throws Exception {
        try (PostgresServer primary = new PostgresServer();
                PostgresServer standby = new PostgresServer(primary);
                SnapshotStore store = Postgres.snapshots(primary.urlWith(standby), schema)) {
            store.claim(GroupId.DEFAULT, SELF);

            primary.stop(); // a clean stop first sends all commits to the standby
            saveDuringOutage(store, "restarted", primary::start);

            String saved = "SELECT count(*) FROM \"" + schema + "\".raft_snapshot_note";
            Eventually.holds("the standby has caught up", () -> standby.execute(saved) == 1);
            primary.stop();
            saveDuringOutage(store, "promoted", standby::promote);
        }
    }

    private static void saveDuringOutage(SnapshotStore store, String note, Runnable repair) throws Exception {
        FutureTask<Bytes> saving = new FutureTask<>(() -> {
            store.saveNote(Bytes.utf8(note));
            return store.note();
        });
        new Thread(saving).start();
        Eventually.holds(
                "the store has tried to reconnect",
                () -> saving.isDone() || !RiskSource.of(store).isEmpty());
        repair.run();
        assertThat(saving.get().toUtf8()).isEqualTo(note);
    }

    @Test
    void aLogThatIsInUseIsRefused() throws IOException {
        try (JdbcLog first = openLog();
                JdbcLog second = new JdbcLog(new Postgres(server.url(), schema + SELF, "log"))) {
            assertThatThrownBy(() -> second.recover(GroupId.DEFAULT, SELF)).hasMessageContaining("is in use");
            first.append(entry(1));
        }
    }

    @Test
    void aReadLeavesNoTransactionOpen() throws Exception {
        try (JdbcLog log = openLog()) {
            log.append(entry(1));
            log.sync();

            assertThat(log.read(0, 1, 1)).isEqualTo(entry(1));
            assertThat(server.execute("SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction'"))
                    .isZero();
        }
    }

    @Test
    void commitsAreSynchronousWhateverTheDefault() throws Exception {
        try (Connection connection = new Postgres(server.url(), schema, "log").connect();
                Statement statement = connection.createStatement();
                ResultSet setting = statement.executeQuery("SHOW synchronous_commit")) {
            assertThat(setting.next()).isTrue();
            assertThat(setting.getString(1)).isEqualTo("on");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, was lost", "false, violates check constraint"})
    void errorsContainNoCommand(boolean losesConnection, String reason) throws Exception {
        try (JdbcLog log = openLog()) {
            server.execute("ALTER TABLE \"" + schema + SELF + "\".raft_log_entry ADD CHECK (log_index < 2)");
            log.append(entry(1));
            if (losesConnection) {
                server.endSessions();
            }

            assertThatThrownBy(() -> log.append(entry(2)))
                    .satisfies(error -> assertThat(traceOf(error)).doesNotContain("\\x", "secret", server.password))
                    .hasMessageContaining(reason);
        }
    }

    /** The build keeps raft-bench off the class path of integration tests. */
    @Test
    void theBenchmarkRunsOnIt(@TempDir Path directory) throws Exception {
        String adapters = getClass().getPackageName() + ".PostgresAdapters";
        Path bench = Path.of("../raft-bench/target/raft-bench.jar").toAbsolutePath();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + bench));
        String arguments = "-XX:TieredStopAtLevel=1 -Djmh.ignoreLock=true io.raftkit.bench.Main ClusterBenchmark"
                + " -f 1 -wi 1 -w 1 -i 1 -r 1 -jvmArgsAppend -Xmx512m -p log=" + adapters + " -p snapshots=" + adapters;
        command.addAll(List.of(arguments.split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("POSTGRES_URL", server.url());

        Outcome outcome = Outcome.of(builder, directory.resolve("output"));

        assertThat(outcome.printed()).containsPattern("throughput +\\| +[1-9][0-9,.]* requests/s");
        assertThat(outcome.status()).isZero();
        assertThat(server.execute("SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'bench-%'"))
                .isEqualTo(6);
    }

    private TestCluster<Text> cluster(int size) {
        return TestCluster.builder(size, id -> new Text())
                .log(id -> Postgres.log(server.url(), schema + id))
                .snapshots(id -> Postgres.snapshots(server.url(), schema + id))
                .start();
    }

    /** Also waits until each log has committed the write, because losing a transaction rightly stops a node. */
    private void snapshotAndWrite(TestCluster<Text> cluster, String text) {
        cluster.awaitApplied();
        cluster.nodes().forEach(node -> node.snapshot().join());
        Leaders.propose(cluster::leader, Bytes.utf8(text));
        for (RaftNode node : cluster.nodes()) {
            String last = "SELECT max(log_index) FROM \"" + schema + node.id() + "\".raft_log_entry";
            Eventually.holds(
                    node.id() + " has stored the write",
                    () -> server.execute(last) == cluster.leader().status().lastIndex());
        }
    }

    private static String risksOf(TestCluster<Text> cluster) {
        return cluster.nodes().stream().map(RaftNode::risks).toList().toString();
    }

    private JdbcLog openLog() throws IOException {
        JdbcLog log = new JdbcLog(new Postgres(server.url(), schema + SELF, "log"));
        log.recover(GroupId.DEFAULT, SELF);
        return log;
    }

    private static List<LogEntry> entry(long index) {
        return List.of(LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.utf8("secret")));
    }

    private static String traceOf(Throwable error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        return trace.toString();
    }
}
