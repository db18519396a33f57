package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailingSubscriptionTest {
    @Test
    void followFailsOnARemovedNode() {
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            String follower = cluster.follower("n1", "n2", "n3");
            CompletableFuture<Void> following = cluster.node(follower).follow(Bytes.EMPTY, state -> {}, event -> {});
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
            assertThat(following).isNotDone();

            cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of(follower))));

            assertThatThrownBy(() -> cluster.get(following)).hasMessageContaining("was removed from its cluster");
        }
    }
}
