package io.raftkit.system.damage;

import static io.raftkit.system.damage.NodesOnDisk.damage;
import static io.raftkit.system.damage.NodesOnDisk.files;
import static io.raftkit.system.damage.NodesOnDisk.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.damage.FileTree;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.Suffrage;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that are deleted under a running server, outdated, or taken from another cluster. */
@Tag("full")
class WrongDiskTest {

    private static final Duration SECONDS = Duration.ofSeconds(3);

    @TempDir
    Path root;

    @Test
    void aNodeWithADeletedDirectoryAcknowledgesNoWriteAndStillGivesABackup() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.outgrowLog();
            nodes.snapshot("n1");
            nodes.outgrowLog();
            RaftNode node = nodes.cluster.leader();
            assertThat(damage(node)).as("after a compaction").isEmpty();

            FileTree.delete(root.resolve("n1"));
            nodes.cluster.pass(SECONDS);

            assertThat(damage(node)).singleElement().asString().contains("was deleted", "raftkit backup");
            for (int attempt = 0; attempt < 2; attempt++) {
                assertRefusesWrites(nodes.cluster, node);
                try (SnapshotStream backup =
                        nodes.cluster.get(node.administration().backup())) {
                    assertThat(SnapshotArchive.save(backup, root.resolve("backup" + attempt), done -> {})
                                    .index())
                            .isEqualTo(node.status().lastApplied());
                }
                nodes.cluster.pass(Duration.ofSeconds(70));
            }
            assertReportsUnstoredWrite(() -> nodes.stop("n1"));
        }
    }

    private static void assertReportsUnstoredWrite(Runnable close) {
        assertThatThrownBy(close::run).hasMessageContaining("was deleted");
    }

    private static void assertRefusesWrites(VirtualCluster time, RaftNode node) {
        CompletableFuture<?> first = node.propose(Bytes.utf8("b"));
        time.pass(Duration.ofSeconds(30));
        assertThat(first).isCompletedExceptionally();
        assertThatThrownBy(() -> time.get(node.propose(Bytes.utf8("c")))).hasMessageContaining("files were deleted");
        assertThat(node.health().reason())
                .contains("files of its log were deleted")
                .doesNotContain("space");
    }

    @Test
    void aClusterWhoseDirectoriesAreAllDeletedAcknowledgesNoWriteAndStillGivesABackup() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root.resolve("all"), Kept.ON_HEAP, "n1", "n2", "n3")) {
            RaftNode leader = nodes.cluster.leader();
            FileTree.delete(root.resolve("all"));
            nodes.cluster.pass(SECONDS);

            assertRefusesWrites(nodes.cluster, leader);
            nodes.cluster.pass(Duration.ofMinutes(10));

            try (SnapshotStream backup =
                    nodes.cluster.get(leader.administration().backup())) {
                assertThat(SnapshotArchive.save(backup, root.resolve("backup"), done -> {})
                                .index())
                        .isEqualTo(leader.status().lastApplied());
            }
            List.of("n1", "n2", "n3").forEach(id -> assertReportsUnstoredWrite(() -> nodes.stop(id)));
        }
    }

    @Test
    void anIntactMajorityGoesOnWithoutALeaderWhoseDirectoryIsDeleted() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1", "n2", "n3")) {
            NodeId deleted = nodes.cluster.leader().id();
            FileTree.delete(root.resolve(deleted.value()));
            nodes.cluster.pass(SECONDS);

            nodes.write("b");
            nodes.write("c");

            assertThat(nodes.cluster.leader().id()).isNotEqualTo(deleted);
            assertThat(nodes.read(nodes.cluster.leader().id().value())).isEqualTo("VALUEbc");
            assertReportsUnstoredWrite(() -> nodes.stop(deleted.value()));
        }
    }

    @Test
    void aSegmentThatIsReplacedByACopyIsReportedUntilTheOriginalIsBack() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            Path segment = files(root, ".seg").get(0);
            Path original = Files.move(segment, root.resolve("original"));
            Files.copy(original, segment);
            nodes.cluster.pass(SECONDS);
            assertThat(damage(nodes.cluster.leader()))
                    .singleElement()
                    .asString()
                    .contains(segment.toString());
            assertRefusesWrites(nodes.cluster, nodes.cluster.leader());

            Files.move(original, segment, StandardCopyOption.REPLACE_EXISTING);
            nodes.cluster.pass(SECONDS);
            nodes.write("d");
            assertThat(damage(nodes.cluster.leader())).isEmpty();
        }
    }

    @Test
    void aDiskThatIsMountedAgainAfterItsNodeWasReaddedCountsAsLost() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1", "n2", "n3")) {
            nodes.stop("n3");
            Files.move(root.resolve("n3"), root.resolve("volume"));
            nodes.start("n3");
            nodes.cluster.pass(Duration.ofSeconds(80));
            assertThat(nodes.read("n3")).isEqualTo("VALUE");
            nodes.stop("n3");
            FileTree.delete(root.resolve("n3"));
            Files.move(root.resolve("volume"), root.resolve("n3"));

            RaftNode stale = nodes.start("n3");
            nodes.cluster.pass(Duration.ofSeconds(10));

            assertThat(stale.health().cause()).isEqualTo(NodeHealth.Cause.LOST_DATA);
            assertThat(stale.health().reason()).contains("outdated disk", "empty directories");
            nodes.stop("n3");
            FileTree.delete(root.resolve("n3"));
            nodes.start("n3");
            nodes.cluster.pass(Duration.ofSeconds(80));
            assertThat(nodes.read("n3")).isEqualTo("VALUE");
        }
    }

    @Test
    void aRemovedNodeThatIsAddedAgainWithAnotherDiskCountsAsLost() {
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            cluster.awaitLeaderOtherThan("none");
            RaftNode stale = cluster.node(cluster.follower("n1", "n2", "n3"));
            Member ofOtherDisk = cluster.leader()
                    .status()
                    .configuration()
                    .member(stale.id())
                    .orElseThrow()
                    .with(Suffrage.LEARNER)
                    .with(new Incarnation(new UUID(9, 9)));
            cluster.get(cluster.leader().administration().changeMembers(members -> members.without(stale.id())));
            cluster.await(() -> stale.health().cause() == NodeHealth.Cause.REMOVED);

            cluster.get(cluster.leader().administration().changeMembers(members -> members.with(ofOtherDisk)));
            cluster.pass(Duration.ofSeconds(10));

            assertThat(stale.health().cause()).isEqualTo(NodeHealth.Cause.LOST_DATA);
            assertThat(stale.health().reason()).contains("outdated disk", "empty directories");
        }
    }

    private RaftHost hostWithSnapshot(VirtualCluster time, String name) {
        RaftHost host = RaftHost.builder()
                .id(NodeId.of("n1"))
                .address(VirtualCluster.endpoint("n1").address())
                .directory(root.resolve(name))
                .log(MapDbSharedLog.open(root.resolve(name).resolve("log"), NodesOnDisk.SMALL_SEGMENTS))
                .transport(time.network.transport(NodeId.of("n1")))
                .loops(time.loop)
                .random(new SplittableRandom(name.hashCode()))
                .start();
        RaftNode node = host.group("orders")
                .members(List.of(VirtualCluster.endpoint("n1")))
                .stateMachine(Kept.ON_HEAP::open)
                .start();
        time.pass(Duration.ofSeconds(10));
        time.get(node.propose(Bytes.utf8("a")));
        time.get(node.snapshot());
        time.pass(Duration.ofSeconds(10));
        return host;
    }

    @Test
    void aHostReportsItsDeletedLogOnceAcknowledgesNoWriteAndStillGivesABackup() throws IOException {
        VirtualCluster time = new VirtualCluster();
        try (RaftHost host = hostWithSnapshot(time, "own")) {
            RaftNode node = host.node(GroupId.of("orders")).orElseThrow();
            FileTree.delete(root.resolve("own"));
            time.pass(SECONDS);

            assertThat(host.risks())
                    .filteredOn(risk -> risk.kind() == Risk.Kind.DAMAGE)
                    .singleElement()
                    .asString()
                    .contains("was deleted");
            assertRefusesWrites(time, node);
            try (SnapshotStream backup = time.get(node.administration().backup())) {
                assertThat(SnapshotArchive.save(backup, root.resolve("backup"), done -> {})
                                .index())
                        .isEqualTo(node.status().lastApplied());
            }
            assertReportsUnstoredWrite(host::close);
        }
    }

    @Test
    void aGroupWithTheSnapshotOfAnotherClusterIsNeitherSoundNorExported() throws IOException {
        hostWithSnapshot(new VirtualCluster(), "own").close();
        hostWithSnapshot(new VirtualCluster(), "other").close();
        Path data = root.resolve("own");
        assertThat(tool(0, "storage", "verify", "--data", data)).contains("sound");

        Files.copy(
                files(root.resolve("other"), ".raft").get(0),
                files(data, ".raft").get(0),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(tool(1, "storage", "verify", "--data", data)).contains("latest snapshot to cluster");
        assertThat(tool(1, "snapshot", "export", "--data", data, "--group=orders", "--file", root.resolve("copy")))
                .contains("latest snapshot to cluster");
    }
}
