package io.raftkit.testkit.contract;

import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends messages between the peers of a test, again and again until one is delivered: a transport may lose some, but
 * not all.
 */
final class MessageExchange {
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    static final long POLL_NANOS = 5_000_000;

    private static final Guarantee NEVER_BLOCKS = new Guarantee("send never blocks");
    private static final Incarnation LIFE = new Incarnation(new UUID(3, 3));
    private static final int MAX_POLLS = 4000;
    private static final int ATTEMPTS = 20;
    private static final int POLLS_PER_RESEND = 40;

    /**
     * The polls at which a message is resent in addition to the regular interval. The first message is often dropped
     * because its connection is not open yet.
     */
    private static final Set<Integer> EARLY_RESENDS = Set.of(3, 8, 20);

    /**
     * The maximum time to wait for a delivery. It is counted in polls, so that time in which the process does not run
     * does not count.
     */
    static final Duration TIMEOUT = Duration.ofNanos(MAX_POLLS * POLL_NANOS);

    private final DeliveryChecks deliveries;
    private final Runnable passTime;
    private final Supplier<Duration> callTimeout;
    private final AtomicLong numbers = new AtomicLong();

    /** {@code passTime} waits for one poll interval; a call to the transport may take {@code callTimeout}. */
    MessageExchange(DeliveryChecks deliveries, Runnable passTime, Supplier<Duration> callTimeout) {
        this.deliveries = deliveries;
        this.passTime = passTime;
        this.callTimeout = callTimeout;
    }

    static Envelope envelope(Message message) {
        return new Envelope(GroupId.DEFAULT, CLUSTER, message);
    }

    static Envelope numbered(long number) {
        return envelope(new Message.VoteResponse(number, true, LIFE));
    }

    /** A message that no other message of the test equals. */
    Envelope nextMessage() {
        return numbered(1000 + numbers.incrementAndGet());
    }

    /** A message with a payload of {@code payloadBytes}. */
    Envelope largeMessage(int payloadBytes) {
        byte[] payload = new byte[payloadBytes];
        payload[payloadBytes / 2] = 1;
        LogEntry entry = LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.wrap(payload));
        return envelope(new Message.AppendEntries(1, numbers.incrementAndGet(), LogId.ZERO, List.of(entry), 0));
    }

    /** Sends messages until one is delivered. */
    void awaitAnyDelivery(Guarantee guarantee, TransportPeer from, TransportPeer to) {
        Set<DeliveryChecks.Delivery> sent = ConcurrentHashMap.newKeySet();
        await(
                guarantee,
                "a message from " + from.id() + " to " + to.id(),
                () -> sent.stream().anyMatch(deliveries::hasArrived),
                () -> {
                    Envelope envelope = nextMessage();
                    sent.add(new DeliveryChecks.Delivery(from.id(), to.id(), envelope));
                    from.send(to.id(), envelope);
                });
    }

    /** Sends messages in both directions until one is delivered in each. */
    void awaitBothWays(Guarantee guarantee, TransportPeer here, TransportPeer there) {
        awaitAnyDelivery(guarantee, here, there);
        awaitAnyDelivery(guarantee, there, here);
    }

    /** Sends messages of {@code cluster}, running {@code meanwhile} after each; returns whether any was delivered. */
    boolean isAnyDelivered(ClusterId cluster, TransportPeer from, TransportPeer to, Runnable meanwhile) {
        List<DeliveryChecks.Delivery> sent = new ArrayList<>();
        for (int i = 0; i < ATTEMPTS; i++) {
            Envelope envelope =
                    new Envelope(GroupId.DEFAULT, cluster, nextMessage().message());
            sent.add(new DeliveryChecks.Delivery(from.id(), to.id(), envelope));
            from.send(to.id(), envelope);
            meanwhile.run();
        }
        return sent.stream().anyMatch(deliveries::hasArrived);
    }

    /** Sends many messages in both directions without waiting for their delivery. */
    void burst(TransportPeer here, TransportPeer there, int messages) {
        for (int i = 0; i < messages; i++) {
            here.send(there.id(), nextMessage());
            there.send(here.id(), nextMessage());
        }
    }

    /** Sends {@code envelope} until it is delivered. */
    void awaitDelivery(Guarantee guarantee, TransportPeer from, TransportPeer to, Envelope envelope) {
        DeliveryChecks.Delivery delivery = new DeliveryChecks.Delivery(from.id(), to.id(), envelope);
        await(
                guarantee,
                delivery.toString(),
                () -> deliveries.hasArrived(delivery),
                () -> from.send(to.id(), envelope));
    }

    /** Waits until {@code condition} holds, and calls {@code resend} from time to time. */
    void await(Guarantee guarantee, String what, BooleanSupplier condition, Runnable resend) {
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            deliveries.verify();
            if (condition.getAsBoolean()) {
                return;
            }
            if (poll % POLLS_PER_RESEND == 0 || EARLY_RESENDS.contains(poll)) {
                resend.run();
            }
            passTime.run();
        }
        throw guarantee.violated("Not seen within " + TIMEOUT.toSeconds() + " s: " + what);
    }

    /** Waits for {@code millis}, so that a test can check that an event does not occur in that time. */
    void pause(long millis) {
        for (long poll = 0; poll < TimeUnit.MILLISECONDS.toNanos(millis) / POLL_NANOS; poll++) {
            passTime.run();
        }
    }

    /** Sends on a thread of its own, and fails if the call blocks. */
    void sendWithoutBlocking(TransportPeer from, NodeId to, Envelope envelope) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        Thread sending = new Thread(() -> {
            try {
                from.send(to, envelope);
                sent.complete(null);
            } catch (AssertionError e) {
                sent.completeExceptionally(e);
            }
        });
        sending.setDaemon(true);
        sending.start();
        awaitReturn(sent, "sending to " + to);
    }

    /** Waits for a call to return, and rethrows its failure. */
    void awaitReturn(CompletableFuture<Void> sent, String what) {
        try {
            sent.get(callTimeout.get().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof AssertionError failure ? failure : NEVER_BLOCKS.violated(what + " failed", e);
        } catch (TimeoutException e) {
            throw NEVER_BLOCKS.violated(
                    what + " has not returned after " + callTimeout.get().toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw NEVER_BLOCKS.violated(what + " was interrupted", e);
        }
    }
}
