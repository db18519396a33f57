package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.spi.NodeListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Three complete nodes in virtual time. */
class ThreeNodesTest {
    private static final long SECOND = 1_000_000_000;

    private final VirtualCluster cluster = new VirtualCluster();
    private final VirtualLoop loop = cluster.loop;
    private final List<RaftNode> nodes =
            Stream.of("n1", "n2", "n3").map(this::start).toList();

    private RaftNode start(String id) {
        return cluster.start(
                id,
                builder -> builder.members("n1=n1", "n2=n2", "n3=n3")
                        .stateMachine(new Echo())
                        .listener(NodeListener.NONE));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void deadlinesThatMoveWithEachHeartbeatLeaveFewTimers() {
        loop.runFor(60 * SECOND);
        long fewest = Long.MAX_VALUE;
        for (int i = 0; i < 50; i++) { // the number varies with the random election deadlines
            loop.runFor(SECOND / 10);
            fewest = Math.min(fewest, loop.timers());
        }
        assertThat(fewest).isLessThan(4L * nodes.size());
    }

    @Test
    void largeProposalsAreForwardedInMessagesOfLimitedSize() {
        loop.runFor(10 * SECOND);
        RaftNode follower = nodes.stream()
                .filter(node -> !node.status().isLeader())
                .findFirst()
                .orElseThrow();
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        List<CompletableFuture<Bytes>> answers =
                Stream.generate(() -> follower.propose(large)).limit(16).toList();
        loop.runFor(SECOND);
        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompletedWithValue(large));
    }
}
