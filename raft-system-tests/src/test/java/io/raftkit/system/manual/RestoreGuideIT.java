package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.examples.filelog.FileLog;
import io.raftkit.examples.filelog.FileSnapshots;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Restore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The listing of docs/operations/RECOVERY.md that restores a backup into custom stores, without a server. */
class RestoreGuideIT {
    private static void restore(Path file, NodeId id, List<Endpoint> members, LogStore log, SnapshotStore snapshots)
            throws IOException {
        try (SnapshotStream backup = new SnapshotStream(SnapshotArchive.describe(file), SnapshotArchive.open(file))) {
            Restore.among(GroupId.DEFAULT, id, members).into(log, snapshots, backup, done -> {});
        }
    }

    @Test
    void listingIsTheCompiledOne() throws IOException {
        assertThat(Files.readString(Path.of("src/test/java/io/raftkit/system/manual/RestoreGuideIT.java")))
                .containsIgnoringWhitespaces(ProgramsIT.listing("docs/operations/RECOVERY.md", "Restore.among"));
    }

    @Test
    void nodesOnCustomStoresStartWithTheBackup(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("backup.raft");
        try (VirtualCluster old = new VirtualCluster()) {
            RaftNode node = old.start("n1", builder -> builder.members("n1=n1").stateMachine(new Counter()));
            old.get(node.whenReady());
            old.get(node.propose(Bytes.utf8("add")));
            try (SnapshotStream backup = old.get(node.administration().backup())) {
                SnapshotArchive.save(backup, file, done -> {});
            }
        }
        List<Endpoint> members =
                Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();

        try (VirtualCluster cluster = new VirtualCluster()) {
            for (Endpoint member : members) {
                Path log = Files.createDirectory(directory.resolve(member.id() + "-log"));
                Path snapshots = Files.createDirectory(directory.resolve(member.id() + "-snapshots"));
                restore(file, member.id(), members, FileLog.open(log), new FileSnapshots(snapshots));
                cluster.start(
                        member.id().value(),
                        builder -> builder.members("n1=memory:n1", "n2=memory:n2", "n3=memory:n3")
                                .stateMachine(new Counter())
                                .log(FileLog.open(log))
                                .snapshots(new FileSnapshots(snapshots)));
            }

            cluster.get(cluster.node("n1").whenReady());
            assertThat(cluster.text(cluster.node("n1").propose(Bytes.utf8("add"))))
                    .isEqualTo("2");
        }
    }
}
