package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that fails closes its connections, so the others learn of it as if its process had ended. */
class FailedNodeTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();

    /** The nodes that fail with the next command. */
    private final Set<String> failing = new HashSet<>();

    private final class Machine extends Echo {
        private final String id;

        Machine(String id) {
            this.id = id;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (failing.contains(id)) {
                throw new IllegalStateException("out of luck");
            }
            return command;
        }
    }

    @BeforeEach
    void start() {
        IDS.forEach(id -> cluster.start(
                id,
                builder -> builder.members(
                                IDS.stream().map(VirtualCluster::endpoint).toList())
                        .stateMachine(new Machine(id))));
        cluster.await(
                () -> IDS.stream().anyMatch(id -> cluster.node(id).status().isLeader()));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Stream<RaftNode> others(String id) {
        return IDS.stream().filter(each -> !each.equals(id)).map(cluster::node);
    }

    @Test
    void aFailedLeaderIsReplacedBeforeAnElectionTimeout() {
        String failed = cluster.leaderId();
        failing.add(failed);
        CompletableFuture<Bytes> answer = cluster.node(failed).propose(Bytes.utf8("a"));
        cluster.await(() -> cluster.node(failed).failure().isPresent());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.dividedBy(2));
        assertThat(others(failed)).anyMatch(node -> node.status().isLeader());
        assertThat(answer)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessageContaining("may or may not be committed: " + failed + " has failed")
                .havingCause()
                .withMessageContaining("the state machine threw an exception");
    }

    @Test
    void theLastOneSaysThatTheOthersAreNotConnected() {
        String last = cluster.follower("n1", "n2", "n3");
        others(last).forEach(node -> failing.add(node.id().value()));
        var _ = cluster.leader().propose(Bytes.utf8("a"));
        cluster.await(() -> others(last).allMatch(node -> node.failure().isPresent()));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        List<String> gone = others(last).map(node -> node.id().value()).toList();
        assertThat(cluster.node(last).health().reason())
                .endsWith(gone.get(0) + " and " + gone.get(1) + " are not connected");
    }
}
