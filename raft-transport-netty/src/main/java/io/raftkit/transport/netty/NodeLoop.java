package io.raftkit.transport.netty;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.raftkit.error.TransportException;
import io.raftkit.libraries.Library;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import io.raftkit.transport.netty.wire.NettyLibrary;
import io.raftkit.transport.netty.wire.Sockets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The event loop of a transport. The node can also run on it, so that it handles messages on the thread that receives
 * them.
 *
 * <p>The node's tasks alternate with socket I/O: a task that another task adds runs only after the sockets were polled.
 * Netty would run it at once, so that clients that send without pause could keep the loop from receiving messages.
 */
// A scheduled task is dropped only when the event loop shuts down, and the node is closed then.
@SuppressWarnings("FutureReturnValueIgnored")
final class NodeLoop implements EventLoop {
    private static final Log LOG = Log.of(NodeLoop.class);
    private static final int CLOSE_SECONDS = 5;

    private final Sockets sockets;
    private final EventLoopGroup group;
    private final io.netty.channel.EventLoop loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The number of unfinished tasks. While it is positive, {@link #takeTurn} is scheduled or running. */
    private final AtomicInteger pending = new AtomicInteger();

    /**
     * Creates a loop whose thread starts with the first task.
     *
     * @throws TransportException if Netty, or the sockets that the options select, cannot be used
     */
    NodeLoop(NettyOptions options, String thread) {
        this.sockets = NettyLibrary.setUp(() -> {
            NettyLibrary.tryOut();
            return open(options.io(), threads(thread));
        });
        this.group = sockets.group();
        this.loop = group.next();
    }

    private static Sockets open(NettyIo wanted, ThreadFactory thread) {
        return switch (wanted) {
            case AUTO -> Sockets.forNode(thread);
            case NIO -> Sockets.nio(1, thread);
            case EPOLL -> require(wanted, "netty-transport-native-epoll", () -> Sockets.epoll(thread));
            case IO_URING ->
                require(wanted, "Netty 4.2, and netty-transport-native-io_uring", () -> Sockets.ioUring(thread));
        };
    }

    private static Sockets require(NettyIo wanted, String needs, Supplier<Sockets> opening) {
        try {
            return opening.get();
        } catch (LinkageError e) {
            throw new TransportException(
                    wanted + " cannot be used here: it needs Linux, and " + needs
                            + " with the classifier of this machine and the version of the other jars; "
                            + Library.NETTY.versions(),
                    e);
        }
    }

    /** A factory whose threads are all called {@code name}, without a number. */
    static DefaultThreadFactory threads(String name) {
        return new DefaultThreadFactory(name, true) {
            @Override
            protected Thread newThread(Runnable task, String numberedName) {
                return super.newThread(task, name);
            }
        };
    }

    Sockets sockets() {
        return sockets;
    }

    EventLoopGroup group() {
        return group;
    }

    io.netty.channel.EventLoop loop() {
        return loop;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pending.getAndIncrement() == 0) {
            try {
                loop.execute(this::takeTurn);
            } catch (RejectedExecutionException e) {
                tasks.clear(); // the loop is closed
            }
        }
    }

    private void takeTurn() {
        int count = pending.get();
        for (int i = 0; i < count; i++) {
            Runnable task = tasks.remove();
            try {
                task.run();
            } catch (Throwable e) {
                LOG.error("a task on the network thread threw an exception; the thread keeps running", e);
            }
        }
        if (pending.addAndGet(-count) > 0) {
            schedule(1, this::takeTurn); // Netty polls the sockets before it runs a timer
        }
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        try {
            loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The loop is closed.
        }
    }

    @Override
    public boolean isCurrentThread() {
        return loop.inEventLoop();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    /** Runs the tasks that are already queued, and starts to shut down the thread. */
    Future<?> close() {
        return group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
