package io.raftkit.client.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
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
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import io.raftkit.transport.netty.wire.TransportLog;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A port of a JVM with 512 MiB of heap, without sockets. Its clients read only when the test says so. */
class UnsentAnswersTest {
    private static final long HEAP = 512 << 20;
    private static final int LARGE = 8_000_000;
    private static final int FIT_ON_HEAP = 33;
    private static final int FIT_UNREAD = 50;

    private final byte[] state = new byte[LARGE];
    private final List<WeakReference<Bytes>> results = new ArrayList<>();
    private final VirtualCluster cluster = new VirtualCluster();
    private final RaftNode node = start();
    private final PortLoop.Shared port = new PortLoop.Shared(
            new PortTarget.Standalone(node),
            new ClientAuthorizer(node.id(), AccessPolicy.ofPort(node.id(), null), false),
            new EventRequestQuota(),
            new AtomicBoolean(),
            new RequestMemory(HEAP),
            new UnsentAnswers(HEAP, HEAP),
            new TransportLog("n1", warning -> {}));
    private final List<Client> clients = new ArrayList<>();
    private int longestBuffer = Integer.MAX_VALUE;

    /** A query is the length of its answer. */
    private RaftNode start() {
        Echo machine = new Echo() {
            @Override
            public Bytes query(Bytes length) {
                Bytes result = Bytes.wrap(state, 0, Integer.parseInt(length.toUtf8()));
                results.add(new WeakReference<>(result));
                return result;
            }
        };
        cluster.start("n1", builder -> builder.members("n1=a").stateMachine(machine));
        cluster.await(() -> cluster.node("n1").health().isReady());
        return cluster.node("n1");
    }

