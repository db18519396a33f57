package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.spi.NodeListener;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing the leader of three nodes with default settings: clients of the others notice only a short delay. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class GracefulStopIT {
    /** A shorter pause makes no follower miss its leader: the default election timeout is 1 s. */
    private static final Duration HARMLESS_PAUSE = Duration.ofMillis(300);

    private final List<RaftNode> nodes = new ArrayList<>();
    private final Queue<NodeStatus> roles = new ConcurrentLinkedQueue<>();
    private final List<Throwable> failures = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    @Test
    void closedLeaderTransfersLeadershipWithoutAnElectionTimeout() {
        Eventually.holds("a run in which this process was not paused", () -> {
            try {
                startNodes();
                return transfersLeadership();
            } finally {
                close();
            }
        });
    }

    /** Closes the leader and checks the consequences; false if a pause may have caused an election. */
    private boolean transfersLeadership() {
        Eventually.holds("a leader that all nodes follow", this::allFollowALeader);
        try (PauseMeter pauses = PauseMeter.start()) {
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

            if (pauses.longest().compareTo(HARMLESS_PAUSE) > 0) {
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

    private boolean allFollowALeader() {
        return nodes.stream().anyMatch(node -> node.status().isLeader())
                && nodes.stream().map(node -> node.status().leader()).distinct().count() == 1;
    }

    private void startNodes() throws IOException {
        List<Integer> ports = LoopbackPorts.next(3);
        List<Endpoint> members = IntStream.range(0, 3)
                .mapToObj(i -> Endpoint.parse("n" + (i + 1) + "=127.0.0.1:" + ports.get(i)))
                .toList();
        members.forEach(member -> nodes.add(start(member.id(), members)));
    }

    private RaftNode start(NodeId id, List<Endpoint> members) {
        return RaftNode.builder()
                .id(id)
                .members(members)
                .stateMachine(new KeyValueStore())
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .transport(NettyTransport.create())
                .listener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        roles.add(status);
                    }
                })
                .build()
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
