package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.INCARNATION;
import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.codec.HelloResponse;
import io.raftkit.codec.HelloResponse.Welcome;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport.Receiver;
import io.raftkit.transport.netty.wire.FrameDecoder;
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.TransportLog;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;

/** A peer without sockets: its connections are embedded channels, and the test advances the time. */
abstract class OnePeer {
    final List<String> warnings = new ArrayList<>();
    final List<EmbeddedChannel> dialled = new ArrayList<>();
    final EmbeddedChannel loop = new EmbeddedChannel();
    final LongAdder dropped = new LongAdder();
    final List<NodeId> disconnected = new ArrayList<>();
    final List<NodeId> congested = new ArrayList<>();
    final List<InetSocketAddress> addresses = new ArrayList<>();
    final List<Integer> turns = new ArrayList<>();
    final Membership membership = Messages.membership(N1);
    boolean refuseToConnect;
    private long now;

    /** Whether attempts fail before there is a socket: then the channel never reports that it is closed. */
    boolean hasNoSockets;

    final Peer peer = peer("127.0.0.1:7002");

    OnePeer() {
        loop.freezeTime(); // otherwise it also passes by itself
    }

    @AfterEach
    void releaseUnreadBuffers() {
        peer.stop();
        dialled.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    Peer peer(String address) {
        return peer(
                address,
                NettyOptions.builder()
                        .maxFrameBytes(10_000)
                        .maxQueuedBytes(20_000)
                        .build());
    }

    Peer peer(String address, NettyOptions options) {
        TransportContext context = new TransportContext(
                options, new TransportLog("n1", warnings::add, () -> now), () -> membership, new Receiver() {
                    @Override
                    public void receive(NodeId from, Envelope envelope) {}

                    @Override
                    public void disconnected(NodeId lost) {
                        disconnected.add(lost);
                    }

                    @Override
                    public void congested(NodeId slow) {
                        congested.add(slow);
                    }
                });
        return new Peer(
                new Addresses(new Endpoint(N2, address), List.of()), context, loop.eventLoop(), this::attempt, dropped);
    }

    private Future<Channel> attempt(InetSocketAddress address, int turn, ChannelHandler first) {
        turns.add(turn);
        ChannelFuture ended = dial(address, first);
        if (ended.isSuccess()) {
            return loop.eventLoop().newSucceededFuture(ended.channel());
        }
        if (ended.channel().isRegistered()) {
            ended.channel().close().syncUninterruptibly();
        }
        return loop.eventLoop().newFailedFuture(ended.cause());
    }

    ChannelFuture dial(InetSocketAddress address, ChannelHandler first) {
        addresses.add(address);
        if (hasNoSockets) {
            return failedWithoutSocket(first, address);
        }
        EmbeddedChannel channel = refuseToConnect ? new EmbeddedChannel() : new EmbeddedChannel(first);
        dialled.add(channel);
        if (refuseToConnect) {
            channel.close().syncUninterruptibly();
            return channel.newFailedFuture(new ConnectException("Connection refused: /" + address));
        }
        return channel.newSucceededFuture();
    }

    private ChannelFuture failedWithoutSocket(ChannelHandler first, InetSocketAddress address) {
        return new Bootstrap()
                .group(loop.eventLoop())
                .channelFactory(() -> {
                    throw new ChannelException("Too many open files");
                })
                .handler(first)
                .connect(address);
    }

    EmbeddedChannel last() {
        return dialled.get(dialled.size() - 1);
    }

    void answer(HelloResponse response) {
        last().writeInbound(FrameWriter.frame(last().alloc(), HandshakeCodec.encode(response)));
    }

    static Welcome welcome(NodeId from, ClusterId cluster) {
        return new Welcome(3, GroupId.DEFAULT, cluster, from, INCARNATION);
    }

    /** Dials now, without waiting for the end of the backoff. */
    void dial() {
        peer.keepOpen(true);
        peer.announced("127.0.0.1:7002");
    }

    void connect() {
        dial();
        answer(welcome(N2, CLUSTER));
        sent();
    }

    /** Runs the pending tasks, and returns the frames that were written on the last connection since the last call. */
    List<Bytes> sent() {
        return sent(last());
    }

    List<Bytes> sent(EmbeddedChannel on) {
        loop.runPendingTasks();
        on.flushOutbound();
        EmbeddedChannel reader = new EmbeddedChannel(new FrameDecoder());
        reader.pipeline().get(FrameDecoder.class).deliverTo(new FrameDecoder.Aggregator(), 10_000);
        List<Bytes> frames = new ArrayList<>();
        for (ByteBuf buffer = on.readOutbound(); buffer != null; buffer = on.readOutbound()) {
            reader.writeInbound(buffer);
        }
        for (Bytes frame = reader.readInbound(); frame != null; frame = reader.readInbound()) {
            frames.add(frame);
        }
        return frames;
    }

    void pass(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        loop.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        loop.runScheduledPendingTasks();
        loop.runPendingTasks();
    }

    static Bytes frame(Envelope envelope) {
        return MessageCodec.encode(envelope).toBytes();
    }
}
