package io.raftkit.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallQueueTest {
    private static Call call(long session, String name) {
        return new Call(new Frame(Kind.COMMAND, 0, 0, name, Bytes.EMPTY), 0, null) {
            @Override
            long session() {
                return session;
            }

            @Override
            CompletableFuture<?> answer() {
                return new CompletableFuture<>();
            }

            @Override
            void answered(Frame reply) {}

            @Override
            void failed(RaftException failure) {}
        };
    }

    @Test
    void sessionsTakeTurnsAndKeepTheirOrder() {
        CallQueue queue = new CallQueue();
        Stream.of(call(7, "a1"), call(7, "a2"), call(7, "a3"), call(8, "gone"), call(9, "b1"), call(0, "query"))
                .forEach(queue::add);
        assertThat(queue.remove(call -> call.session() == 8)).hasSize(1);
        List<String> order = new ArrayList<>();
        while (!queue.isEmpty()) {
            order.add(queue.next().request.text());
        }
        assertThat(order).containsExactly("a1", "b1", "query", "a2", "a3");
    }
}
