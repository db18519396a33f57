package io.raftkit.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaderBalanceTest {
    private final VirtualHosts hosts = new VirtualHosts();

    @Test
    void leadersReturnGentlyToARestartedHostAndThenStay() {
        hosts.start("n1", "n2", "n3");
        for (int i = 0; i < 30; i++) {
            hosts.create("g" + i, "n1", "n2", "n3");
        }
        hosts.loop.pass(Duration.ofSeconds(10));
        assertThat(leaders("n1", "n2", "n3")).containsExactly(10L, 10L, 10L);

        hosts.host("n1").close();
        hosts.start("n1");
        hosts.loop.pass(Duration.ofSeconds(4));
        assertThat(leaders("n1")).containsExactly(0L);
        long most = 0;
        for (int tasks = 0; tasks < 100_000 && leaders("n1").get(0) < 10; tasks += 3) {
            hosts.runTasks(3);
            most = Math.max(
                    most,
                    nodes("n1").filter(node -> node.status().leader() == null).count());
        }
        assertThat(most).as("elections at a time").isBetween(1L, 4L);
        hosts.loop.pass(Duration.ofSeconds(5));
        assertThat(leaders("n1", "n2", "n3")).containsExactly(10L, 10L, 10L);

        long terms = terms("n1");
        hosts.loop.pass(Duration.ofSeconds(35));
        assertThat(terms("n1")).isEqualTo(terms);
    }

    @Test
    void groupsWithDifferentMembersAreSpreadToo() {
        String[] ids = {"n1", "n2", "n3", "n4", "n5"};
        hosts.start(ids);
        for (int i = 0; i < 20; i++) {
            hosts.create("g" + i, ids[i % 5], ids[(i + 1) % 5], ids[(i + 2) % 5]);
        }
        hosts.loop.pass(Duration.ofSeconds(3));
        for (RaftNode node : nodes("n1").toList()) {
            hosts.result(node.administration().transferLeadership(NodeId.of("n1")));
        }
        assertThat(leaders("n1")).containsExactly(12L);

        hosts.loop.pass(Duration.ofSeconds(15));

        assertThat(leaders(ids)).allSatisfy(count -> assertThat(count).isBetween(3L, 5L));
    }

    @Test
    void prioritiesOfTheApplicationWin() {
        NodeId n1 = NodeId.of("n1");
        hosts.start("n1", "n2", "n3");
        for (int i = 0; i < 6; i++) {
            hosts.create("g" + i, "n1", "n2", "n3");
        }
        hosts.loop.pass(Duration.ofSeconds(2));
        for (int i = 0; i < 4; i++) {
            hosts.result(hosts.awaitLeader("g" + i)
                    .administration()
                    .changeMembers(now -> now.with(now.member(n1).orElseThrow().withPriority(1))));
        }

        hosts.loop.pass(Duration.ofSeconds(15));
        long terms = terms("n1");
        hosts.loop.pass(Duration.ofSeconds(35));

        assertThat(leaders("n1", "n2", "n3")).containsExactly(4L, 1L, 1L);
        assertThat(terms("n1")).isEqualTo(terms);
    }

    private List<Long> leaders(String... ids) {
        return Stream.of(ids)
                .map(id -> nodes(id).filter(node -> node.status().isLeader()).count())
                .toList();
    }

    private long terms(String id) {
        return nodes(id).mapToLong(node -> node.status().term()).sum();
    }

    private Stream<RaftNode> nodes(String id) {
        return hosts.host(id).nodes().values().stream();
    }
}
