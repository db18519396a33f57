package io.raftkit.testkit.contract;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Records all messages that a test sends and receives, and checks the guarantees that hold in every test: a transport
 * may lose a message, but must not alter or duplicate it, deliver it to another server, or name another sender.
 */
final class DeliveryChecks {
    static final Guarantee UNALTERED = new Guarantee("a message is delivered exactly as it was sent, or not at all");
    static final Guarantee ONCE = new Guarantee("a message is delivered at most once");
    static final Guarantee TRUE_SENDER = new Guarantee("a message is delivered with the id of the server that sent it");
    static final Guarantee TRUE_RECEIVER =
            new Guarantee("a message is delivered only to the server that it was sent to");
    static final Guarantee CLOSED = new Guarantee("nothing is delivered after close has returned");
    static final Guarantee SURVIVES =
            new Guarantee("failed is not called for a lost connection, a dropped message, or close");
    static final Guarantee HINT = new Guarantee("a server is never reported to itself as disconnected");

    private final Map<Delivery, Integer> sent = new HashMap<>();
    private final Map<Delivery, Integer> arrived = new HashMap<>();
    private final List<AssertionError> breaches = new ArrayList<>();

    /** A message from one server to another. */
    record Delivery(NodeId from, NodeId to, Envelope envelope) {
        /** Hashes an {@code AppendEntries} by its {@code round}, which tests keep unique: its entries may be large. */
        @Override
        public int hashCode() {
            return envelope.message() instanceof Message.AppendEntries append
                    ? Long.hashCode(append.round())
                    : Objects.hash(from, to, envelope);
        }

        @Override
        public String toString() {
            String text = envelope.message().toString();
            return from + " to " + to + ": " + text.substring(0, Math.min(200, text.length()));
        }
    }

    synchronized void sending(Delivery delivery) {
        sent.merge(delivery, 1, Integer::sum);
    }

    /** Records a message that {@code server} received. */
    synchronized void arriving(TransportPeer server, Delivery delivery) {
        int times = arrived.merge(delivery, 1, Integer::sum);
        if (server.isClosed()) {
            breaches.add(CLOSED.violated("Delivered after close: " + delivery));
        }
        int expected = sent.getOrDefault(delivery, 0);
        if (expected == 0) {
            breaches.add(neverSent(delivery));
        } else if (times > expected) {
            breaches.add(ONCE.violated("Sent " + expected + " times and delivered " + times + " times: " + delivery));
        }
    }

    private AssertionError neverSent(Delivery delivery) {
        for (Delivery other : sent.keySet()) {
            if (other.envelope().equals(delivery.envelope())) {
                return other.to().equals(delivery.to())
                        ? TRUE_SENDER.violated("Sent by " + other.from() + ", and delivered as " + delivery)
                        : TRUE_RECEIVER.violated("Sent to " + other.to() + ", and delivered as " + delivery);
            }
        }
        return UNALTERED.violated("No server has sent the message that was delivered as " + delivery);
    }

    synchronized void disconnected(TransportPeer server, NodeId peer) {
        if (server.isClosed()) {
            breaches.add(
                    CLOSED.violated("After close, " + server.id() + " was notified that " + peer + " is disconnected"));
        }
        if (peer.equals(server.id())) {
            breaches.add(HINT.violated(server.id() + " was notified that it is disconnected from itself"));
        }
    }

    synchronized void failed(TransportPeer server, Throwable cause) {
        breaches.add(SURVIVES.violated("It would have stopped " + server.id(), cause));
    }

    synchronized boolean hasArrived(Delivery delivery) {
        return arrived.containsKey(delivery);
    }

    /** Throws the first violation, if there is one. */
    synchronized void verify() {
        if (!breaches.isEmpty()) {
            throw breaches.getFirst();
        }
    }
}
