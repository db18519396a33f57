package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static io.raftkit.transport.netty.Messages.STRANGER;
import static io.raftkit.transport.netty.Messages.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.TransportLog;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which servers are connected to, and for how long; without sockets. */
class PeersTest {
    private static final Endpoint SELF = new Endpoint(N1, "127.0.0.1:7001");
    private static final Endpoint MEMBER = new Endpoint(N2, "127.0.0.1:7002");
    private static final Endpoint UNKNOWN = new Endpoint(STRANGER, "127.0.0.1:7003");

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<EmbeddedChannel> connections = new ArrayList<>();
    private final List<Integer> dialled = new ArrayList<>();
    private Membership membership = Membership.unknown(Messages.local(N1));
    private final Peers peers = new Peers(
            new TransportContext(
                    NettyOptions.DEFAULTS,
                    new TransportLog("n1", warning -> {}),
                    () -> membership,
                    (from, envelope) -> {}),
            loop.eventLoop(),
            this::dial);

    @AfterEach
    void releaseUnreadBuffers() {
        peers.stop();
        connections.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    private Future<Channel> dial(InetSocketAddress address, int turn, ChannelHandler first) {
        EmbeddedChannel channel = new EmbeddedChannel(first);
        connections.add(channel);
        dialled.add(address.getPort());
        return loop.eventLoop().newSucceededFuture(channel);
    }

    private void reconfigure(List<Endpoint> members, List<Endpoint> others) {
        membership = Membership.of(Messages.local(N1), CLUSTER, members, others);
        peers.reconfigure(membership);
    }

    private void send(NodeId to) {
        peers.send(to, numbered(1));
        loop.runPendingTasks();
    }

    private boolean isOpen(int connection) {
        return connections.get(connection).isOpen();
    }

    @Test
    void membersAreDialledAtOnceAndOthersWhenThereIsAMessageToSend() {
        reconfigure(List.of(SELF, MEMBER), List.of(UNKNOWN));
        assertThat(dialled).containsExactly(7002);
        send(STRANGER);
        assertThat(dialled).containsExactly(7002, 7003);
    }

    @Test
    void aRemovedMemberKeepsItsConnectionWhileItIsKnown() {
        reconfigure(List.of(SELF, MEMBER), List.of());
        reconfigure(List.of(SELF), List.of(MEMBER));
        assertThat(isOpen(0)).isTrue();
        reconfigure(List.of(SELF), List.of());
        assertThat(isOpen(0)).isFalse();
        send(N2);
        assertThat(dialled).hasSize(1);
    }

    @Test
    void aMemberThatMovesIsDialledAtItsNewAddress() {
        reconfigure(List.of(SELF, MEMBER), List.of());
        reconfigure(List.of(SELF, new Endpoint(N2, "127.0.0.1:7009")), List.of());
        assertThat(isOpen(0)).isFalse();
        assertThat(dialled).containsExactly(7002, 7009);
    }

    @Test
    void aMemberKeepsItsConnectionWhenTheAddressThatItAnnouncesIsRecorded() {
        Endpoint moved = new Endpoint(N2, "127.0.0.1:7009");
        reconfigure(List.of(SELF, MEMBER), List.of());
        connections.get(0).writeInbound(welcome(connections.get(0)));
        peers.connected(moved);
        reconfigure(List.of(SELF, moved), List.of());
        assertThat(isOpen(0)).isTrue();
        assertThat(dialled).containsExactly(7002);
    }

    private static ByteBuf welcome(EmbeddedChannel channel) {
        return FrameWriter.frame(channel.alloc(), HandshakeCodec.encode(OnePeer.welcome(N2, CLUSTER)));
    }

    @Test
    void anUnknownServerIsDialledBackAndForgottenWhenItDisconnects() {
        reconfigure(List.of(SELF), List.of());
        peers.connected(UNKNOWN);
        assertThat(dialled).containsExactly(7003);
        reconfigure(List.of(SELF, MEMBER), List.of());
        assertThat(isOpen(0)).isTrue();
        peers.disconnected(STRANGER);
        assertThat(isOpen(0)).isFalse();
        send(STRANGER);
        assertThat(dialled).containsExactly(7003, 7002);
    }

    @Test
    void anUnknownServerThatBecomesAMemberKeepsItsConnectionAlsoWhenItDisconnects() {
        reconfigure(List.of(SELF), List.of());
        peers.connected(UNKNOWN);
        reconfigure(List.of(SELF, UNKNOWN), List.of());
        peers.disconnected(STRANGER);
        assertThat(isOpen(0)).isTrue();
        assertThat(dialled).containsExactly(7003);
    }

    @Test
    void anUnknownServerIsDialledAtItsConfiguredAddressOnceItIsAMember() {
        peers.connected(new Endpoint(STRANGER, "127.0.0.1:7777"));
        reconfigure(List.of(SELF, UNKNOWN), List.of());
        assertThat(dialled).containsExactly(7777, 7003);
        assertThat(isOpen(0)).isFalse();
    }
}
