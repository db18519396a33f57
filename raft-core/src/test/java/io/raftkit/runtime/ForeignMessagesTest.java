package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A node without a cluster accepts messages of any cluster. It must drop those that still wait for the core when it
 * joins one. They come from the leader of a deleted group of the same name, for example.
 */
class ForeignMessagesTest {
    private static final List<Endpoint> MEMBERS =
            Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();
    private static final NodeId STRANGER = NodeId.of("n9");
    private static final ClusterId OTHER_CLUSTER = new ClusterId(new UUID(9, 9));
    private static final long FOREIGN_TERM = 7;

    private final VirtualCluster cluster = new VirtualCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void committedEntryOfAnotherClusterIsNotApplied() {
        assertIgnored(entryAfter(new LogId(1, 1)));
    }

    @Test
    void voteRequestOfAnotherClusterStartsNoTerm() {
        assertIgnored(new Message.RequestVote(FOREIGN_TERM, new LogId(FOREIGN_TERM, 9), true));
    }

    /** The second message waits in {@link EarlyEntries}, which releases it when the node writes its first entry. */
    @Test
    void earlyEntryOfAnotherClusterIsNotApplied() {
        assertIgnored(entryAfter(LogId.ZERO), entryAfter(new LogId(1, 1)));
    }

    private static Message entryAfter(LogId previous) {
        LogId id = new LogId(FOREIGN_TERM, previous.index() + 1);
        LogEntry entry = LogEntry.of(id, EntryType.COMMAND, 0, Bytes.utf8("foreign"));
        return new Message.AppendEntries(FOREIGN_TERM, 1, previous, List.of(entry), entry.index());
    }

    private void assertIgnored(Message... foreign) {
        cluster.start("n1", node -> node.members(MEMBERS));
        cluster.start("n2", node -> node.members(MEMBERS));
        RaftNode n3 = cluster.start("n3", node -> node.members(MEMBERS).transport(appending(List.of(foreign))));

        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));

        assertThat(n3.health().reason()).isEmpty();
        assertThat(cluster.text(n3.query(Bytes.EMPTY))).isEmpty();
        assertThat(n3.status().term()).isLessThan(FOREIGN_TERM);
    }

    /** While n3 is a newcomer, its transport delivers the foreign messages right after each message of a member. */
    private Transport appending(List<Message> foreign) {
        Transport transport = cluster.network.transport(NodeId.of("n3"));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("start") && arguments[1] instanceof Transport.Receiver node) {
                        arguments[1] = appending(foreign, node);
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private Transport.Receiver appending(List<Message> foreign, Transport.Receiver node) {
        return (from, envelope) -> {
            node.receive(from, envelope);
            if (cluster.node("n3").status().role() == ServerRole.NEWCOMER) {
                foreign.forEach(each -> node.receive(STRANGER, new Envelope(GroupId.DEFAULT, OTHER_CLUSTER, each)));
            }
        };
    }
}
