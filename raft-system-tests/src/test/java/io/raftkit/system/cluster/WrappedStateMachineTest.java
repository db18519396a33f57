package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.StateMachines;
import io.raftkit.coordination.Coordination;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine that closes its streams and trusts {@code available()}, under all wrappers and on files. */
class WrappedStateMachineTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    /** More than a chunk of a snapshot's file. */
    private static final int BYTES = 1_500_000;

    @TempDir
    private Path directory;

    /** Its state is a number, and its snapshot has so many bytes. */
    private static final class Length implements TypedStateMachine<String, String, String> {
        private int length;

        @Override
        public String apply(ApplyContext context, String command) {
            length = Integer.parseInt(command);
            return "";
        }

        @Override
        public String query(String query) {
            return String.valueOf(length);
        }

        @Override
        public Capture capture() {
            byte[] state = new byte[length];
            return target -> {
                try (target) {
                    target.write(state);
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            try (source) {
                for (length = 0; source.available() > 0; ) {
                    length += source.read(new byte[1000]);
                }
            }
        }
    }

    private void survivesARestart(Supplier<StateMachine> machine, UnaryOperator<RaftAccess> access) {
        RaftConfig config = RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(200))
                .heartbeatInterval(Duration.ofMillis(20))
                .build();
        try (TestCluster<StateMachine> cluster = TestCluster.builder(1, id -> machine.get())
                .snapshots(id -> FileSnapshotStore.open(directory))
                .configure((id, builder) -> builder.config(config))
                .start()) {
            NodeId id = cluster.leader().id();
            try (TypedClient<String, String, String> client =
                    PROTOCOL.connect(access.apply(cluster.leader())).join()) {
                client.propose(String.valueOf(BYTES)).join();
                cluster.leader().snapshot().join();
            }
            cluster.stop(id);
            cluster.restart(id);

            assertThat(access.apply(cluster.leader())
                            .query(Codec.TEXT.encode(""), Consistency.LINEARIZABLE)
                            .thenApply(PROTOCOL::result)
                            .join())
                    .isEqualTo(String.valueOf(BYTES));
        }
    }

    @Test
    void isRestoredAfterTheSessions() {
        survivesARestart(() -> PROTOCOL.stateMachine(new Length()), node -> node);
    }

    @Test
    void isRestoredBetweenOthers() {
        survivesARestart(
                () -> StateMachines.of("before", Coordination.stateMachine())
                        .and("length", PROTOCOL.stateMachine(new Length()))
                        .and("after", Coordination.stateMachine()),
                node -> node.machine("length"));
    }

    @Test
    void isNotSharedByTheNodesOfATestCluster() {
        Length shared = new Length();
        assertThatThrownBy(() -> TestCluster.builder(3, id -> shared, PROTOCOL::stateMachine)
                        .start()
                        .close())
                .hasMessageContaining("create a new object for each node");
    }
}
