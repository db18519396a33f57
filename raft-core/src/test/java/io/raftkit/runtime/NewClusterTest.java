package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new cluster has all features from its first election on, and needs only a majority for them. */
class NewClusterTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();

    /** Followers get no entries after this index. */
    private long lastDelivered = Long.MAX_VALUE;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void elect() {
        for (String id : IDS) {
            cluster.start(
                    id,
                    node -> node.members("n1=a", "n2=b", "n3=c")
                            .applicationVersion(1)
                            .transport(cluster.losing(id, this::isLost)));
        }
        cluster.await(
                () -> IDS.stream().allMatch(id -> cluster.node(id).status().leader() != null));
    }

    private boolean isLost(Message message) {
        return message instanceof Message.AppendEntries request
                && request.entries().stream().anyMatch(entry -> entry.index() > lastDelivered);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "true, 3", "false, 1", "false, 2", "false, 3"})
    void theFirstSessionOpensAfterAMemberHasCrashed(boolean isLeader, long replicated) {
        lastDelivered = replicated;
        elect();
        String crashed = isLeader ? cluster.leaderId() : cluster.follower("n1", "n2", "n3");
        cluster.network.disconnect(NodeId.of(crashed));
        lastDelivered = Long.MAX_VALUE;

        for (String id : IDS) {
            if (!id.equals(crashed)) {
                Session session = cluster.get(Session.open(cluster.node(id)));
                assertThat(cluster.text(session.propose(Bytes.utf8(id)))).contains(id);
            }
        }
    }

    @Test
    void theOnlyVoterLeadsAfterARestartWithoutAnElectionTimeout() {
        RaftNode first = cluster.start("n1", node -> node.members("n1=a"));
        cluster.await(() -> first.status().isLeader());
        cluster.stop("n1");

        RaftNode again = cluster.start("n1", node -> node.members("n1=a"));
        cluster.pass(VirtualCluster.HEARTBEAT.multipliedBy(2));

        assertThat(again.status().isLeader()).isTrue();
    }

    @Test
    void theFirstReadAtAFollowerWaitsUntilItKnowsTheLevels() {
        lastDelivered = 2;
        elect();
        RaftNode follower = cluster.node(cluster.follower("n1", "n2", "n3"));
        var levels = follower.query(Bytes.EMPTY)
                .thenApply(answer -> follower.status().configuration().levels());
        cluster.pass(Duration.ofMillis(200));
        lastDelivered = Long.MAX_VALUE;

        assertThat(cluster.get(levels)).isEqualTo(new Levels(Levels.NEWEST, 1));
    }
}
