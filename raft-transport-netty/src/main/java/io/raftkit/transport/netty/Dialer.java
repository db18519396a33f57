package io.raftkit.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;

/** Opens connections to other servers. */
@FunctionalInterface
interface Dialer {
    /**
     * Starts to connect, and adds {@code first} to the new channel's pipeline. If the address is a name, {@code turn}
     * selects the IP address to try first. The future completes on the event loop; cancelling it ends the attempt.
     */
    Future<Channel> dial(InetSocketAddress address, int turn, ChannelHandler first);
}
