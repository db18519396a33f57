package io.raftkit.host.watch;

import static io.raftkit.host.watch.WatchedHosts.ALL;
import static io.raftkit.host.watch.WatchedHosts.others;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.host.watch.WatchedHosts.Sent;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group with four writes per second, whose leader pauses its heartbeats between them. In virtual time. */
class ActiveGroupsTest {
    private final WatchedHosts cluster = new WatchedHosts(1);
    private final String leader = cluster.leaderOf("g0");
    private final List<String> followers = others(leader);

    private void writeFor(int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            var written = cluster.hosts.node(leader, "g0").propose(Bytes.utf8("a"));
            cluster.pass(250);
            assertThat(written).isCompleted();
        }
    }

    @Test
    void theGroupStaysAwakeWithoutHeartbeatsOrRepeatedAddresses() {
        cluster.nodes(ALL).forEach(node -> node.advertiseClientPort(node.id() + ":7100"));
        writeFor(5);
        cluster.sent.clear();
        writeFor(10);

        List<Message> sent = cluster.sent.stream().map(Sent::message).toList();
        int entriesAndCommits = 40 * 2 * 2;
        int probes = 10 * 3;
        assertThat(sent)
                .filteredOn(Message.AppendEntries.class::isInstance)
                .hasSizeBetween(entriesAndCommits, entriesAndCommits + probes);
        assertThat(sent).noneMatch(each -> each instanceof QuietMessage || each instanceof Message.ClientAddress);
        assertThat(cluster.nodes(ALL))
                .allMatch(node -> !node.gauges().isQuiet() && node.clientPorts().size() == 3);
    }

    @Test
    void aLeaderThatFallsSilentIsReplacedWithinTwoElectionTimeoutsAlthoughItsHostBeats() {
        writeFor(2);
        cluster.isLost = each -> each.from().equals(leader) && !(each.message() instanceof HostMessage.Beat);
        assertThat(cluster.millisUntil(() -> cluster.leaders(followers) == 1)).isLessThan(2_000 - 250);
    }

    @Test
    void aFollowerThatIsCutOffReportsItWithinFourElectionTimeoutsAlthoughTheHostsBeat() {
        writeFor(2);
        RaftNode cutOff = cluster.hosts.node(followers.get(0), "g0");
        cluster.isLost = each -> each.to().equals(followers.get(0)) && !(each.message() instanceof HostMessage.Beat);
        assertThat(cluster.millisUntil(() -> cutOff.health().cause() != NodeHealth.Cause.NONE))
                .isLessThan(4_000);
    }

    @Test
    void aLeaderWhoseProcessStallsFor850MillisecondsLateInAPauseKeepsItsTerm() {
        long terms = cluster.terms(ALL);
        for (int i = 0; i < 20; i++) {
            writeFor(1);
            cluster.pass(140);
            cluster.hang(leader, 850);
            cluster.pass(1_000);
        }
        assertThat(cluster.terms(ALL)).isEqualTo(terms);
    }
}
