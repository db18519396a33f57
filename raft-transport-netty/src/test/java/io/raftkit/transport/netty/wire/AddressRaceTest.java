package io.raftkit.transport.netty.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.tls.InsecureConnectionException;
import io.raftkit.transport.netty.tls.PlainText;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A name with several addresses, in virtual time and without sockets. An address refuses unless the test says more. */
class AddressRaceTest {
    private static final InetSocketAddress A = new HostPort("127.0.0.1", 1).toSocketAddress();
    private static final InetSocketAddress B = new HostPort("127.0.0.2", 1).toSocketAddress();
    private static final InetSocketAddress C = new HostPort("127.0.0.3", 1).toSocketAddress();
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int NEVER = Integer.MAX_VALUE;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ChannelHandler handler = new ChannelInboundHandlerAdapter();

    /** The milliseconds after which an address accepts. */
    private final Map<SocketAddress, Integer> accepting = new HashMap<>();

    private final List<SocketAddress> dialled = new ArrayList<>();
    private final List<Channel> sockets = new ArrayList<>();
    private boolean hasNoSockets;

    AddressRaceTest() {
        loop.freezeTime();
    }

    private Future<Channel> race(int turn, InetSocketAddress... addresses) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop.eventLoop())
                .channelFactory(this::newSocket)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS);
        Promise<Channel> result = loop.eventLoop().newPromise();
        new AddressRace(bootstrap, new PlainText(false)::dialling, List.of(addresses), handler, result).start(turn);
        loop.runPendingTasks();
        return result;
    }

    private Channel newSocket() {
        if (hasNoSockets) {
            throw new ChannelException("Too many open files");
        }
        Channel socket = new FakeSocket();
        sockets.add(socket);
        return socket;
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
            loop.runPendingTasks(); // those that the timers have added
        }
    }

    private void assertWon(Future<Channel> race, InetSocketAddress winner) {
        assertThat(race.isSuccess()).as("connected; dialled %s", dialled).isTrue();
        assertThat(race.getNow().remoteAddress()).isEqualTo(winner);
        assertThat(race.getNow().pipeline().last()).isSameAs(handler);
        assertThat(sockets).filteredOn(Channel::isOpen).containsExactly(race.getNow());
        assertNothingMoreIsDialled();
    }

    private void assertNothingMoreIsDialled() {
        int before = dialled.size();
        pass(500);
        assertThat(dialled).hasSize(before);
    }

    @Test
    void noOtherAddressIsDialledIfTheFirstAccepts() {
        accepting.putAll(Map.of(A, 0, B, 0));
        assertWon(race(0, A, B), A);
        assertThat(dialled).containsExactly(A);
    }

    @Test
    void refusalsLeadToTheNextAddressAtOnce() {
        accepting.put(C, 0);
        assertWon(race(0, A, B, C), C);
    }

    @Test
    void theTurnSelectsTheAddressToBeginWith() {
        accepting.putAll(Map.of(A, 0, B, 0, C, 0));
        assertWon(race(4, A, B, C), B);
    }

    @Test
    void aDistantFirstAddressWinsOnceTheNearerOneHasFailedItsHandshakes() {
        accepting.putAll(Map.of(A, 300, B, 5));
        Future<Channel> race = race(2, A, B);
        pass(300);
        assertWon(race, A);
    }

    @Test
    void aSilentAddressDelaysTheNextByFiftyMilliseconds() {
        accepting.putAll(Map.of(A, NEVER, B, 0));
        Future<Channel> race = race(0, A, B);
        pass(50);
        assertWon(race, B);
    }

    @Test
    void aSilentAddressDoesNotDelayTheConnectionToAServerThatRestarts() {
        accepting.put(B, NEVER);
        Future<Channel> race = race(0, A, B);
        pass(200);
        accepting.put(A, 0);
        pass(100);
        assertWon(race, A);
    }

    @Test
    void aServerThatStartsJustBeforeTheSilentAddressTimesOutIsFound() {
        accepting.put(B, NEVER);
        Future<Channel> race = race(1, A, B);
        pass(999);
        accepting.put(A, 0);
        pass(1);
        assertWon(race, A);
    }

    @Test
    void theFirstAddressHasTheWholeTimeoutAlthoughAnotherRefuses() {
        accepting.put(A, TIMEOUT_MILLIS - 1);
        Future<Channel> race = race(1, A, B);
        pass(TIMEOUT_MILLIS);
        assertWon(race, A);
    }

    @Test
    void ifAllRefuseTheAttemptFailsAtOnceWithTheErrorOfTheFirstAddress() {
        Future<Channel> race = race(1, A, B, C);
        assertThat(race.cause()).hasMessage("refused by " + A);
        assertThat(dialled).containsExactly(B, C, A);
        assertNothingMoreIsDialled();
    }

    @Test
    void aSilentAddressDelaysARefusalByOneSecond() {
        accepting.put(B, NEVER);
        Future<Channel> race = race(0, A, B);
        pass(1_001);
        assertThat(race.cause()).hasMessage("refused by " + A);
        assertThat(sockets).noneMatch(Channel::isOpen);
        assertNothingMoreIsDialled();
    }

    @Test
    void cancellingClosesAllSockets() {
        accepting.putAll(Map.of(A, NEVER, B, NEVER));
        Future<Channel> race = race(0, A, B, C);
        pass(50);
        race.cancel(false);
        assertThat(sockets).hasSize(2).noneMatch(Channel::isOpen);
        assertNothingMoreIsDialled();
    }

    @Test
    void plainTextIsRefusedForEachAddressThatIsNotLoopback() {
        InetSocketAddress remote = new InetSocketAddress("192.0.2.1", 1);
        accepting.put(remote, 0);
        assertThat(race(0, remote, A).cause()).isInstanceOf(InsecureConnectionException.class);
        assertThat(race(0, A, remote).cause()).isInstanceOf(ConnectException.class);
        assertThat(dialled).containsOnly(A);
    }

    @Test
    void anAttemptWithoutSocketsFails() {
        hasNoSockets = true;
        assertThat(race(0, A, B).cause()).hasMessage("Too many open files");
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private final class FakeSocket extends AbstractChannel {
        private final ChannelConfig config = new DefaultChannelConfig(this);
        private @Nullable SocketAddress remote;
        private boolean isOpen = true;

        FakeSocket() {
            super(null);
        }

        @Override
        protected AbstractUnsafe newUnsafe() {
            return new AbstractUnsafe() {
                @Override
                public void connect(SocketAddress address, SocketAddress local, ChannelPromise promise) {
                    remote = address;
                    dialled.add(address);
                    answer(accepting.get(address), promise);
                }
            };
        }

        private void answer(@Nullable Integer delay, ChannelPromise promise) {
            int timeout = config.getConnectTimeoutMillis();
            if (delay == null) {
                promise.tryFailure(new ConnectException("refused by " + remote));
            } else if (delay == 0) {
                promise.trySuccess();
            } else if (delay < timeout) {
                eventLoop().schedule(() -> promise.trySuccess(), delay, TimeUnit.MILLISECONDS);
            } else {
                eventLoop()
                        .schedule(
                                () -> promise.tryFailure(new ConnectTimeoutException()),
                                timeout,
                                TimeUnit.MILLISECONDS);
            }
        }

        @Override
        protected boolean isCompatible(EventLoop any) {
            return true;
        }

        @Override
        protected @Nullable SocketAddress localAddress0() {
            return null;
        }

        @Override
        protected @Nullable SocketAddress remoteAddress0() {
            return remote;
        }

        @Override
        protected void doBind(SocketAddress local) {}

        @Override
        protected void doDisconnect() {}

        @Override
        protected void doClose() {
            isOpen = false;
        }

        @Override
        protected void doBeginRead() {}

        @Override
        protected void doWrite(ChannelOutboundBuffer buffer) {}

        @Override
        public ChannelConfig config() {
            return config;
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public ChannelMetadata metadata() {
            return new ChannelMetadata(false);
        }
    }
}
