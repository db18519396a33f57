package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a node reacts to exceptions from the state machine and the listener. */
class FailingUserCodeTest {
    private final VirtualCluster cluster = new VirtualCluster();
    private @Nullable NodeStatus lastReported;
    private final RaftNode node = cluster.start(
            "n1",
            builder -> builder.members("n1=n1")
                    .stateMachine(new ThrowingStateMachine())
                    .snapshotPolicy(since -> true)
                    .listener(new NodeListener() {
                        @Override
                        public void roleChanged(NodeStatus status) {
                            lastReported = status;
                            throw new IllegalStateException("exception of the listener");
                        }
                    }));

    /** Throws for the command "throw", for each query and each capture. */
    private static final class ThrowingStateMachine implements StateMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (command.equals(Bytes.utf8("throw"))) {
                throw new IllegalStateException("exception for a command");
            }
            return command;
        }

        @Override
        public Bytes query(Bytes query) {
            throw new StackOverflowError("error of a query");
        }

        @Override
        public Capture capture() {
            throw new IllegalStateException("exception of a capture");
        }

        @Override
        public void restore(InputStream source) {
            throw new IllegalStateException("nothing is restored in this test");
        }
    }

    private CompletableFuture<Bytes> request(Function<RaftNode, CompletableFuture<Bytes>> operation) {
        cluster.pass(Duration.ofSeconds(5));
        CompletableFuture<Bytes> answer = operation.apply(node);
        cluster.pass(Duration.ofSeconds(1));
        return answer;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void nodeContinuesAfterExceptionsOfListenerAndCapture() {
        assertThat(request(node -> node.propose(Bytes.utf8("a")))).isCompletedWithValue(Bytes.utf8("a"));
        assertThat(node.failure()).isEmpty();
    }

    @Test
    void exceptionOfAQueryFailsOnlyThatQuery() {
        assertThat(request(node -> node.query(Bytes.EMPTY))).isCompletedExceptionally();
        assertThat(node.failure()).isEmpty();
    }

    /** A node whose apply loop has stopped must not look healthy. */
    @Test
    void exceptionOfACommandStopsTheNodeAndFailsRequests() {
        assertThat(request(node -> node.propose(Bytes.utf8("throw")))).isCompletedExceptionally();
        assertThat(node.failure()).isPresent();
        assertThat(node.propose(Bytes.utf8("b"))).isCompletedExceptionally();
    }

    @Test
    void failedLeaderNoLongerSaysThatItLeads() {
        assertThat(request(node -> node.propose(Bytes.utf8("throw")))).isCompletedExceptionally();
        assertThat(node.status().isLeader()).isFalse();
        assertThat(node.status().leader()).isNull();
        assertThat(lastReported).isNotNull().extracting(NodeStatus::isLeader).isEqualTo(false);
    }
}
