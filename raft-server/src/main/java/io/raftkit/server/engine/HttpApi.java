package io.raftkit.server.engine;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Health;
import io.raftkit.server.routes.HttpAuthorizer;
import io.raftkit.server.setup.Addresses;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.tls.TlsSecurity;
import io.raftkit.transport.netty.wire.NettyLibrary;
import io.raftkit.transport.netty.wire.Sockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 server for a {@link RequestHandler}, on one thread. Each connection has an {@link HttpConnection}, which
 * authorizes a request by its headers before it reads the body.
 */
public final class HttpApi implements AutoCloseable {
    private static final int BACKLOG = 256;

    /**
     * The limit for the request line, whose path may contain a value to store. A shell cannot pass a longer argument to
     * {@code curl}.
     */
    private static final int MAX_LINE_BYTES = 128 << 10;

    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_CHUNK_BYTES = 8 << 10;
    private static final int CLOSE_SECONDS = 5;

    /** At shutdown, a connection is closed only after this much silence, because a request may be on its way. */
    private static final int QUIET_MILLIS = 250;

    private final EventLoopGroup group =
            Sockets.nio(1, new DefaultThreadFactory("raftkit-http", true)).group();
    private final ChannelGroup open = new DefaultChannelGroup(group.next(), true);
    private final HttpLimits limits = new HttpLimits(Runtime.getRuntime().maxMemory(), System::nanoTime);
    private final Channel listening;

    /** Set before the first connection is accepted. */
    private volatile @Nullable Served served;

    private record Served(
            RequestHandler routes,
            HttpAuthorizer authorizer,
            Function<String, CompletableFuture<HttpResponse>> probes) {}

    private HttpApi(HostPort address, @Nullable TlsSecurity tls) {
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channelFactory(NioServerSocketChannel::new)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(new HttpsDetector(tls));
                        }
                        accept(channel);
                    }
                })
                .bind(Addresses.resolve(address))
                .awaitUninterruptibly();
        listening = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new UncheckedIOException(new IOException(bound.cause().getMessage(), bound.cause()));
        }
        open.add(listening);
    }

    /**
     * Binds the address; requests wait until {@link #serve}.
     *
     * @throws IOException if that fails, for instance because the port is in use
     */
    public static HttpApi bind(HostPort address) throws IOException {
        return bind(address, null);
    }

    /** Like {@link #bind(HostPort)}, but serves HTTPS unless {@code tls} is null. */
    public static HttpApi bind(HostPort address, @Nullable TlsSecurity tls) throws IOException {
        try {
            return NettyLibrary.setUp(() -> new HttpApi(address, tls));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Starts to answer requests.
     *
     * @param probes answers a supervisor's request for a path below {@link Health#PATHS}, which needs no token
     */
    public void serve(
            RequestHandler routes,
            HttpAuthorizer authorizer,
            Function<String, CompletableFuture<HttpResponse>> probes) {
        served = new Served(routes, authorizer, probes);
        var _ = group.next().scheduleWithFixedDelay(limits::expire, 1, 1, TimeUnit.SECONDS);
        listening.config().setAutoRead(true);
    }

    private void accept(Channel channel) {
        open.add(channel);
        Served now = Objects.requireNonNull(served);
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_CHUNK_BYTES),
                        new HttpConnection(channel, now.routes(), now.authorizer(), now.probes(), limits));
    }

    /** The port it listens on. */
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /**
     * Stops listening, and ends each connection after its next answer, or once it has been idle for 250 to 500 ms.
     *
     * @return completes when all connections are closed
     */
    public CompletableFuture<Void> drain() {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        group.execute(() -> {
            limits.isStopping = true;
            var _ = listening.close();
            // Wait in a separate task, so that connections that were just accepted are added to "open" first.
            group.execute(() -> {
                var _ = open.newCloseFuture().addListener(closed -> drained.complete(null));
            });
            var _ = group.scheduleWithFixedDelay(this::closeSilent, 0, QUIET_MILLIS, TimeUnit.MILLISECONDS);
        });
        return drained;
    }

    private void closeSilent() {
        for (Channel channel : open) {
            HttpConnection connection = channel.pipeline().get(HttpConnection.class);
            if (connection != null) {
                connection.closeIfStillSilent();
            }
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() {
        open.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
