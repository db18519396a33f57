package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change waits for a new voter's download as long as that progresses, and fails if it cannot. */
class StalledNewVoterTest {
    private static final int STATE_BYTES = 60_000;
    private static final RaftConfig ONE_MINUTE_PER_SNAPSHOT = RaftConfig.builder()
            .trailingEntries(0)
            .snapshotChunkBytes(1024)
            .snapshotWindowBytes(1024)
            .snapshotSendBytesPerSecond(STATE_BYTES / 60)
            .build();

    private final VirtualCluster cluster = new VirtualCluster();

    /** Refuses a number of downloads. */
    private static final class FullStore extends BareSnapshotStore {
        private int failures;

        FullStore(int failures) {
            this.failures = failures;
        }

        @Override
        public Partial receive(Snapshot announced) throws IOException {
            if (failures-- > 0) {
                throw new IOException("No space left on device");
            }
            return super.receive(announced);
        }
    }

    @BeforeEach
    void compactTheLog() {
        RaftNode first = cluster.start(
                "n1", node -> node.members(List.of(endpoint("n1"))).config(ONE_MINUTE_PER_SNAPSHOT));
        cluster.await(() -> first.health().isReady());
        cluster.get(first.propose(Bytes.utf8("x".repeat(STATE_BYTES))));
        cluster.get(first.snapshot());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private CompletableFuture<Long> addVoter(UnaryOperator<RaftNodeBuilder> settings) {
        cluster.start(
                "n2",
                node -> settings.apply(node.members(List.of(endpoint("n1"), endpoint("n2")))
                        .neverBootstrap()
                        .config(ONE_MINUTE_PER_SNAPSHOT)));
        return cluster.leader()
                .administration()
                .changeMembers(now -> now.with(Member.joining(endpoint("n2"), Suffrage.VOTER)));
    }

    @Test
    void changeFailsIfTheNewVoterCannotStoreTheSnapshot() {
        CompletableFuture<Long> change = addVoter(node -> node.snapshots(new FullStore(Integer.MAX_VALUE)));

        assertThatThrownBy(() -> cluster.get(change)).hasCauseInstanceOf(UnreachableException.class);
        assertThat(cluster.leader().status().configuration().concerns(NodeId.of("n2")))
                .isFalse();
    }

    @Test
    void changeOutlastsAnOutageAndASlowDownload() {
        CompletableFuture<Long> change = addVoter(node -> node.snapshots(new FullStore(3)));

        cluster.pass(ELECTION_TIMEOUT.multipliedBy(50));
        assertThat(change).isNotDone();
        cluster.get(change);
        assertThat(cluster.leader().status().configuration().isVoter(NodeId.of("n2")))
                .isTrue();
    }
}
