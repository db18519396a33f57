package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ToleratedFailuresTest {
    private static final Duration A_WHILE = VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5);

    @Test
    void aVoterThatIsDownOrHasLostItsDiskDoesNotCount() {
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            RaftNode leader = cluster.leader();
            String follower = cluster.follower("n1", "n2", "n3");
            cluster.pass(A_WHILE);
            assertThat(leader.toleratedFailures()).hasValue(1);
            assertThat(cluster.node(follower).toleratedFailures()).hasValue(1);

            cluster.stop(follower);
            cluster.pass(A_WHILE);
            assertThat(leader.toleratedFailures()).hasValue(0);

            cluster.wipe(follower);
            RaftNode empty = cluster.start(
                    follower,
                    node -> node.members(leader.status().configuration().endpoints()));
            cluster.pass(A_WHILE);
            assertThat(leader.toleratedFailures()).hasValue(0);
            assertThat(empty.toleratedFailures()).isEmpty();

            leader.status().configuration().voters().stream()
                    .filter(id -> !id.equals(leader.id()))
                    .forEach(id -> cluster.stop(id.value()));
            cluster.pass(A_WHILE);
            assertThat(leader.toleratedFailures()).hasValue(-1);
        }
    }
}
