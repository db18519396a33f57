package io.raftkit.examples.maelstrom;

import io.raftkit.codec.MalformedMessageException;
import io.raftkit.codec.MessageCodec;
import io.raftkit.error.TransportException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A transport over standard input and output. Another process forwards the lines between the nodes:
 *
 * <pre>{@code
 * {"src": "n1", "dest": "n2", "body": {"type": "raft", "group": "default", "cluster": "6b1f..", "message": "CgdkZ.."}}
 * }</pre>
 *
 * {@code message} is a message of {@link MessageCodec} in base 64. The transport trusts {@code src}, and ignores the
 * addresses of members.
 */
final class StdioTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(StdioTransport.class);

    /** The {@code type} in the JSON body of a Raft message. */
    static final String TYPE = "raft";

    private final JsonLines lines;

    /** Deliveries hold the read lock, so {@link #close} waits for them with the write lock. */
    private final ReadWriteLock delivery = new ReentrantReadWriteLock();

    private final Consumer<JsonMessage> subscriber = this::take;
    private volatile @Nullable Local local;
    private volatile ClusterId cluster = ClusterId.NONE;
    private @Nullable Receiver receiver;

    StdioTransport(JsonLines lines) {
        this.lines = lines;
    }

    @Override
    public void start(Local self, Receiver newReceiver) {
        delivery.writeLock().lock();
        try {
            if (!lines.subscribe(TYPE, subscriber)) {
                throw new TransportException("standard input and output are in use by another transport");
            }
            local = self;
            receiver = newReceiver;
        } finally {
            delivery.writeLock().unlock();
        }
    }

    @Override
    public void reconfigure(ClusterId newCluster, List<Endpoint> members, List<Endpoint> others) {
        cluster = newCluster;
    }

    @Override
    public void send(NodeId to, Envelope envelope) {
        Local self = local;
        if (self != null) {
            ObjectNode body = JsonMessage.body(TYPE)
                    .put("group", self.group().value())
                    .put("cluster", cluster.toString())
                    .put("message", MessageCodec.encode(envelope).toBytes().toByteArray());
            if (!lines.offer(new JsonMessage(self.self().id().value(), to.value(), body))) {
                LOG.debug("dropped a message to {}: the output queue is full", to);
            }
        }
    }

    private void take(JsonMessage line) {
        delivery.readLock().lock();
        try {
            Receiver current = receiver;
            if (current == null || !isOfThisGroup(line)) {
                return;
            }
            ClusterId own = cluster;
            ClusterId theirs =
                    new ClusterId(UUID.fromString(line.body().path("cluster").asString("")));
            if (theirs.equals(own) || theirs.equals(ClusterId.NONE) || own.equals(ClusterId.NONE)) {
                current.receive(NodeId.of(line.src()), MessageCodec.decode(message(line)));
            } else {
                current.metAtItsAddress(NodeId.of(line.src()), theirs); // a name is an address here
            }
        } catch (IOException | MalformedMessageException | IllegalArgumentException e) {
            LOG.warn("dropped a message from {}: {}", line.src(), e.getMessage());
        } finally {
            delivery.readLock().unlock();
        }
    }

    private static Bytes message(JsonMessage line) throws IOException {
        byte[] message = line.body().path("message").binaryValue();
        if (message == null) {
            throw new IOException("the field \"message\" is missing");
        }
        return Bytes.wrap(message);
    }

    private boolean isOfThisGroup(JsonMessage line) {
        Local self = local;
        return self != null
                && line.body().path("group").asString("").equals(self.group().value());
    }

    @Override
    public void close() {
        local = null;
        delivery.writeLock().lock();
        try {
            lines.unsubscribe(TYPE, subscriber);
            receiver = null;
        } finally {
            delivery.writeLock().unlock();
        }
    }
}
