package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoint;
import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What hosts report when a member has no replica, and the advice of their groups. */
class LostDiskTest {
    private static final GroupId A = GroupId.of("a");

    private final VirtualHosts hosts = new VirtualHosts();

    @BeforeEach
    void startGroup() {
        hosts.start("n1", "n2", "n3", "n4");
        hosts.create("a", "n1", "n2", "n3");
        hosts.write("a", "x");
    }

    private RaftHost loseDisk(String id) {
        hosts.host(id).close();
        return hosts.start(
                hosts.builder(id).log(new MemorySharedLog()).groups(group -> group.stateMachine(new Text())));
    }

    @Test
    void hostWithoutItsDiskNamesItsGroupsUntilItHasJoinedThemAgain() {
        RaftHost empty = loseDisk("n3");

        hosts.await("the report", () -> empty.missing().contains(A));
        for (int seconds = 0; seconds < 40; seconds++) {
            hosts.loop.pass(Duration.ofSeconds(1));
            assertThat(empty.missing()).containsExactly(A);
        }
        RaftNode node = empty.group(A).join(endpoint("n1"), endpoint("n2")).start();

        assertThat(empty.missing()).isEmpty();
        hosts.await("the loss", () -> node.health().cause() == Cause.LOST_DATA);
        assertThat(node.health().reason())
                .contains("OPERATIONS.md#there-is-no-leader")
                .doesNotContain("recover", "remove", "empty directories", "snapshot");
        hosts.await("its return", () -> node.health().cause() == Cause.NONE);
        assertThat(hosts.read("n3", "a")).isEqualTo("x");
    }

    @Test
    void movedAndDeletedGroupsAreNotMissing() {
        hosts.result(hosts.host("n3").move(A, endpoint("n4")));
        for (String id : List.of("n4", "n2", "n1")) {
            hosts.host(id).remove(A);
            hosts.loop.pass(Duration.ofSeconds(2));
            assertThat(hosts.host("n3").missing()).isEmpty();
            assertThat(hosts.host("n4").missing()).isEmpty();
        }
    }

    @Test
    void removedReplicaIsMissingUntilItsMemberIsRemovedToo() {
        RaftHost host = hosts.host("n3");
        host.remove(A);
        hosts.await("the report", () -> host.missing().contains(A));

        hosts.result(hosts.awaitLeader("a").administration().changeMembers(now -> now.without(host.id())));

        hosts.await("its end", () -> host.missing().isEmpty());
    }

    @Test
    void groupThatWaitsForAMemberAdvisesNoRecovery() {
        RaftNode early =
                hosts.host("n1").group("b").members(endpoints("n1", "n2")).start();
        hosts.node("n2", "a").close();
        hosts.node("n3", "a").close();

        for (int seconds = 0; seconds < 15; seconds++) {
            hosts.loop.pass(Duration.ofSeconds(1));
            for (NodeHealth health :
                    List.of(early.health(), hosts.node("n1", "a").health())) {
                assertThat(health.cause()).isNotEqualTo(Cause.LOST_DATA);
                assertThat(health.reason()).doesNotContain("recover", "empty directories");
            }
        }

        assertThat(early.health().reason()).contains("Create it on each of");
        assertThat(hosts.node("n1", "a").health().reason()).contains("a running replica");
    }

    @Test
    void hostThatGetsItsOldDiskBackNamesTheRemedy() {
        RaftNode added =
                loseDisk("n3").group(A).join(endpoint("n1"), endpoint("n2")).start();
        hosts.await("its return", () -> added.health().cause() == Cause.NONE);
        hosts.write("a", "y");
        hosts.host("n3").close();
        hosts.loop.pass(Duration.ofSeconds(30));

        hosts.start("n3");

        RaftNode stale = hosts.node("n3", "a");
        hosts.await("the report", () -> stale.health().cause() == Cause.LOST_DATA);
        assertThat(stale.health().reason()).contains("'raftkit group remove a --host n3'");
        hosts.host("n3").remove(A);
        RaftNode again =
                hosts.host("n3").group(A).join(endpoint("n1"), endpoint("n2")).start();
        hosts.await("the repair", () -> again.health().cause() == Cause.NONE);
        assertThat(hosts.read("n3", "a")).isEqualTo("xy");
    }
}
