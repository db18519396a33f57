package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.damage.CheckpointFile;
import io.raftkit.examples.filelog.FileSnapshots;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.startup.LocalCheckpoint;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.testkit.contract.Wrappers;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The checkpoints of servers and hosts whose snapshot store is the application's. */
@Tag("full")
class LocalCheckpointIT {
    private final Path root;
    private final Servers servers;
    private Map<String, String> settings = Map.of("localCheckpoint", "true");

    /** Appends its own version to each command, so the state shows which version has applied it. */
    private static final class Unguarded extends Text {
        private final int version;

        Unguarded(int version) {
            this.version = version;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return super.apply(context, Bytes.utf8(command.toUtf8() + version));
        }
    }

    private record WithoutCheckpoints(SnapshotStore store) implements SnapshotStore {
        @Override
        public Writer begin(SnapshotMetadata metadata) throws IOException {
            return store.begin(metadata);
        }

        @Override
        public Optional<Snapshot> latest() throws IOException {
            return store.latest();
        }

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            return store.open(snapshot);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    LocalCheckpointIT(@TempDir Path root) throws IOException {
        this.root = root;
        this.servers = new Servers(root, 1);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void serverStartsANewVersionFromTheCheckpointInItsDirectory() throws IOException {
        run(server(1, custom("outside")), "a");
        Path unfinished = Files.writeString(servers.directory(0).resolve(".raft-checkpoint.tmp"), "half");

        RaftNode node = servers.start(server(2, custom("outside"))).node();

        assertThat(unfinished).doesNotExist();
        assertThat(Servers.read(node, "")).isEqualTo("a1");
    }

    @ParameterizedTest
    @CsvSource({
        "stopTimeout, 10s, 1, 0",
        "localCheckpoint, false, 0, 0",
        "checkpointTimeout, 0s, 0, 0",
        "localCheckpoint, true, 0, 1"
    })
    void serverWritesTheFileOnlyIfAllowedAndReportsARiskUntilTheUserDecides(
            String name, String value, int risks, int files) throws IOException {
        settings = Map.of(name, value);

        assertThat(warningsOf(() -> {
                    RaftNode node = servers.start(server(1, custom("outside"))).node();
                    assertRisks(node.risks(), risks);
                    write(node, "a");
                    servers.close();
                }))
                .noneMatch(line -> line.contains("heckpoint") || line.contains("without saving"));

        assertThat(checkpoints()).hasSize(files);
    }

    @Test
    void hostWritesNoFileByDefaultAndReportsARisk() throws IOException {
        settings = Map.of();
        RaftHost host = host(1);
        write(host.group("a").members(servers.member(0)).start(), "a");
        assertRisks(host.risks(), 1);

        servers.close();

        assertThat(checkpoints()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void existingFileIsReadAndDeletedWithoutTheSettingAndHidesNoReplay(boolean isStale) throws IOException {
        run(server(1, custom("outside")), "a");
        settings = Map.of();
        if (isStale) { // as after a rollback to a release that ignores the file
            Path file = checkpoints().get(0);
            Path aside = Files.move(file, root.resolve("aside"));
            run(server(1, custom("outside")), "b");
            Files.move(aside, file);
        }

        List<String> warnings = warningsOf(() -> {
            RaftNode node = servers.start(server(2, custom("outside"))).node();
            assertThat(write(node, "c")).isEqualTo(isStale ? "a1b2c2" : "a1c2");
            node.snapshot().join();
            write(node, "d");
            servers.close();
        });

        assertThat(warnings)
                .filteredOn(line -> line.contains("replays commands"))
                .hasSize(isStale ? 1 : 0);
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void storeThatGainsCheckpointsTakesOverAfterTheLocalOneIsUsed() throws IOException {
        run(server(1, custom("outside")), "a");

        settings = Map.of();
        RaftNode node = servers.start(server(2, files("outside"))).node();
        assertRisks(node.risks(), 0);
        write(node, "b");
        node.snapshot().join();
        write(node, "c");
        servers.close();

        assertThat(checkpoints()).isEmpty();
        assertThat(run(server(3, files("outside")), "d")).isEqualTo("a1b2c2d3");
    }

    @Test
    void timeoutOfZeroDeletesTheCheckpointAndCreatesNothing() throws IOException {
        run(server(1, custom("outside")), "a");
        assertThat(checkpoints()).hasSize(1);

        run(server(1, custom("outside")).set("checkpointTimeout", "0s"), "b");

        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void checkpointThatSurvivesAWipeIsDeletedUnused() throws IOException {
        run(server(1, custom("outside")), "a");
        ServerDirectory.delete(servers.directory(0).resolve("log"));
        Files.delete(servers.directory(0).resolve("owner"));

        RaftNode node = servers.start(server(2, custom("empty"))).node();

        assertThat(Servers.read(node, "")).isEmpty();
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void hostKeepsACheckpointForEachReplicaAndDeletesItWithTheReplica() throws IOException {
        List<GroupId> groups = List.of(GroupId.of("a"), GroupId.of("b"));
        RaftHost first = host(1);
        groups.forEach(
                group -> write(first.group(group).members(servers.member(0)).start(), group.toString()));
        servers.close();
        assertThat(checkpoints()).hasSize(2);

        RaftHost second = host(2);
        for (GroupId group : groups) {
            assertThat(write(second.node(group).orElseThrow(), "x")).isEqualTo(group + "1x2");
            second.remove(group);
        }

        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void exampleStoreInFilesKeepsItsOwnCheckpoint() throws IOException {
        run(server(1, new FileSnapshots(root.resolve("outside"))), "a");

        assertThat(checkpoints()).isEmpty();
        assertThat(run(server(2, new FileSnapshots(root.resolve("outside"))), "b"))
                .isEqualTo("a1b2");
    }

    @Test
    void exampleStoreAddsItsTableOfCheckpointsToAnExistingDatabase() throws Exception {
        run(server(1, Sqlite.snapshots(root)), "a");
        try (Connection connection = new Sqlite(root, "snapshots.db").connect();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE raft_snapshot_checkpoint");
        }

        run(server(1, Sqlite.snapshots(root)), "b");

        assertThat(checkpoints()).isEmpty();
        assertThat(run(server(2, Sqlite.snapshots(root)), "c")).isEqualTo("a1b1c2");
    }

    @Test
    void wrapperDelegatesAllOptionalMethods() {
        assertThat(LocalCheckpoint.class.getMethods()).noneMatch(Method::isDefault);
        Wrappers.checkDropsNothing(new LocalCheckpoint(files("outside"), new CheckpointFile(root, "any"), true));
    }

    private SnapshotStore files(String name) {
        return FileSnapshotStore.open(root.resolve(name));
    }

    private SnapshotStore custom(String name) {
        return new WithoutCheckpoints(files(name));
    }

    private RaftServerBuilder builder() {
        RaftServerBuilder builder = servers.builder(0);
        settings.forEach(builder::set);
        return builder;
    }

    private RaftServerBuilder server(int version, SnapshotStore snapshots) {
        return builder()
                .snapshots(snapshots)
                .stateMachine(new Unguarded(version))
                .node(node -> node.applicationVersion(version));
    }

    private RaftHost host(int version) {
        RaftServerBuilder builder = builder()
                .host(host -> host.snapshots((group, incarnation) -> custom(group + "-" + incarnation)))
                .groups(group -> group.stateMachine(new Unguarded(version)).applicationVersion(version));
        return servers.start(builder).host();
    }

    /** Starts the server, writes a command and stops. Returns the last state. */
    private String run(RaftServerBuilder server, String command) {
        String state = write(servers.start(server).node(), command);
        servers.close();
        return state;
    }

    private static String write(RaftNode node, String command) {
        Servers.serving(node).propose(Bytes.utf8(command)).join();
        return Servers.read(node, "");
    }

    private List<Path> checkpoints() throws IOException {
        try (Stream<Path> files = Files.walk(servers.directory(0))) {
            return files.filter(file -> file.toFile().getName().contains("checkpoint"))
                    .toList();
        }
    }

    private static void assertRisks(List<Risk> risks, int count) {
        assertThat(risks)
                .filteredOn(risk -> risk.description().contains("localCheckpoint"))
                .hasSize(count)
                .allMatch(risk ->
                        risk.kind() == Risk.Kind.SETUP && risk.description().contains("CheckpointStore"));
    }

    private static List<String> warningsOf(Runnable steps) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.raftkit");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            steps.run();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
