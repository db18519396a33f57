package io.raftkit.bench.micro;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.LocalCluster;
import io.raftkit.bench.cluster.Samples;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Sends messages from one {@link Transport} to another, on the same code path as a node's messages. */
final class TransportLink implements Link {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final Incarnation INCARNATION = new Incarnation(new UUID(3, 3));
    private static final int LENGTH_BYTES = 4;

    /** Limit of bytes in flight. The transport drops messages if its queue is full. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** How long the sender parks when the window is full. */
    private static final long PARK_NANOS = 20_000;

    /**
     * How often the receiver updates the shared count of arrived messages per send window. An update for each message
     * would make both threads contend for a cache line.
     */
    private static final int UPDATES_PER_WINDOW = 16;

    private final Envelope message;
    private final Envelope response = Samples.appendEntriesResponse();
    private final int frameBytes;
    private final int window;
    private final Transport sender;
    private final Transport receiver;
    private volatile Task task = new Task(0, false, 1);

    /** One call of {@link #stream} or {@link #roundTrips}. */
    private static final class Task {
        final CompletableFuture<Integer> done = new CompletableFuture<>();
        final int messages;
        final boolean hasResponses;

        /** Messages that have arrived, updated once for every {@link #updateInterval} messages. */
        volatile int arrived;

        private final int updateInterval;
        private int counted;

        Task(int messages, boolean hasResponses, int updateInterval) {
            this.messages = messages;
            this.hasResponses = hasResponses;
            this.updateInterval = updateInterval;
        }

        /** Counts a message and tells whether it is the last one. Called by one thread only. */
        boolean countAndCheckLast() {
            counted++;
            if (counted % updateInterval == 0) {
                arrived = counted;
            }
            return counted == messages;
        }
    }

    TransportLink(AdapterFactory factory, int entries, Path directory) throws Exception {
        this.message = Samples.appendEntries(entries);
        this.frameBytes = LENGTH_BYTES + MessageCodec.encode(message).sizeBytes();
        this.window = Math.max(2, WINDOW_BYTES / frameBytes);
        this.sender = factory.transport(N1, Files.createTempDirectory(directory, "n1-"));
        this.receiver = factory.transport(N2, Files.createTempDirectory(directory, "n2-"));
        try {
            List<Endpoint> members = LocalCluster.freeEndpoints(1, 2);
            sender.start(
                    new Transport.Local(GroupId.DEFAULT, members.get(0), INCARNATION),
                    (from, envelope) -> responseArrived());
            receiver.start(
                    new Transport.Local(GroupId.DEFAULT, members.get(1), INCARNATION),
                    (from, envelope) -> messageArrived());
            sender.reconfigure(message.cluster(), members, List.of());
            receiver.reconfigure(message.cluster(), members, List.of());
            awaitConnections();
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /** Repeats a message until it is answered, because the transport drops messages until it is connected. */
    private void awaitConnections() throws InterruptedException, ExecutionException, TimeoutException {
        Task first = new Task(1, true, 1);
        task = first;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!first.done.isDone() && System.nanoTime() < end) {
            sender.send(N2, message);
            TimeUnit.MILLISECONDS.sleep(20);
        }
        first.done.get(1, TimeUnit.SECONDS);
        // Lets the repeated messages arrive, which would otherwise count for the first measurement.
        TimeUnit.MILLISECONDS.sleep(100);
    }

    private void messageArrived() {
        Task now = task;
        if (now.hasResponses) {
            receiver.send(N1, response);
        } else if (now.countAndCheckLast()) {
            now.done.complete(now.messages);
        }
    }

    private void responseArrived() {
        Task now = task;
        if (now.hasResponses && now.countAndCheckLast()) {
            now.done.complete(now.messages);
        } else if (now.hasResponses && now.arrived < now.messages) {
            sender.send(N2, message);
        }
    }

    @Override
    public void stream(int messages) throws InterruptedException, ExecutionException, TimeoutException {
        Task next = new Task(messages, false, Math.max(1, window / UPDATES_PER_WINDOW));
        task = next;
        int known = 0;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        for (int sent = 0; sent < messages; sent++) {
            while (sent - known >= window) {
                known = next.arrived;
                if (sent - known >= window) {
                    if (System.nanoTime() > end) {
                        throw new TimeoutException(known + " of " + messages + " messages have arrived");
                    }
                    LockSupport.parkNanos(PARK_NANOS);
                }
            }
            sender.send(N2, message);
        }
        next.done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void roundTrips(int count) throws InterruptedException, ExecutionException, TimeoutException {
        Task next = new Task(count, true, 1);
        task = next;
        sender.send(N2, message);
        next.done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public int frameBytes() {
        return frameBytes;
    }

    @Override
    public void close() {
        sender.close();
        receiver.close();
    }
}
