package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.client.HostReport;
import io.raftkit.client.admin.EarlierHosts;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.HostFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkingVotersTest {
    private static Configuration voters(String... ids) {
        return new Configuration(
                ClusterId.NONE,
                Stream.of(ids)
                        .map(id -> new Member(NodeId.of(id), id + ":1", Incarnation.UNKNOWN))
                        .toList());
    }

    private static WorkingVoters working(Configuration configuration, String... ids) {
        return new WorkingVoters(
                configuration, 7, Stream.of(ids).collect(Collectors.toMap(NodeId::of, id -> 7L)), (from, to) -> true);
    }

    /** Hosts before 0.4.0, where a leads, b and c follow, and d observes. */
    private static Map<String, WorkingVoters> earlierHosts(String problemOfC) {
        List<NodeId> ids = Stream.of("a", "b", "c", "d").map(NodeId::of).toList();
        List<ServerRole> roles =
                List.of(ServerRole.LEADER, ServerRole.FOLLOWER, ServerRole.FOLLOWER, ServerRole.LEARNER);
        List<HostFacts> hosts = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            var replica =
                    new HostReport.Replica(GroupId.of("g"), roles.get(i), ids.get(0), ids, i == 2 ? problemOfC : "");
            hosts.add(EarlierHosts.facts(new HostReport(ids.get(i), "h:1", List.of(replica), "")));
        }
        return WorkingVoters.of(Survey.of(hosts, Map.of()));
    }

    @Test
    void anObserverOnEarlierHostsIsNoMissingVoter() {
        assertThat(earlierHosts("").values())
                .map(WorkingVoters::toleratedFailures)
                .containsExactly(1);
    }

    @Test
    void withEarlierHostsTheCheckWaitsUntilALagWouldShow() {
        AtomicLong millis = new AtomicLong();

        assertThatThrownBy(() -> StopCheck.check(
                        NodeId.of("b"), millis::addAndGet, () -> earlierHosts(millis.get() < 4000 ? "" : "behind")))
                .hasMessageContaining("in trouble: c)");
    }

    @Test
    void aLeaderIsNeededWhileItsFollowersCannotReachEachOther() {
        WorkingVoters all = working(voters("a", "b", "c"), "a", "b", "c");
        WorkingVoters cut = new WorkingVoters(
                all.configuration(),
                7,
                all.applied(),
                (from, to) -> !(from.value().equals("b") && to.value().equals("c")));

        assertThat(cut.objectionToStop(NodeId.of("a"), 7)).hasValue("its other voters are not connected to each other");
        assertThat(cut.objectionToStop(NodeId.of("b"), 7)).isEmpty();
    }

    @Test
    void membersThatCannotBeAskedCountInTheStatusButAllowNoStop() {
        Members members = new Members(null, 1, voters("a", "b", "c").members(), List.of());
        ClusterAccess cluster = (ClusterAccess) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterAccess.class}, (self, method, given) -> members);
        Map<String, ServerView> views = Map.of(
                "a", ServerView.parse(Cluster.JSON.createObjectNode().put("leader", "b")),
                "b", new ServerView("leader", "", List.of("a"), "a", null),
                "c", ServerView.silent("no answer"));

        assertThat(WorkingVoters.toleratedFailures(cluster, views)).hasValue(0);
        assertThatThrownBy(() -> WorkingVoters.of(cluster, views)).hasMessageContaining("use --client");
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        WorkingVoters swap = working(voters("a", "b", "d").jointWith(voters("a", "b", "c")), "a", "b", "d");

        assertThat(swap.toleratedFailures()).isZero();
        assertThat(swap.objectionToStop(NodeId.of("a"), 7)).hasValue("down, behind or in trouble: c");
        assertThat(swap.objectionToStop(NodeId.of("c"), 7)).isEmpty();
        assertThat(swap.objectionToStop(NodeId.of("d"), 7)).isEmpty();
    }

    @Test
    void votersThatLagAndLearnersDoNotCount() {
        Configuration withLearner = voters("a", "b").with(Member.joining(Endpoint.parse("c=c:1"), Suffrage.LEARNER));

        assertThat(working(withLearner, "a", "b", "c").objectionToStop(NodeId.of("a"), 7))
                .hasValue("it has too few voters");
        assertThat(working(voters("a", "b", "c"), "a", "b", "c").objectionToStop(NodeId.of("a"), 8))
                .isPresent();
    }
}
