package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port of a host, seen by a client that writes its frames itself. */
@Tag("full")
class HostPortIT {
    private static final String LOCAL = Consistency.LOCAL.toString();

    private final ServedHosts hosts = new ServedHosts(1, ClientPortOptions.DEFAULTS);

    private final class Connection implements AutoCloseable {
        private final Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), hosts.port("n1").port());
        private final DataInputStream source = new DataInputStream(socket.getInputStream());

        final ClientHandshake.Response response;

        Connection(int revision) throws IOException, ProtocolViolationException {
            socket.setSoTimeout(60_000);

            Bytes hello = ClientHandshake.encode(new Hello(NodeId.of("n1"), ClusterId.NONE, "", revision));
            new DataOutputStream(socket.getOutputStream()).writeInt(hello.length());
            hello.writeTo(socket.getOutputStream());
            response = ClientHandshake.decodeResponse(Bytes.wrap(source.readNBytes(source.readInt())));
        }

        void send(String group, Kind kind, long number, Bytes body) throws IOException {
            Frame frame = new Frame(kind, number, 0, kind == Kind.READ ? LOCAL : "", body);
            EmbeddedChannel encoder = new EmbeddedChannel();
            Frame.append(encoder, Frame.prefix(group), List.of(frame));
            encoder.flushOutbound();
            ByteBuf encoded = encoder.readOutbound();
            socket.getOutputStream().write(ByteBufUtil.getBytes(encoded));
            encoded.release();
        }

        /** The next frame with this number; the others are dropped. */
        Frame receive(long number) throws IOException, ProtocolViolationException {
            while (true) {
                Bytes encoded = Bytes.wrap(source.readNBytes(source.readInt()));
                Frame frame = encoded.isEmpty() ? null : Frame.decode(Frame.withoutGroup(encoded));
                if (frame != null && frame.number() == number) {
                    return frame;
                }
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    private Session session(String group) {
        return get(Session.open(hosts.host("n1").node(GroupId.of(group)).orElseThrow()));
    }

    @Test
    void aClientThatOffersOnlyProtocol1IsToldToUpgrade() throws Exception {
        try (Connection client = new Connection(ClientHandshake.REVISION)) {
            assertThat(client.response)
                    .isInstanceOfSatisfying(
                            ClientHandshake.Refusal.class,
                            refusal -> assertThat(refusal.reason()).contains("upgrade it"));
        }
    }

    @Test
    void aStuckGroupIsRefusedAtItsShareAndThePortGoesOnReading() throws Exception {
        hosts.create("stuck", "n1");
        hosts.create("healthy", "n1");
        var _ = session("stuck").propose(ServedHosts.HANG);
        hosts.awaitHanging();
        try (Connection client = new Connection(ClientHandshake.GROUPS_REVISION)) {
            client.send("stuck", Kind.ATTACH, 100, Bytes.EMPTY);
            client.send("healthy", Kind.ATTACH, 101, Bytes.EMPTY);
            Bytes large = Bytes.wrap(new byte[1_000_000]);
            for (int number = 1; number <= 40; number++) {
                client.send("stuck", Kind.READ, number, large);
            }
            client.send("healthy", Kind.READ, 102, large);

            assertThat(Failure.decode(client.receive(40), 0)).hasMessageContainingAll("group stuck", "share");
            assertThat(client.receive(102).kind()).isEqualTo(Kind.ANSWER);
            assertThat(hosts.port("n1").pendingRequests()).isBetween(1, 16);
        }
    }

    @Test
    void anAttachmentNeverReachesALaterGroupOfItsName() throws Exception {
        hosts.create("orders", "n1");
        try (Connection client = new Connection(ClientHandshake.GROUPS_REVISION)) {
            client.send("orders", Kind.ATTACH, 1, Bytes.EMPTY);
            assertThat(client.receive(1).kind()).isEqualTo(Kind.ATTACH);
            hosts.remove("orders", "n1");
            hosts.create("orders", "n1");

            client.send("orders", Kind.READ, 2, Bytes.EMPTY);
            assertThat(client.receive(2).kind()).isEqualTo(Kind.FAILURE);
        }
    }

    @Test
    void theStatusNamesAQueryWhileItIsExecuted() throws Exception {
        hosts.create("orders", "n1");
        try (Connection client = new Connection(ClientHandshake.GROUPS_REVISION)) {
            client.send("orders", Kind.ATTACH, 1, Bytes.EMPTY);
            client.send("orders", Kind.READ, 2, ServedHosts.HANG);
            hosts.awaitHanging();
            client.send("orders", Kind.STATUS, 3, Bytes.EMPTY);

            assertThat(client.receive(3).text()).isEqualTo("executing 2 ");
            hosts.release();
        }
    }
}
