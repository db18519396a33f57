package io.raftkit.transport.netty.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.raftkit.libraries.DirectMemory;
import io.raftkit.phrases.Log;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.NotYetConnectedException;
import java.util.concurrent.ThreadFactory;

/**
 * One of Netty's socket implementations, with its event loops. The code must also run with Netty 4.1, so only the part
 * for io_uring may use classes that are new in 4.2.
 *
 * @param name how log messages name this implementation
 * @param group the event loops; the thread of each starts with its first task
 * @param listening creates sockets that listen
 * @param connecting creates sockets that connect
 */
public record Sockets(
        String name,
        EventLoopGroup group,
        ChannelFactory<? extends ServerChannel> listening,
        ChannelFactory<? extends SocketChannel> connecting) {
    private static final Log LOG = Log.named("io.raftkit.transport.netty.NettyTransport");

    /** More loops would not help: this many already read requests faster than a node can replicate them. */
    private static final int MAX_CLIENT_LOOPS = 8;

    /**
     * The number of event loops for client connections: half of the cores, but 1 to 8. The other cores are left for
     * executing the requests.
     */
    public static int clientLoops() {
        return Math.max(1, Math.min(MAX_CLIENT_LOOPS, Runtime.getRuntime().availableProcessors() / 2));
    }

    /** Loops for either end of clients' connections: epoll where it is available, else NIO. */
    public static Sockets forClients(int loops, ThreadFactory threads) {
        return epollOrNio(loops, threads, DefaultSelectStrategyFactory.INSTANCE);
    }

    /** The loop of a node: {@link #epoll} where it is available, else NIO. */
    public static Sockets forNode(ThreadFactory thread) {
        return epollOrNio(1, thread, SpinningSelectStrategy::new);
    }

    private static Sockets epollOrNio(int loops, ThreadFactory threads, SelectStrategyFactory waiting) {
        try {
            return OfEpoll.open(loops, threads, waiting);
        } catch (LinkageError e) {
            LOG.debug("epoll cannot be used here", e);
            return nio(loops, threads);
        }
    }

    /** One epoll event loop, which spins before it parks. Throws a {@link LinkageError} if epoll is not available. */
    public static Sockets epoll(ThreadFactory thread) {
        return OfEpoll.open(1, thread, SpinningSelectStrategy::new);
    }

    /** One io_uring event loop. Throws a {@link LinkageError} if io_uring is not available. */
    public static Sockets ioUring(ThreadFactory thread) {
        return OfIoUring.open(thread);
    }

    /** Loops for the JDK's sockets. */
    @SuppressWarnings("deprecation") // Netty 4.1 has only this class; 4.2 deprecates it
    public static Sockets nio(int loops, ThreadFactory threads) {
        return new Sockets(
                "NIO", new NioEventLoopGroup(loops, threads), NioServerSocketChannel::new, NioSocketChannel::new);
    }

    /**
     * Limits the bytes that the kernel accepts before it can send them, but not those in flight. Has an effect only
     * with epoll: the JDK's sockets lack {@code TCP_NOTSENT_LOWAT}.
     */
    public static void limitUnsentBytes(Channel channel, long bytes) {
        try {
            OfEpoll.limitUnsentBytes(channel, bytes);
        } catch (LinkageError | ChannelException e) { // the library is missing, or a sandbox lacks the option
            LOG.debug("cannot limit the unsent bytes of {}", channel, e);
        }
    }

    /**
     * Whether an attempt to connect has failed as it does while the server is not running. A container that is not
     * running may also lack a route and a DNS name.
     */
    public static boolean isUnreachable(Throwable failure) {
        return failure instanceof SocketException || failure instanceof UnknownHostException;
    }

    /**
     * Normalizes an error message to NIO's wording on Linux. Native sockets prefix the system call, or give no message,
     * and Windows appends the call. The result may be in the user's language, so no decision may depend on it.
     */
    public static String reason(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (DirectMemory.isExhausted(failure)) {
            return "this JVM has no direct memory left: " + DirectMemory.ADVICE;
        } else if (failure instanceof NotYetConnectedException) { // reset before anything was read
            return "Connection reset";
        } else if (failure instanceof NoRouteToHostException) {
            return message.replaceFirst("^null", "No route to host");
        }
        return message.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "")
                .replaceFirst(": (bind|connect|getsockopt|no further information)(?=: |$)", "");
    }

    /** In a class of its own, because the library may be missing. */
    private static final class OfEpoll {
        @SuppressWarnings("deprecation") // Netty 4.1 has only this class; 4.2 deprecates it
        static Sockets open(int loops, ThreadFactory threads, SelectStrategyFactory waiting) {
            Epoll.ensureAvailability();
            return new Sockets(
                    "epoll",
                    new EpollEventLoopGroup(loops, threads, waiting),
                    EpollServerSocketChannel::new,
                    EpollSocketChannel::new);
        }

        static void limitUnsentBytes(Channel channel, long bytes) {
            if (channel instanceof EpollSocketChannel) {
                channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
            }
        }
    }

    /** In a class of its own, because the library may be missing. */
    private static final class OfIoUring {
        static Sockets open(ThreadFactory thread) {
            IoUring.ensureAvailability();
            return new Sockets(
                    "io_uring",
                    new MultiThreadIoEventLoopGroup(1, thread, IoUringIoHandler.newFactory()),
                    IoUringServerSocketChannel::new,
                    IoUringSocketChannel::new);
        }
    }
}
