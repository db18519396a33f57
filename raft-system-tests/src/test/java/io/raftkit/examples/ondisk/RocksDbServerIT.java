package io.raftkit.examples.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** A {@link RaftServer} with its state in RocksDB, and the commands of {@code raftkit} for it. */
@Tag("full")
@Timeout(600)
class RocksDbServerIT {
    /** Enough for table files that a snapshot links instead of copying them. */
    private static final int PLAYERS = 500;

    private final String first = "127.0.0.1:" + LoopbackPorts.next();
    private final String second = "127.0.0.1:" + LoopbackPorts.next();

    @TempDir
    private Path directory;

    private RaftServerBuilder server(String id, String data) {
        return RaftServer.builder().id(id).directory(directory.resolve(data)).stateOnDisk(RocksScores::new);
    }

    private RaftServer founder(String data) {
        return server("n1", data)
                .members("n1=" + first)
                .set("maxReconnectDelay", "50ms")
                .http("127.0.0.1:0")
                .start();
    }

    private RaftServer joiner() {
        return server("n2", "joiner")
                .arguments("--addr=" + second, "--join=n1=" + first)
                .start();
    }

    private static String player(int number) {
        return Long.toHexString(number * 0x9E3779B97F4A7C15L + 1).repeat(20);
    }

    private static void givePoints(RaftServer server) {
        try (Session session = Session.open(server.node()).join()) {
            IntStream.range(0, PLAYERS)
                    .mapToObj(each -> session.propose(Bytes.utf8(player(each) + " 1")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Opening a session waits for a leader, and then the server has applied all earlier commands. */
    private static void assertPoints(RaftServer server, int expected) {
        try (Session session = Session.open(server.node()).join()) {
            session.propose(Bytes.utf8("other 0")).join();
        }
        assertThat(IntStream.range(0, PLAYERS)
                        .mapToObj(each -> server.node()
                                .query(Bytes.utf8(player(each)), Consistency.LOCAL)
                                .join()
                                .toUtf8()))
                .containsOnly(String.valueOf(expected));
    }

    private static String raftkit(int exitCode, Object... arguments) {
        StringWriter output = new StringWriter();
        int found = Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(found).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    @Test
    void stateSurvivesBackupRestoreJoinRestartAndRecovery() throws IOException {
        Path backup = directory.resolve("backup.raft");
        try (RaftServer lost = founder("lost")) {
            givePoints(lost);
            raftkit(0, "backup", backup, "--server=" + lost.httpAddress().orElseThrow());
            givePoints(lost);
        }
        raftkit(0, "restore", backup, "--id=n1", "--addr", first, "--data", directory.resolve("restored"));
        try (RaftServer restored = founder("restored");
                RaftServer joiner = joiner()) {
            assertPoints(restored, 1);
            Eventually.holds(
                    "the new member to vote",
                    () -> joiner.node()
                            .status()
                            .configuration()
                            .isVoter(joiner.node().id()));
            givePoints(joiner);
        }
        try (RaftServer restored = founder("restored");
                RaftServer joiner = joiner()) {
            assertPoints(restored, 2);
            assertPoints(joiner, 2);
        }

        Path survivor = directory.resolve("joiner");
        assertThat(raftkit(0, "recover", "--data", survivor, "--yes")).contains("n2 is the only member");
        assertThat(survivor.resolve("state/pages")).as("a file of MapDbState").doesNotExist();
        try (RaftServer alone = joiner()) {
            assertPoints(alone, 2);
        }
    }

    @Test
    void exampleServerRefusesAStateOfTheOtherStore() throws IOException {
        Path data = directory.resolve("data");
        new RocksScores(data.resolve("state")).close();
        Files.writeString(data.resolve("owner"), "node=1\n");

        assertThat(raftkit(1, "server", "--id=1", "--config", clusterFile(), "--data", data, "--state=disk"))
                .contains("--state rocksdb");
        assertThat(data.resolve("state/pages")).doesNotExist();
    }

    private Path clusterFile() throws IOException {
        return Files.writeString(
                directory.resolve("cluster.json"),
                "{\"1\": {\"id\": 1, \"addr\": \"%s\", \"http\": \"%s\"}}".formatted(first, second));
    }

    @Test
    void withoutRocksDbsJarTheErrorSaysHowToGetIt() throws Exception {
        List<String> command = Jvm.command(Main.class);
        int classPath = command.indexOf("-cp") + 1;
        command.set(
                classPath,
                Stream.of(command.get(classPath).split(File.pathSeparator, -1))
                        .filter(entry -> !entry.contains("rocksdbjni"))
                        .collect(Collectors.joining(File.pathSeparator)));
        Path data = directory.resolve("data");
        command.addAll(List.of("server", "--id=1", "--config=" + clusterFile(), "--data=" + data, "--state=rocksdb"));
        Process server = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            String output = new String(server.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String jar = RocksDB.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .getPath();
            String version = jar.replaceFirst(".*rocksdbjni-([0-9.]+[0-9]).*", "$1");
            assertThat(output).contains("org.rocksdb:rocksdbjni:" + version, "rocksdbjni.jar");
            assertThat(server.waitFor()).isEqualTo(1);
            assertThat(data).doesNotExist();
        } finally {
            server.destroyForcibly();
        }
    }
}
