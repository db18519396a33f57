package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.INCARNATION;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.Hello;
import io.raftkit.codec.HelloResponse;
import io.raftkit.codec.HelloResponse.Refused;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two servers with the same id: the one that is connected keeps its connection, the other is refused. */
class DuplicateIdTest {
    private static final Incarnation OTHER_INCARNATION = new Incarnation(new UUID(4, 4));

    private final List<String> warnings = new ArrayList<>();
    private final TransportLog log = new TransportLog("n1", warnings::add);
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final Acceptor acceptor = new Acceptor(
            new TransportContext(NettyOptions.DEFAULTS, log, () -> Messages.membership(N1), (from, envelope) -> {}),
            new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE),
            new Acceptor.Listener() {
                @Override
                public void connected(Endpoint server) {}

                @Override
                public void disconnected(NodeId server) {}
            });

    @AfterEach
    void releaseUnreadBuffers() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    private HelloResponse sendHello(String address, Incarnation incarnation) throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel(acceptor);
        channels.add(channel);
        Hello hello =
                new Hello(Membership.VERSIONS, GroupId.DEFAULT, CLUSTER, new Endpoint(N2, address), N1, incarnation);
        channel.writeInbound(FrameWriter.frame(channel.alloc(), HandshakeCodec.encode(hello)));
        ByteBuf frame = channel.readOutbound();
        try {
            return HandshakeCodec.decodeResponse(
                    Bytes.copyOf(frame.skipBytes(FrameWriter.LENGTH_BYTES).nioBuffer()));
        } finally {
            frame.release();
        }
    }

    @Test
    void theSecondServerIsRefusedWithTheAddressOfTheFirstWhichIsLoggedOnce() throws Exception {
        assertThat(sendHello("host2:7000", INCARNATION)).isInstanceOf(Welcome.class);
        String why = "another n2 is connected with n1, which listens at host2:7000 with incarnation " + INCARNATION
                + ", while you listen at ";
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(sendHello("host2:7000", OTHER_INCARNATION))
                    .isEqualTo(new Refused(why + "host2:7000 with incarnation " + OTHER_INCARNATION));
        }
        assertThat(channels.get(0).isOpen()).isTrue();
        assertThat(channels.get(1).isOpen()).isFalse();
        assertThat(warnings).hasSize(1);
        assertThat(sendHello("host9:7000", INCARNATION))
                .as("a copy of its data, on another host")
                .isEqualTo(new Refused(why + "host9:7000 with incarnation " + INCARNATION));
    }

    @Test
    void theSameServerMayConnectAgain() throws Exception {
        assertThat(sendHello("host2:7000", INCARNATION)).isInstanceOf(Welcome.class);
        assertThat(sendHello("host2:7000", INCARNATION)).isInstanceOf(Welcome.class);
        assertThat(channels.get(0).isOpen()).isFalse();
    }

    @Test
    void theSecondServerIsWelcomedOnceTheFirstHasDisconnected() throws Exception {
        assertThat(sendHello("host2:7000", INCARNATION)).isInstanceOf(Welcome.class);
        channels.get(0).close().syncUninterruptibly();
        assertThat(sendHello("host9:7000", OTHER_INCARNATION)).isInstanceOf(Welcome.class);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aRiskNeedsBothServersToRunAndNotOnlyADeadConnection() throws Exception {
        sendHello("host2:7000", INCARNATION);
        EmbeddedChannel first = channels.get(0);
        first.freezeTime();
        sendHello("host9:7000", INCARNATION);
        first.writeInbound(FrameWriter.keepAlive(first.alloc())); // may have been sent before a crash
        first.advanceTimeBy(4, TimeUnit.SECONDS);
        first.runScheduledPendingTasks();
        sendHello("host9:7000", INCARNATION);
        assertThat(log.risks()).isEmpty();

        first.writeInbound(FrameWriter.keepAlive(first.alloc()));

        assertThat(log.risks())
                .singleElement()
                .asString()
                .contains("two servers run as n2", "host2:7000", "host9:7000");
        assertThat(first.isOpen()).isTrue();
    }
}
