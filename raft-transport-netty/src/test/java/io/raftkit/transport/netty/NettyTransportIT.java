package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.N1;
import static io.raftkit.transport.netty.Messages.N2;
import static io.raftkit.transport.netty.Messages.large;
import static io.raftkit.transport.netty.Messages.number;
import static io.raftkit.transport.netty.Messages.numbered;
import static io.raftkit.transport.netty.TestServer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.TransportException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Transport.Local;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.wire.Sockets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Behaviour of this transport beyond the contract that all transports share. */
@Timeout(1800)
class NettyTransportIT {
    private static final int MIB = 1 << 20;

    /** Longer than a label in DNS may be: the lookup fails without a query. */
    private static final String UNKNOWN_HOST = "x".repeat(64);

    @AfterAll
    static void everyBufferWasReleased() {
        LeakRecorder.assertNothingLeaked();
    }

    @Test
    void messagesArriveBothWaysInOrder() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            TestServer.join(one, two);
            one.awaitConnection(two);
            two.awaitConnection(one);
            for (int i = 0; i < 10_000; i++) {
                one.send(two, numbered(i));
                two.send(one, numbered(-1 - i + 20_000));
            }
            for (int i = 0; i < 10_000; i++) {
                assertThat(number(two.next(N1))).isEqualTo(i);
                assertThat(number(one.next(N2))).isEqualTo(-1 - i + 20_000);
            }
        }
    }

    @Test
    void aMessageLongerThanTheLimitIsDroppedAndTheConnectionStaysOpen() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            TestServer.join(one, two);
            one.awaitConnection(two);
            long dropped = one.transport.droppedMessages();
            one.send(two, large(5, 4 * MIB));
            one.send(two, numbered(6));
            assertThat(number(two.next(N1))).isEqualTo(6);
            assertThat(one.transport.droppedMessages()).isEqualTo(dropped + 1);
            assertThat(one.transport.risks()).singleElement().asString().contains("maxFrameBytes");
        }
    }

    @Test
    void aPeerThatClosesIsReportedWithinHalfAHeartbeat() {
        Duration limit = RaftConfig.DEFAULTS.heartbeatInterval().dividedBy(2);
        // One fast report is enough: a busy processor delays some of them.
        await("a report within " + limit, () -> timeUntilAClosedPeerIsReported().compareTo(limit) < 0);
    }

    @SuppressWarnings("try") // The test is about closing early.
    private static Duration timeUntilAClosedPeerIsReported() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            TestServer.join(one, two);
            one.awaitConnection(two);
            two.awaitConnection(one);
            assertThat(one.hasNoneDisconnected()).isTrue();
            long closing = System.nanoTime();
            two.close();
            assertThat(one.nextDisconnected()).isEqualTo(N2);
            Duration time = Duration.ofNanos(System.nanoTime() - closing);
            assertThat(two.hasNoneDisconnected())
                    .as("reports to the peer that closed")
                    .isTrue();
            return time;
        }
    }

    @Test
    @SuppressWarnings("try") // The test is about closing early.
    void anUnknownServerIsHeardAndAnsweredWhileItIsConnected() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            one.join(Messages.CLUSTER, one.endpoint());
            two.join(ClusterId.NONE, one.endpoint(), two.endpoint());
            two.awaitConnection(one);
            one.awaitConnection(two);
            two.close();
            assertThat(one.nextDisconnected()).isEqualTo(N2);
        }
    }

    @Test
    void aServerThatMovesIsReachedAtTheAddressThatItAnnouncesBeforeTheConfigurationChanges() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            one.join(Messages.CLUSTER, one.endpoint(), LoopbackPorts.closed(N2));
            two.join(Messages.CLUSTER, one.endpoint(), two.endpoint());
            one.awaitConnection(two);
        }
    }

    @Test
    void aServerTellsTheOthersWhereItServesItsClients() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(
                        N2, TestServer.steady().clientAddress("host2:80").build())) {
            TestServer.join(one, two);
            one.awaitConnection(two);
            two.awaitConnection(one);
            assertThat(one.transport.clientAddress(N2)).contains("host2:80");
            assertThat(two.transport.clientAddress(N1)).isEmpty();
        }
    }

    @Test
    void aPeerThatMovesIsConnectedToAtItsNewAddress() {
        try (TestServer one = TestServer.start(N1);
                TestServer before = TestServer.start(N2);
                TestServer after = TestServer.start(N2)) {
            TestServer.join(one, before);
            one.awaitConnection(before);
            TestServer.join(one, after);
            assertThat(before.nextDisconnected()).isEqualTo(N1);
            one.awaitConnection(after);
            one.send(after, numbered(1));
            assertThat(number(after.next(N1))).isEqualTo(1);
            assertThat(before.receivedCount()).isZero();
        }
    }

    @Test
    void hostNamesAreLookedUp() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            two.join(Messages.CLUSTER, one.endpoint(), two.endpoint());
            one.join(Messages.CLUSTER, one.endpoint(), new Endpoint(N2, "localhost:" + two.transport.port()));
            one.awaitConnection(two);
        }
    }

    @Test
    void unusableAddressesDoNotAffectOtherPeers() {
        try (TestServer one = TestServer.start(N1);
                TestServer two = TestServer.start(N2)) {
            Endpoint[] members = {
                one.endpoint(),
                two.endpoint(),
                Endpoint.parse("n3=no port"),
                Endpoint.parse("n4=" + UNKNOWN_HOST + ":1"),
                Endpoint.parse("n5=127.0.0.1:0")
            };
            one.join(Messages.CLUSTER, members);
            two.join(Messages.CLUSTER, members);
            one.awaitConnection(two);
            two.awaitConnection(one);
        }
    }

    @Test
    void keepAlivesKeepAnIdleConnectionOpen() {
        Duration idleTimeout = Duration.ofMillis(300);
        NettyOptions options = TestServer.steady().idleTimeout(idleTimeout).build();
        try (TestServer one = TestServer.start(N1, options);
                TestServer two = TestServer.start(N2, options)) {
            TestServer.join(one, two);
            // A process that is paused for longer than the timeout loses its connections: then try again.
            await("connections that stay open for 4 idle timeouts", () -> {
                one.sendUntilReceived(two, 1);
                two.sendUntilReceived(one, 1);
                one.forgetDisconnected();
                two.forgetDisconnected();
                long dropped = one.transport.droppedMessages();
                long start = System.nanoTime();
                await("4 idle timeouts to pass", () -> System.nanoTime() - start > 4 * idleTimeout.toNanos());
                one.send(two, numbered(2));
                return two.hasReceived(N1, 2)
                        && one.transport.droppedMessages() == dropped
                        && one.hasNoneDisconnected()
                        && two.hasNoneDisconnected();
            });
        }
    }

    @Test
    void aPortInUseIsReportedInOneLine() {
        try (TestServer one = TestServer.start(N1);
                NettyTransport second = NettyTransport.listenOn("127.0.0.1", one.transport.port())) {
            assertThatThrownBy(() -> second.start(Messages.local(N2), (from, envelope) -> {}))
                    .isInstanceOf(TransportException.class)
                    .satisfies(e -> assertThat(e)
                            .hasMessage("cannot listen on 127.0.0.1:" + one.transport.port() + ": "
                                    + Sockets.reason(Objects.requireNonNull(e.getCause()))
                                    + "; is another node running there? Stop it, or choose another port"))
                    .hasMessageNotContaining("bind");
        }
    }

    @Test
    void aServerListensOnItsOwnAddressByDefault() {
        Local free = new Local(GroupId.DEFAULT, Endpoint.parse("n1=localhost:0"), Messages.INCARNATION);
        Local noHost = new Local(GroupId.DEFAULT, Endpoint.parse("n1=" + UNKNOWN_HOST + ":1"), Messages.INCARNATION);
        Local noPort = new Local(GroupId.DEFAULT, Endpoint.parse("n1=localhost"), Messages.INCARNATION);
        try (NettyTransport own = NettyTransport.create();
                NettyTransport any = NettyTransport.listenOn(0)) {
            own.start(free, (from, envelope) -> {});
            any.start(new Local(GroupId.DEFAULT, Endpoint.parse("n1=:9"), Messages.INCARNATION), (from, e) -> {});
            assertThat(own.port()).isPositive();
            assertThat(any.port()).isPositive().isNotEqualTo(9);
        }
        assertThatThrownBy(() -> NettyTransport.create().start(noHost, (from, envelope) -> {}))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining(UNKNOWN_HOST + ":1: unknown host");
        assertThatThrownBy(() -> NettyTransport.create().start(noPort, (from, envelope) -> {}))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("expected host:port");
    }

    @Test
    void aTransportIsStartedOnce() {
        try (TestServer one = TestServer.start(N1)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> one.transport.start(Messages.local(N1), (from, envelope) -> {}));
        }
        NettyTransport never = NettyTransport.create();
        assertThatIllegalStateException().isThrownBy(never::port);
        never.send(N1, numbered(1));
        never.close();
        assertThatIllegalStateException().isThrownBy(() -> never.start(Messages.local(N1), (from, envelope) -> {}));
    }

    @Test
    @SuppressWarnings("try") // The test is about closing early.
    void closeDuringTrafficThrowsNothingAndNothingIsDeliveredAfterIt() throws Exception {
        AtomicBoolean closed = new AtomicBoolean();
        AtomicBoolean late = new AtomicBoolean();
        CountDownLatch busy = new CountDownLatch(1000);
        try (TestServer one = TestServer.start(N1);
                NettyTransport two = NettyTransport.listenOn("127.0.0.1", LoopbackPorts.next())) {
            two.start(Messages.local(N2), (from, envelope) -> {
                late.compareAndSet(false, closed.get());
                busy.countDown();
            });
            List<Endpoint> members = List.of(one.endpoint(), new Endpoint(N2, "127.0.0.1:" + two.port()));
            one.transport.reconfigure(Messages.CLUSTER, members, List.of());
            two.reconfigure(Messages.CLUSTER, members, List.of());
            AtomicBoolean stop = new AtomicBoolean();
            CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> {
                while (!stop.get()) {
                    one.transport.send(N2, numbered(1));
                    two.send(N1, numbered(1));
                    // Leaves the processor to the event loops.
                    LockSupport.parkNanos(1);
                }
            });
            await("1,000 messages", () -> busy.getCount() == 0);
            two.close();
            closed.set(true);
            one.close();
            stop.set(true);
            await("the sending thread to end", sending::isDone);
            sending.get();
            two.reconfigure(Messages.CLUSTER, members, List.of());
        }
        assertThat(late).isFalse();
        await("the event loop's thread to end", () -> threadsOf("n1") == 0);
    }

    @Test
    void aReceiverMayCloseTheTransport() {
        NettyTransport two = NettyTransport.listenOn("127.0.0.1", LoopbackPorts.next());
        AtomicBoolean closed = new AtomicBoolean();
        try (TestServer one = TestServer.start(N1)) {
            two.start(Messages.local(N2), (from, envelope) -> {
                two.close();
                closed.set(true);
            });
            List<Endpoint> members = List.of(one.endpoint(), new Endpoint(N2, "127.0.0.1:" + two.port()));
            one.transport.reconfigure(Messages.CLUSTER, members, List.of());
            two.reconfigure(Messages.CLUSTER, members, List.of());
            await("the receiver to close its transport", () -> {
                one.transport.send(N2, numbered(1));
                return closed.get();
            });
        }
        await("the event loop's thread to end", () -> threadsOf("n2") == 0);
    }

    private static long threadsOf(String node) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("raftkit-" + node + "-net"))
                .count();
    }
}
