package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Entries of a live leader do not reach the core of its followers. */
class LostEntriesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private final Set<String> mute = new HashSet<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(RaftConfig config) {
        IDS.forEach(id -> cluster.start(
                id,
                node -> node.members(IDS.stream().map(VirtualCluster::endpoint).toList())
                        .config(config)
                        .transport(cluster.losing(id, message -> mute.contains(id)))));
        cluster.awaitLeaderOtherThan("n3");
    }

    @Test
    void aFollowerWhoseInboxHoldsOneBatchCatchesUpWithoutFurtherTimeouts() {
        start(RaftConfig.builder()
                .maxCommandBytes(256)
                .maxBatchBytes(600)
                .maxPendingBytes(300)
                .build());
        cluster.network.disconnect(NodeId.of("n3"));
        for (int i = 0; i < 500; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("x")));
        }
        cluster.network.connect(NodeId.of("n3"));
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(cluster.node("n3").status().lastApplied())
                .isEqualTo(cluster.leader().status().lastIndex());
    }

    @Test
    void aLeaderThatCannotSendIsReplacedAlthoughItReceivesForwardedCommands() {
        start(RaftConfig.DEFAULTS);
        RaftNode former = cluster.leader();
        long before = former.status().lastIndex();
        mute.add(cluster.leaderId());
        for (int beats = 0; beats < 30; beats++) {
            var _ = cluster.node("n3").propose(Bytes.utf8("x"));
            cluster.pass(HEARTBEAT);
            assertThat(former.status().lastIndex()).isGreaterThan(before);
        }
        assertThat(former.status().isLeader()).isFalse();
        assertThat(cluster.leader().status().commitIndex()).isGreaterThan(before);
    }
}
