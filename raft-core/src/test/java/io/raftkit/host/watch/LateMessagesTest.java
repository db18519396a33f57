package io.raftkit.host.watch;

import static io.raftkit.host.watch.WatchedHosts.others;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth;
import io.raftkit.spi.Envelope;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quiet groups whose messages take time. */
class LateMessagesTest {
    /** Each request to join wakes the leader. With some timing, always between its mark and the answer. */
    @Test
    void leadersStayWhileNewReplicasWaitToBeAddedAgain() {
        WatchedHosts cluster = new WatchedHosts(6);
        RaftHost emptied = cluster.hosts.host("n3");
        List<String> healthy = others("n3");
        emptied.stored().forEach(emptied::remove);
        cluster.pass(20_000);
        cluster.awaitQuiet(healthy);
        cluster.delayNanos = 5_000_000;
        long terms = cluster.terms(healthy);

        for (String group : cluster.groups) {
            emptied.group(group)
                    .join(VirtualHosts.endpoint("n1"), VirtualHosts.endpoint("n2"))
                    .start();
        }
        cluster.pass(25_000);

        assertThat(cluster.terms(healthy)).isEqualTo(terms);
        assertThat(cluster.leaders(healthy)).isEqualTo(6);
    }

    /** A queue grows so slowly that no beat is missed. */
    @Test
    void aQuietFollowerIsNotReadyWhileTheBeatsOfItsLeaderAreOld() {
        WatchedHosts cluster = new WatchedHosts(1);
        RaftNode node = cluster.hosts.node(others(cluster.leaderOf("g0")).get(0), "g0");
        cluster.pass(20_000);
        cluster.millisUntil(
                () -> cluster.sentWithin(100).stream().anyMatch(sent -> sent.message() instanceof QuietMessage.Mark));
        cluster.pass(100);

        for (int step = 1; step <= 20; step++) {
            cluster.delayNanos = step * 100_000_000L;
            cluster.pass(100);
        }
        cluster.pass(4_000);

        assertThat(node.gauges().isQuiet()).isTrue();
        assertThat(node.health().isReady()).isFalse();
        cluster.delayNanos = 0;
        cluster.pass(5_000);
        assertThat(node.health().isReady()).isTrue();
    }

    /** The marks may have waited in a queue since before their sender lost its leadership. */
    @Test
    void afterARefusedReadMarksDoNotMakeAFollowerReady() {
        WatchedHosts cluster = new WatchedHosts(1);
        String leader = cluster.leaderOf("g0");
        String follower = others(leader).get(0);
        RaftNode node = cluster.hosts.node(follower, "g0");
        cluster.isLost = sent -> sent.from().equals(follower) && sent.message() instanceof Message.ReadIndex;
        Message refusal = new Message.ReadIndexResponse(List.of(), Message.ReadIndexResponse.REFUSED);

        cluster.deliver(
                leader,
                follower,
                new Envelope(GroupId.of("g0"), node.status().configuration().clusterId(), refusal));
        cluster.pass(20_000);
        assertThat(node.health().isReady()).isFalse();

        cluster.isLost = _ -> false;
        cluster.pass(5_000);
        assertThat(node.health().isReady()).isTrue();
        assertThat(cluster.sentWithin(20_000)).noneMatch(sent -> sent.message() instanceof Message.ReadIndex);
    }

    /** The follower goes on hearing heartbeats, so only its probes show that it is cut off. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuietFollowerReportsALostLeaderAsSoonAsOneThatIsAwake(boolean getsBeats) {
        WatchedHosts cluster = new WatchedHosts(1);
        String leader = cluster.leaderOf("g0");
        String follower = others(leader).get(0);
        RaftNode node = cluster.hosts.node(follower, "g0");
        cluster.isLost = sent -> sent.from().equals(follower)
                || (!getsBeats && sent.to().equals(follower) && sent.message() instanceof HostMessage);

        cluster.millisUntil(() -> !node.gauges().isQuiet());
        for (int i = 0; i < 31; i++) {
            var _ = cluster.hosts.node(leader, "g0").propose(Bytes.utf8("a"));
            cluster.pass(100);
        }

        assertThat(node.health().cause()).isEqualTo(NodeHealth.Cause.NO_QUORUM);
    }
}
