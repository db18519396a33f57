package io.raftkit.examples.jobs;

import io.raftkit.RaftNode;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.examples.jobs.Jobs.ReadReport;
import io.raftkit.examples.jobs.Jobs.Submit;
import io.raftkit.examples.jobs.Jobs.Take;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows what happens when a worker misses its deadline. Runs one node, with everything in memory. */
public final class JobsDemo {
    private JobsDemo() {}

    public static void main(String[] arguments) {
        run(System.out::println);
    }

    static void run(Consumer<String> out) {
        CompletableFuture<Message> received = new CompletableFuture<>();
        OutboxSender sender =
                new OutboxSender(messages -> CompletableFuture.completedFuture(received.complete(messages.getFirst())));
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        try (RaftNode node = start(sender);
                var client = Jobs.PROTOCOL.client(node)) {
            var _ = thread.scheduleWithFixedDelay(() -> sender.poll(node, thread), 0, 100, TimeUnit.MILLISECONDS);
            client.propose(new Submit("resize")).join();
            client.propose(new Take(300)).join();
            out.accept("the outside system hears: " + received.join().text());
            out.accept(client.query(new ReadReport()).join().toString());
        } finally {
            thread.shutdownNow();
        }
    }

    private static RaftNode start(OutboxSender sender) {
        NodeId id = NodeId.of("n1");
        return RaftNode.builder()
                .id(id)
                .members("n1=memory:1")
                .stateMachine(Jobs.PROTOCOL.stateMachine(new JobQueue()))
                .listener(sender)
                .log(new MemoryLogStore())
                .transport(new MemoryNetwork().transport(id))
                .build()
                .start();
    }
}
