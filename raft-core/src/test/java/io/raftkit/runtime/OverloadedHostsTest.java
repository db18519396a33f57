package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three hosts leads all groups, whose commands share links that carry 50 of them a second. */
@Tag("full")
class OverloadedHostsTest {
    private static final Bytes COMMAND = Bytes.wrap(new byte[25_000]);
    private static final String[] IDS = {"n1", "n2", "n3"};

    private final VirtualHosts hosts = new VirtualHosts();
    private final Hardware hardware = new Hardware(hosts.loop);
    private final Callers callers = new Callers(hosts.loop);

    private List<RaftNode> start(int groups) {
        for (String id : IDS) {
            hosts.start(hosts.builder(id)
                    .transport(hardware.slow(id, hosts.network.transport(NodeId.of(id))))
                    .groups(group -> group.stateMachine(new Echo() {
                        @Override
                        public Bytes apply(ApplyContext context, Bytes command) {
                            return Bytes.EMPTY;
                        }
                    })));
        }
        IntStream.range(0, groups).forEach(group -> hosts.create("g" + group, IDS));
        callers.pass(5);
        List<RaftNode> leaders = IntStream.range(0, groups)
                .mapToObj(group -> hosts.node("n1", "g" + group))
                .toList();
        for (RaftNode node : leaders) {
            var _ = node.administration()
                    .changeMembers(
                            all -> all.with(all.member(node.id()).orElseThrow().withPriority(1)));
        }
        callers.pass(10);
        assertThat(leaders).allMatch(node -> node.status().isLeader());
        for (int group = 0; group < groups; group++) {
            RaftNode node = hosts.node(IDS[group % 3], "g" + group);
            hosts.await("a leader", () -> node.status().leader() != null);
            callers.lockHolders.add(hosts.result(Session.open(node, Duration.ofSeconds(10))));
        }
        hardware.linkNanosPerByte = 800;
        return leaders;
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 100})
    void groupsShareOneLimitAndKeepTheirLocks(int groups) {
        List<RaftNode> leaders = start(groups);
        List<Long> terms = leaders.stream().map(node -> node.status().term()).toList();
        callers.offer(25, 5, any -> leaders.get(any % groups).propose(COMMAND));
        callers.offer(250, 15, any -> leaders.get(any % groups).propose(COMMAND));

        assertThat(callers.offer(250, 15, any -> leaders.get(any % groups).propose(COMMAND)))
                .isGreaterThan(40);
        assertThat(callers.lostLocks).isEmpty();
        assertThat(leaders).map(node -> node.status().term()).isEqualTo(terms);
    }

    @Test
    void aBurstOfOneGroupDoesNotDelayAGroupThatHasItsOwnTurnsOnTheLinks() {
        List<RaftNode> leaders = start(2);
        hardware.hasLanes = true;
        Callers quiet = new Callers(hosts.loop);
        // The last commands of the quiet group have waited for a link, as they do for a full socket buffer.
        quiet.batches(8, 1000, 20, any -> leaders.get(1).propose(COMMAND));
        callers.batches(350, 10_000, 20, any -> leaders.get(0).propose(COMMAND));

        quiet.offer(20, 20, any -> leaders.get(1).propose(Bytes.utf8("x")));

        assertThat(callers.failures).isEmpty();
        assertThat(quiet.failures).isEmpty();
        assertThat(quiet.quantileMillis(0.99)).isLessThan(500);
    }

    @Test
    void aGroupThatBeginsLaterGetsItsShare() {
        List<RaftNode> leaders = start(2);
        callers.keepPending(150, 30, any -> leaders.get(0).propose(COMMAND));
        callers.pass(5);

        callers.keepPending(150, 25, any -> leaders.get(1).propose(COMMAND));
        callers.pass(35);

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(1400);
    }
}
