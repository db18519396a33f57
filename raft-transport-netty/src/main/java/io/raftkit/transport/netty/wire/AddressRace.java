package io.raftkit.transport.netty.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to a host with one or more IP addresses. The first address that accepts wins, as in Happy
 * Eyeballs (RFC 8305). Used on the event loop.
 *
 * <p>The next address is dialled when one fails, or after {@link #STAGGER_MILLIS}. While an address is silent, those
 * that have refused are dialled again, so that it does not delay the connection to a server that restarts:
 *
 * <pre>
 *   10.0.0.1   refused    refused    refused    accepted
 *   fd00::1           dialled ................. closed
 * </pre>
 *
 * If all addresses fail, the attempt fails with the error of the resolver's first address.
 */
// A failed close needs no handling, and the timer is cancelled when the race ends.
@SuppressWarnings("FutureReturnValueIgnored")
final class AddressRace {
    /** Shorter than the 250 ms of the RFC, because every reconnect may pay it. A needless dial costs little. */
    private static final int STAGGER_MILLIS = 50;

    /**
     * The head start of the resolver's first address once every address has had its turn. Without it, a nearer address
     * of the wrong server would win each race.
     */
    private static final int HEAD_START_MILLIS = 500;

    private static final int REDIAL_MILLIS = 100;

    /** The connect timeout of all addresses but the resolver's first. Limits how long a silent one delays a failure. */
    private static final int FURTHER_TIMEOUT_MILLIS = 1000;

    private final Bootstrap sockets;
    private final UnaryOperator<ChannelHandler> security;
    private final List<InetSocketAddress> addresses;
    private final ChannelHandler handler;
    private final Promise<Channel> result;
    private final Queue<InetSocketAddress> untried = new ArrayDeque<>();

    /** The addresses whose first dial has not ended. */
    private final Set<InetSocketAddress> unanswered = new HashSet<>();

    /** The addresses whose last dial has failed before its timeout. */
    private final List<InetSocketAddress> refused = new ArrayList<>();

    private final Set<Channel> connecting = new HashSet<>();
    private @Nullable Future<?> timer;
    private @Nullable Throwable failure;

    AddressRace(
            Bootstrap sockets,
            UnaryOperator<ChannelHandler> security,
            List<InetSocketAddress> addresses,
            ChannelHandler handler,
            Promise<Channel> result) {
        this.sockets = sockets;
        this.security = security;
        this.addresses = addresses;
        this.handler = handler;
        this.result = result;
    }

    /** Begins with the address at {@code turn}, modulo their number. */
    void start(int turn) {
        for (int i = 0; i < addresses.size(); i++) {
            untried.add(addresses.get(Math.floorMod(turn + (long) i, addresses.size())));
        }
        result.addListener(ended -> {
            cancelTimer();
            List.copyOf(connecting).forEach(Channel::close);
        });
        advance(turn != 0 && turn % addresses.size() == 0 ? HEAD_START_MILLIS : STAGGER_MILLIS);
    }

    /** Dials the next address, or again those that have refused. */
    private void advance(int staggerMillis) {
        cancelTimer();
        if (result.isDone()) {
            return;
        }
        InetSocketAddress next = untried.poll();
        if (next != null) {
            unanswered.add(next);
        }
        if (addresses.size() > 1 && !unanswered.isEmpty()) {
            int delay = untried.isEmpty() ? REDIAL_MILLIS : staggerMillis;
            timer = sockets.config().group().schedule(() -> advance(STAGGER_MILLIS), delay, TimeUnit.MILLISECONDS);
        }
        if (next != null) {
            dial(next);
        } else if (!unanswered.isEmpty()) {
            redial();
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void redial() {
        List<InetSocketAddress> again = List.copyOf(refused);
        refused.clear();
        again.forEach(this::dial);
    }

    private void dial(InetSocketAddress address) {
        if (result.isDone()) {
            return;
        }
        Candidate candidate = new Candidate(address);
        ChannelFuture dialled;
        try {
            Bootstrap socket = sockets.clone().disableResolver().handler(security.apply(candidate));
            if (!isFirst(address)) {
                socket.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, FURTHER_TIMEOUT_MILLIS);
            }
            dialled = socket.connect(address);
        } catch (Throwable e) { // otherwise the attempt would never end
            result.tryFailure(e);
            return;
        }
        if (dialled.cause() != null) { // there may be no socket, and listeners would run on another thread
            failed(address, dialled.cause());
            return;
        }
        Channel channel = dialled.channel();
        connecting.add(channel);
        dialled.addListener(ended -> {
            connecting.remove(channel);
            if (!ended.isSuccess()) {
                failed(address, ended.cause());
            } else if (result.setUncancellable() && !result.isDone()) {
                channel.pipeline().addLast(handler).remove(candidate);
                result.setSuccess(channel);
            } else {
                channel.close();
            }
        });
    }

    private boolean isFirst(InetSocketAddress address) {
        return address.equals(addresses.getFirst());
    }

    private void failed(InetSocketAddress address, Throwable cause) {
        remember(address, cause);
        boolean wasFirstDial = unanswered.remove(address);
        if (!(cause instanceof ConnectTimeoutException)) {
            refused.add(address);
        } else if (wasFirstDial) {
            redial(); // a server may have started since the last round
        }
        if (!untried.isEmpty()) {
            advance(STAGGER_MILLIS);
        } else if (connecting.isEmpty()) {
            result.tryFailure(Objects.requireNonNullElse(failure, cause));
        }
    }

    private void remember(InetSocketAddress address, Throwable cause) {
        if (failure == null && isFirst(address)) {
            failure = cause;
        }
    }

    /** Stands in for the handler until the channel has connected, to catch errors in the setup of TLS. */
    private final class Candidate extends ChannelInboundHandlerAdapter {
        private final InetSocketAddress address;

        Candidate(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            remember(address, cause);
        }
    }
}
