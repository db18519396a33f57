package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Echo;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The caller of {@code proposeWhenRoom} holds a lock that the thread of the answers needs. */
@Timeout(60)
@Tag("full")
class LoadUnderLockIT {
    private final ReentrantLock ofState = new ReentrantLock();
    private final Object ofCallback = new Object();
    private final List<CompletableFuture<?>> answers = new ArrayList<>();
    private int answered;

    private final RaftNode node = RaftNode.builder()
            .id(NodeId.of("n1"))
            .members(List.of(Endpoint.parse("n1=memory")))
            .config(RaftConfig.DEFAULTS.toBuilder()
                    .maxPendingBytes(4 << 20)
                    .requestTimeout(Duration.ofSeconds(3))
                    .build())
            .log(new MemoryLogStore())
            .transport(new MemoryNetwork().transport(NodeId.of("n1")))
            .stateMachine(new Echo() {
                @Override
                public Bytes apply(ApplyContext context, Bytes command) {
                    ofState.lock();
                    try {
                        return Bytes.EMPTY;
                    } finally {
                        ofState.unlock();
                    }
                }
            })
            .build()
            .start();

    private final Session session = Session.open(node).join();

    @AfterEach
    void close() {
        node.close();
    }

    private void load(int rows, int bytes) throws InterruptedException {
        Bytes row = Bytes.wrap(new byte[bytes]);
        for (int i = 0; i < rows; i++) {
            answers.add(session.proposeWhenRoom(row).thenRun(this::count));
        }
    }

    private void count() {
        synchronized (ofCallback) {
            answered++;
        }
    }

    private int awaitAnswers() {
        answers.forEach(CompletableFuture::join);
        synchronized (ofCallback) {
            return answered;
        }
    }

    @Test
    void theLoadGoesOnWhileACallbackWaitsForTheCallersMonitor() throws InterruptedException {
        synchronized (ofCallback) {
            load(1_000, 10);
        }

        assertThat(awaitAnswers()).isEqualTo(1_000);
    }

    @Test
    void aSlowLoadSucceedsWhileACallbackOfAnotherNodeWaitsForTheCallersMonitor() throws InterruptedException {
        Echo slow = new Echo() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                new CompletableFuture<>()
                        .completeOnTimeout(command, 400, TimeUnit.MILLISECONDS)
                        .join();
                return Bytes.EMPTY;
            }
        };
        try (RaftNode other = RaftNode.builder()
                .id(NodeId.of("n2"))
                .members(List.of(Endpoint.parse("n2=memory")))
                .config(RaftConfig.DEFAULTS.toBuilder().maxPendingBytes(4 << 20).build())
                .log(new MemoryLogStore())
                .transport(new MemoryNetwork().transport(NodeId.of("n2")))
                .stateMachine(slow)
                .build()
                .start()) {
            Session loading = Session.open(other).join();
            synchronized (ofCallback) {
                ofState.lock(); // so that the callback is not run by this thread
                try {
                    load(1, 10);
                } finally {
                    ofState.unlock();
                }
                for (int i = 0; i < 6; i++) {
                    answers.add(loading.proposeWhenRoom(Bytes.wrap(new byte[1_000_000]))
                            .thenRun(() -> {}));
                }
            }

            assertThat(awaitAnswers()).isOne();
        }
    }

    @Test
    void aFullSessionNamesTheLockThatApplyWaitsFor() throws InterruptedException {
        ofState.lock();
        try {
            assertThatThrownBy(() -> load(1_000, 16 << 10))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("would deadlock", "256 commands", "ReentrantLock");
        } finally {
            ofState.unlock();
        }

        load(1, 10);
        assertThat(awaitAnswers()).isEqualTo(257);
    }
}
