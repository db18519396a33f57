package io.raftkit.bench.micro;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.Sockets;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32C;

/** Sends the bytes of encoded messages with Netty alone: the baseline for {@link TransportLink}. */
@SuppressWarnings("FutureReturnValueIgnored") // after a failed write, the caller times out
final class NettyLink implements Link {
    private static final int LENGTH_BYTES = 4;
    private static final int MAX_FRAME_BYTES = 1 << 24;

    private final Arrival arrival;
    private final EventLoopGroup sending;
    private final EventLoopGroup receiving;
    private final ByteBuf message;
    private final ByteBuf response;
    private final Channel listening;
    private final Channel sender;
    private volatile Task task = new Task(0, false);

    /** The receiver's work for each message. */
    enum Arrival {
        /** Discards the message. */
        DROPPED {
            @Override
            void take(ByteBuf frame) {
                // The caller releases the frame.
            }
        },

        /** Copies the message to the heap. */
        COPIED {
            @Override
            void take(ByteBuf frame) {
                frame.readBytes(new byte[frame.readableBytes()]);
            }
        },

        /** Copies each record to the heap and verifies its checksum, which every follower must do. */
        KEPT {
            @Override
            void take(ByteBuf frame) {
                frame.skipBytes(frame.readableBytes() % RECORD_BYTES);
                while (frame.isReadable()) {
                    byte[] record = new byte[RECORD_BYTES];
                    frame.readBytes(record);
                    CRC32C crc = new CRC32C();
                    crc.update(record, CHECKED_FROM, RECORD_BYTES - CHECKED_FROM);
                    if ((int) crc.getValue() != Bytes.wrap(record).intAt(CRC_AT)) {
                        throw new IllegalStateException("wrong checksum of a record");
                    }
                }
            }
        };

        private static final int RECORD_BYTES = LogEntry.HEADER_BYTES + Samples.COMMAND_BYTES;
        private static final int CRC_AT = 4;
        private static final int CHECKED_FROM = 8;

        abstract void take(ByteBuf frame);
    }

    /** One call of {@link #stream} or {@link #roundTrips}, with its progress. */
    private static final class Task {
        final CompletableFuture<Integer> done = new CompletableFuture<>();
        final int messages;
        final boolean hasResponses;
        int sent;
        int arrived;

        Task(int messages, boolean hasResponses) {
            this.messages = messages;
            this.hasResponses = hasResponses;
        }
    }

    NettyLink(int entries, Arrival arrival) {
        this.arrival = arrival;
        this.message = frame(MessageCodec.encode(Samples.appendEntries(entries)).toBytes());
        this.response =
                frame(MessageCodec.encode(Samples.appendEntriesResponse()).toBytes());
        this.sending = new MultiThreadIoEventLoopGroup(1, Sockets.handlers());
        this.receiving = new MultiThreadIoEventLoopGroup(1, Sockets.handlers());
        this.listening = new ServerBootstrap()
                .group(receiving)
                .channel(Sockets.server())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(initializer(false))
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        this.sender = new Bootstrap()
                .group(sending)
                .channel(Sockets.client())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(256 << 10, 1 << 20))
                .handler(initializer(true))
                .connect(listening.localAddress())
                .syncUninterruptibly()
                .channel();
    }

    private static ByteBuf frame(Bytes content) {
        ByteBuf frame = ByteBufAllocator.DEFAULT.directBuffer(LENGTH_BYTES + content.length());
        return frame.writeInt(content.length()).writeBytes(content.asByteBuffer());
    }

    private ChannelInitializer<Channel> initializer(boolean isSender) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline()
                        .addLast(
                                new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                                isSender ? new SenderHandler() : new ReceiverHandler());
            }
        };
    }

    private final class SenderHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            ((ByteBuf) frame).release();
            Task now = task;
            if (++now.arrived == now.messages) {
                now.done.complete(now.arrived);
            } else {
                ctx.writeAndFlush(message.retainedDuplicate(), ctx.voidPromise());
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            sendWhileWritable();
        }
    }

    private final class ReceiverHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object content) {
            ByteBuf frame = (ByteBuf) content;
            arrival.take(frame);
            frame.release();
            Task now = task;
            if (now.hasResponses) {
                ctx.write(response.retainedDuplicate(), ctx.voidPromise());
            } else if (++now.arrived == now.messages) {
                now.done.complete(now.arrived);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            ctx.flush();
        }
    }

    private void sendWhileWritable() {
        Task now = task;
        if (now.hasResponses) {
            return;
        }
        while (now.sent < now.messages && sender.isWritable()) {
            sender.write(message.retainedDuplicate(), sender.voidPromise());
            now.sent++;
        }
        sender.flush();
    }

    @Override
    public void stream(int messages) throws InterruptedException, ExecutionException, TimeoutException {
        Task next = new Task(messages, false);
        task = next;
        sender.eventLoop().execute(this::sendWhileWritable);
        next.done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void roundTrips(int count) throws InterruptedException, ExecutionException, TimeoutException {
        Task next = new Task(count, true);
        task = next;
        sender.writeAndFlush(message.retainedDuplicate());
        next.done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public int frameBytes() {
        return message.readableBytes();
    }

    @Override
    public void close() {
        sender.close().syncUninterruptibly();
        listening.close().syncUninterruptibly();
        sending.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        receiving.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        message.release();
        response.release();
    }
}
