package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that does not know whether the entry that added it was committed. */
class LostJoinTest {
    private static final List<String> FIRST = List.of("n1", "n2", "n3");
    private static final List<Endpoint> MEMBERS =
            FIRST.stream().map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();
    private final NodeId joining = NodeId.of("n4");
    private final Map<NodeId, Transport> transports = new HashMap<>();
    private Suffrage suffrage = Suffrage.LEARNER;

    @AfterEach
    void close() {
        cluster.close();
    }

    @BeforeEach
    void begin() {
        FIRST.forEach(id -> start(id, cluster.network.transport(NodeId.of(id))));
        cluster.awaitLeaderOtherThan("n3");
    }

    private void start(String id, Transport transport) {
        transports.put(NodeId.of(id), transport);
        cluster.start(id, node -> node.members(MEMBERS).admission(Admission.ANY).transport(transport));
    }

    private RaftNode join(String id) {
        return cluster.start(id, node -> node.joinAs(suffrage, endpoint(id), MEMBERS.toArray(Endpoint[]::new)));
    }

    /** Leaves the followers disconnected, and returns the leader. */
    private RaftNode appendJoin(int entriesBefore) {
        RaftNode leader = cluster.leader();
        FIRST.stream().map(NodeId::of).filter(id -> !id.equals(leader.id())).forEach(cluster.network::disconnect);
        for (int i = 0; i < entriesBefore; i++) {
            var _ = leader.propose(Bytes.utf8("x"));
        }
        cluster.pass(ofMillis(10));
        join("n4");
        cluster.await(() -> leader.status().configuration().concerns(joining));
        return leader;
    }

    /** Answers the join before it is committed, as a leader before 0.9.0 does. Also leaves n4 disconnected. */
    private RaftNode addWithoutCommit(int entriesBefore) {
        RaftNode leader = appendJoin(entriesBefore);
        Configuration members = leader.status().configuration();
        Message answer = new Message.IntroduceResponse(members, leader.status().configurationIndex());
        Objects.requireNonNull(transports.get(leader.id()))
                .send(joining, new Envelope(GroupId.DEFAULT, members.clusterId(), answer));
        cluster.await(() -> cluster.node("n4").status().configuration().concerns(joining));
        cluster.network.disconnect(joining);
        return leader;
    }

    private void reconnect(boolean restarts) {
        if (restarts) {
            cluster.stop("n4");
            join("n4");
        }
        cluster.network.connect(joining);
        cluster.pass(ofSeconds(30));
    }

    private void remove() {
        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(joining)));
    }

    private void assertStaysOut() {
        cluster.pass(ofSeconds(30));
        assertThat(cluster.leader().status().configuration().concerns(joining)).isFalse();
        assertThat(cluster.node("n4").health().cause()).isEqualTo(NodeHealth.Cause.REMOVED);
        assertThat(cluster.events).containsOnlyOnce("n4 removed");
    }

    @Test
    void nodeKeepsAskingUntilItsJoinIsCommitted() {
        RaftNode first = appendJoin(0);
        cluster.pass(ofMillis(500));
        assertThat(cluster.node("n4").status().role()).isEqualTo(ServerRole.NEWCOMER);

        cluster.stop(first.id().value());
        FIRST.stream().map(NodeId::of).forEach(cluster.network::connect);
        cluster.await(() -> cluster.node("n4").health().isReady());

        assertThat(cluster.leader().status().configuration().concerns(joining)).isTrue();
        assertThat(cluster.events).doesNotContain("n4 removed");
    }

    /** After 20 lost entries, the second join and the removal have lower indexes than the first join. */
    @ParameterizedTest
    @CsvSource({"0, false, false", "0, true, false", "0, false, true", "0, true, true", "20, false, false"})
    void joinThatIsLostWithItsLeaderIsRepeated(int lostEntries, boolean restarts, boolean anotherJoins) {
        RaftNode first = addWithoutCommit(lostEntries);
        FIRST.stream().map(NodeId::of).forEach(cluster.network::connect);
        cluster.cut(first.id().value(), ofSeconds(5));
        cluster.pass(ofSeconds(6));
        if (anotherJoins) {
            join("n5");
            cluster.pass(ofSeconds(2));
        }
        assertThat(cluster.leader().status().configuration().concerns(joining)).isFalse();

        reconnect(restarts);

        assertThat(cluster.leader().status().configuration().isVoter(joining)).isTrue();
        assertThat(cluster.node("n4").health().isReady()).isTrue();
        assertThat(cluster.events).doesNotContain("n4 removed");
        remove();
        assertStaysOut();
    }

    /** n3 has missed the join and the removal, so its answer looks as if the join was lost. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removedNodeStaysOutAlthoughItNeverSawItsJoinCommitted(boolean restarts) {
        suffrage = Suffrage.OBSERVER;
        cluster.stop("n3");
        start("n3", cluster.losing("n3", Message.AppendEntriesResponse.class::isInstance));
        addWithoutCommit(2);
        cluster.network.connect(NodeId.of(cluster.follower("n1", "n2")));
        cluster.pass(ofSeconds(1));
        remove();
        cluster.network.connect(NodeId.of("n3"));

        reconnect(restarts);

        assertStaysOut();
    }
}
