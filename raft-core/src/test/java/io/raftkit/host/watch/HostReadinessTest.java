package io.raftkit.host.watch;

import static io.raftkit.host.watch.WatchedHosts.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The readiness of replicas in quiet groups, which send no periodic probes. */
class HostReadinessTest {
    private static final int GROUPS = 5;

    private final WatchedHosts cluster = new WatchedHosts(GROUPS);

    private List<NodeHealth> health(String host) {
        return cluster.nodes(List.of(host)).map(RaftNode::health).toList();
    }

    private void restart(String host) {
        cluster.hosts.host(host).close();
        cluster.pass(5_000);
        cluster.awaitQuiet(WatchedHosts.others(host));
        cluster.start(host);
    }

    private void awaitLeadersOf(String host) {
        cluster.millisUntil(() ->
                cluster.nodes(List.of(host)).allMatch(node -> node.status().leader() != null));
    }

    @Test
    void restartedReplicasAreReadyWithTheirLeadersAndFallQuietAgain() {
        restart("n3");
        List<CompletableFuture<Void>> ready =
                cluster.nodes(List.of("n3")).map(RaftNode::whenReady).toList();
        awaitLeadersOf("n3");
        cluster.pass(200);

        assertThat(ready).hasSize(GROUPS).allSatisfy(each -> assertThat(each).isCompleted());
        cluster.awaitQuiet(ALL);
        for (int i = 0; i < 100; i++) {
            cluster.pass(370);
            assertThat(cluster.nodes(ALL)).allMatch(node -> node.health().isReady());
        }
    }

    @Test
    void restartedReplicasAreNotReadyUntilTheyHaveAppliedTheirLogs() {
        cluster.groups.forEach(group -> cluster.hosts.write(group, "a"));
        restart("n3");
        cluster.blocked.put("n3", new ArrayList<>());
        awaitLeadersOf("n3");

        assertThat(health("n3")).hasSize(GROUPS).allMatch(each -> !each.isReady() && each.cause() == Cause.BEHIND);
        Objects.requireNonNull(cluster.blocked.remove("n3")).forEach(Runnable::run);
        cluster.pass(100);
        assertThat(health("n3")).allMatch(NodeHealth::isReady);
    }

    @Test
    void replicaThatCatchesUpWithALeaderRefusesARecovery() {
        restart("n3");
        cluster.blocked.put("n3", new ArrayList<>());
        awaitLeadersOf("n3");
        RaftNode node = cluster.hosts.node("n3", "g0");
        ClusterId before = node.status().configuration().clusterId();
        CompletableFuture<Void> recovery = LocalHost.of(cluster.hosts.host("n3"))
                .run(new Step.Recover(GroupId.of("g0"), before, List.of(NodeId.of("n1"), NodeId.of("n2"))));
        cluster.pass(500);
        Objects.requireNonNull(cluster.blocked.remove("n3")).forEach(Runnable::run);

        assertThatThrownBy(() -> cluster.hosts.result(recovery)).hasMessageContaining("still serves");
    }

    /** The host runs no timer and reads no message for 20 s, as in a pause of its process. */
    @Test
    void quietReplicasReportThatTheRaftThreadOfTheirHostHangsUntilItRunsAgain() {
        String host = cluster.leaderOf("g0");
        cluster.hang(host, 20_000);
        cluster.pass(2_900);
        assertThat(health(host)).allMatch(NodeHealth::isReady);

        cluster.pass(300);
        assertThat(health(host))
                .hasSize(GROUPS)
                .allMatch(each -> !each.isReady() && each.reason().contains("for its Raft thread"));

        cluster.pass(16_801);
        assertThat(health(host)).noneMatch(each -> each.reason().contains("Raft thread"));
        cluster.pass(2_000);
        assertThat(cluster.nodes(ALL)).allMatch(node -> node.health().cause() == Cause.NONE);
    }
}
