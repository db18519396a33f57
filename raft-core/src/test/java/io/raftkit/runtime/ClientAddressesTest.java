package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.OldLevels;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientAddressesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private Predicate<Message> isLost = message -> false;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, int newestFeatures, String address) {
        cluster.start(
                        id,
                        node -> OldLevels.upTo(
                                        newestFeatures,
                                        node.members(IDS.stream()
                                                        .map(VirtualCluster::endpoint)
                                                        .toList())
                                                .stateMachine(new Counter()))
                                .transport(cluster.losing(id, message -> isLost.test(message))))
                .advertiseClientPort(address);
    }

    private void startAll(int newestFeatures) {
        IDS.forEach(id -> start(id, newestFeatures, id + ":1"));
        cluster.await(
                () -> IDS.stream().allMatch(id -> cluster.node(id).status().leader() != null));
        cluster.pass(Duration.ofSeconds(2));
    }

    private List<String> knownTo(String id) {
        return cluster.node(id).clientPorts().stream().map(Endpoint::toString).toList();
    }

    @Test
    void membersKnowEachOthersPortsAlsoAfterARestartAtAnotherOne() {
        startAll(Levels.NEWEST);
        cluster.stop("n3");
        start("n3", Levels.NEWEST, "n3:2");
        cluster.pass(Duration.ofSeconds(2));
        IDS.forEach(id -> assertThat(knownTo(id)).containsExactly("n1=n1:1", "n2=n2:1", "n3=n3:2"));
    }

    @Test
    void aRemovedMemberIsForgotten() {
        startAll(Levels.NEWEST);
        String removed = cluster.follower("n1", "n2", "n3");
        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of(removed))));
        assertThat(knownTo(cluster.leaderId())).hasSize(2).noneMatch(port -> port.startsWith(removed));
    }
}
