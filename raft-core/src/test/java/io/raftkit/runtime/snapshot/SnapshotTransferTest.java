package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotProgress;
import io.raftkit.model.SnapshotProgress.Activity;
import io.raftkit.spi.NodeListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transfers of snapshots to a follower that is too far behind, in virtual time. */
class SnapshotTransferTest {
    private static final int CHUNK = 64;
    private static final int WINDOW = 2 * CHUNK;

    private static final int TRAILING = 3;

    /** At the configured rate, a transfer takes ten seconds. */
    private static final int SIZE = 10 * 1000;

    /** What precedes the state in a snapshot. */
    private static final int TABLE_BYTES = 117;

    private final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, Long> sent = new TreeMap<>();
    private final List<SnapshotProgress> received = new ArrayList<>();
    private final List<Snapshot> installed = new ArrayList<>();

    @BeforeEach
    void stopTheThirdNodeWhileTheOthersApplyEntries() {
        start("n1");
        start("n2");
        start("n3");
        cluster.awaitLeaderOtherThan("n3");
        cluster.stop("n3");
        propose("x".repeat(SIZE - TRAILING - TABLE_BYTES), 1);
        propose("y", TRAILING);
    }

    private void propose(String text, int times) {
        for (int i = 0; i < times; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8(text)));
        }
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftNode start(String id) {
        return cluster.start(id, this::configured);
    }

    private RaftNodeBuilder configured(RaftNodeBuilder builder) {
        RaftConfig config = RaftConfig.builder()
                .snapshotChunkBytes(CHUNK)
                .snapshotWindowBytes(WINDOW)
                .snapshotSendBytesPerSecond(SIZE / 10)
                .snapshotEntries(10)
                .trailingEntries(TRAILING)
                .build();
        return builder.config(config)
                .listener(new Watch())
                .members(Stream.of("n1", "n2", "n3")
                        .map(VirtualCluster::endpoint)
                        .toList());
    }

    private final class Watch implements NodeListener {
        @Override
        public void snapshotProgress(SnapshotProgress progress) {
            if (progress.activity() == Activity.RECEIVING) {
                received.add(progress);
                sent.merge(String.valueOf(progress.peer()), (long) CHUNK, Long::sum);
            }
        }

        @Override
        public void snapshotInstalled(Snapshot snapshot) {
            installed.add(snapshot);
        }
    }

    private Snapshot takenAt(String id) {
        return cluster.get(cluster.node(id).snapshot());
    }

    private long doneBytes() {
        return received.isEmpty() ? 0 : received.get(received.size() - 1).doneBytes();
    }

    private void thirdCatchesUp() {
        cluster.await(() -> cluster.node("n3").status().lastApplied()
                == cluster.leader().status().lastApplied());
        assertThat(cluster.text(cluster.node("n3").query(Bytes.EMPTY, Consistency.LOCAL)))
                .isEqualTo(cluster.text(cluster.leader().query(Bytes.EMPTY)));
    }

    private long sentInTotal() {
        return sent.values().stream().mapToLong(bytes -> bytes).sum();
    }

    @Test
    void followerTooFarBehindFetchesTheLeadersSnapshot() {
        Snapshot taken = takenAt(cluster.leaderId());
        start("n3");
        thirdCatchesUp();
        assertThat(installed).containsExactly(taken);
        assertThat(sent).containsOnlyKeys(cluster.leaderId());
    }

    @Test
    void transferKeepsToTheConfiguredRate() {
        takenAt(cluster.leaderId());
        start("n3");
        cluster.await(() -> !received.isEmpty());
        cluster.pass(Duration.ofSeconds(5));
        assertThat(doneBytes()).isBetween(SIZE / 2 - 300L, SIZE / 2 + 300L);
        SnapshotProgress half = received.get(received.size() - 1);
        assertThat(half.totalBytes()).isEqualTo(SIZE);
        assertThat(half.bytesPerSecond()).isBetween(900L, 1100L);
        assertThat(half.remaining().orElseThrow()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(6));
        thirdCatchesUp();
    }

    @Test
    void followerSendsTheSnapshotIfItHasTheSameOne() {
        assertThat(takenAt("n1")).isEqualTo(takenAt("n2"));
        String follower = cluster.follower("n1", "n2");
        start("n3");
        thirdCatchesUp();
        assertThat(sent.get(follower)).isGreaterThan(SIZE * 9 / 10);
    }

    @Test
    void transferResumesAfterARestart() {
        Snapshot taken = takenAt(cluster.leaderId());
        start("n3");
        for (int times = 1; times <= 4; times++) {
            long half = (long) times * SIZE / 5;
            cluster.await(() -> doneBytes() >= half);
            cluster.stop("n3");
            cluster.pass(Duration.ofSeconds(1));
            start("n3");
        }
        thirdCatchesUp();
        assertThat(installed).containsExactly(taken);
        assertThat(sentInTotal()).isLessThanOrEqualTo(SIZE + CHUNK);
    }

    @Test
    void transferContinuesUnderANewLeader() {
        String old = cluster.leaderId();
        Snapshot taken = takenAt(old);
        propose("z", 1);
        takenAt(cluster.follower("n1", "n2"));
        start("n3");
        for (int times = 1; times <= 2; times++) {
            long part = (long) times * SIZE / 3;
            cluster.await(() -> doneBytes() >= part);
            cluster.get(cluster.leader().administration().transferLeadership());
            cluster.await(() -> cluster.leader().status().isLeader());
        }
        thirdCatchesUp();
        assertThat(installed).containsExactly(taken);
        assertThat(sent.get(old)).isBetween((long) SIZE, (long) SIZE + CHUNK);
    }

    @Test
    void stoppedSourceIsReplaced() {
        takenAt("n1");
        takenAt("n2");
        String follower = cluster.follower("n1", "n2");
        start("n3");
        cluster.await(() -> doneBytes() >= SIZE / 2);
        cluster.stop(follower);
        thirdCatchesUp();
        assertThat(sent.keySet()).containsExactlyInAnyOrder("n1", "n2");
        assertThat(sentInTotal()).isLessThanOrEqualTo(SIZE + CHUNK);
    }

    @Test
    void noSnapshotIsTakenDuringATransfer() {
        Snapshot taken = takenAt(cluster.leaderId());
        start("n3");
        cluster.await(() -> doneBytes() >= SIZE / 2);
        propose("z", 100);
        assertThat(cluster.leader().status().snapshotIndex()).isEqualTo(taken.index());
        thirdCatchesUp();
        assertThat(installed).containsExactly(taken);
    }

    /** A newer one would soon replace the one that is being fetched. */
    @Test
    void aFollowerTakesNoSnapshotWhileItSendsOne() {
        Snapshot taken = takenAt("n1");
        takenAt("n2");
        String follower = cluster.follower("n1", "n2");
        start("n3");
        cluster.await(() -> doneBytes() >= SIZE / 2);
        assertThat(sent.get(follower)).as("bytes that the follower has sent").isGreaterThan(SIZE / 4);
        propose("z", 100);
        assertThat(cluster.node(follower).status().snapshotIndex())
                .as("latest snapshot of the follower that sends one")
                .isEqualTo(taken.index());
        thirdCatchesUp();
        assertThat(installed).containsExactly(taken);
    }
}
