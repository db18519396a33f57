package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.BackupDirectory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
    private static final GroupId A = GroupId.of("a");
    private static final GroupId B = GroupId.of("b");

    private final BackupDirectory directory;

    BackupDirectoryTest(@TempDir Path path) throws IOException {
        directory = new BackupDirectory(path);
        directory.begin();
        save(A, "1");
        save(B, "2");
    }

    @Test
    void unfinishedBackupGivesOnlySingleGroups() throws IOException {
        assertRefused("not finished");
        assertThat(directory.checkedFile(A)).exists();
    }

    @Test
    void directoryWithoutAManifestIsTakenAsItIs() throws IOException {
        Files.delete(directory.manifest());
        assertThat(Backups.groupsIn(directory.path())).containsOnlyKeys(A, B);
    }

    @Test
    void missingForeignAndOutdatedFilesAreNamed() throws IOException {
        directory.finish(List.of(A, B));
        assertThat(directory.files()).containsOnlyKeys(A, B);
        Files.move(directory.file(B), directory.file(GroupId.of("c")));
        Files.delete(directory.file(A));
        save(A, "0");

        assertRefused("a.raft is from another backup", "b.raft is missing", "c.raft is not in the manifest");
        assertThatThrownBy(() -> directory.checkedFile(A)).hasMessageContaining("another backup");
    }

    @Test
    void truncatedManifestIsRefused() throws IOException {
        directory.finish(List.of(A, B));
        Files.write(
                directory.manifest(), Files.readAllLines(directory.manifest()).subList(0, 2));
        Files.delete(directory.file(B));

        assertRefused("manifest is damaged");
    }

    @Test
    void backupWithSilentHostsIsRestorableButNoBaselineAndIsRefusedIfTruncated() throws IOException {
        directory.finish(List.of(A, B), List.of(NodeId.of("n3"), NodeId.of("kv-4.a_b")));

        assertThat(Backups.groupsIn(directory.path())).containsOnlyKeys(A, B);
        assertThat(directory.warning().orElseThrow()).contains("n3,kv-4.a_b");
        assertThatThrownBy(() -> BackupDirectory.groupsIn(directory.path())).hasMessageContaining("n3,kv-4.a_b");
        String whole = Files.readString(directory.manifest()).strip();
        for (int length = 0; length < whole.length(); length++) {
            Files.writeString(directory.manifest(), whole.substring(0, length));
            assertThatThrownBy(directory::files).isInstanceOf(IOException.class);
        }
    }

    private void save(GroupId group, String count) throws IOException {
        Counter counter = new Counter();
        counter.restore(new ByteArrayInputStream(Bytes.utf8(count).toByteArray()));
        Backups.create(counter, directory.file(group), (done, total) -> {});
    }

    private void assertRefused(String... reasons) {
        assertThatThrownBy(() -> Backups.groupsIn(directory.path())).hasMessageContainingAll(reasons);
    }
}
