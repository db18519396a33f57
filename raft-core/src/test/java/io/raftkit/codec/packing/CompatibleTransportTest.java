package io.raftkit.codec.packing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.MessageCodec;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompatibleTransportTest {
    private static final NodeId PEER = NodeId.of("n2");
    private static final Envelope ADDRESS = envelope(new Message.ClientAddress("host:1"));

    private final Wire wire = new Wire();
    private final Transport transport = new CompatibleTransport(wire);
    private final List<Envelope> received = new ArrayList<>();

    private static final class Wire implements Transport {
        final List<Envelope> sent = new ArrayList<>();
        Receiver receiver = (from, envelope) -> {};
        boolean knowsAll;

        @Override
        public void start(Local local, Receiver next) {
            receiver = next;
        }

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {}

        @Override
        public void send(NodeId to, Envelope envelope) {
            sent.add(envelope);
        }

        @Override
        public boolean knowsMessage(Message message) {
            return knowsAll;
        }

        @Override
        public void close() {}
    }

    private static Envelope envelope(Message message) {
        return new Envelope(GroupId.DEFAULT, ClusterId.NONE, message);
    }

    private static Envelope packed(Bytes content) {
        RequestId id = new RequestId(PEER, 0x5c3e91d7a40b62f8L);
        return envelope(new Message.ProposalResponse(id, Message.Outcome.UNKNOWN, 0, content, null));
    }

    @BeforeEach
    void start() {
        Endpoint self = new Endpoint(NodeId.of("n1"), "memory");
        transport.start(
                new Transport.Local(GroupId.DEFAULT, self, Incarnation.UNKNOWN),
                (from, envelope) -> received.add(envelope));
    }

    @Test
    void aMessageIsPackedUnlessTheTransportKnowsIt() {
        transport.send(PEER, ADDRESS);
        wire.knowsAll = true;
        transport.send(PEER, ADDRESS);
        wire.sent.forEach(envelope -> wire.receiver.receive(PEER, envelope));

        assertThat(wire.sent)
                .containsExactly(packed(MessageCodec.encode(ADDRESS).toBytes()), ADDRESS);
        assertThat(received).containsExactly(ADDRESS, ADDRESS);
    }

    @Test
    void aHostThatCannotUnpackGetsPlainAnswers() {
        Envelope wake = envelope(new QuietMessage.Wake());
        wire.receiver.receive(PEER, envelope(new HostMessage.IsHost()));
        transport.send(PEER, wake);

        assertThat(wire.sent).containsExactly(wake);
    }

    @Test
    void damagedContentIsDropped() {
        wire.receiver.receive(PEER, packed(Bytes.utf8("damaged")));
        wire.receiver.receive(PEER, packed(Bytes.EMPTY));

        assertThat(received).isEmpty();
    }

    @Test
    void contentCannotNameAnotherGroup() {
        Envelope other = new Envelope(GroupId.of("other"), ClusterId.NONE, ADDRESS.message());
        wire.receiver.receive(PEER, packed(MessageCodec.encode(other).toBytes()));

        assertThat(received).containsExactly(ADDRESS);
    }

    @Test
    void noDefaultMethodHidesThatOfTheTransportOrTheNode() {
        assertThat(transport.getClass().getMethods()).noneMatch(Method::isDefault);
        assertThat(wire.receiver.getClass().getMethods()).noneMatch(Method::isDefault);
    }
}
