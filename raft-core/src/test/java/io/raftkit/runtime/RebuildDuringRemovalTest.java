package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A server can be the source of a rebuild until its removal is committed. It may have the only correct state, and the
 * removal may wait for that very rebuild: an outvoted leader gives no snapshot to the follower that it needs.
 */
class RebuildDuringRemovalTest {
    private static final NodeId C = NodeId.of("c");

    @AutoClose
    private final VirtualCluster cluster = VirtualCluster.of("a", "b", "c");

    @BeforeEach
    void start() {
        cluster.await(() -> cluster.node("a").status().leader() != null);
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("a")));
        cluster.pass(ELECTION_TIMEOUT);
        cluster.get(cluster.leader().propose(Bytes.utf8("x")));
        cluster.pass(ELECTION_TIMEOUT);
    }

    private CompletableFuture<Long> removeC() {
        return cluster.node("a").administration().changeMembers(now -> now.without(C));
    }

    @Test
    void serverWhoseRemovalIsNotCommittedIsASource() {
        RaftNode a = cluster.node("a");
        var _ = removeC();
        cluster.stop("b");
        cluster.await(() -> !a.status().configuration().concerns(C));
        assertThat(a.status().commitIndex()).isLessThan(a.status().configurationIndex());

        assertThat(cluster.get(a.rebuildState(C))).isEqualTo(a.status().commitIndex());
    }

    @Test
    void removedServerIsNone() {
        cluster.get(removeC());
        assertThat(cluster.node("a").rebuildState(C))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidRequestException.class);
    }
}
