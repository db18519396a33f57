package io.raftkit.bench.compare.process;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.Sockets;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Netty server that sends each command back, to show the most throughput that the connections allow. Clients connect
 * only to the first server.
 */
public final class EchoLibrary implements RemoteLibrary {
    @Override
    public String name() {
        return ECHO;
    }

    @Override
    public RaftLibrary.Settings settings() {
        return new RaftLibrary.Settings(
                "plain Netty", "none", "none: one server answers", "none", "a thread for each core");
    }

    @Override
    public RunningServer serve(MemberConfig config, int clientPort) throws InterruptedException {
        EventLoopGroup threads = Sockets.threads(ECHO);
        new ServerBootstrap()
                .group(threads)
                .channel(Sockets.server())
                .childHandler(new Echo())
                .bind(config.host(), clientPort)
                .sync();
        return new RunningServer() {
            @Override
            public boolean isLeader() {
                return config.self() == 0;
            }

            @Override
            public void close() {
                threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
            }
        };
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) throws InterruptedException {
        return new EchoClient().connect(server.host(), clientPort);
    }

    @ChannelHandler.Sharable
    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var _ = context.write(bytes, context.voidPromise());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            context.flush();
        }
    }

    /** A client that sends each command with a length prefix. */
    private static final class EchoClient extends NettyRequester {
        private int sent;
        private int received;

        @Override
        public void submit(byte[] command, Completion completion) {
            send(
                    target -> {
                        target.writeInt(command.length).writeBytes(command);
                        return sent++;
                    },
                    completion);
        }

        @Override
        public void read(long key, Completion completion) {
            throw new UnsupportedOperationException("this benchmark cannot measure reads of echo");
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            while (in.isReadable(Integer.BYTES) && in.isReadable(Integer.BYTES + in.getInt(in.readerIndex()))) {
                in.skipBytes(in.readInt());
                answered(received++);
            }
        }
    }
}
