package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.deployment.Lineage;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer has seen a write that the backup lacks, and resumes after the restored cluster has written more. */
class RestoredIndexesTest {
    private final VirtualCluster cluster = VirtualCluster.of("old");
    private final Snapshot snapshot;
    private final Bytes state;
    private long cursor;

    RestoredIndexesTest() throws IOException {
        write("a");
        try (SnapshotStream backup =
                cluster.get(cluster.leader().administration().backup())) {
            snapshot = backup.snapshot();
            state = Bytes.wrap(backup.state().readAllBytes());
        }
    }

    @BeforeEach
    void loseAWrite() {
        cursor = write("lost");
        cluster.stop("old");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private long write(String text) {
        return cluster.get(cluster.leader().apply(Bytes.utf8(text))).index();
    }

    private SnapshotStream backup() {
        return new SnapshotStream(snapshot, state.asInputStream());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n1 n2 n3"})
    void restoredNodesRefuseTheCursor(String ids) throws IOException {
        List<Endpoint> members =
                Stream.of(ids.split(" ")).map(VirtualCluster::endpoint).toList();
        for (Endpoint member : members) {
            cluster.restore(Restore.among(GroupId.DEFAULT, member.id(), members), backup());
            cluster.start(member.id().value(), builder -> builder.members(members));
        }
        cluster.await(() -> cluster.node("n1").status().leader() != null);
        List.of("b", "c", "d").forEach(this::write);

        assertThat(cluster.text(cluster.leader().query(Bytes.EMPTY))).isEqualTo("abcd");
        assertThatThrownBy(() -> cluster.get(cluster.leader().events(cursor)))
                .hasCauseInstanceOf(EventsDroppedException.class);
    }

    @Test
    void restoresOfOneBackupBeginAtDifferentIndexes() throws IOException {
        Set<Long> beginnings = new HashSet<>();
        for (int i = 0; i < 5; i++) {
            beginnings.add(Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint("n1"))
                    .into(new MemoryLogStore(), new MemorySnapshotStore(), backup(), done -> {})
                    .index());
        }
        assertThat(beginnings).hasSizeGreaterThan(1);
    }

    @Test
    void aSecondRestoreOnTheSameMembersRefusesTheCursorOfTheFirst() throws IOException {
        List<Endpoint> members =
                Stream.of("n1", "n2", "n3").map(VirtualCluster::endpoint).toList();
        for (int restore = 0; restore < 2; restore++) {
            for (Endpoint member : members) {
                cluster.restore(Restore.among(GroupId.DEFAULT, member.id(), members), backup());
                cluster.start(member.id().value(), builder -> builder.members(members));
            }
            cluster.await(() -> cluster.node("n1").status().leader() != null);
            long first = write("b");
            List.of("c", "d").forEach(this::write);

            assertThatThrownBy(() -> cluster.get(cluster.leader().events(cursor)))
                    .hasCauseInstanceOf(EventsDroppedException.class);
            cursor = first;
            members.forEach(member -> cluster.stop(member.id().value()));
            members.forEach(member -> cluster.wipe(member.id().value()));
        }
    }

    @Test
    void aMemberThatLacksEverythingLagsByEntriesAndNotByTheGap() throws IOException {
        Endpoint first = VirtualCluster.endpoint("n1");
        cluster.restore(Restore.as(GroupId.DEFAULT, first), backup());
        RaftNode node = cluster.start("n1", builder -> builder.members(List.of(first)));
        cluster.await(() -> node.status().isLeader());

        var _ = node.administration()
                .changeMembers(now -> now.with(Member.joining(VirtualCluster.endpoint("n2"), Suffrage.OBSERVER)));
        cluster.await(() -> !node.gauges().followers().isEmpty());

        assertThat(node.gauges().followers().getFirst().missingEntries()).isBetween(1L, 100L);
    }

    @Test
    void aCopySupersedesNoCluster() throws IOException {
        ClusterId former = snapshot.metadata().configuration().clusterId();
        List<Endpoint> members =
                Stream.of("n1", "n2").map(VirtualCluster::endpoint).toList();
        Restore alone = Restore.as(GroupId.DEFAULT, VirtualCluster.endpoint("n3"));
        for (Endpoint member : members) {
            cluster.restore(Restore.among(GroupId.DEFAULT, member.id(), members).asCopy(), backup());
            cluster.start(member.id().value(), builder -> builder.members(members));
        }
        cluster.await(() -> cluster.node("n1").status().leader() != null);

        assertThat(Lineage.supersedes(clusterOf(alone), former)).isTrue();
        for (ClusterId copy : List.of(
                clusterOf(alone.asCopy()),
                cluster.leader().status().configuration().clusterId())) {
            assertThat(Lineage.supersedes(copy, former)).isFalse();
            assertThat(Lineage.areSiblings(copy, clusterOf(alone))).isFalse();
        }
    }

    private ClusterId clusterOf(Restore restore) throws IOException {
        return restore.into(new MemoryLogStore(), new MemorySnapshotStore(), backup(), done -> {})
                .metadata()
                .configuration()
                .clusterId();
    }
}
