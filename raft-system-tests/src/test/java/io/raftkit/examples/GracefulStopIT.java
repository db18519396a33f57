package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.spi.NodeListener;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.transport.netty.NettyTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing the leader of three nodes with default settings: clients of the others notice only a short delay. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class GracefulStopIT {
    private final Queue<NodeStatus> roles = new ConcurrentLinkedQueue<>();
    private final List<Throwable> failures = new ArrayList<>();

    @Test
    void closedLeaderTransfersLeadershipWithoutAnElectionTimeout() {
        Eventually.holds("a run in which this process was not paused", () -> {
            try (TestCluster<KeyValueStore> cluster = start()) {
                return transfersLeadership(cluster.nodes());
            }
        });
    }

    /** Closes the leader and checks the consequences; false if a pause may have caused an election. */
    private boolean transfersLeadership(List<RaftNode> nodes) {
        try (PauseMeter pauses = PauseMeter.start()) {
            Repeated.awaitLeadership(nodes);
            Applied before = write(nodes.get(0));
            Optional<RaftNode> leader =
                    nodes.stream().filter(node -> node.status().isLeader()).findFirst();
            long term = nodes.get(0).status().term();
            List<RaftNode> others = new ArrayList<>(nodes);
            leader.ifPresent(others::remove);
            roles.clear();
            failures.clear();

            leader.ifPresent(RaftNode::close);
            Applied applied = write(others.get(0));
            List<NodeStatus> after = others.stream().map(RaftNode::status).toList();
            List<NodeStatus> changes = List.copyOf(roles); // a later pause may cause more

            if (pauses.hasPaused()) {
                return false;
            }
            assertThat(leader).isPresent();
            assertThat(after).anyMatch(NodeStatus::isLeader).allMatch(status -> status.term() == term + 1);
            assertThat(applied.index()).isGreaterThan(before.index());
            assertThat(failures)
                    .as("refused writes, which had no effect")
                    .allSatisfy(failure -> assertThat(failure)
                            .isInstanceOfSatisfying(
                                    RaftException.class,
                                    refusal -> assertThat(refusal.retry()).isEqualTo(RaftException.Retry.SAFE)));
            assertThat(changes)
                    .as("roles after the leader was closed")
                    .noneMatch(status -> status.role() == ServerRole.PRE_CANDIDATE);
            return true;
        }
    }

    private TestCluster<KeyValueStore> start() {
        NodeListener listener = new NodeListener() {
            @Override
            public void roleChanged(NodeStatus status) {
                roles.add(status);
            }
        };
        return TestCluster.builder(3, id -> new KeyValueStore())
                .transport(id -> NettyTransport.create())
                .configure((id, node) -> node.listener(listener))
                .start();
    }

    private Applied write(RaftNode node) {
        return Eventually.returns("a write through " + node.id(), () -> {
            try {
                return Optional.of(
                        node.apply(Commands.set("key", Bytes.utf8("value"))).get());
            } catch (ExecutionException e) {
                failures.add(e.getCause());
                return Optional.empty();
            }
        });
    }
}
