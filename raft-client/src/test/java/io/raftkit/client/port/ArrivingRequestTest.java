package io.raftkit.client.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.client.access.AccessPolicy;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.session.SessionRequest;
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import io.raftkit.transport.netty.wire.TransportLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A port of a JVM with 64 MiB of heap, without sockets. Its clients send only while the port reads. */
class ArrivingRequestTest {
    private static final int MIB = 1 << 20;
    private static final int LIMIT = 8 * MIB;
    private static final int READ_BYTES = 50_000;

    private final Random random = new Random(1);
    private final VirtualCluster cluster = new VirtualCluster();
    private final RaftNode node = start();
    private final PortLoop.Shared port = new PortLoop.Shared(
            new PortTarget.Standalone(node),
            new ClientAuthorizer(node.id(), AccessPolicy.ofPort(node.id(), null), false),
            new EventRequestQuota(),
            new AtomicBoolean(),
            new RequestMemory(8L * LIMIT),
            UnsentAnswers.ofThisJvm(),
            new TransportLog("n1", warning -> {}));
    private final List<Client> clients = new ArrayList<>();

    /** The answer to a query is its hash code. */
    private RaftNode start() {
        Echo machine = new Echo() {
            @Override
            public Bytes query(Bytes query) {
                return Bytes.utf8("" + query.hashCode());
            }
        };
        cluster.start("n1", builder -> builder.members("n1=a").stateMachine(machine));
        cluster.await(() -> cluster.node("n1").health().isReady());
        return cluster.node("n1");
    }

    private final class Client {
        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final Frame request;
        private final ByteBuf unsent;

        Client(Frame request) {
            this.request = request;
            clients.add(this);
            channel.freezeTime();
            new PortLoop(channel.eventLoop(), port).add(channel);
            Bytes hello = ClientHandshake.encode(
                    new ClientHandshake.Hello(node.id(), ClusterId.NONE, "", ClientHandshake.GROUPS_REVISION));
            channel.writeInbound(FrameWriter.frame(channel.alloc(), hello));
            channel.releaseOutbound();
            EmbeddedChannel encoder = new EmbeddedChannel();
            Frame.append(encoder, Bytes.EMPTY, List.of(request));
            encoder.flush();
            unsent = encoder.readOutbound();
        }

        /** Sends what one read of the port takes, and returns whether it has taken anything. */
        boolean sendSome() {
            channel.runPendingTasks();
            boolean sends = unsent.isReadable() && channel.config().isAutoRead();
            if (sends) {
                channel.writeInbound(unsent.readRetainedSlice(Math.min(READ_BYTES, unsent.readableBytes())));
            }
            return sends;
        }

        /** Sends until at most {@code bytes} are left, or the port stops reading. */
        Client sendAllBut(int bytes) {
            while (unsent.readableBytes() > bytes && sendSome()) {
                // one read after the other
            }
            return this;
        }

        String reply() throws ProtocolViolationException {
            cluster.pass(VirtualCluster.HEARTBEAT);
            channel.runPendingTasks();
            ByteBuf written = Unpooled.wrappedBuffer(channel.outboundMessages().toArray(ByteBuf[]::new));
            while (written.isReadable()) {
                byte[] encoded = new byte[written.readInt()];
                written.readBytes(encoded);
                Frame frame = Frame.decode(Bytes.wrap(encoded));
                if (frame.kind() == Kind.ANSWER || frame.kind() == Kind.FAILURE) {
                    return frame.kind() == Kind.ANSWER
                            ? frame.body().toUtf8()
                            : Failure.decode(frame, 0).toString();
                }
            }
            return "no reply";
        }

        void assertAnswered() throws ProtocolViolationException {
            assertThat(reply()).isEqualTo("" + request.body().hashCode());
        }
    }

    private Client query(int length) {
        byte[] query = new byte[length];
        random.nextBytes(query);
        return new Client(new Frame(Kind.READ, 1, 0, Consistency.LOCAL.toString(), Bytes.wrap(query)));
    }

    private Client command(int length) {
        return new Client(
                Frame.request(Kind.COMMAND, new SessionRequest.Apply(1, 1, 0, Bytes.wrap(new byte[length])).encode()));
    }

    @AfterEach
    void close() {
        for (Client client : clients) {
            client.unsent.release();
            client.channel.finishAndReleaseAll();
        }
        cluster.close();
    }

    @Test
    void anOversizedCommandIsRefusedForGoodWithoutTakingMemory() throws Exception {
        query(LIMIT).sendAllBut(MIB);

        assertThat(command(3 * MIB).sendAllBut(0).reply())
                .contains("InvalidRequestException", "has " + (3 * MIB + SessionRequest.HEADER_BYTES) + " bytes")
                .contains("maxCommandBytes is " + MIB);
    }

    @Test
    void theLongestCommandIsNotRefusedByItsLength() throws Exception {
        int longest = MIB - SessionRequest.HEADER_BYTES;

        assertThat(command(longest).sendAllBut(0).reply()).doesNotContain("maxCommandBytes", "no reply");
        assertThat(command(longest + 1).sendAllBut(0).reply()).contains("maxCommandBytes");
    }

    @Test
    void theRequestAfterARefusedOneIsServed() throws Exception {
        Client client = command(2 * MIB).sendAllBut(0);
        client.reply();
        client.channel.releaseOutbound();
        Client next = query(100_000);
        client.channel.writeInbound(next.unsent.retain());

        assertThat(client.reply()).isEqualTo("" + next.request.body().hashCode());
    }

    @Test
    void longRequestsWithoutRoomAreRefusedAndNoConnectionWaits() throws Exception {
        Stream.generate(() -> query(3 * MIB)).limit(8).forEach(Client::sendSome);
        while (clients.stream().filter(Client::sendSome).count() > 0) {
            assertThat(clients).allMatch(client -> client.channel.config().isAutoRead());
        }

        int answered = 0;
        for (Client client : clients) {
            String reply = client.reply();
            if (!reply.contains("OverloadedException")) {
                assertThat(reply).isEqualTo("" + client.request.body().hashCode());
                answered++;
            }
        }
        assertThat(answered).isBetween(2, 3);
    }

    @Test
    void aRefusedConnectionGetsItsTurnUnderASteadyLoad() {
        RequestMemory memory = new RequestMemory(8L * LIMIT);
        Deque<RequestMemory.Share> load = new ArrayDeque<>();
        RequestMemory.Share starving = memory.open();
        int attempts = 0;
        do {
            Optional.ofNullable(load.poll()).ifPresent(RequestMemory.Share::release);
            for (RequestMemory.Share next = memory.open(); next.growTo(MIB / 2); next = memory.open()) {
                load.add(next);
            }
            assertThat(++attempts).isLessThanOrEqualTo(2);
        } while (!starving.growTo(MIB) || !starving.growTo(2 * LIMIT));

        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void aSlowClientHoldsLittleMoreThanItHasSent() throws Exception {
        query(LIMIT).sendAllBut(LIMIT - MIB);

        query(5 * MIB).sendAllBut(0).assertAnswered();
    }

    @Test
    void shortRequestsAreNeverRefusedAndAClientThatLeavesFreesItsMemory() throws Exception {
        Client leaving = query(LIMIT).sendAllBut(MIB);
        assertThat(query(MIB).sendAllBut(0).reply()).contains("OverloadedException", "no memory");
        query(60_000).sendAllBut(0).assertAnswered();

        leaving.channel.close().sync();

        query(2 * LIMIT).sendAllBut(0).assertAnswered();
    }
}
