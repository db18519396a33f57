package io.raftkit.snapshot;

import static io.raftkit.snapshot.Snapshots.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that share a directory would replace each other's state: the second one is refused. */
class SnapshotOwnerTest {
    private static final GroupId ORDERS = GroupId.of("orders");
    private static final GroupId STOCK = GroupId.of("stock");
    private static final NodeId N1 = NodeId.of("n1");
    private static final Incarnation FIRST = new Incarnation(new UUID(1, 2));
    private static final Incarnation SECOND = new Incarnation(new UUID(3, 4));

    @TempDir
    Path directory;

    private FileSnapshotStore store;

    @BeforeEach
    void open() {
        store = FileSnapshotStore.open(directory);
    }

    @AfterEach
    void unlock() {
        store.close();
    }

    @Test
    void theDirectoryOfARunningNodeIsRefused() throws IOException {
        store.claim(ORDERS, N1);
        assertRefused(FileSnapshotStore.open(directory), STOCK, N1, directory + " is already open in this process");
        assertRefused(store, STOCK, N1, "the snapshots in " + directory + " belong to node n1 of group orders");
        store.close();
        store = FileSnapshotStore.open(directory);
        store.claim(STOCK, N1);
    }

    @Test
    void snapshotsOfAnotherGroupOrNodeAreRefused() throws IOException {
        store.claim(ORDERS, N1);
        Snapshot taken = take(store, 12, new byte[100]);
        store.close();
        for (int i = 0; i < 2; i++) {
            assertRefused(
                    FileSnapshotStore.open(directory),
                    STOCK,
                    N1,
                    "the snapshots in " + directory
                            + " belong to node n1 of group orders: give node n1 of group stock its own directory");
            assertRefused(FileSnapshotStore.open(directory), ORDERS, NodeId.of("n2"), "give node n2 of group orders");
        }
        store.claim(ORDERS, N1);
        assertThat(store.latest()).contains(taken);
    }

    /** Tools and earlier versions write no owner. */
    @Test
    void snapshotsWithoutAnOwnerBelongToAnyNode() throws IOException {
        Snapshot taken = take(store, 12, new byte[100]);
        store.claim(STOCK, N1);
        assertThat(store.latest()).contains(taken);
    }

    @Test
    void eachSnapshotNamesTheIncarnationThatWroteIt() throws IOException {
        Snapshot ofTool = take(store, 11, new byte[100]);
        restartAs(FIRST);
        Snapshot ofNode = take(store, 12, new byte[100]);
        restartAs(SECOND);
        assertThat(store.incarnationOf(ofTool)).isEqualTo(Incarnation.UNKNOWN);
        assertThat(store.incarnationOf(ofNode)).isEqualTo(FIRST);
    }

    @Test
    void aTransferResumesUnlessTheLogWasReplaced() throws IOException {
        byte[] state = Snapshots.state(200_000);
        Snapshot announced = take(new MemorySnapshotStore(), 12, state);
        restartAs(FIRST);
        store.receive(announced).append(Bytes.wrap(state).slice(0, 150_000));
        restartAs(FIRST);
        assertThat(store.receive(announced).received()).isPositive();

        restartAs(SECOND);
        assertThat(store.incomplete()).isEmpty();
        try (SnapshotStore.Partial again = store.receive(announced)) {
            assertThat(again.received()).isZero();
            again.append(Bytes.wrap(state));
            assertThat(store.incarnationOf(again.commit())).isEqualTo(SECOND);
        }
    }

    /** The snapshot would otherwise name no incarnation. */
    @Test
    void aTransferThatAnEarlierVersionBeganStartsAgain() throws IOException {
        byte[] state = Snapshots.state(200_000);
        Snapshot announced = take(new MemorySnapshotStore(), 12, state);
        store.receive(announced).append(Bytes.wrap(state).slice(0, 150_000));
        restartAs(FIRST);
        assertThat(store.receive(announced).received()).isZero();
    }

    private void restartAs(Incarnation incarnation) throws IOException {
        store.close();
        store = FileSnapshotStore.open(directory);
        store.claim(ORDERS, N1);
        store.recordIncarnation(incarnation);
    }

    private static void assertRefused(FileSnapshotStore store, GroupId group, NodeId node, String reason) {
        assertThatThrownBy(() -> store.claim(group, node))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(reason);
    }
}
