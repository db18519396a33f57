package io.raftkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Copies of a server's requests to join arrive again after it has joined and was removed. */
class LateJoinTest {
    private static final NodeId N4 = NodeId.of("n4");
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    private static void assertUnchanged(Tap tap, Configuration configuration) {
        assertThat(tap.kept()).anyMatch(join -> ((Message.Join) join).expectedIndex() > 0);
        assertThat(configuration.concerns(N4)).as("n4 in %s", configuration).isFalse();
    }

    @Test
    void theyAddNoNode() {
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            Tap tap = new Tap(cluster.network.transport(N4), Message.Join.class::isInstance);
            cluster.start(
                    "n4",
                    node -> node.join(VirtualCluster.endpoint("n4"), VirtualCluster.endpoint("n2"))
                            .transport(tap));
            cluster.await(() -> cluster.leader().status().configuration().isVoter(N4));
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
            cluster.get(cluster.leader().administration().changeMembers(now -> now.without(N4)));
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

            tap.repeatKept();
            cluster.pass(Duration.ofSeconds(30));

            assertUnchanged(tap, cluster.leader().status().configuration());
        }
    }

    @Test
    void theyAddNoReplicaThatTheMembersHaveForgotten() {
        VirtualHosts hosts = new VirtualHosts();
        MEMBERS.forEach(id -> startCompacting(hosts, id));
        Tap tap = new Tap(hosts.network.transport(N4), Message.Join.class::isInstance);
        hosts.start(hosts.builder("n4").transport(tap).groups(group -> group.stateMachine(new Text())));
        hosts.create("a", "n1", "n2", "n3");
        hosts.host("n4").group("a").join(VirtualHosts.endpoint("n2")).start();
        hosts.await("the voter n4", () -> configuration(hosts).isVoter(N4));
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT);
        hosts.result(hosts.awaitLeader("a").administration().changeMembers(now -> now.without(N4)));
        hosts.write("a", "x");
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT);
        MEMBERS.forEach(id -> hosts.result(hosts.node(id, "a").snapshot()));
        MEMBERS.forEach(id -> hosts.host(id).close());
        MEMBERS.forEach(id -> startCompacting(hosts, id));
        hosts.write("a", "y");
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT);

        tap.repeatKept();
        hosts.loop.pass(Duration.ofSeconds(30));

        assertUnchanged(tap, configuration(hosts));
    }

    private static void startCompacting(VirtualHosts hosts, String id) {
        hosts.start(hosts.builder(id)
                .config(RaftConfig.builder().trailingEntries(0).build())
                .groups(group -> group.stateMachine(new Text())));
    }

    private static Configuration configuration(VirtualHosts hosts) {
        return hosts.awaitLeader("a").status().configuration();
    }
}
