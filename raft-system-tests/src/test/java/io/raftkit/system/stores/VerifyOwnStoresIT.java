package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.cli.Main;
import io.raftkit.examples.filelog.FileSnapshots;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.SnapshotArchive;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code storage verify} on a compacted log, when the command finds no snapshot or state for it. */
@Tag("full")
class VerifyOwnStoresIT {
    private static final String ELSEWHERE = "NOT VERIFIED: the log is compacted";

    private final Path outside;
    private final Servers servers;

    VerifyOwnStoresIT(@TempDir Path root) throws IOException {
        this.outside = root.resolve("outside");
        this.servers = new Servers(root, 1);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void customSnapshotsAreNotVerifiedEvenIfTheDefaultStoreWasUsedBefore() {
        servers.start(builder().stateMachine(new Text())).close();
        compactAndStop(servers.start(builder().stateMachine(new Text()).snapshots(new FileSnapshots(outside)))
                .node());

        assertThat(verify(0)).contains(ELSEWHERE);
    }

    @Test
    void stateOutsideTheDirectoryIsNotVerified() throws IOException {
        try (Scores scores = new Scores(outside)) {
            compactAndStop(servers.start(builder().stateMachine(scores)).node());
        }
        deleteSnapshots();

        assertThat(verify(0)).contains(ELSEWHERE);
    }

    @Test
    void customSnapshotsOfAGroupAreNotVerified() {
        RaftServerBuilder host =
                builder().groups(group -> group.stateMachine(new Text()).snapshots(FileSnapshots::new));
        compactAndStop(servers.start(host)
                .host()
                .group(GroupId.of("a"))
                .members(servers.member(0))
                .start());

        assertThat(verify(0)).contains(ELSEWHERE);
    }

    @Test
    void lostDefaultSnapshotsAreDamageEvenIfACustomStoreWasUsedBefore() throws IOException {
        servers.start(builder().stateMachine(new Text()).snapshots(new FileSnapshots(outside)))
                .close();
        compactAndStop(servers.start(builder().stateMachine(new Text())).node());
        deleteSnapshots();

        assertThat(verify(1)).contains("the log begins after", "DAMAGED");
    }

    private RaftServerBuilder builder() {
        return servers.builder(0)
                .set("segmentBytes", "16KiB")
                .set("trailingEntries", "0")
                .set("trailingBytes", "0");
    }

    private void compactAndStop(RaftNode node) {
        for (int i = 1; i <= 100; i++) {
            Servers.serving(node).propose(Bytes.utf8("a".repeat(1000) + " 1")).join();
            if (i % 30 == 0) {
                node.snapshot().join();
            }
        }
        servers.close();
    }

    private void deleteSnapshots() throws IOException {
        for (Path file : SnapshotArchive.list(servers.directory(0).resolve("snapshots"))) {
            Files.delete(file);
        }
    }

    private String verify(int expectedStatus) {
        StringWriter output = new StringWriter();
        int status = Main.commandLine()
                .setOut(new PrintWriter(output))
                .execute("storage", "verify", "--data=" + servers.directory(0));
        assertThat(status).as("%s", output).isEqualTo(expectedStatus);
        return output.toString();
    }
}
