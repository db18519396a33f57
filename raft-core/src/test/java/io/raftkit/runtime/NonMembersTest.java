package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests of a server that is connected with the leader, but is no member. */
class NonMembersTest {
    private static final NodeId STRANGER = NodeId.of("n9");
    private static final RequestId REQUEST = new RequestId(STRANGER, 1);

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final Transport transport = cluster.network.transport(STRANGER);
    private final List<Message> answers = new ArrayList<>();

    @BeforeEach
    void connect() {
        transport.start(
                new Transport.Local(GroupId.DEFAULT, VirtualCluster.endpoint("n9"), new Incarnation(new UUID(9, 9))),
                (from, envelope) -> answers.add(envelope.message()));
    }

    @AfterEach
    void close() {
        transport.close();
        cluster.close();
    }

    private void send(Message message) {
        transport.send(cluster.leader().id(), new Envelope(GroupId.DEFAULT, ClusterId.NONE, message));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    @Test
    void commandIsRefusedAndNotAppended() {
        long before = cluster.leader().status().lastIndex();

        send(new Message.ForwardProposals(List.of(new Proposal(REQUEST, Bytes.utf8("a")))));

        assertThat(answers)
                .containsExactly(
                        new Message.ProposalResponse(REQUEST, Message.Outcome.NOT_LEADER, 0, Bytes.EMPTY, null));
        assertThat(cluster.leader().status().lastIndex()).isEqualTo(before);
    }

    @Test
    void readIsRefused() {
        send(new Message.ReadIndex(List.of(REQUEST), false));

        assertThat(answers)
                .containsExactly(new Message.ReadIndexResponse(List.of(REQUEST), Message.ReadIndexResponse.REFUSED));
    }

    @Test
    void snapshotIsNotSent() {
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
        Snapshot snapshot = cluster.get(cluster.leader().snapshot());

        send(new Message.FetchSnapshot(snapshot.id(), 0, 100));

        assertThat(answers).isEmpty();
    }

    @Test
    void commandOfARemovedMemberIsRefused() {
        RaftNode removed = cluster.node(cluster.follower("n1", "n2", "n3"));
        NodeStatus status = cluster.leader().status();
        cluster.get(cluster.leader()
                .administration()
                .changeMembership(status.configuration().without(removed.id()), status.configurationIndex()));

        CompletableFuture<Bytes> refused = removed.propose(Bytes.utf8("b"));
        cluster.get(cluster.leader().propose(Bytes.utf8("c")));

        assertThat(refused).isCompletedExceptionally();
        assertThat(cluster.text(cluster.leader().query(Bytes.EMPTY))).isEqualTo("c");
    }
}
