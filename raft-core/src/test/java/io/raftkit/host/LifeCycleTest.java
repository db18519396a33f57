package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LifeCycleTest {
    private static final GroupId A = GroupId.of("a");
    private static final GroupId B = GroupId.of("b");

    private final VirtualHosts hosts = new VirtualHosts();

    @Test
    void groupsWithDifferentMembersKeepTheirDataOverARestart() {
        hosts.start("n1", "n2", "n3", "n4");
        hosts.create("a", "n1", "n2", "n3");
        hosts.create("b", "n2", "n3", "n4");
        hosts.write("a", "x");
        hosts.write("b", "y");

        hosts.host("n2").close();
        hosts.host("n3").close();
        hosts.start("n2", "n3");
        hosts.write("a", "1");
        hosts.write("b", "2");

        assertThat(hosts.read("n2", "a")).isEqualTo("x1");
        assertThat(hosts.read("n2", "b")).isEqualTo("y2");
    }

    @Test
    void closedNodeKeepsItsDataAndStartsAgainWithoutMembers() {
        hosts.start("n1");
        hosts.create("a", "n1");
        hosts.write("a", "x");
        hosts.result(hosts.node("n1", "a").snapshot());

        hosts.node("n1", "a").close();
        assertThat(hosts.host("n1").nodes()).isEmpty();
        assertThat(hosts.host("n1").stored()).containsExactly(A);
        RaftNode again = hosts.host("n1").group("a").start();

        assertThat(hosts.host("n1").node(A)).containsSame(again);
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void removedReplicaStaysAwayWhileItsGroupGoesOn() {
        hosts.start("n1", "n2", "n3");
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");

        hosts.host("n3").remove(A);
        hosts.host("n3").close();
        hosts.start("n3");
        hosts.write("a", "y");
        hosts.loop.pass(Duration.ofSeconds(3));

        assertThat(hosts.host("n3").stored()).isEmpty();
    }

    @Test
    void groupThatIsCreatedAgainIsEmptyAndHasANewIdentity() {
        hosts.start("n1");
        hosts.create("a", "n1");
        hosts.create("b", "n1");
        hosts.write("a", "x");
        Map<GroupId, Incarnation> before = hosts.log("n1").replicas();
        var cluster = hosts.node("n1", "a").status().configuration().clusterId();

        hosts.host("n1").remove(A);
        hosts.create("a", "n1");

        assertThat(hosts.read("n1", "a")).isEmpty();
        assertThat(before.values())
                .doesNotHaveDuplicates()
                .doesNotContain(hosts.log("n1").replicas().get(A));
        assertThat(hosts.node("n1", "a").status().configuration().clusterId()).isNotEqualTo(cluster);
    }

    @Test
    void storedGroupThatTheApplicationRefusesIsKept() {
        hosts.start("n1");
        hosts.create("a", "n1");
        hosts.create("b", "n1");
        hosts.write("a", "x");
        hosts.host("n1").close();

        RaftHost host = hosts.start("n1", group -> {
            if (group.id().equals(A)) {
                throw new IllegalStateException("not today");
            }
            group.stateMachine(new Text());
        });

        assertThat(host.nodes()).containsOnlyKeys(B);
        assertThat(host.startFailure(A).orElseThrow()).hasMessage("not today");
        host.close();
        hosts.start("n1");
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void failedGroupStopsOnlyItself() {
        hosts.start("n1");
        RaftNode failing = hosts.host("n1")
                .group("a")
                .members(endpoints("n1"))
                .stateMachine(new Text() {
                    @Override
                    public Bytes apply(ApplyContext context, Bytes command) {
                        throw new IllegalStateException("broken");
                    }
                })
                .start();
        hosts.create("b", "n1");

        var _ = hosts.awaitLeader("a").propose(Bytes.utf8("x"));
        hosts.await("the failure", () -> failing.failure().isPresent());
        hosts.write("b", "y");

        assertThat(hosts.host("n1").failure()).isEmpty();
        assertThatThrownBy(() -> hosts.host("n1").group("a").start())
                .hasMessageContaining("group a has failed on host n1");
        failing.close();
        hosts.host("n1").group("a").start();
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void handoversOfAClosingHostDoNotAddUp() {
        hosts.start("n1", "n2");
        for (int i = 0; i < 8; i++) {
            hosts.create("g" + i, "n1", "n2");
        }
        for (int i = 0; i < 8; i++) {
            hosts.result(hosts.awaitLeader("g" + i).administration().transferLeadership(NodeId.of("n1")));
            hosts.awaitLeader("g" + i);
        }
        hosts.network.disconnect(NodeId.of("n2"));
        long begun = hosts.loop.nanoTime();

        hosts.host("n1").close();

        assertThat(Duration.ofNanos(hosts.loop.nanoTime() - begun))
                .isBetween(Duration.ofMillis(500), Duration.ofMillis(1_100));
        assertThat(hosts.host("n1").nodes()).isEmpty();
    }

    @Test
    void hostJoinsAGroup() {
        hosts.start("n1", "n2");
        hosts.create("a", "n1");
        hosts.write("a", "x");

        RaftNode joined = hosts.host("n2").group("a").join(endpoint("n1")).start();

        hosts.await("the vote", () -> joined.status().configuration().isVoter(joined.id()));
        assertThat(hosts.read("n2", "a")).isEqualTo("x");
    }

    @Test
    void logOfALoneNodeMovesIntoAHostBesideLoneNodes() {
        MemoryLogStore log = new MemoryLogStore();
        RaftNode lone = lone("n1", log);
        lone("n2", new MemoryLogStore());
        lone("n3", new MemoryLogStore());
        hosts.await("a leader", () -> lone.status().leader() != null);
        hosts.result(lone.propose(Bytes.utf8("x")));
        hosts.result(lone.snapshot());
        lone.close();

        hosts.start("n1");
        RaftNode hosted = hosts.host("n1")
                .group("default")
                .members(endpoints("n1", "n2", "n3"))
                .log(log)
                .snapshots(log.snapshots())
                .start();
        assertThat(hosts.read("n1", "default")).isEqualTo("x");
        hosts.result(hosted.administration().transferLeadership(hosted.id()));
        hosts.write("default", "y");

        hosts.host("n1").close();
        hosts.start("n1");
        assertThat(hosts.host("n1").startFailure(GroupId.DEFAULT).orElseThrow())
                .hasMessageContaining("group default has a log of its own on host n1");
        hosts.host("n1").group("default").log(log).snapshots(log.snapshots()).start();
        assertThat(hosts.read("n1", "default")).isEqualTo("xy");
    }

    @Test
    void emptyReplicaBeginsNoGroupAloneWhenTheHostStarts() {
        RaftHost first = hosts.start(hosts.builder("n1"));
        first.group("a").join().stateMachine(new Text()).start();
        first.close();

        hosts.start("n1", group -> group.members(endpoints("n1")).stateMachine(new Text()));
        hosts.loop.pass(Duration.ofSeconds(3));

        assertThat(hosts.node("n1", "a").status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void listenerHearsOfRunningNodesFirst() {
        List<String> events = new ArrayList<>();
        hosts.start("n1");
        hosts.create("a", "n1");

        hosts.host("n1").addListener(new HostListener() {
            @Override
            public void started(GroupId group, RaftNode node) {
                events.add("+" + group);
            }

            @Override
            public void closed(GroupId group, RaftNode node) {
                events.add("-" + group);
            }
        });
        hosts.create("b", "n1");
        hosts.host("n1").remove(B);
        hosts.host("n1").close();

        assertThat(events).containsExactly("+a", "+b", "-b", "-a");
    }

    private RaftNode lone(String id, MemoryLogStore log) {
        return RaftNode.builder()
                .id(NodeId.of(id))
                .members(endpoints("n1", "n2", "n3"))
                .stateMachine(new Text())
                .log(log)
                .transport(hosts.network.transport(NodeId.of(id)))
                .loops(hosts.loop)
                .random(new SplittableRandom(id.hashCode()))
                .build()
                .start();
    }
}
