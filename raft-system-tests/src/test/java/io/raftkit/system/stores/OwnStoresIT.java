package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.cli.Main;
import io.raftkit.error.StorageException;
import io.raftkit.examples.demo.FreePorts;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.examples.ondisk.RocksScores;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.ServerRole;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories of servers and hosts with stores of the application. */
@Tag("full")
class OwnStoresIT {
    private static final GroupId A = GroupId.of("a");

    private final Path root;
    private final Servers servers;

    OwnStoresIT(@TempDir Path root) throws IOException {
        this.root = root;
        this.servers = new Servers(root, 1);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherLogIsRefusedUntilTheDataIsMoved(boolean isOfEarlierRelease) throws IOException {
        Servers.serving(start(servers.builder(0))).propose(Bytes.utf8("x")).join();
        assertThatThrownBy(() -> servers.move(0, true), "a running server").isInstanceOf(StorageException.class);
        servers.close();
        if (isOfEarlierRelease) {
            Files.delete(servers.directory(0).resolve(".log-incarnation"));
        }

        assertRefused(servers.onSqlite(0), "the node's log is empty");
        assertRefused(servers.builder(0).log(new MemoryLogStore()), "a log in memory");
        servers.move(0, true);

        assertRefused(servers.builder(0), "was moved to another store");
        assertThat(Servers.read(start(servers.onSqlite(0)), "")).isEqualTo("x");
    }

    @Test
    void deletedDefaultLogIsAcceptedOnlyIfOtherMembersCanNoticeIt() throws IOException {
        start(servers.builder(0));
        servers.close();
        ServerDirectory.delete(servers.directory(0).resolve("log"));

        assertRefused(servers.builder(0), "there is no log in");
        assertThat(start(new Servers(root, 2).builder(0)).status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void refusalOfALogThatAnEarlierReleaseHasRestoredSaysHowToKeepIt() throws IOException {
        servers.builder(0).stateMachine(new Text()).restore(backup(), Servers.SILENT);
        Path stale =
                Files.writeString(servers.directory(0).resolve(".log-incarnation"), UUID.randomUUID() + " default");

        assertRefused(servers.builder(0), "delete " + stale);
        Files.delete(stale);
        assertThat(Servers.read(start(servers.builder(0)), "")).isEqualTo("x");
    }

    @Test
    void restoreIntoTheDefaultStoresIsNotIgnored() throws IOException {
        Backups.restore(
                backup(),
                servers.directory(0),
                Endpoint.parse("n0=127.0.0.1:" + FreePorts.choose(1).get(0)),
                Servers.SILENT);

        assertRefused(servers.onSqlite(0), "Stores.moveTo");
    }

    @Test
    void serverRestoresIntoItsOwnStoresAndThenNeedsThem() throws IOException {
        Files.createFile(Files.createDirectories(servers.directory(0)).resolve("log.db"));
        servers.onSqlite(0).stateMachine(new Text()).restore(backup(), Servers.SILENT);

        assertRefused(servers.builder(0), "there is no log in");
        assertThat(servers.directory(0).resolve("log")).doesNotExist();
        assertThat(Servers.read(start(servers.onSqlite(0)), "")).isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mountedDisksAreNoForeignFiles(boolean isOnRocksDb) throws Exception {
        List<Path> kept = new ArrayList<>();
        for (String name : List.of("log", "state", "snapshots")) {
            kept.add(Files.createDirectories(servers.directory(0).resolve(name).resolve("lost+found")));
        }
        Function<Path, StateMachine> scores = isOnRocksDb ? RocksScores::new : Scores::new;
        Path file = root.resolve("scores.raft");
        StateMachine filled = scores.apply(root.resolve("existing"));
        AutoCloseable files = (AutoCloseable) filled;
        try (files) {
            filled.apply(new StateMachine.ApplyContext(0, 0, 0), Bytes.utf8("ada 7"));
            Backups.create(filled, file, Servers.SILENT);
        }
        servers.builder(0).stateOnDisk(scores).restore(file, Servers.SILENT);

        assertThat(Servers.read(
                        servers.start(servers.builder(0).stateOnDisk(scores)).node(), "ada"))
                .isEqualTo("7");
        assertThat(kept).allMatch(Files::exists);
    }

    @Test
    void importHasAllNamedStateMachines() throws IOException {
        Path file = root.resolve("both.raft");
        Backups.create(StateMachines.of("a", text("x")).and("b", text("y")), file, Servers.SILENT);
        Text second = new Text();
        StateMachines empty = StateMachines.of("a", new Text()).and("b", second);
        servers.builder(0).stateMachine(empty).restore(file, Servers.SILENT);

        assertThat(Servers.read(
                        servers.start(servers.builder(0).stateMachine(empty)).node(), ""))
                .isEqualTo("x");
        assertThat(second.text()).isEqualTo("y");
    }

    @Test
    void groupIsRestoredIntoItsOwnStoresAndRefusesAnotherLog() throws IOException {
        RaftHost host = host(group -> group.log(Sqlite.log(root)).snapshots(Sqlite.snapshots(root)));
        assertThat(Servers.read(Backups.restore(backup(), host, A, Servers.SILENT), ""))
                .isEqualTo("x");
        servers.close();

        assertThat(host(group -> group.log(Sqlite.log(root.resolve("other"))))
                        .startFailure(A)
                        .orElseThrow())
                .hasMessageContaining("the node's log is empty");
    }

    @Test
    void storesInTheDirectoryOfAReplicaAreDeletedWithIt() throws IOException {
        RaftHost host = host(group -> group.log(Sqlite::log).snapshots(Sqlite::snapshots));
        assertThat(Servers.read(Backups.restore(backup(), host, A, Servers.SILENT), ""))
                .isEqualTo("x");

        host.remove(A);

        assertThat(servers.directory(0).resolve("groups").toFile().list()).containsExactly("host");
    }

    @Test
    void hostAcceptsTheFilesOfItsOwnLogAndRefusesAnotherLog() throws IOException {
        Path own = Files.createDirectories(servers.directory(0).resolve("mine"));
        RaftHost host = servers.start(servers.builder(0)
                        .groups(group -> group.stateMachine(new Text()))
                        .host(builder -> builder.log(MapDbSharedLog.open(own))))
                .host();
        Backups.restore(backup(), host, A, Servers.SILENT);
        servers.close();

        assertThatThrownBy(() -> host(group -> {})).hasMessageContaining("the host's log is empty");
        Files.delete(servers.directory(0).resolve("groups/host"));
        assertThat(host(group -> {}).stored()).isEmpty();
    }

    @Test
    void offlineCommandsSayThatTheStoresAreCustom() throws IOException {
        Servers.serving(start(servers.onSqlite(0)));
        servers.close();
        Path data = servers.directory(0);

        assertThat(offlineErrors(data)).allMatch(error -> error.contains(data + " uses custom stores"));

        Files.delete(data.resolve(".log-incarnation")); // as before 0.4.0
        assertThat(offlineErrors(data)).allMatch(error -> error.contains("has lost its log, or uses custom stores"));
    }

    @Test
    void offlineCommandsDoNotTakeMissingDataForCustomStores() throws IOException {
        start(servers.builder(0));
        servers.close();
        ServerDirectory.delete(servers.directory(0).resolve("log"));

        assertThat(offlineErrors(servers.directory(0))).noneMatch(error -> error.contains("custom stores"));
        assertThat(offlineErrors(root)).noneMatch(error -> error.contains("custom stores"));
    }

    private List<String> offlineErrors(Path data) {
        String option = "--data=" + data;
        return List.of(
                errorOf("storage", "verify", option),
                errorOf("storage", "stats", option),
                errorOf("storage", "dump", option),
                errorOf("snapshot", "export", "--file=" + root.resolve("export.raft"), option),
                errorOf("recover", option),
                errorOf("recover", "--until=1", option));
    }

    private static String errorOf(String... arguments) {
        StringWriter error = new StringWriter();
        int status = Main.commandLine().setErr(new PrintWriter(error)).execute(arguments);
        assertThat(status).as(error.toString()).isOne();
        return error.toString();
    }

    private RaftHost host(Consumer<GroupBuilder> stores) {
        return servers.start(servers.builder(0).groups(group -> stores.accept(group.stateMachine(new Text()))))
                .host();
    }

    private RaftNode start(RaftServerBuilder builder) {
        return servers.start(builder.stateMachine(new Text())).node();
    }

    private void assertRefused(RaftServerBuilder builder, String reason) {
        assertThatThrownBy(() -> start(builder))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(reason);
    }

    private Path backup() throws IOException {
        Path file = root.resolve("text.raft");
        Backups.create(text("x"), file, Servers.SILENT);
        return file;
    }

    private static Text text(String content) {
        Text text = new Text();
        text.apply(new StateMachine.ApplyContext(0, 0, 0), Bytes.utf8(content));
        return text;
    }
}
