package io.raftkit.examples.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.cli.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.Survivor;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goes back to before a wrong command. The good commands give Ada 1 and 2 points, the wrong one 40. */
@Tag("full")
@Timeout(600)
class RecoverUntilIT {
    private static final GroupId GROUP = GroupId.of("scores");

    enum Kind {
        HEAP,
        MAPDB,
        ROCKSDB,
        ON_HOST
    }

    @TempDir
    private Path directory;

    private final String member = "n1=127.0.0.1:" + LoopbackPorts.next();
    private Kind kind = Kind.HEAP;

    private RaftServer start(String data) {
        RaftServerBuilder server = RaftServer.builder()
                .set("checkpointTimeout", "0s") // like a crash: a state on disk cannot go back before its commit
                .id("n1")
                .members(member)
                .directory(directory.resolve(data))
                .set("group", GROUP.value())
                .set("segmentBytes", "64KiB")
                .set("trailingBytes", "0")
                .set("compareReplicas", "false") // so that the wrong command is the last entry
                .set("maxReconnectDelay", "50ms")
                .set("heartbeatInterval", "20ms")
                .set("electionTimeout", "200ms");
        switch (kind) {
            case HEAP -> server.stateMachine(new Text());
            case MAPDB -> server.stateOnDisk(Scores::new);
            case ROCKSDB -> server.stateOnDisk(RocksScores::new);
            case ON_HOST -> server.groups(group -> group.stateMachine(Scores::new));
        }
        return server.start();
    }

    private RaftNode node(RaftServer server) {
        RaftNode node = kind == Kind.ON_HOST
                ? server.host()
                        .node(GROUP)
                        .orElseGet(
                                () -> server.host().group(GROUP).members(member).start())
                : server.node();
        Eventually.holds("the node leads", () -> node.status().isLeader());
        return node;
    }

    private static long write(RaftNode node, String command) {
        node.propose(Bytes.utf8(command)).join();
        return node.readIndex().join();
    }

    /** Fills several segments first, so that the log loses its beginning. */
    private static long snapshotAfterOnePoint(RaftNode node) {
        for (int i = 0; i < 20; i++) {
            write(node, "x".repeat(10_000) + " 0");
        }
        write(node, "ada 1");
        return node.snapshot().join().index();
    }

    private String recover(int exitCode, Object until, Object... more) {
        return raftkit(
                exitCode,
                Stream.concat(
                                Stream.of(
                                        "recover",
                                        "--data",
                                        directory.resolve("old"),
                                        "--group",
                                        GROUP,
                                        "--until",
                                        until),
                                Stream.of(more))
                        .toArray());
    }

    private static String raftkit(int exitCode, Object... words) {
        StringWriter output = new StringWriter();
        String[] arguments = Stream.of(words).map(String::valueOf).toArray(String[]::new);
        assertThat(Main.commandLine()
                        .setOut(new PrintWriter(output))
                        .setErr(new PrintWriter(output))
                        .execute(arguments))
                .as(output::toString)
                .isEqualTo(exitCode);
        return output.toString();
    }

    private Map<Path, Bytes> source() throws IOException {
        Map<Path, Bytes> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve("old"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    /** Returns a snapshot of the new cluster. */
    private SnapshotMetadata hasOnlyTheGoodCommands(String data) {
        try (RaftServer server = start(data)) {
            RaftNode node = node(server);
            assertThat(node.query(Bytes.utf8("ada")).join().toUtf8()).matches("3|.*ada 1ada 2");
            return node.snapshot().join().metadata();
        }
    }

    private void deleteSnapshots() throws IOException {
        for (Path file : source().keySet()) {
            if (file.toString().matches(".*snapshot-.*\\.raft")) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCompactedLogContinuesASnapshotOrAStateAndStaysUnchanged(Kind chosen) throws IOException {
        kind = chosen;
        long earliest;
        long good;
        try (RaftServer server = start("old")) {
            earliest = snapshotAfterOnePoint(node(server));
            good = write(node(server), "ada 2");
            write(node(server), "ada 40");
            assertThat(recover(1, good)).contains("already open");
        }
        if (kind != Kind.HEAP) {
            deleteSnapshots();
        }
        Map<Path, Bytes> before = source();

        assertThat(recover(1, 3)).contains("can go back to entry " + earliest + "@");
        assertThat(recover(1, good + 1)).contains("gives up nothing");
        assertThat(recover(0, good, "--into", directory.resolve("new"))).contains("Gives up entry " + (good + 1) + "@");
        assertThat(directory.resolve("new")).doesNotExist();
        assertThat(recover(1, good, "--into", directory.resolve("old"), "--yes"))
                .contains("new directory with --into");
        recover(0, good, "--into", directory.resolve("new"), "--yes");

        assertThat(source()).isEqualTo(before);
        assertThat(hasOnlyTheGoodCommands("new").configuration())
                .as("after a restart")
                .isEqualTo(hasOnlyTheGoodCommands("new").configuration());
    }

    @Test
    void aStateThatHasTheWrongCommandIsLeftBehindButItsTimeGoesOn() throws IOException {
        kind = Kind.MAPDB;
        Path backup = directory.resolve("backup.raft");
        long time;
        SnapshotMetadata wrong;
        try (RaftServer server = start("old")) {
            RaftNode node = node(server);
            write(node, "ada 1");
            Backups.save(node.administration(), backup, (done, total) -> {});
            write(node, "ada 2");
            time = node.snapshot().join().metadata().timestamp();
            Eventually.holds("the time advances", () -> System.currentTimeMillis() > time + 5);
            write(node, "ada 40");
            wrong = node.snapshot().join().metadata();
        }
        deleteSnapshots();

        recover(0, Instant.ofEpochMilli(time), "--into", directory.resolve("of-log"), "--yes");
        recover(0, Instant.ofEpochMilli(time), "--from", backup, "--into", directory.resolve("of-backup"), "--yes");

        for (String data : List.of("of-log", "of-backup")) {
            SnapshotMetadata recovered = hasOnlyTheGoodCommands(data);
            assertThat(recovered.timestamp()).isGreaterThan(wrong.timestamp());
            assertThat(recovered.configuration().clusterId())
                    .isNotEqualTo(wrong.configuration().clusterId());
        }
    }

    @Test
    void theSnapshotOfAnOutvotedServerIsNeitherRecoveredNorExported() throws IOException {
        long good;
        try (RaftServer server = start("old")) {
            good = snapshotAfterOnePoint(node(server));
            write(node(server), "ada 40");
        }
        Path old = directory.resolve("old");
        Files.writeString(old.resolve("snapshots/note.txt"), "outvoted in entries 1 to 9 by n2 n3\nn1 differs\n");

        assertThat(recover(1, good)).contains("was outvoted: n1 differs");
        assertThat(raftkit(1, "snapshot", "export", "--data", old, "--file", directory.resolve("copy")))
                .contains("was outvoted: n1 differs");
        try (Survivor survivor = Survivor.open(
                GROUP,
                NodeId.of("n1"),
                MapDbLogStore.open(old.resolve("log")),
                FileSnapshotStore.open(old.resolve("snapshots")))) {
            assertThat(survivor.damage()).contains("it was outvoted: n1 differs");
        }
    }
}
