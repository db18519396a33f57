package io.raftkit.examples.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.testkit.contract.TransportContract;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link GrpcTransport} passes the contract of transports, and its queues are bounded. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class GrpcTransportIT extends TransportContract {
    private static final int MIB = 1 << 20;

    @Override
    protected Transport create(Endpoint self) {
        return new GrpcTransport();
    }

    @Override
    protected Endpoint endpoint(NodeId id) {
        return LoopbackPorts.endpoint(id);
    }

    @Override
    protected OptionalInt tooLargePayloadBytes() {
        return OptionalInt.of(4 * MIB);
    }

    @Override
    protected boolean tellsThatAPeerHasClosed() {
        return true;
    }

    @Override
    protected Optional<AutoCloseable> deafServer(Endpoint self) {
        return Optional.of(new BlockedServer(self));
    }

    @Test
    void messagesToAServerThatDoesNotReadAreDroppedAndTheRestStayInOrder() {
        Endpoint one = endpoint(NodeId.of("n1"));
        Endpoint two = endpoint(NodeId.of("n2"));
        CompletableFuture<NodeId> congested = new CompletableFuture<>();
        try (Transport sender = create(one);
                BlockedServer blocked = new BlockedServer(two)) {
            sender.start(local(one), new Transport.Receiver() {
                @Override
                public void receive(NodeId from, Envelope envelope) {}

                @Override
                public void congested(NodeId peer) {
                    congested.complete(peer);
                }
            });
            sender.reconfigure(ClusterId.NONE, List.of(one, two), List.of());
            sendUntilItArrives(sender, two.id(), blocked, 0);

            for (int round = 1; round <= 200; round++) {
                sender.send(two.id(), message(round, MIB));
            }
            Eventually.holds("the sender reports the full queue", congested::isDone);
            blocked.released.complete(null);
            sendUntilItArrives(sender, two.id(), blocked, 201);

            assertThat(congested).isCompletedWithValue(two.id());
            // 8 MiB in the queue, 16 undelivered messages, and a window of flow control of up to 8 MiB.
            assertThat(blocked.rounds.stream().filter(round -> round >= 1 && round <= 200))
                    .hasSizeBetween(8, 34)
                    .isSorted();
        }
    }

    private static void sendUntilItArrives(Transport sender, NodeId to, BlockedServer server, long round) {
        Eventually.holds("message " + round + " arrives", () -> {
            sender.send(to, message(round, 0));
            return server.rounds.contains(round);
        });
    }

    private static Envelope message(long round, int bytes) {
        LogEntry entry = LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.wrap(new byte[bytes]));
        return new Envelope(
                GroupId.DEFAULT, ClusterId.NONE, new Message.AppendEntries(1, round, LogId.ZERO, List.of(entry), 0));
    }

    private static Transport.Local local(Endpoint self) {
        return new Transport.Local(GroupId.DEFAULT, self, new Incarnation(UUID.randomUUID()));
    }

    /** A server that stays in its first delivery until it is released. */
    private static final class BlockedServer implements AutoCloseable {
        final List<Long> rounds = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        private final Transport transport = new GrpcTransport();

        BlockedServer(Endpoint self) {
            transport.start(local(self), (from, envelope) -> {
                rounds.add(((Message.AppendEntries) envelope.message()).round());
                released.join();
            });
        }

        @Override
        public void close() {
            released.complete(null);
            transport.close();
        }
    }
}
