package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A producer on a thread of its own, which is faster than the cluster. */
@Timeout(120)
@Tag("full")
class BulkLoadIT {
    private static final Protocol<String, String, String> TEXT = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final int COMMANDS = 500;
    private static final String COMMAND = "x".repeat(100_000);

    private final CompletableFuture<Void> mayApply = new CompletableFuture<>();
    private final AtomicInteger proposed = new AtomicInteger();
    private final RaftNode node = RaftNode.builder()
            .id(NodeId.of("n1"))
            .members(List.of(Endpoint.parse("n1=memory")))
            .config(RaftConfig.DEFAULTS.toBuilder().maxPendingBytes(4 << 20).build())
            .log(new MemoryLogStore())
            .transport(new MemoryNetwork().transport(NodeId.of("n1")))
            .stateMachine(TEXT.stateMachine(new Held()))
            .build();

    private final class Held implements TypedStateMachine<String, String, String> {
        private int count;

        @Override
        public String apply(StateMachine.ApplyContext context, String command) {
            mayApply.join();
            return String.valueOf(count++);
        }

        @Override
        public String query(String query) {
            return "";
        }

        @Override
        public StateMachine.Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    private final TypedClient<String, String, String> client = TEXT.client(node);
    private final FutureTask<List<CompletableFuture<String>>> load = new FutureTask<>(this::produce);
    private final Thread producer = new Thread(load);

    private List<CompletableFuture<String>> produce() throws InterruptedException {
        List<CompletableFuture<String>> answers = new ArrayList<>();
        while (answers.size() < COMMANDS) {
            answers.add(client.proposeWhenRoom(COMMAND));
            proposed.incrementAndGet();
        }
        return answers;
    }

    @BeforeEach
    void fillTheSession() {
        node.start();
        producer.start();
        Eventually.holds(
                "the producer waits", () -> proposed.get() > 40 && producer.getState() == Thread.State.TIMED_WAITING);
    }

    @AfterEach
    void close() {
        mayApply.complete(null);
        node.close();
    }

    @Test
    void allCommandsAreAppliedInTheirOrder() throws Exception {
        mayApply.complete(null);

        assertThat(load.get())
                .map(CompletableFuture::join)
                .isEqualTo(
                        IntStream.range(0, COMMANDS).mapToObj(String::valueOf).toList());
    }

    @Test
    void endOfTheSessionEndsTheWait() throws Exception {
        client.close();

        assertThat(load.get()).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void interruptEndsTheWait() {
        producer.interrupt();

        assertThatThrownBy(load::get).hasCauseInstanceOf(InterruptedException.class);
    }
}
