package io.raftkit.examples.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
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
import io.raftkit.model.RaftConfig;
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
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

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
            // 64 MiB in the queue, 16 undelivered messages, and a window of flow control of up to 8 MiB.
            assertThat(blocked.rounds.stream().filter(round -> round >= 1 && round <= 200))
                    .hasSizeBetween(64, 90)
                    .isSorted();
        }
    }

    @Test
    void burstOfAsMuchAsANodeMayForwardIsNotDropped() {
        Endpoint one = endpoint(NodeId.of("n1"));
        Endpoint two = endpoint(NodeId.of("n2"));
        int burst = (int) (RaftConfig.DEFAULTS.maxPendingBytes() / MIB);
        try (Transport sender = create(one);
                BlockedServer blocked = new BlockedServer(two)) {
            sender.start(local(one), (from, envelope) -> {});
            sender.reconfigure(ClusterId.NONE, List.of(one, two), List.of());
            sendUntilItArrives(sender, two.id(), blocked, 0);

            for (int round = 1; round <= burst; round++) {
                sender.send(two.id(), message(round, MIB - 1024));
            }
            blocked.released.complete(null);
            sendUntilItArrives(sender, two.id(), blocked, burst + 1);

            assertThat(blocked.rounds.stream().filter(round -> round >= 1 && round <= burst))
                    .hasSize(burst);
        }
    }

    @Test
    void nameThatDoesNotResolveCausesOneWarningAndNoStackTrace() {
        String name = "x".repeat(64) + ".invalid"; // the label is too long, so no name server is asked
        Endpoint one = endpoint(NodeId.of("n1"));
        Endpoint two = endpoint(NodeId.of("n2"));
        Endpoint unknown = new Endpoint(NodeId.of("n3"), name + ":7000");
        try (Warnings warnings = new Warnings(name);
                Transport sender = create(one)) {
            sender.start(local(one), (from, envelope) -> {});
            sender.reconfigure(ClusterId.NONE, List.of(one, two, unknown), List.of());
            Eventually.holds("the name is reported", () -> !warnings.lines.isEmpty());

            for (int restart = 0; restart < 3; restart++) { // each needs another round of dialling
                try (BlockedServer server = new BlockedServer(two)) {
                    server.released.complete(null);
                    sendUntilItArrives(sender, two.id(), server, restart);
                }
            }

            assertThat(warnings.lines).singleElement().asString().startsWith("n1 cannot resolve the name of n3");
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

    /** The lines with a given text that the transport logs, or gRPC, which uses {@code java.util.logging}. */
    private static final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {
        final List<String> lines = new CopyOnWriteArrayList<>();
        private final String text;
        private final Logger ofTransport = (Logger) LoggerFactory.getLogger(GrpcTransport.class);
        private final java.util.logging.Logger ofGrpc = java.util.logging.Logger.getLogger("io.grpc");
        private final Handler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                add(new SimpleFormatter().formatMessage(line));
            }
        };

        Warnings(String text) {
            this.text = text;
            start();
            ofTransport.addAppender(this);
            ofGrpc.addHandler(handler);
        }

        @Override
        protected void append(ILoggingEvent line) {
            add(line.getFormattedMessage());
        }

        private void add(String line) {
            if (line.contains(text)) {
                lines.add(line);
            }
        }

        @Override
        public void close() {
            ofTransport.detachAppender(this);
            ofGrpc.removeHandler(handler);
        }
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
