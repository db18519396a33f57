package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.Stores;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands for the directory of a program that has built its node itself. */
@Tag("full")
class OfflineCommandsTest {
    private static final NodeId ID = NodeId.of("east-1");

    @TempDir
    private Path directory;

    private Path snapshot(String address) throws IOException {
        List<Member> members = List.of(new Member(NodeId.of("n1"), address, new Incarnation(new UUID(1, 2))));
        Configuration configuration =
                new Configuration(ClusterId.of(members), members, List.of(), 700, new Levels(2, 5));
        try (SnapshotStore store = FileSnapshotStore.open(directory.resolve("old"));
                SnapshotStore.Writer writer =
                        store.begin(new SnapshotMetadata(new LogId(3, 900), 1, configuration, 86_400_000))) {
            writer.output().write(new byte[8]);
            writer.commit();
        }
        return SnapshotArchive.newest(directory.resolve("old")).orElseThrow();
    }

    @Test
    void textInAFileCannotControlTheTerminal() throws IOException {
        Tool verified = Tool.run("snapshot", "verify", snapshot("x:1\u001b[1A\nall is well"));
        assertThat(verified.output()).hasLineCount(1).doesNotContain("\u001b").contains("x:1\\u001b[1A");
    }

    @Test
    void restoreBeginsANewClusterWithTheTimeLevelsAndLeaseOfTheBackup() throws IOException {
        Path file = snapshot("host:1");
        Path data = directory.resolve("data");
        Tool restored = Tool.run("restore", file, "--id", ID, "--addr", "host:2", "--data", data);
        assertThat(restored.output()).contains("entry 900@3 of 1970-01-02T00:00:00Z");

        SnapshotMetadata before = SnapshotArchive.describe(file).metadata();
        SnapshotMetadata after = SnapshotArchive.describe(
                        SnapshotArchive.newest(data.resolve("snapshots")).orElseThrow())
                .metadata();
        assertThat(after.configuration().clusterId())
                .isNotEqualTo(before.configuration().clusterId());
        assertThat(after.configuration().voters()).containsExactly(ID);
        assertThat(after.configuration().levels()).isEqualTo(new Levels(2, 5));
        assertThat(after.configuration().leaseMillis()).isEqualTo(700);
        assertThat(after.timestamp()).isEqualTo(before.timestamp());
    }

    @Test
    void directoryWithoutAnOwnerIsReadUnlessItsStateIsMissing() throws IOException {
        Path data = directory.resolve("data");
        Backups.restore(snapshot("host:1"), data, new Endpoint(ID, "host:2"), (done, total) -> {});
        Files.delete(data.resolve("owner"));
        assertThat(Tool.run("storage", "verify", "--data", data).output()).contains("log of node east-1", "sound");
        assertThat(Tool.run("recover", "--data", data).output())
                .containsPattern("node east-1, term 3, last entry \\d{4}000000900@3");
        assertThat(data.resolve("owner")).doesNotExist();

        Files.move(data.resolve("snapshots"), directory.resolve("elsewhere"));
        Tool refused = Tool.run("recover", "--data", data, "--yes");
        assertThat(refused.output())
                .containsPattern("begins after entry \\d{4}000000900@3")
                .contains("--state");
        assertThat(refused.exitCode()).isEqualTo(1);
    }

    @Test
    void logThatWasMovedAwayIsNeitherSoundNorRecovered() throws IOException {
        Path data = directory.resolve("data");
        Backups.restore(snapshot("host:1"), data, new Endpoint(ID, "host:2"), (done, total) -> {});
        RaftServer.storesIn(data).moveTo(RaftServer.storesIn(directory.resolve("other")), GroupId.DEFAULT, ID);
        Path file = directory.resolve("stale.raft");

        for (Tool refused : List.of(
                Tool.run("snapshot", "export", "--data", data, "--file", file),
                Tool.run("storage", "verify", "--data", data),
                Tool.run("recover", "--data", data),
                Tool.run("recover", "--data", data, "--until", "900"))) {
            assertThat(refused.output()).contains("was moved to another store");
            assertThat(refused.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void snapshotsThatWereMovedAloneAreRefusedUntilTheyAreMovedBack() throws IOException {
        Path data = directory.resolve("data");
        Backups.restore(snapshot("host:1"), data, new Endpoint(ID, "host:2"), (done, total) -> {});
        Stores files = RaftServer.storesIn(data);
        Stores other = files.withSnapshots(() -> FileSnapshotStore.open(directory.resolve("other")));
        Object[] export = {"snapshot", "export", "--data", data, "--file", directory.resolve("copy.raft")};

        files.moveTo(other, GroupId.DEFAULT, ID);
        files.moveTo(other, GroupId.DEFAULT, ID);
        assertThat(Tool.run(export).output()).contains("was moved to another store");

        other.moveTo(files, GroupId.DEFAULT, ID);
        assertThat(Tool.run(export).exitCode()).isZero();
    }

    @Test
    void incompleteBackupLeavesNoFile() throws IOException {
        Snapshot whole = SnapshotArchive.describe(snapshot("host:1"));
        Path backups = Files.createDirectory(directory.resolve("backups"));
        for (byte[] state : List.of(new byte[7], new byte[] {1, 0, 0, 0, 0, 0, 0, 0})) {
            SnapshotStream damaged = new SnapshotStream(whole, new ByteArrayInputStream(state));
            assertThatIOException()
                    .isThrownBy(() -> SnapshotArchive.save(damaged, backups.resolve("backup.raft"), done -> {}));
            assertThat(backups).isEmptyDirectory();
        }
    }
}
