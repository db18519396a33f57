package io.raftkit.host;

import io.raftkit.consensus.Message;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** A transport that loses or delays the messages which the test chooses, and can send messages again. */
final class Tap implements Transport {
    record Sent(NodeId to, Envelope envelope) {}

    private final Transport transport;
    private final Predicate<Message> isKept;
    private final List<Sent> kept = new ArrayList<>();
    private final List<Sent> held = new ArrayList<>();
    private final Map<NodeId, Long> limits = new HashMap<>();
    private BiPredicate<NodeId, Message> isLost = (to, message) -> false;
    private BiPredicate<NodeId, Message> isHeld = (to, message) -> false;

    Tap(Transport transport, Predicate<Message> isKept) {
        this.transport = transport;
        this.isKept = isKept;
    }

    void lose(Predicate<Message> messages) {
        isLost = (to, message) -> messages.test(message);
    }

    void loseTo(NodeId receiver, Predicate<Message> messages) {
        isLost = (to, message) -> to.equals(receiver) && messages.test(message);
    }

    /** Holds back these messages. They arrive only if the test {@linkplain #deliver delivers} them. */
    void hold(BiPredicate<NodeId, Message> messages) {
        isHeld = messages;
    }

    List<Sent> held() {
        return List.copyOf(held);
    }

    /** Sends a message that is neither lost nor held. */
    void deliver(Sent sent) {
        transport.send(sent.to(), sent.envelope());
    }

    /** A slow link: the receiver gets the log only up to this index. */
    void limit(NodeId receiver, long index) {
        limits.put(receiver, index);
    }

    private Envelope limited(NodeId to, Envelope envelope) {
        Long limit = limits.get(to);
        if (limit == null || !(envelope.message() instanceof Message.AppendEntries all)) {
            return envelope;
        }
        var entries =
                all.entries().stream().filter(each -> each.index() <= limit).toList();
        return new Envelope(
                envelope.group(),
                envelope.cluster(),
                new Message.AppendEntries(all.term(), all.round(), all.previous(), entries, all.commitIndex()));
    }

    /** The kept messages, including lost ones. */
    List<Message> kept() {
        return kept.stream().map(sent -> sent.envelope().message()).toList();
    }

    void repeatKept() {
        kept.forEach(this::deliver);
    }

    @Override
    public void send(NodeId to, Envelope envelope) {
        if (isKept.test(envelope.message())) {
            kept.add(new Sent(to, envelope));
        }
        if (isHeld.test(to, envelope.message())) {
            held.add(new Sent(to, envelope));
        } else if (!isLost.test(to, envelope.message())) {
            transport.send(to, limited(to, envelope));
        }
    }

    @Override
    public void start(Local local, Receiver receiver) {
        transport.start(local, receiver);
    }

    @Override
    public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
        transport.reconfigure(cluster, members, others);
    }

    @Override
    public Optional<Link> link(NodeId peer) {
        return transport.link(peer);
    }

    @Override
    public void close() {
        transport.close();
    }
}
