package io.raftkit.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.transport.netty.wire.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("full")
class MailboxIT {
    /** Netty 4.1 looks at its clock after 64 tasks, and may then leave them by itself. */
    private static final int BATCHES = 50;

    private final Sockets sockets = Sockets.forClients(1, new DefaultThreadFactory("mailbox", true));
    private final EventLoop loop = sockets.group().next();
    private final Mailbox<Runnable> mailbox = new Mailbox<>(loop, batch -> batch.forEach(Runnable::run));
    private final AtomicInteger batches = new AtomicInteger();
    private final CompletableFuture<Integer> batchesBefore = new CompletableFuture<>();

    @AfterEach
    void close() {
        sockets.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void keepBusy() {
        if (batches.incrementAndGet() < BATCHES) {
            mailbox.add(this::keepBusy);
        }
    }

    @Test
    void timersRunBetweenBatches() throws Exception {
        mailbox.add(() -> {
            var _ = loop.schedule(() -> batchesBefore.complete(batches.get()), 1, TimeUnit.NANOSECONDS);
            keepBusy();
        });
        assertThat(batchesBefore.get()).isEqualTo(1);
    }

    @Test
    void socketsAreReadBetweenBatches() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Bootstrap()
                    .group(loop)
                    .channelFactory(sockets.connecting())
                    .handler(new SimpleChannelInboundHandler<Object>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext ctx, Object message) {
                            batchesBefore.complete(batches.get());
                        }
                    })
                    .connect(server.getLocalSocketAddress())
                    .sync();
            try (Socket other = server.accept()) {
                mailbox.add(() -> {
                    try {
                        other.getOutputStream().write(1);
                    } catch (IOException e) {
                        batchesBefore.completeExceptionally(e);
                    }
                    keepBusy();
                });
                assertThat(batchesBefore.get()).isLessThan(BATCHES);
            }
        }
    }

    @Test
    void aBatchThatFailsDoesNotStopTheNext() throws Exception {
        mailbox.add(() -> {
            mailbox.add(() -> batchesBefore.complete(1));
            throw new IllegalStateException("expected by the test");
        });
        assertThat(batchesBefore.get()).isEqualTo(1);
    }
}
