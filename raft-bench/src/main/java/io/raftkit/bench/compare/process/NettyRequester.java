package io.raftkit.bench.compare.process;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.cluster.Sockets;
import io.raftkit.bench.compare.Requester;
import java.nio.channels.ClosedChannelException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/** A client on plain Netty. The clients of a process share their threads, and each flushes its requests in batches. */
abstract class NettyRequester extends ByteToMessageDecoder implements Requester {
    private static final EventLoopGroup THREADS = Sockets.threads("clients");

    /** The callbacks of unanswered requests, by request number. Used on the thread of the connection. */
    private final Map<Integer, Completion> pending = new HashMap<>();

    private final CompletableFuture<Channel> connected = new CompletableFuture<>();

    final Requester connect(String host, int port) throws InterruptedException {
        Channel channel = new Bootstrap()
                .group(THREADS)
                .channel(Sockets.client())
                .handler(this)
                .connect(host, port)
                .sync()
                .channel();
        channel.pipeline()
                .addFirst(new FlushConsolidationHandler(
                        FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        connected.complete(channel);
        return this;
    }

    /** On the thread of the connection, {@code encoder} writes a request and returns its number. */
    final void send(ToIntFunction<ByteBuf> encoder, Completion completion) {
        Channel channel = connected.join();
        channel.eventLoop().execute(() -> {
            ByteBuf request = channel.alloc().ioBuffer();
            pending.put(encoder.applyAsInt(request), completion);
            var _ = channel.writeAndFlush(request, channel.voidPromise());
            if (!channel.isActive()) {
                failAll(new ClosedChannelException());
            }
        });
    }

    final void answered(int number) {
        Completion completion = pending.remove(number);
        if (completion != null) {
            completion.done(null);
        }
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failAll(cause);
        var _ = context.close();
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        failAll(new ClosedChannelException());
    }

    private void failAll(Throwable cause) {
        pending.values().forEach(completion -> completion.done(cause));
        pending.clear();
    }

    @Override
    public final void close() {
        connected.join().close().syncUninterruptibly();
    }
}
