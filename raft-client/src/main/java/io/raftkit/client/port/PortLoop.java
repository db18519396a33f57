package io.raftkit.client.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.raftkit.client.protocol.Mailbox;
import io.raftkit.transport.netty.wire.ConnectionErrorHandler;
import io.raftkit.transport.netty.wire.FrameDecoder;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One thread of a port, and its clients. A connection stays on its thread, so its requests reach the node in the order
 * in which they were sent. The replies for all its clients come through one mailbox. Thread-safe.
 */
public final class PortLoop {
    /** The parts that all threads of a port use. */
    public record Shared(
            PortTarget server,
            ClientAuthorizer authorizer,
            EventRequestQuota eventQuota,
            AtomicBoolean isStopping,
            RequestMemory requests,
            UnsentAnswers answers,
            TransportLog log) {}

    private final EventLoop loop;
    private final Shared shared;
    private final Set<ServedClient> clients = ConcurrentHashMap.newKeySet();
    private final Mailbox<ServedClient.Reply> replies;

    /** Each flag is set while its task is queued, so that duplicate tasks do not pile up on a busy loop. */
    private final AtomicBoolean isNewsDue = new AtomicBoolean();

    private final AtomicBoolean isCheckDue = new AtomicBoolean();

    public PortLoop(EventLoop loop, Shared shared) {
        this.loop = loop;
        this.shared = shared;
        this.replies = new Mailbox<>(loop, this::send);
    }

    /** Serves a new connection. On the loop. */
    public void add(Channel channel) {
        ServedClient client = new ServedClient(channel, shared, replies::add);
        clients.add(client);
        var _ = channel.closeFuture().addListener(closed -> clients.remove(client));
        channel.pipeline().addLast(new FrameDecoder(), client, new ConnectionErrorHandler(shared.log()));
    }

    /** Sends a batch of replies. Groups them by client first, so that each client needs only one socket write. */
    private void send(List<ServedClient.Reply> batch) {
        List<ServedClient> answered = new ArrayList<>();
        for (ServedClient.Reply reply : batch) {
            if (reply.client().collect(reply)) {
                answered.add(reply.client());
            }
        }
        batch.clear(); // it would keep the answers that are sent, and no longer count, on the heap
        for (ServedClient client : answered) {
            shared.log().guard(client::sendReplies);
        }
    }

    /** Tells this loop's clients about changes of the leader and the members. */
    public void sendNews() {
        forEachClient(isNewsDue, ServedClient::sendNews);
    }

    /** Rechecks each client's token: updates its role, or disconnects it if the token is no longer accepted. */
    public void checkTokens() {
        forEachClient(isCheckDue, ServedClient::checkToken);
    }

    /** Runs an action for each client. Does nothing without clients, which avoids starting an unused loop's thread. */
    private void forEachClient(AtomicBoolean isDue, Consumer<ServedClient> action) {
        if (clients.isEmpty() || isDue.getAndSet(true)) {
            return;
        }
        try {
            loop.execute(() -> {
                isDue.set(false);
                clients.forEach(client -> shared.log().guard(() -> action.accept(client)));
            });
        } catch (RejectedExecutionException e) {
            // The port is closed.
        }
    }

    /** Completes when all requests are answered, or their clients are gone. */
    public CompletableFuture<Void> drain() {
        return CompletableFuture.supplyAsync(
                        () -> clients.stream().map(ServedClient::drain).toArray(CompletableFuture<?>[]::new), loop)
                .thenCompose(CompletableFuture::allOf);
    }

    /**
     * The number of queries and event requests that a node has yet to answer. Blocks until the loop has counted them.
     */
    public int pendingRequests() {
        return CompletableFuture.supplyAsync(
                        () -> clients.stream()
                                .mapToInt(ServedClient::pendingRequests)
                                .sum(),
                        loop)
                .join();
    }
}
