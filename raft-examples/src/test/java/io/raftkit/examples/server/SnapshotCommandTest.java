package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.examples.Main;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("full")
class SnapshotCommandTest {
    private static final int SIZE = 200_000;

    @TempDir
    Path directory;

    private final StringWriter printed = new StringWriter();
    private final StringWriter errors = new StringWriter();

    private Path serverWithSnapshots() throws IOException {
        Path data = directory.resolve("data");
        for (long index : new long[] {10, 20}) {
            try (SnapshotStore store = FileSnapshotStore.open(data.resolve("snapshots"));
                    SnapshotStore.Writer writer = store.begin(metadata(index))) {
                writer.output().write(new byte[SIZE]);
                writer.commit();
            }
        }
        return data;
    }

    private static SnapshotMetadata metadata(long index) {
        Configuration configuration = Configuration.bootstrap(
                List.of(new Member(NodeId.of("1"), "127.0.0.1:6001", new Incarnation(new UUID(1, 2)))));
        return new SnapshotMetadata(new LogId(3, index), 1, configuration, 7);
    }

    @Test
    void newestSnapshotIsExportedAndVerified() throws IOException {
        Path data = serverWithSnapshots();
        Path file = directory.resolve("backup.raft");

        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isZero();
        assertThat(printed.toString())
                .isEqualTo("exported state up to entry 20@3 of 1970-01-01T00:00:00.007Z, 200000 bytes, cluster "
                        + metadata(20).configuration().clusterId() + ", members [1=127.0.0.1:6001] to " + file
                        + System.lineSeparator());
        assertThat(run("verify", file.toString())).isZero();
        assertThat(printed.toString()).contains("backup.raft is whole: state up to entry 20@3");
        assertThat(directory).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void onlyTheOwnerCanReadLogSnapshotsAndBackups() throws IOException {
        assumeTrue(
                directory.getFileSystem().supportedFileAttributeViews().contains("posix"), "needs POSIX permissions");
        Path backup = directory.resolve("backup.raft");
        run("export", "--data", serverWithSnapshots().toString(), "--file", backup.toString());
        assertThat(restoreTo(directory.resolve("imported/1"), backup)).isZero();

        List<String> readable = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                boolean isWithoutData =
                        file.endsWith("owner") || file.toString().endsWith("lock");
                if (!isWithoutData && !permissions.endsWith("------")) {
                    readable.add(permissions + " " + file);
                }
            }
        }
        assertThat(readable).isEmpty();
    }

    @Test
    void exportSaysThatTheLogAfterTheSnapshotIsNotIncluded() throws IOException {
        Path data = serverWithSnapshots();
        Files.createDirectory(data.resolve("log"));
        String file = directory.resolve("backup.raft").toString();
        assertThat(run("export", "--data", data.toString(), "--file", file)).isZero();
        assertThat(printed.toString()).contains("Later writes are not in the file");
    }

    @Test
    void scriptsGetJson() throws IOException {
        // Windows allows no quotes in a name, but its separators need escapes too.
        String file = directory
                .resolve(OS.WINDOWS.isCurrentOs() ? "a backup" : "a \"backup\"")
                .toString();
        assertThat(run("export", "--data", serverWithSnapshots().toString(), "--file", file, "--json"))
                .isZero();
        JsonNode json = new ObjectMapper().readTree(printed.toString());
        assertThat(json.path("index").asInt()).isEqualTo(20);
        assertThat(json.path("sizeBytes").asInt()).isEqualTo(SIZE);
        assertThat(json.path("done").asString()).endsWith(file);
    }

    @Test
    void existingFilesAreNotOverwritten() throws IOException {
        Path data = serverWithSnapshots();
        Path file = Files.createFile(directory.resolve("backup.raft"));

        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isEqualTo(1);
        assertThat(errors.toString()).isEqualTo("error: " + file + " exists: name a new file" + System.lineSeparator());
        assertThat(file).isEmptyFile();
    }

    @Test
    void damageIsReportedAndNotExported() throws IOException {
        Path data = serverWithSnapshots();
        Path newest = data.resolve("snapshots/snapshot-00000000000000000020-00000000000000000003.raft");
        byte[] content = Files.readAllBytes(newest);
        content[content.length / 2]++;
        Files.write(newest, content);
        Path file = directory.resolve("backup.raft");

        assertThat(run("verify", newest.toString())).isEqualTo(1);
        assertThat(errors.toString()).contains("is damaged: wrong checksum of the state at byte 65536");
        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isEqualTo(1);
        assertThat(file).doesNotExist();
    }

    @Test
    void missingSnapshotIsReported() {
        assertThat(run("export", "--data", directory.toString(), "--file", "x")).isEqualTo(1);
        assertThat(errors.toString())
                .isEqualTo("error: there is no complete snapshot in " + directory + ", and no log in " + directory
                        + System.lineSeparator());
    }

    @Test
    void withoutASnapshotTheStateIsComputedFromTheLog() throws IOException {
        Path data = directory.resolve("data");
        StoppedServer.write(data, 1, 7, 9);
        Path file = directory.resolve("backup.raft");

        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isZero();
        assertThat(printed.toString())
                .contains("exported state up to entry 9@2", "Entries 2 to 9 may never have been committed");
        KeyValueStore exported = new KeyValueStore();
        try (InputStream state = SnapshotArchive.open(file)) {
            exported.restore(state);
        }
        assertThat(value(exported, "k2")).isEqualTo("v2");
        assertThat(value(exported, "k9")).as("the entry that replaced another").isEqualTo("replaced");
        assertThat(directory).isDirectoryNotContaining("glob:**backup.raft.*");
    }

    private static String value(KeyValueStore store, String key) {
        return Queries.value(store.query(Queries.get(key))).orElseThrow().toUtf8();
    }

    /** Otherwise, the next command would found an empty cluster there. */
    @Test
    void noServerStartsWhereAnImportHasFailedUntilItIsRepeated() throws IOException {
        Path file = directory.resolve("backup.raft");
        assertThat(run("export", "--data", serverWithSnapshots().toString(), "--file", file.toString()))
                .isZero();
        byte[] sound = Files.readAllBytes(file);
        byte[] damaged = sound.clone();
        damaged[damaged.length / 2]++;
        Path data = directory.resolve("new");
        for (byte[] content : List.of(damaged, Arrays.copyOf(sound, 100), new byte[0])) {
            Files.write(file, content);
            assertThat(restoreTo(data, file)).isEqualTo(1);
            assertThatThrownBy(() -> ServerDirectory.open(data, NodeId.of("1"), false))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageContaining("new is incomplete, because a restore has failed");
        }
        Files.delete(file);
        assertThat(restoreTo(data, file)).isEqualTo(1);
        assertThat(errors.toString()).endsWith("error: " + file + ": there is no such file" + System.lineSeparator());

        Files.write(file, sound);
        assertThat(restoreTo(data, file)).isZero();
        ServerDirectory.open(data, NodeId.of("1"), false).close();
        assertThat(restoreTo(data, file)).isEqualTo(1);
        assertThat(errors.toString()).contains("new contains a server's data: name a new directory");
    }

    private int restoreTo(Path data, Path file) {
        return execute("restore", file.toString(), "--id", "1", "--addr", ":6001", "--data", data.toString());
    }

    @Test
    void logOfAnotherStateMachineIsNotTakenForPairs() throws IOException {
        Path data = directory.resolve("data");
        StoppedServer.write(data, 1, 7, 9);
        Path file = directory.resolve("backup.raft");
        Files.writeString(data.resolve("owner"), "node=1\nmachine=com.example.Bank\n");
        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isEqualTo(1);
        Files.delete(data.resolve("owner")); // the stores of a node that a program has built itself
        assertThat(run("export", "--data", data.toString(), "--file", file.toString()))
                .isEqualTo(1);

        assertThat(errors.toString().lines()).hasSize(2).allMatch(line -> line.endsWith("use 'raftkit backup'"));
        assertThat(file).doesNotExist();
    }

    private int run(String... arguments) {
        return execute(
                Stream.concat(Stream.of("snapshot"), Stream.of(arguments)).toArray(String[]::new));
    }

    private int execute(String... arguments) {
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(errors, true));
        return commandLine.execute(arguments);
    }
}
