package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A cluster of three has lost two disks, and continues from the third. */
class SurvivorTest {
    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    @AfterEach
    void close() {
        cluster.close();
    }

    private void write(String text) {
        cluster.get(cluster.leader().propose(Bytes.utf8(text)));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
    }

    private void stopAll() {
        Stream.of("n1", "n2", "n3").forEach(cluster::stop);
    }

    private Configuration recover(String id) {
        try (Survivor survivor = cluster.survivor(id)) {
            return survivor.beginNewCluster("memory:" + id);
        }
    }

    /** Starts a node with the arguments of its first start. */
    private RaftNode restart(String id) {
        return cluster.start(
                id,
                builder -> builder.members(Stream.of("n1", "n2", "n3")
                        .map(VirtualCluster::endpoint)
                        .toList()));
    }

    private RaftNode join(String id, String through) {
        return cluster.start(
                id, builder -> builder.join(VirtualCluster.endpoint(id), VirtualCluster.endpoint(through)));
    }

    private RaftNode restartRecovered(String id) {
        RaftNode node = restart(id);
        cluster.await(() -> node.status().isLeader());
        return node;
    }

    private String textAt(String id) {
        return cluster.text(cluster.node(id).query(Bytes.EMPTY, Consistency.LOCAL));
    }

    private void awaitText(String id, String text) {
        cluster.await(() -> textAt(id).equals(text));
    }

    @Test
    void theSurvivorContinuesAloneWithAllEntries() {
        write("a");
        write("b");
        stopAll();
        Configuration recovered = recover("n1");
        RaftNode node = restartRecovered("n1");
        write("c");
        assertThat(textAt("n1")).isEqualTo("abc");
        assertThat(node.status().configuration()).isEqualTo(recovered);
    }

    @Test
    void newMembersReceiveTheStateThoughNoSnapshotWasTaken() {
        write("a");
        stopAll();
        cluster.wipe("n2");
        recover("n1");
        restartRecovered("n1");
        join("n2", "n1");
        awaitText("n2", "a");
        write("b");
        awaitText("n2", "ab");
        assertThat(cluster.node("n2").status().firstIndex()).isGreaterThan(1_000_000_000_000L);
    }

    /** The snapshot holds the configuration of the former cluster, which a new member must never adopt. */
    @Test
    void aSnapshotFromBeforeTheRecoveryIsReadButNotSent() {
        write("a");
        cluster.get(cluster.node("n1").snapshot());
        write("b");
        stopAll();
        cluster.wipe("n2");
        Configuration recovered = recover("n1");
        restartRecovered("n1");
        assertThat(textAt("n1")).isEqualTo("ab");
        RaftNode joined = join("n2", "n1");
        awaitText("n2", "ab");
        assertThat(joined.status().configuration().clusterId()).isEqualTo(recovered.clusterId());
    }

    /** The joiner has the name and address of a former member, to which the old leader sends messages. */
    @Test
    void aMajorityOfOldMembersThatComesBackDoesNotStopANewMember() {
        String[] five = {"n1", "n2", "n3", "n4", "n5"};
        try (VirtualCluster larger = VirtualCluster.of(five)) {
            larger.get(larger.leader().propose(Bytes.utf8("a")));
            larger.pass(VirtualCluster.ELECTION_TIMEOUT);
            Stream.of(five).forEach(larger::stop);
            larger.wipe("n2");
            try (Survivor survivor = larger.survivor("n1")) {
                survivor.beginNewCluster("memory:n1");
            }
            List<Endpoint> members =
                    Stream.of(five).map(VirtualCluster::endpoint).toList();
            Stream.of("n3", "n4", "n5").forEach(old -> larger.start(old, builder -> builder.members(members)));
            larger.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
            assertThat(larger.leaderId()).isIn("n3", "n4", "n5");
            RaftNode joining = larger.start(
                    "n2", builder -> builder.join(VirtualCluster.endpoint("n2"), VirtualCluster.endpoint("n1")));
            larger.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
            larger.start("n1", builder -> builder.members(members));
            larger.await(() -> joining.status().leader() != null);
            assertThat(joining.status().leader()).isEqualTo(NodeId.of("n1"));
        }
    }

    @Test
    void twoSurvivorsThatWereBothRecoveredStayApart() {
        write("a");
        stopAll();
        assertThat(recover("n1").clusterId()).isNotEqualTo(recover("n2").clusterId());
        RaftNode first = restartRecovered("n1");
        RaftNode second = restartRecovered("n2");
        cluster.get(first.propose(Bytes.utf8("1")));
        cluster.get(second.propose(Bytes.utf8("2")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(10));
        assertThat(textAt("n1")).isEqualTo("a1");
        assertThat(textAt("n2")).isEqualTo("a2");
    }

    @Test
    void aClusterIsRecoveredASecondTime() {
        write("a");
        stopAll();
        recover("n1");
        restartRecovered("n1");
        write("b");
        cluster.stop("n1");
        recover("n1");
        restartRecovered("n1");
        cluster.wipe("n2");
        join("n2", "n1");
        awaitText("n2", "ab");
    }

    // What the survivors tell

    @Test
    void theMostCompleteSurvivorIsTheGreatest() {
        write("a");
        String behind = cluster.follower("n1", "n2", "n3");
        cluster.stop(behind);
        write("b");
        Stream.of("n1", "n2", "n3").filter(id -> !id.equals(behind)).forEach(cluster::stop);
        String ahead = behind.equals("n3") ? "n1" : "n3";
        try (Survivor lagging = cluster.survivor(behind);
                Survivor complete = cluster.survivor(ahead)) {
            assertThat(lagging.evidence()).isLessThan(complete.evidence());
            assertThat(complete.evidence().isMajorityOf(List.of(complete.evidence(), lagging.evidence())))
                    .isTrue();
            assertThat(complete.evidence().isMajorityOf(List.of(complete.evidence())))
                    .isFalse();
            assertThat(complete.evidence().address()).contains("memory:" + ahead);
        }
    }

    /** (last entry as index@term) */
    @Test
    void aHigherTermCountsMoreThanAHigherIndex() {
        assertThat(evidence("5@3")).isGreaterThan(evidence("9@2")).isLessThan(evidence("6@3"));
    }

    private static Evidence evidence(String last) {
        String[] parts = last.split("@", 2);
        LogId id = new LogId(Long.parseLong(parts[1]), Long.parseLong(parts[0]));
        Configuration alone =
                Configuration.bootstrap(List.of(new Member(NodeId.of("n1"), "a:1", new Incarnation(new UUID(1, 1)))));
        return new Evidence(NodeId.of("n1"), new Incarnation(new UUID(1, 1)), 9, id, 0, LogId.ZERO, alone);
    }

    @Test
    void aServerThatRunsIsRefused() {
        assertThatThrownBy(() -> cluster.survivor("n1"))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("already open");
    }

    @Test
    void aServerWithoutDataIsNotRecovered() {
        try (Survivor empty =
                Survivor.open(GroupId.DEFAULT, NodeId.of("n9"), new MemoryLogStore(), new MemorySnapshotStore())) {
            assertThatThrownBy(() -> empty.beginNewCluster("a:1")).hasMessageContaining("n9 has no data");
        }
    }
}
