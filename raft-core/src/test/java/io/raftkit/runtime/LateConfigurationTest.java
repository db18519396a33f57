package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node learns of its removal, and then gets a delayed entry with an earlier configuration, which still has it. */
class LateConfigurationTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final RaftNode node = cluster.leader();
    private final NodeStatus status = node.status();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theNodeStaysRemovedAndRefusesRequests() {
        NodeId next = NodeId.of(cluster.follower("n1", "n2"));
        Stream.of("n1", "n2", "n3").filter(id -> !id.equals(node.id().value())).forEach(cluster::stop);
        cluster.await(() -> !node.status().isLeader());
        LogId last = new LogId(status.term(), status.lastIndex());
        LogId late = new LogId(last.term() + 1, last.index() + 1);
        LogEntry entry = LogEntry.of(
                late, EntryType.CONFIGURATION, 0, status.configuration().encode());

        sendAs(
                next,
                new Message.Removed(late.index() + 1),
                new Message.AppendEntries(late.term(), 0, last, List.of(entry), last.index()));

        assertThat(node.status().configurationIndex()).isEqualTo(late.index());
        cluster.await(() -> node.status().leader() == null);
        assertThatThrownBy(() -> cluster.get(node.propose(Bytes.utf8("a"))))
                .cause()
                .isInstanceOf(NotLeaderException.class)
                .hasMessageContaining("was removed from its cluster");
    }

    private void sendAs(NodeId id, Message... messages) {
        Member sender = status.configuration().member(id).orElseThrow();
        try (Transport transport = cluster.network.transport(id)) {
            transport.start(
                    new Transport.Local(GroupId.DEFAULT, VirtualCluster.endpoint(id.value()), sender.incarnation()),
                    (from, envelope) -> {});
            for (Message message : messages) {
                transport.send(
                        node.id(),
                        new Envelope(GroupId.DEFAULT, status.configuration().clusterId(), message));
                cluster.pass(VirtualCluster.HEARTBEAT);
            }
        }
    }
}
