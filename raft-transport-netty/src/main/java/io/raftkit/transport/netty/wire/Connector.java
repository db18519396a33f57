package io.raftkit.transport.netty.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Opens the connections of one event loop, to IP addresses and host names. Used on that loop.
 *
 * <p>Names are looked up on threads of its own: on the event loop, a name server that does not answer would block all
 * traffic. Each connection has at most one lookup at a time, which limits the threads. There are none while all peers
 * are connected or have IP addresses.
 */
public final class Connector {
    private final EventLoop loop;
    private final ExecutorService lookups;

    public Connector(EventLoop loop, ThreadFactory threads) {
        this.loop = loop;
        this.lookups = Executors.newCachedThreadPool(threads);
    }

    /**
     * Connects to one of the IP addresses of {@code target}, as {@link AddressRace} describes. Cancelling the result
     * ends the attempt.
     *
     * @param sockets has the event loop, the channel factory and the options, including the connect timeout
     * @param security wraps a handler in those for TLS or plain text
     * @param turn selects the address that is tried first, modulo their number
     * @param handler is added to the channel once it has connected, before it becomes active
     */
    public Future<Channel> connect(
            Bootstrap sockets,
            UnaryOperator<ChannelHandler> security,
            InetSocketAddress target,
            int turn,
            ChannelHandler handler) {
        Promise<Channel> result = loop.newPromise();
        Future<List<InetSocketAddress>> found = lookUp(target);
        var _ = found.addListener(done -> {
            if (found.isSuccess()) {
                new AddressRace(sockets, security, found.getNow(), handler, result).start(turn);
            } else {
                result.tryFailure(found.cause());
            }
        });
        return result;
    }

    /** The IP addresses of {@code target} with its port, in the resolver's order. Completes on the event loop. */
    public Future<List<InetSocketAddress>> lookUp(InetSocketAddress target) {
        Promise<List<InetSocketAddress>> found = loop.newPromise();
        if (!target.isUnresolved()) {
            return found.setSuccess(List.of(target));
        }
        try {
            lookups.execute(() -> {
                try {
                    List<InetSocketAddress> all = addressesOf(target);
                    unlessEnded(() -> found.trySuccess(all));
                } catch (Throwable e) { // without an answer, the attempt to connect would never end
                    unlessEnded(() -> found.tryFailure(e));
                }
            });
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            found.tryFailure(noThread);
        }
        return found;
    }

    private static List<InetSocketAddress> addressesOf(InetSocketAddress name) throws UnknownHostException {
        return Stream.of(InetAddress.getAllByName(name.getHostString()))
                .map(address -> new InetSocketAddress(address, name.getPort()))
                .distinct()
                .toList();
    }

    private void unlessEnded(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // The event loop has ended, so no attempt waits for the answer.
        }
    }

    /** Ends the threads. */
    public void close() {
        lookups.shutdownNow();
    }
}
