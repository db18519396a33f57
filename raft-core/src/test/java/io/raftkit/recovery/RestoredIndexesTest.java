package io.raftkit.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.EventsDroppedException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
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
}
