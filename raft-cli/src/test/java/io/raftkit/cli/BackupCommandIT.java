package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.Session;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Snapshot;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("full")
class BackupCommandIT {
    @TempDir
    private Path directory;

    private Path token(String name) throws IOException {
        return Files.writeString(directory.resolve(name), name + "-0123456789abcdef");
    }

    @Test
    void administratorsSaveTheSameStateOverHttpAndInTheLibrary() throws Exception {
        try (RaftServer server = RaftServer.builder()
                .inMemory()
                .stateMachine(new Text() {
                    @Override
                    public Capture capture() {
                        return target -> target.write(new byte[2_500_000]); // several pieces
                    }
                })
                .http("127.0.0.1:0")
                .adminTokenFile(token("admin"))
                .clientTokenFile(token("client"))
                .start()) {
            String http = "--server=" + server.httpAddress().orElseThrow();
            Path file = directory.resolve("backup.raft");
            Tool refused = Tool.run("backup", file, http, "--token-file", token("client"));
            assertThat(refused.exitCode()).as(refused.output()).isEqualTo(1);
            assertThat(file).doesNotExist();

            Tool saved = Tool.run("backup", file, http, "--token-file", token("admin"));
            assertThat(saved.output()).contains("is verified", "2500117 bytes"); // with the empty table of sessions
            assertThat(Tool.run("backup", file, http).output()).contains("exists: name a new file");

            List<Long> progress = new ArrayList<>();
            Snapshot again = Backups.save(
                    server.node().administration(), directory.resolve("again"), (done, total) -> progress.add(done));
            assertThat(again.crc32c())
                    .isEqualTo(SnapshotArchive.verify(file, done -> {}).crc32c());
            assertThat(progress).isSorted().endsWith(2_500_117L);
        }
    }

    @Test
    void serverOfANamedGroupStartsFromItsBackup() throws IOException {
        Path file = directory.resolve("backup.raft");
        Path data = directory.resolve("data");
        String address = "127.0.0.1:" + LoopbackPorts.next();
        Snapshot saved;
        try (RaftServer lost = bank().inMemory().start()) {
            Session.open(lost.node()).join(); // waits for the election
            saved = Backups.save(lost.node().administration(), file, (done, total) -> {});
        }

        Tool restore = Tool.run("restore", file, "--id=n1", "--addr", address, "--data", data, "--group=bank");

        assertThat(restore.exitCode()).as(restore.output()).isZero();
        try (RaftServer restored =
                bank().members("n1=" + address).directory(data).start()) {
            assertThat(restored.node().status().snapshotIndex()).isGreaterThanOrEqualTo(saved.index());
        }
    }

    private static RaftServerBuilder bank() {
        return RaftServer.builder().id("n1").set("group", "bank").stateMachine(new Text());
    }

    @Test
    void snapshotThatCannotBeWrittenFailsTheCommandsAndAnyHttpClient() throws IOException {
        try (RaftServer server = RaftServer.builder()
                .inMemory()
                .stateMachine(new Text() {
                    @Override
                    public Capture capture() {
                        return target -> {
                            throw new IOException("the disk is broken");
                        };
                    }
                })
                .http("127.0.0.1:0")
                .start()) {
            String http = "--server=" + server.httpAddress().orElseThrow();
            for (Tool failed : List.of(
                    Tool.run("backup", directory.resolve("backup.raft"), http), Tool.run("snapshot", "take", http))) {
                assertThat(failed.output()).contains("the disk is broken");
                assertThat(failed.exitCode()).isEqualTo(1);
            }
            assertThat(directory).isEmptyDirectory();

            var request = (HttpURLConnection)
                    URI.create("http://" + server.httpAddress().orElseThrow() + "/backup")
                            .toURL()
                            .openConnection();
            request.setRequestMethod("POST");
            try (InputStream body = request.getInputStream()) {
                assertThatIOException().isThrownBy(body::readAllBytes);
            }
        }
    }
}
