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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with four writes per second, whose leader pauses its heartbeats between them. In virtual time. */
class ActiveGroupsTest {
    private final WatchedHosts cluster = new WatchedHosts(1);
    private final String leader = cluster.leaderOf("g0");
    private final List<String> followers = others(leader);

    private void writeFor(int seconds) {
        IntStream.range(0, 4 * seconds).forEach(any -> write());
    }

    private void write() {
        var written = cluster.hosts.node(leader, "g0").propose(Bytes.utf8("a"));
        cluster.pass(250);
        assertThat(written).isCompleted();
    }

    @Test
    void theGroupStaysAwakeWithoutHeartbeatsProbesOrRepeatedAddresses() {
        cluster.nodes(ALL).forEach(node -> node.advertiseClientPort(node.id() + ":7100"));
        writeFor(5);
        cluster.sent.clear();
        writeFor(10);

        List<Message> sent = cluster.sent.stream().map(Sent::message).toList();
        int entries = 40 * 2;
        assertThat(sent).filteredOn(Message.AppendEntries.class::isInstance).hasSize(2 * entries); // and their commits
        assertThat(sent)
                .filteredOn(Message.AppendEntriesResponse.class::isInstance)
                .hasSize(entries);
        assertThat(sent)
                .doesNotHaveAnyElementsOfTypes(
                        QuietMessage.class, Message.ReadIndex.class, Message.ClientAddress.class);
        assertThat(cluster.nodes(ALL)).allMatch(node -> node.health().cause() == NodeHealth.Cause.NONE);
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

    /** The writes go on, and their phase relative to the probes varies. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aFollowerThatCannotSendReportsItAfterThreeToFourElectionTimeouts(int writes) {
        writeFor(2);
        IntStream.range(0, writes).forEach(any -> write());
        RaftNode muted = cluster.hosts.node(followers.get(0), "g0");
        cluster.isLost = each -> each.from().equals(followers.get(0)) && !(each.message() instanceof HostMessage.Beat);
        writeFor(3);
        assertThat(muted.health().cause()).isEqualTo(NodeHealth.Cause.NONE);
        IntStream.range(0, 3).forEach(any -> write());
        cluster.pass(20); // four timeouts after its last acknowledgement
        assertThat(muted.health().cause()).isEqualTo(NodeHealth.Cause.NO_QUORUM);
    }

    @Test
    void aFollowerWhoseStateMachineBlocksReportsItWithinFourElectionTimeouts() {
        writeFor(2);
        cluster.blocked.put(followers.get(0), new ArrayList<>());
        writeFor(4);
        assertThat(cluster.hosts.node(followers.get(0), "g0").health().isReady())
                .isFalse();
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
