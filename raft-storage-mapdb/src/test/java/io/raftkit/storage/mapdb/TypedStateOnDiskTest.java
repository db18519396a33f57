package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.Serializer;

class TypedStateOnDiskTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    @TempDir
    private Path directory;

    private static final class Counts extends MapDbTypedStateMachine<String, String, String> {
        Counts(Path directory) {
            super(MapDbState.open(directory));
        }

        private Map<String, Long> counts() {
            return state().map("counts", Serializer.STRING, Serializer.LONG);
        }

        @Override
        public String apply(ApplyContext context, String name) {
            return String.valueOf(counts().merge(name, 1L, Long::sum));
        }

        @Override
        public String query(String name) {
            return String.valueOf(counts().get(name));
        }
    }

    /** Passes on only what a state machine on the heap has, so that no node commits it. */
    private record NeverCommitted(Counts counts) implements TypedStateMachine<String, String, String>, AutoCloseable {
        @Override
        public List<?> wrappedStateMachines() {
            return List.of(); // or the node would refuse to start
        }

        @Override
        public String apply(ApplyContext context, String name) {
            return counts.apply(context, name);
        }

        @Override
        public String query(String name) {
            return counts.query(name);
        }

        @Override
        public Capture capture() {
            return counts.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            counts.restore(source);
        }

        @Override
        public void close() {
            counts.close();
        }
    }

    private static String count(RaftNode node, int times) {
        try (TypedClient<String, String, String> client = PROTOCOL.connect(node).join()) {
            for (int i = 0; i < times; i++) {
                client.propose("ada").join();
            }
            return client.query("ada").join();
        }
    }

    @Test
    void aTypedStateMachineIsCommittedAndContinuesAfterARestart() {
        try (TestCluster<Counts> cluster = TestCluster.builder(1, id -> new Counts(directory), PROTOCOL::stateMachine)
                .start()) {
            NodeId id = cluster.leader().id();
            count(cluster.leader(), 3);
            cluster.leader().snapshot().join();
            cluster.stop(id);
            try (MapDbState state = MapDbState.open(directory)) {
                assertThat(state.position().isEmpty()).isFalse();
            }
            cluster.restart(id);

            assertThat(count(cluster.leader(), 1)).isEqualTo("4");
        }
    }

    @Test
    void aStateThatIsNeverCommittedRefusesSnapshotsAndTheNodeKeepsItsLog() {
        RaftConfig config =
                RaftConfig.builder().snapshotEntries(10).trailingEntries(1).build();
        try (TestCluster<NeverCommitted> cluster = TestCluster.builder(
                        1, id -> new NeverCommitted(new Counts(directory)), PROTOCOL::stateMachine)
                .configure((id, builder) -> builder.config(config))
                .start()) {
            NodeId id = cluster.leader().id();
            count(cluster.leader(), 12);

            assertThatThrownBy(() -> cluster.leader().snapshot().join())
                    .rootCause()
                    .hasMessageContaining("never committed");
            cluster.stop(id);
            cluster.restart(id);
            assertThat(count(cluster.leader(), 1)).isEqualTo("13");
        }
    }

    @Test
    void changesToAnOpenedOrRestoredStateAreNotLeftOutOfASnapshot() throws IOException {
        ApplyContext context = new ApplyContext(1, 1, 1);
        try (Counts counts = new Counts(directory)) {
            counts.apply(context, "ada");
            counts.commit(Bytes.utf8("1")).finish();
        }
        try (Counts counts = new Counts(directory)) {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try (Capture unchanged = counts.capture()) {
                unchanged.writeTo(snapshot);
            }
            counts.apply(context, "ada");
            assertThatThrownBy(counts::capture).hasMessageContaining("never committed");
            assertThatThrownBy(counts.state()::freeze).hasMessageContaining("never committed");

            counts.commit(Bytes.utf8("2")).finish();
            counts.restore(Bytes.wrap(snapshot.toByteArray()).asInputStream());
            assertThat(counts.apply(context, "ada")).isEqualTo("2");
            assertThatThrownBy(counts::capture).hasMessageContaining("never committed");
        }
    }

    @Test
    void anEmptySnapshotOfAnEarlierReleaseIsRefusedWithItsCause() {
        byte[] empty = {'R', 'K', 'S', '1', -1, -1, -1, -1, -1, -1, -1, -1};
        try (Counts counts = new Counts(directory)) {
            assertThatThrownBy(() -> counts.restore(Bytes.wrap(empty).asInputStream()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("never committed");
        }
    }

    @Test
    void theWrapperIsAsDurableAsTheTypedStateMachine() throws Exception {
        Counts counts = new Counts(directory);
        StateMachine machine = PROTOCOL.stateMachine(counts);
        assertThatThrownBy(() -> StateMachines.of("counts", machine)).hasMessageContaining("cannot share a log");

        DurableStateMachine durable = (DurableStateMachine) machine;
        durable.commit(Bytes.utf8("here")).finish();
        assertThat(durable.position()).isEqualTo(Bytes.utf8("here"));
        assertThat(durable.sizeBytes()).isPositive().isEqualTo(counts.sizeBytes());
        ((AutoCloseable) machine).close();
        MapDbState.open(directory).close(); // the directory is free
    }
}