    private final class LimitedAllocator extends AbstractByteBufAllocator {
        @Override
        protected ByteBuf newHeapBuffer(int bytes, int most) {
            if (bytes > longestBuffer) {
                throw new OutOfMemoryError("Cannot reserve " + bytes + " bytes of direct buffer memory");
            }
            return Unpooled.buffer(bytes, most);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int most) {
            return newHeapBuffer(bytes, most);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    private final class Client extends ChannelOutboundHandlerAdapter {
        private final EmbeddedChannel channel = new EmbeddedChannel(this);
        private final List<ChannelPromise> unread = new ArrayList<>();
        private boolean isGreeted;
        private int requests;
        private int answers;
        private final List<String> failures = new ArrayList<>();
        private final PortLoop loop;
        private Runnable onFlush = () -> {};

        Client() {
            this(null);
        }

        Client(@Nullable PortLoop shared) {
            clients.add(this);
            loop = shared != null ? shared : new PortLoop(channel.eventLoop(), port);
            channel.freezeTime();
            channel.config().setAllocator(new LimitedAllocator());
            loop.add(channel);
            Bytes hello = ClientHandshake.encode(
                    new ClientHandshake.Hello(node.id(), ClusterId.NONE, "", ClientHandshake.GROUPS_REVISION));
            channel.writeInbound(FrameWriter.frame(channel.alloc(), hello));
            isGreeted = true;
        }

        Client ask(int length) {
            EmbeddedChannel encoder = new EmbeddedChannel();
            Frame query = new Frame(Kind.READ, ++requests, 0, Consistency.LOCAL.toString(), Bytes.utf8("" + length));
            Frame.append(encoder, Bytes.EMPTY, List.of(query));
            encoder.flush();
            ByteBuf encoded = encoder.readOutbound();
            channel.writeInbound(encoded);
            return this;
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
                throws ProtocolViolationException {
            ByteBuf written = (ByteBuf) message;
            unread.add(promise);
            while (isGreeted && written.isReadable()) {
                int length = written.readInt();
                byte[] start = new byte[Math.min(length, 1000)];
                written.readBytes(start).skipBytes(length - start.length);
                Frame frame = Frame.decode(Bytes.wrap(start));
                if (frame.kind() == Kind.ANSWER) {
                    answers++;
                } else if (frame.kind() == Kind.FAILURE) {
                    failures.add(Failure.decode(frame, 0).toString());
                }
            }
            written.release();
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            onFlush.run();
            ctx.flush();
        }
    }

    /** Lets the node answer all queries before any event loop of the port runs. */
    private void serve() {
        cluster.pass(VirtualCluster.HEARTBEAT);
        clients.forEach(client -> client.channel.runPendingTasks());
    }

    /** How many of so many new clients get an answer if they ask at once. */
    private int answered(int count, int length) {
        List<Client> asking =
                Stream.generate(() -> new Client().ask(length)).limit(count).toList();
        serve();
        assertThat(asking).allMatch(client -> client.answers + client.failures.size() == 1);
        return asking.stream().mapToInt(client -> client.answers).sum();
    }

    /** New clients that ask for 250 small answers each, one client after the other. */
    private List<Client> greedyClients(int count, Runnable afterEach) {
        List<Client> greedy = Stream.generate(Client::new).limit(count).toList();
        for (Client client : greedy) {
            for (int i = 0; i < 250; i++) {
                client.ask(100_000);
            }
            afterEach.run();
        }
        return greedy;
    }

    @AfterEach
    void close() {
        clients.forEach(client -> client.channel.finishAndReleaseAll());
        cluster.close();
    }

    @Test
    void largeAnswersAreLimitedOnTheHeapAndInAll() {
        assertThat(answered(100, LARGE)).isEqualTo(FIT_ON_HEAP);
        assertThat(answered(30, LARGE)).isEqualTo(FIT_UNREAD - FIT_ON_HEAP);
        assertThat(clients.get(99).failures).singleElement().asString().contains("OverloadedException");
    }

    @Test
    void answersStopCountingWhenTheyAreWrittenOrTheirWriteFails() {
        for (int round = 0; round < 2; round++) {
            assertThat(answered(30, LARGE)).isEqualTo(30);
            for (Client client : clients) {
                boolean fails = round == 0;
                client.unread.forEach(write -> {
                    var _ = fails ? write.tryFailure(new IllegalStateException()) : write.trySuccess();
                });
                client.unread.clear();
            }
        }
        assertThat(answered(30, LARGE)).isEqualTo(30);
    }

    @Test
    void smallAnswersPassSlowReadersButAreLimitedToo() {
        answered(25, LARGE);
        answered(25, LARGE);
        List<Client> greedy = greedyClients(4, this::serve);

        assertThat(greedy.get(0).answers).isEqualTo(250);
        assertThat(greedy.get(3).answers).isEqualTo(2);
        assertThat(answered(1, 100_000)).isOne();
    }

    @Test
    void clientsThatFillThePortWithSmallAnswersLeaveRoomForABatchOfEvents() {
        List<Client> greedy = greedyClients(20, this::serve);
        Client last = greedy.get(19);
        assertThat(last.answers).isEqualTo(2);

        last.ask(1).ask(1 << 20);
        greedy.get(0).ask(1 << 20);
        serve();

        assertThat(last.answers).isEqualTo(4);
        assertThat(greedy.get(0).answers).isEqualTo(250);
        assertThat(answered(1, LARGE)).isZero();
        assertThat(answered(100, 1 << 20)).isBetween(29, 31); // a sixteenth of the memory
    }

    @Test
    void smallAnswersAreLimitedOnTheHeapAlthoughDirectMemoryHasRoom() {
        List<Client> greedy = greedyClients(14, () -> cluster.pass(VirtualCluster.HEARTBEAT));
        serve();

        assertThat(greedy.get(11).answers).isEqualTo(250);
        assertThat(greedy.get(13).answers).isEqualTo(2);
        assertThat(answered(1, LARGE)).isOne();
    }

    @Test
    void aRefusedResultIsDroppedBeforeTheEventLoopRuns() {
        Stream.generate(Client::new).limit(FIT_ON_HEAP + 2).forEach(client -> client.ask(LARGE));
        cluster.pass(VirtualCluster.HEARTBEAT);

        System.gc();

        assertThat(results).filteredOn(result -> result.refersTo(null)).hasSize(2);
    }

    @Test
    void aResultThatNoLongerCountsHasLeftTheHeapWhileItsBatchIsStillBeingSent() {
        PortLoop loop = new Client().ask(LARGE).loop;
        new Client(loop).ask(LARGE);
        new Client(loop).ask(LARGE);
        List<Long> onHeap = new ArrayList<>();
        for (Client client : clients) {
            client.onFlush = () -> {
                System.gc();
                onHeap.add(results.stream()
                        .filter(result -> !result.refersTo(null))
                        .count());
            };
        }

        serve();

        assertThat(onHeap).containsExactly(2L, 1L, 0L);
    }

    @Test
    void anAnswerWithoutDirectMemoryFailsAloneAndNamesTheFlag() {
        longestBuffer = 1 << 20;
        Client client = new Client();
        for (int i = 0; i <= FIT_UNREAD; i++) {
            client.ask(1).ask(LARGE).ask(1);
            serve();
            client.unread.forEach(ChannelPromise::trySuccess);
        }

        assertThat(client.answers).isEqualTo(2 * (FIT_UNREAD + 1));
        assertThat(client.failures).hasSize(FIT_UNREAD + 1).allMatch(text -> text.contains("MaxDirectMemorySize"));
    }

    @Test
    void withoutMemoryForAnyReplyTheConnectionClosesAndItsAnswersStopCounting() {
        List<Client> lost =
                Stream.generate(() -> new Client().ask(LARGE)).limit(30).toList();
        longestBuffer = 0;
        serve();
        longestBuffer = Integer.MAX_VALUE;

        assertThat(lost).noneMatch(client -> client.channel.isOpen());
        assertThat(answered(30, LARGE)).isEqualTo(30);
    }
}
