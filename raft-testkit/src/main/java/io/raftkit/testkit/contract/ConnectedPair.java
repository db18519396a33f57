package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.model.NodeId;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Two connected servers, with the checks of {@link TransportContract} for the transport's event loop, closing, payload
 * limit, reachability and link status.
 */
final class ConnectedPair {
    private static final Guarantee LOOP =
            new Guarantee("the loop of openLoop runs tasks, delivers the messages, and ends with close");
    private static final Guarantee WAITS = new Guarantee("close waits until the last delivery has returned");
    private static final Guarantee SAME_LIMIT =
            new Guarantee("maxPayloadBytes is positive, the same on all servers, and never changes");
    private static final Guarantee REACHABLE =
            new Guarantee("isReachable is true for an address at which other servers reach this one");
    private static final Guarantee LINK = new Guarantee("link is empty, or tells whether messages can be sent");

    /** The time to wait for something that must not happen. A slow machine can hide a violation, but not cause one. */
    private static final long WATCH_MILLIS = 200;

    private final MessageExchange exchange;
    private final TransportPeer one;
    private final TransportPeer two;
    private final int firstLimit;

    ConnectedPair(MessageExchange exchange, TransportPeer one, TransportPeer two, Guarantee connects) {
        this.exchange = exchange;
        this.one = one;
        this.two = two;
        this.firstLimit = one.maxPayloadBytes();
        TransportPeer.formCluster(one, two);
        exchange.awaitBothWays(connects, one, two);
    }

    void checkLoop() {
        assumeTrue(two.loop().isPresent(), "this transport has no event loop");
        EventLoop loop = two.loop().orElseThrow();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        loop.execute(() -> threads.add(Thread.currentThread()));
        exchange.await(LOOP, "a task of the loop", () -> !threads.isEmpty(), () -> {});
        AtomicBoolean isDelivered = new AtomicBoolean();
        two.duringDelivery(() -> {
            threads.add(Thread.currentThread());
            isDelivered.set(true);
        });
        exchange.await(LOOP, "a delivery", isDelivered::get, this::send);
        LOOP.check(threads.size() == 1, "Tasks and deliveries run on different threads: " + threads);
        two.close();
        AtomicBoolean hasRun = new AtomicBoolean();
        loop.execute(() -> hasRun.set(true));
        exchange.pause(WATCH_MILLIS);
        LOOP.check(!hasRun.get(), "The loop has run a task that was added after close");
    }

    void checkCloseWaits() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Boolean> hasClosedEarly = new CompletableFuture<>();
        two.duringDelivery(() -> {
            if (isFirst.getAndSet(false)) {
                Thread.ofPlatform().name("closing").daemon().start(() -> close(closed));
                hasClosedEarly.complete(closed.handle((done, failure) -> true)
                        .completeOnTimeout(false, WATCH_MILLIS, TimeUnit.MILLISECONDS)
                        .join());
            }
        });
        exchange.await(WAITS, "a delivery", hasClosedEarly::isDone, this::send);
        exchange.awaitReturn(closed, "close");
        WAITS.check(!hasClosedEarly.join(), "close has returned while receive was running on another thread");
    }

    private void close(CompletableFuture<Void> closed) {
        try {
            two.close();
            closed.complete(null);
        } catch (AssertionError e) {
            closed.completeExceptionally(e);
        }
    }

    void checkDescriptions() {
        SAME_LIMIT.check(
                firstLimit > 0 && one.maxPayloadBytes() == firstLimit && two.maxPayloadBytes() == firstLimit,
                "It was " + firstLimit + " at n1, and is now " + one.maxPayloadBytes() + " there and "
                        + two.maxPayloadBytes() + " at n2");
        Transport transport = one.transport();
        REACHABLE.check(transport.isReachable(one.endpoint().address()), "It is false for " + one.endpoint());
        exchange.await(
                LINK,
                "n1 reports that it is connected to n2, which receives its messages",
                () -> transport.link(two.id()).map(Transport.Link::isConnected).orElse(true),
                this::send);
        try {
            LINK.check(
                    !transport
                            .link(NodeId.of("nobody"))
                            .map(Transport.Link::isConnected)
                            .orElse(false),
                    "n1 reports that it is connected to a server that does not exist");
        } catch (RuntimeException e) {
            throw LINK.violated("link throws for an unknown server", e);
        }
    }

    private void send() {
        one.send(two.id(), exchange.nextMessage());
    }
}
