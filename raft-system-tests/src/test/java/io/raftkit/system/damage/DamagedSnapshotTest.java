package io.raftkit.system.damage;

import static io.raftkit.system.damage.NodesOnDisk.damage;
import static io.raftkit.system.damage.NodesOnDisk.files;
import static io.raftkit.system.damage.NodesOnDisk.flip;
import static io.raftkit.system.damage.NodesOnDisk.flipValue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.damage.DamageRecord;
import io.raftkit.model.Bytes;
import io.raftkit.snapshot.SnapshotArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged snapshot is mended from an older one, the live state or a peer; otherwise the start is refused. */
class DamagedSnapshotTest {
    @TempDir
    Path root;

    private Path snapshots() {
        return root.resolve("n1/snapshots");
    }

    @Test
    void theOlderSnapshotIsUsedAndTheRiskLastsWhileTheDamagedOneIsKept() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.outgrowLog();
            nodes.snapshot("n1");
            nodes.write("b");
            nodes.snapshot("n1");
            nodes.stop("n1");
            Path file = flipValue(snapshots());
            byte[] damaged = Files.readAllBytes(file);

            nodes.awaitMended(nodes.start("n1"));
            assertThat(nodes.read("n1")).isEqualTo("VALUEb");
            assertThat(snapshots().resolve("damaged-1").resolve(file.getFileName()))
                    .hasBinaryContent(damaged);

            nodes.stop("n1");
            RaftNode node = nodes.start("n1");
            assertThat(damage(node)).hasSize(1);
            Files.move(snapshots().resolve("damaged-1"), root.resolve("elsewhere"));
            nodes.cluster.await(() -> damage(node).isEmpty());
        }
    }

    @Test
    void theWholeLogReplacesTheOnlySnapshot() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.snapshot("n1");
            nodes.stop("n1");
            flipValue(snapshots());

            nodes.awaitMended(nodes.start("n1"));
            assertThat(nodes.read("n1")).isEqualTo("VALUE");
        }
    }

    @Test
    void aNodeWithoutASourceNeitherStartsNorStartsEmpty() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.snapshot("n1");
            nodes.outgrowLog();
            nodes.snapshot("n1");
            nodes.stop("n1");
            Path file = flipValue(snapshots());
            assertThatThrownBy(() -> nodes.start("n1")).hasMessageContainingAll(file.toString(), "does not start");

            Files.move(root.resolve("n1/log"), root.resolve("lost"));
            for (Path each : files(snapshots(), ".raft")) {
                flip(each, 30);
            }
            assertThatThrownBy(() -> nodes.start("n1")).hasMessageContaining("does not start");
            assertThat(files(snapshots(), ".raft")).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeerReplacesTheOnlySnapshotAndNothingIsReadUntilThen(boolean isInTrailer) throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1", "n2", "n3")) {
            nodes.outgrowLog();
            nodes.snapshot("n1");
            List.of("n1", "n2", "n3").forEach(nodes::stop);
            if (isInTrailer) {
                Path file = files(snapshots(), ".raft").get(0);
                flip(file, (int) Files.size(file) - 1);
            } else {
                flipValue(snapshots());
            }

            RaftNode node = nodes.start("n1");
            CompletableFuture<Bytes> early = node.query(Bytes.EMPTY, Consistency.LOCAL);
            nodes.cluster.pass(Duration.ofSeconds(1));
            assertThat(early).isNotCompleted();
            nodes.start("n2"); // a majority only with the damaged node

            nodes.awaitMended(node);
            nodes.write("b");
            assertThat(nodes.read("n1")).isEqualTo("VALUEb");
        }
    }

    @Test
    void anIdleNodeFindsDamageAndWritesTheSnapshotAgainUpToALimit() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.snapshot("n1");
            for (int i = 0; i < DamageRecord.MAX_SET_ASIDE; i++) {
                Path file = flipValue(snapshots());
                nodes.awaitMended(nodes.cluster.leader());
                assertThat(SnapshotArchive.verify(file, read -> {})).isEqualTo(nodes.snapshot("n1"));
            }
            flipValue(snapshots());
            nodes.cluster.pass(Duration.ofSeconds(70));

            assertThatThrownBy(() -> nodes.snapshot("n1")).hasStackTraceContaining("replace the disk");
            assertThat(DamageRecord.setAsideIn(snapshots())).hasSize(DamageRecord.MAX_SET_ASIDE);
        }
    }

    @Test
    void aDeletedSnapshotIsWrittenAgainAndADamagedLogIsCompacted() throws IOException {
        try (NodesOnDisk nodes = new NodesOnDisk(root, Kept.ON_HEAP, "n1")) {
            nodes.snapshot("n1");
            Path file = files(snapshots(), ".raft").get(0);
            Files.delete(file);
            nodes.cluster.pass(Duration.ofSeconds(70));
            assertThat(file).exists();
            assertThat(damage(nodes.cluster.leader())).isEmpty();

            nodes.outgrowLog();
            flipValue(root.resolve("n1/log"));
            nodes.awaitMended(nodes.cluster.leader());
            nodes.stop("n1");
            nodes.start("n1");
            assertThat(nodes.read("n1")).isEqualTo("VALUE");
        }
    }
}
