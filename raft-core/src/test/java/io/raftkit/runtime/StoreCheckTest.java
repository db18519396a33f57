package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Survivor;
import io.raftkit.runtime.session.ImportedState;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that are started with a store of another node, group or cluster, in virtual time. */
class StoreCheckTest {
    private static final Duration UNTIL_COMMITTED = Duration.ofSeconds(6);

    private final VirtualCluster cluster = new VirtualCluster();

    /** The stores of the only member of a cluster. */
    private final class Shard {
        private final String id;
        private final GroupId group;
        private final boolean isOnDisk;
        private MemoryLogStore log = new MemoryLogStore();
        private final MemorySnapshotStore snapshots = new MemorySnapshotStore();
        private final TextOnDisk.Disk disk = new TextOnDisk.Disk();
        private String clusterId = "";
        private String expected = "";

        Shard(boolean isOnDisk) {
            this("n1", GroupId.DEFAULT, isOnDisk);
        }

        Shard(String id, GroupId group, boolean isOnDisk) {
            this.id = id;
            this.group = group;
            this.isOnDisk = isOnDisk;
        }

        RaftNode start(MemorySnapshotStore withSnapshots, TextOnDisk.Disk withDisk) {
            return cluster.start(
                    id,
                    builder -> builder.members(id + "=memory:" + id)
                            .group(group)
                            .config(RaftConfig.builder()
                                    .trailingEntries(0)
                                    .trailingBytes(0)
                                    .build())
                            .log(log)
                            .snapshots(withSnapshots)
                            .stateMachine(isOnDisk ? new TextOnDisk(withDisk) : new Text()));
        }

        /** Writes commands, compacts the log behind a snapshot of them, and writes further ones. */
        Shard fill(int compacted, int further) {
            RaftNode node = start(snapshots, disk);
            cluster.await(() -> node.status().isLeader());
            propose(node, compacted);
            if (compacted > 0) {
                cluster.get(node.snapshot());
                cluster.pass(UNTIL_COMMITTED);
            }
            propose(node, further);
            clusterId = node.status().configuration().clusterId().toString();
            cluster.stop(id);
            return this;
        }

        private void propose(RaftNode node, int count) {
            for (int i = 0; i < count; i++) {
                cluster.get(node.propose(Bytes.utf8("x")));
                expected += "x";
            }
        }

        /** Runs without committing its state, and stores snapshots that its log does not follow. */
        void receiveAndStop(long... indexes) throws IOException {
            start(snapshots, new TextOnDisk.Disk());
            cluster.pass(ELECTION_TIMEOUT);
            SnapshotMetadata old = snapshots.latest().orElseThrow().metadata();
            for (long index : indexes) {
                LogId later = new LogId(old.lastIncluded().term(), index);
                try (SnapshotStore.Writer writer = snapshots.begin(
                        new SnapshotMetadata(later, old.configurationIndex(), old.configuration(), old.timestamp()))) {
                    writer.commit();
                }
            }
            cluster.stop(id);
        }

        AbstractThrowableAssert<?, ?> refuses(MemorySnapshotStore withSnapshots, TextOnDisk.Disk withDisk) {
            return assertThatThrownBy(() -> start(withSnapshots, withDisk)).isInstanceOf(StorageException.class);
        }

        void hasEverything() {
            RaftNode node = start(snapshots, disk);
            cluster.await(() -> node.status().isLeader());
            assertThat(cluster.text(node.query(Bytes.EMPTY))).isEqualTo(expected);
            cluster.stop(id);
        }

        Survivor survivor(TextOnDisk.Disk withDisk) {
            return Survivor.open(group, NodeId.of(id), log, snapshots, new TextOnDisk(withDisk));
        }

