package io.raftkit.transport.netty;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Risk;
import io.raftkit.transport.netty.wire.Connector;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reports that a server listens only on loopback because its own name resolves to that, as on Debian and Ubuntu, while
 * other members are on other machines. The watch ends when a server connects, since a proxy may forward to loopback.
 * Runs on the event loop.
 */
// The timer and the lookups end with the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
final class LoopbackWatch {
    static final String SUBJECT = "members on other machines cannot connect";

    private final TransportContext context;
    private final EventExecutor loop;
    private final Connector connector;
    private final Acceptor acceptor;
    private final InetSocketAddress listening;

    LoopbackWatch(
            TransportContext context,
            EventExecutor loop,
            Connector connector,
            Acceptor acceptor,
            InetSocketAddress listening) {
        this.context = context;
        this.loop = loop;
        this.connector = connector;
        this.acceptor = acceptor;
        this.listening = listening;
    }

    /** Checks after each running member has had the time to dial this server. */
    void checkLater() {
        long nanos = context.options().maxReconnectDelay().toNanos();
        loop.schedule(
                () -> context.log().guard(() -> findRemote(otherMembers().iterator())),
                Math.max(nanos, 2 * nanos), // the product may overflow
                TimeUnit.NANOSECONDS);
    }

    private List<Endpoint> otherMembers() {
        Membership now = context.membership().get();
        return now.members().values().stream()
                .filter(each -> !each.id().equals(now.self()))
                .toList();
    }

    /** Looks up one member after the other, until one has no loopback address. */
    private void findRemote(Iterator<Endpoint> members) {
        if (acceptor.hasWelcomed()) {
            return;
        }
        if (!members.hasNext()) {
            context.log().resolved(SUBJECT);
            checkLater();
            return;
        }
        Future<List<InetSocketAddress>> found = lookUp(members.next());
        found.addListener(done -> {
            boolean isRemote = found.isSuccess()
                    && found.getNow().stream()
                            .noneMatch(each -> each.getAddress().isLoopbackAddress());
            if (isRemote && !acceptor.hasWelcomed()) {
                context.log().risk(Risk.Kind.OTHER, SUBJECT, reason());
                checkLater();
            } else {
                findRemote(members);
            }
        });
    }

    private Future<List<InetSocketAddress>> lookUp(Endpoint member) {
        try {
            return connector.lookUp(HostPort.parse(member.address()).toSocketAddress());
        } catch (IllegalArgumentException e) {
            return loop.newFailedFuture(e);
        }
    }

    private String reason() {
        return "this server listens only on loopback, because its name " + listening.getHostString() + " resolves to "
                + listening.getAddress().getHostAddress() + " here. Set 'listen', for example to 0.0.0.0:"
                + listening.getPort() + " (NettyTransport.listenOn for your own node), or correct the hosts file";
    }
}
