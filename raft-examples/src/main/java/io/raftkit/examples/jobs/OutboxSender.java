package io.raftkit.examples.jobs;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.examples.jobs.Jobs.Acknowledge;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.examples.jobs.Jobs.ReadOutbox;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.NodeListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the outbox of a {@link JobQueue} while its node is the leader, from {@link #leaderReady} on: each message at
 * least once, in order.
 */
public final class OutboxSender implements NodeListener {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxSender.class);

    /** The outside system. It must skip a message whose id is not greater than all ids that it has stored. */
    public interface Receiver {
        /** Completes when the messages are stored, and fails after a timeout at the latest. */
        CompletableFuture<?> send(List<Message> messages);
    }

    private final Receiver receiver;
    private volatile boolean isReadyLeader;
    private CompletableFuture<?> round = CompletableFuture.completedFuture(true);

    public OutboxSender(Receiver receiver) {
        this.receiver = receiver;
    }

    @Override
    public void leaderReady(long term) {
        isReadyLeader = true;
    }

    @Override
    public void roleChanged(NodeStatus status) {
        if (!status.isLeader()) {
            isReadyLeader = false;
        }
    }

    /**
     * Sends the oldest messages of the outbox if this node leads, {@link #leaderReady} was called, and no send is in
     * progress. Call it periodically, on the thread of {@code executor}. It reads with a local query, so that polling
     * does not wake a quiet (idle) group.
     */
    public void poll(RaftNode node, Executor executor) {
        if (isReadyLeader && round.isDone()) {
            round = Jobs.PROTOCOL
                    .client(node) // opens no session for a query, and so needs no close()
                    .query(new ReadOutbox(), Consistency.LOCAL)
                    .thenComposeAsync(outbox -> deliver(node, outbox.messages()), executor)
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.warn("{} failed to send its outbox, will retry: {}", node.id(), failure.toString());
                        }
                    });
        }
    }

    private CompletableFuture<Bytes> deliver(RaftNode node, List<Message> messages) {
        if (messages.isEmpty()) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        long last = messages.getLast().id();
        Bytes acknowledge = Jobs.PROTOCOL.command(new Acknowledge(last));
        return receiver.send(messages).thenCompose(stored -> node.propose(acknowledge));
    }
}