        /** Earlier versions end the position before the owner, which begins with the length and name of the group. */
        void forgetOwner() {
            int name = new String(disk.position.toByteArray(), StandardCharsets.ISO_8859_1).lastIndexOf(group.value());
            disk.position = disk.position.slice(0, name - Short.BYTES);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theStateOfANodeIsNoSourceOfAnImport() {
        TextOnDisk state = new TextOnDisk(new Shard(true).fill(5, 5).disk);

        assertThatThrownBy(() -> ImportedState.write(state, new MemorySnapshotStore(), 0))
                .hasMessageContaining("whose log may have later writes");
    }

    /** The other cluster is before the log, within it with the same term, or beyond it. */
    @ParameterizedTest
    @CsvSource({"10, 5", "10, 15", "10, 30", "0, 5", "0, 30"})
    void aStateOfAnotherClusterWithTheSameNamesIsRefused(int compacted, int ofOther) {
        Shard own = new Shard(true).fill(compacted, 10);
        Shard other = new Shard(true).fill(ofOther, 0);
        for (int version = 0; version < 2; version++) {
            own.refuses(new MemorySnapshotStore(), other.disk)
                    .hasMessageStartingWith("n1: its log belongs to ")
                    .hasMessageContaining("but its state on disk to cluster " + other.clusterId)
                    .hasMessageContaining("Nothing was changed: start n1 with its own log, snapshots and state");
            own.refuses(own.snapshots, other.disk);
            own.refuses(other.snapshots, other.disk);
            if (version == 0) {
                other.forgetOwner();
            }
        }
        own.hasEverything();
        other.hasEverything();
    }

    @ParameterizedTest
    @CsvSource({"10, 5", "10, 15", "10, 30", "0, 5", "0, 30"})
    void snapshotsOfAnotherClusterWithTheSameNamesAreRefused(int compacted, int ofOther) {
        for (boolean isOnDisk : new boolean[] {false, true}) {
            Shard own = new Shard(isOnDisk).fill(compacted, 10);
            Shard other = new Shard(isOnDisk).fill(ofOther, 0);
            own.refuses(other.snapshots, own.disk)
                    .hasMessageContaining("the latest snapshot to cluster " + other.clusterId);
            own.hasEverything();
        }
    }

    /** The node was removed and is being added again. It crashed before its log followed the snapshot. */
    @Test
    void aReceivedSnapshotWithoutThisNodeIsAccepted() throws IOException {
        Shard own = new Shard(false).fill(5, 5);
        SnapshotMetadata old = own.snapshots.latest().orElseThrow().metadata();
        Member other = Member.joining(VirtualCluster.endpoint("n2"), Suffrage.VOTER);
        Configuration without = old.configuration().with(other).without(NodeId.of("n1"));
        MemorySnapshotStore onlyTheLatest = new MemorySnapshotStore();
        LogId later = new LogId(old.lastIncluded().term(), 100);
        try (SnapshotStore.Writer writer =
                onlyTheLatest.begin(new SnapshotMetadata(later, 90, without, old.timestamp()))) {
            writer.commit();
        }

        RaftNode node = own.start(onlyTheLatest, own.disk);

        cluster.await(() -> node.status().lastApplied() == later.index());
        assertThat(node.failure()).isEmpty();
    }

    @Test
    void anEmptyLogDoesNotJoinAStateAndSnapshotsOfTwoClusters() {
        Shard one = new Shard(true).fill(5, 0);
        Shard other = new Shard(true).fill(10, 0);
        new Shard(true).refuses(one.snapshots, other.disk).hasMessageContainingAll(one.clusterId, other.clusterId);
        new Shard(true).refuses(other.snapshots, one.disk).hasMessageContainingAll(one.clusterId, other.clusterId);
    }

    @ParameterizedTest
    @CsvSource({"n2, default", "n1, orders"})
    void storesOfAnotherNodeOrGroupAreRefusedEvenBesideAnEmptyLog(String id, String group) {
        Shard other = new Shard(id, GroupId.of(group), true).fill(5, 0);
        Shard own = new Shard(true);
        own.refuses(own.snapshots, other.disk)
                .hasMessageStartingWith("n1: the state on disk belongs to node " + id + " of group " + group
                        + ", not to node n1 of group default. Nothing was changed");
        own.refuses(other.snapshots, own.disk)
                .hasMessageContaining("belong to " + id + " in group " + group + ", not to n1 in group default");
        own.fill(1, 1).hasEverything();
    }

    @Test
    void aRecoveryRefusesAStateOfAnotherCluster() {
        Shard own = new Shard(true).fill(5, 5);
        Shard other = new Shard(true).fill(20, 0);
        assertThatThrownBy(() -> own.survivor(other.disk)).hasMessageContaining(other.clusterId);
        own.hasEverything();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveredNodeKeepsTheStateAndSnapshotsOfItsFormerCluster(boolean isOfEarlierVersion) {
        Shard own = new Shard(true).fill(5, 5);
        if (isOfEarlierVersion) {
            own.forgetOwner();
        }
        try (Survivor survivor = own.survivor(own.disk)) {
            survivor.beginNewCluster("memory:n1");
        }
        own.hasEverything();
        own.start(own.snapshots, own.disk);
        cluster.pass(UNTIL_COMMITTED.multipliedBy(2)); // only the snapshot is of the former cluster now
        cluster.stop("n1");
        own.hasEverything();
    }

    /** Its log was replaced. It received several snapshots, and crashed before log and state had followed. */
    @Test
    void aSnapshotThatTheNodeStoredVouchesForTheStateOfItsFormerIncarnation() throws IOException {
        Shard own = new Shard(true).fill(5, 0);
        own.log = new MemoryLogStore();
        own.receiveAndStop(100);
        own.receiveAndStop(200, 300);

        RaftNode node = own.start(own.snapshots, own.disk);

        cluster.await(() -> node.status().lastApplied() == 300);
        assertThat(node.failure()).isEmpty();
    }

    /** The configuration in them names its former incarnation. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWhoseLogWasReplacedKeepsItsStateAndSnapshots(boolean isOnDisk) {
        Shard own = new Shard(isOnDisk).fill(5, 0).fill(5, 0);
        own.log = new MemoryLogStore();
        for (int start = 0; start < 2; start++) {
            RaftNode node = own.start(own.snapshots, own.disk);
            cluster.pass(ELECTION_TIMEOUT);
            assertThat(node.health().reason())
                    .contains("has lost its data", "snapshot store or state on disk still holds data of cluster");
            cluster.stop("n1");
        }
    }
}
