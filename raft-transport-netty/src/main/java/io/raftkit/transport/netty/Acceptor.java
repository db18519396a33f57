package io.raftkit.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.raftkit.codec.Hello;
import io.raftkit.codec.HelloResponse;
import io.raftkit.codec.HelloResponse.Refused;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The connections that this server has accepted, on which it receives. Runs on the event loop.
 *
 * <p>Each sender may have one connection for messages and one for snapshots. A newer one replaces the older, which is
 * probably left over from a crash, and whose remaining messages are out of date.
 *
 * <p>If the newer connection names another address, or another incarnation of the sender's storage, two servers use the
 * same id. The newer one is then refused, for as long as the older is open and not idle for
 * {@link NettyOptions#idleTimeout()}.
 */
// A failed close needs no handling: the close listener runs when the channel ends.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acceptor extends ChannelInitializer<Channel> {
    private static final String TOO_MANY = "refused a connection";

    /** Limits connected servers that {@link Membership} does not know, because this server connects back to each. */
    private static final int MAX_UNKNOWN_SENDERS = 64;

    private final TransportContext context;
    private final ChannelGroup channels;
    private final Listener listener;

    /**
     * The servers with a connection for messages, not for snapshots. {@link #clientAddress} reads them on other
     * threads.
     */
    private final Map<NodeId, Sender> senders = new ConcurrentHashMap<>();

    private final Map<NodeId, Sender> bulkSenders = new HashMap<>();
    private final Map<InetAddress, Integer> openByAddress = new HashMap<>();

    /** The addresses of connections whose handshake is not complete, the oldest first. */
    private final Map<Channel, InetAddress> handshaking = new LinkedHashMap<>();

    private int open;
    private boolean hasWelcomed;

    private record Sender(Channel channel, Hello hello) {
        boolean isSameAs(Hello other) {
            return hello.from().equals(other.from()) && hello.incarnation().equals(other.incarnation());
        }
    }

    /** Is notified when other servers connect and disconnect. */
    interface Listener {
        /** A server has connected. {@code server} has the listening address that it announced. */
        void connected(Endpoint server);

        /** A server's connection for messages has closed, and no newer one has replaced it. */
        void disconnected(NodeId server);
    }

    /** Adds accepted connections to {@code channels}. */
    Acceptor(TransportContext context, ChannelGroup channels, Listener listener) {
        this.context = context;
        this.channels = channels;
        this.listener = listener;
    }

    @Override
    protected void initChannel(Channel channel) {
        InetAddress from = address(channel);
        if (tooManyConnections(from).isPresent()) {
            longestHandshake(from).ifPresent(Channel::close);
        }
        Optional<String> objection = tooManyConnections(from);
        if (objection.isPresent()) {
            context.log().warnOnce(TOO_MANY, objection.get());
            channel.close();
            return;
        }
        open++;
        openByAddress.merge(from, 1, Integer::sum);
        channels.add(channel);
        handshaking.put(channel, from);
        channel.closeFuture().addListener(closed -> closed(channel, from));
        Handshake.install(channel.pipeline(), new AcceptorHandshake(context, this));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        context.log().error("cannot accept a connection", cause);
        ctx.close();
    }

    private static InetAddress address(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    private Optional<String> tooManyConnections(InetAddress from) {
        if (open >= context.options().maxConnections()) {
            return Optional.of("the connection limit is reached: there are already maxConnections, " + open);
        }
        int fromAddress = openFrom(from);
        return fromAddress >= context.options().maxConnectionsPerAddress()
                ? Optional.of("there are already maxConnectionsPerAddress, " + fromAddress + ", from "
                        + from.getHostAddress())
                : Optional.empty();
    }

    /**
     * Selects an incomplete handshake to close, to make room for a new connection from {@code from}. This is the oldest
     * handshake from that address if the address has reached its limit, or else the oldest from the address that has
     * the most connections among those with an incomplete handshake. Otherwise, any host could lock members out by
     * opening connections and sending nothing.
     */
    private Optional<Channel> longestHandshake(InetAddress from) {
        boolean isOwnLimit = openFrom(from) >= context.options().maxConnectionsPerAddress();
        InetAddress largest = isOwnLimit
                ? from
                : handshaking.values().stream()
                        .max(Comparator.comparingInt(this::openFrom))
                        .orElse(from);
        return handshaking.entrySet().stream()
                .filter(each -> each.getValue().equals(largest))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private int openFrom(InetAddress address) {
        return openByAddress.getOrDefault(address, 0);
    }

    private void closed(Channel channel, InetAddress from) {
        handshaking.remove(channel);
        open--;
        openByAddress.computeIfPresent(from, (address, count) -> count == 1 ? null : count - 1);
        if (open <= context.options().maxConnections() / 2) {
            context.log().resolved(TOO_MANY);
        }
    }

    /** Welcomes or refuses the server that has sent {@code hello}. */
    HelloResponse respond(Hello hello) {
        Membership membership = context.membership().get();
        HelloResponse response = membership.respond(hello);
        if (hello.group().equals(membership.local().group()) && hello.to().equals(membership.self())) {
            context.receiver().met(hello.from().id(), hello.cluster());
        }
        return response instanceof Refused
                ? response
                : conflict(hello, membership).<HelloResponse>map(Refused::new).orElse(response);
    }

    /** The reason to refuse a server because of existing connections: a duplicate id, or too many unknown servers. */
    private Optional<String> conflict(Hello hello, Membership membership) {
        NodeId from = hello.from().id();
        Sender present = senders.getOrDefault(from, bulkSenders.get(from));
        if (present != null && present.channel.isActive() && !present.isSameAs(hello)) {
            if (membership.knows(from)) {
                DuplicateWatch.start(context, present.channel, present.hello.from(), hello.from());
            }
            return Optional.of("another " + from + " is connected with " + membership.self() + ", which listens at "
                    + present.hello.from().address() + " with incarnation " + present.hello.incarnation()
                    + ", while you listen at " + hello.from().address() + " with incarnation " + hello.incarnation());
        }
        return !membership.knows(from) && otherUnknownSenders(from, membership) >= MAX_UNKNOWN_SENDERS
                ? Optional.of(membership.self() + " already has connections from " + MAX_UNKNOWN_SENDERS
                        + " servers that are not members")
                : Optional.empty();
    }

    private long otherUnknownSenders(NodeId from, Membership membership) {
        return Stream.of(senders, bulkSenders)
                .flatMap(connections -> connections.keySet().stream())
                .distinct()
                .filter(id -> !id.equals(from) && !membership.knows(id))
                .count();
    }

    /** Registers the connection of a server after the handshake, and closes its older connection. */
    void welcomed(Hello hello, Channel channel) {
        handshaking.remove(channel);
        hasWelcomed = true;
        context.log().resolved(LoopbackWatch.SUBJECT);
        NodeId from = hello.from().id();
        Sender sender = new Sender(channel, hello);
        Sender older = (hello.isBulk() ? bulkSenders : senders).put(from, sender);
        channel.closeFuture().addListener(closed -> disconnected(from, sender));
        if (older != null) {
            context.log().info(from + " has connected again; closing its older connection");
            older.channel.close();
        }
        context.log().resolved("refused a connection from " + from);
        context.log().debug("accepted a connection from " + from);
        if (!hello.isBulk()) {
            listener.connected(hello.from());
        }
    }

    /** Whether any server has connected since the start. */
    boolean hasWelcomed() {
        return hasWelcomed;
    }

    /** The client address of a connected server, if it has advertised one. Thread-safe. */
    Optional<String> clientAddress(NodeId server) {
        return Optional.ofNullable(senders.get(server))
                .map(sender -> sender.hello().clientAddress())
                .filter(address -> !address.isEmpty());
    }

    private void disconnected(NodeId from, Sender sender) {
        bulkSenders.remove(from, sender);
        if (senders.remove(from, sender)) {
            listener.disconnected(from);
            context.receiver().disconnected(from);
        }
    }

    /**
     * Closes connections of servers that belong to another cluster, as a new membership shows. Reports the remaining
     * connections for messages to the listener again.
     */
    void recheck(Membership membership) {
        Map.copyOf(senders).forEach((from, sender) -> recheck(membership, from, sender));
        Map.copyOf(bulkSenders).forEach((from, sender) -> recheck(membership, from, sender));
    }

    private void recheck(Membership membership, NodeId from, Sender sender) {
        Optional<String> objection = membership.objection(from, sender.hello.cluster());
        if (objection.isPresent()) {
            context.log().info("closing the connection from " + from + ": " + objection.get());
            sender.channel.close();
        } else if (!sender.hello.isBulk()) {
            listener.connected(sender.hello.from());
        }
    }
}
