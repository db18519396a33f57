package io.raftkit.transport.netty.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.resolver.InetSocketAddressResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/**
 * Looks up host names on threads of its own: on the event loop, a name server that does not answer would block all
 * traffic.
 *
 * <p>Each connection has at most one lookup at a time, which limits the threads. There are none while all peers are
 * connected or have IP addresses.
 */
public final class BackgroundResolver extends AddressResolverGroup<InetSocketAddress> {
    private final ExecutorService lookups;

    public BackgroundResolver(ThreadFactory threads) {
        this.lookups = Executors.newCachedThreadPool(threads);
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetSocketAddressResolver(executor, new Lookup(executor));
    }

    @Override
    public void close() {
        super.close();
        lookups.shutdownNow();
    }

    private final class Lookup extends InetNameResolver {
        Lookup(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            lookups.execute(() -> {
                try {
                    promise.trySuccess(InetAddress.getByName(host));
                } catch (Throwable e) { // without an answer, the attempt to connect would never end
                    promise.tryFailure(e);
                }
            });
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            lookups.execute(() -> {
                try {
                    promise.trySuccess(List.of(InetAddress.getAllByName(host)));
                } catch (Throwable e) { // without an answer, the attempt to connect would never end
                    promise.tryFailure(e);
                }
            });
        }
    }
}
