package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot store that blocks its thread, which virtual time cannot model. */
@Tag("full")
class HungDownloadIT {
    private static final RaftConfig CONFIG = RaftConfig.builder()
            .heartbeatInterval(Duration.ofMillis(50))
            .electionTimeout(Duration.ofMillis(200))
            .requestTimeout(Duration.ofMinutes(1))
            .trailingEntries(0)
            .build();

    private final MemoryNetwork network = new MemoryNetwork();
    private final CompletableFuture<Void> hangs = new CompletableFuture<>();
    private final CompletableFuture<Void> resumes = new CompletableFuture<>();

    private final class HungStore extends BareSnapshotStore {
        @Override
        public Partial receive(Snapshot announced) throws IOException {
            hangs.complete(null);
            resumes.join();
            return super.receive(announced);
        }
    }

    private RaftNodeBuilder node(String id) {
        return RaftNode.builder()
                .autoInit()
                .id(NodeId.of(id))
                .stateMachine(new Text())
                .log(new MemoryLogStore())
                .transport(network.transport(NodeId.of(id)))
                .config(CONFIG);
    }

    private static CompletableFuture<Long> makeSecond(RaftNode leader, Suffrage suffrage) {
        return leader.administration().changeMembers(now -> now.with(Member.joining(endpoint("n2"), suffrage)));
    }

    @Test
    void promotionFailsWhileTheDownloadHangs() throws Exception {
        try (RaftNode first = node("n1")
                        .members(List.of(endpoint("n1")))
                        .snapshots(new MemorySnapshotStore())
                        .build();
                RaftNode second = node("n2")
                        .members(List.of(endpoint("n1"), endpoint("n2")))
                        .neverBootstrap()
                        .snapshots(new HungStore())
                        .build()) {
            first.start();
            Eventually.holds("a leader", () -> first.health().isReady());
            first.propose(Bytes.utf8("x")).get(1, MINUTES);
            first.snapshot().get(1, MINUTES);
            makeSecond(first, Suffrage.OBSERVER).get(1, MINUTES);
            second.start();
            try {
                hangs.get(1, MINUTES);
                assertThatThrownBy(() -> makeSecond(first, Suffrage.VOTER).get(1, MINUTES))
                        .hasCauseInstanceOf(UnreachableException.class);
            } finally {
                resumes.complete(null);
            }
            Eventually.holds("the snapshot", () -> second.status().snapshotIndex() > 0);
            assertThat(first.status().configuration().isVoter(second.id())).isFalse();
        }
    }
}
