package io.raftkit.server.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.Access;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients of a server with 16 MiB of heap, without sockets. They read only when the test says so. */
class HttpMemoryTest {
    private static final int HEAP = 16 << 20;
    private static final int LONG = 500_000;

    /** The long answers that fit into a quarter of the heap. */
    private static final int FIT = 8;

    private static final String GET = "GET /document HTTP/1.1\n\n";
    private static final String POST = "POST /document HTTP/1.1\n\n";
    private static final String CHUNKED = "PUT /document HTTP/1.1\nTransfer-Encoding: chunked\n\n";

    private long now;
    private final HttpLimits limits = new HttpLimits(HEAP, () -> now);
    private final List<Client> clients = new ArrayList<>();
    private CompletableFuture<HttpResponse> document = completedFuture(document(LONG));

    private static HttpResponse document(int length) {
        return new HttpResponse(HttpResponse.OK, Map.of("ETag", "\"1\""), Bytes.utf8("x".repeat(length)));
    }

    private final class Client extends ChannelOutboundHandlerAdapter {
        private final Queue<Map.Entry<ByteBuf, ChannelPromise>> unread = new ArrayDeque<>();
        private final StringBuilder read = new StringBuilder();
        private final EmbeddedChannel channel;

        Client(String address) {
            clients.add(this);
            channel = new EmbeddedChannel(this, new HttpServerCodec()) {
                @Override
                protected SocketAddress remoteAddress0() {
                    return new InetSocketAddress(address, 1);
                }
            };
            channel.pipeline()
                    .addLast(new HttpConnection(
                            channel,
                            request -> request.method().equals("PUT")
                                    ? completedFuture(HttpResponse.noContent())
                                    : document,
                            Access.open(),
                            path -> document,
                            limits));
        }

        Client send(String text) {
            channel.writeInbound(Unpooled.copiedBuffer(text.replace("\n", "\r\n"), ISO_8859_1));
            return this;
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            unread.add(Map.entry((ByteBuf) message, promise));
        }

        void leave() {
            channel.close().syncUninterruptibly();
        }

        /** Reads one buffer, and returns whether there was one. */
        boolean readSome() {
            channel.runPendingTasks();
            Map.Entry<ByteBuf, ChannelPromise> next = unread.poll();
            if (next != null) {
                read.append(next.getKey().toString(ISO_8859_1));
                next.getKey().release();
                if (channel.isOpen()) {
                    next.getValue().trySuccess();
                }
            }
            return next != null;
        }

        /** Reads the answer, and returns its status; for 200, also the length of its body. */
        String outcome() {
            while (readSome()) {
                // until the server writes no more
            }
            String status = read.substring(9, 12) + (channel.isOpen() ? "" : " closed");
            int length = read.length() - read.indexOf("\r\n\r\n") - 4;
            read.setLength(0);
            return status.startsWith("200") ? status + " " + length : status;
        }
    }

    private Client ask(String request) {
        return new Client("127.0.0.1").send(request);
    }

    private List<Client> ask(int count, String request) {
        return Stream.generate(() -> ask(request)).limit(count).toList();
    }

    @AfterEach
    void close() {
        for (Client client : clients) {
            client.unread.forEach(each -> each.getKey().release());
            client.channel.finishAndReleaseAll();
        }
    }

    @Test
    void eachReadOfABurstGetsItsWholeAnswerOrARefusal() {
        for (int round = 0; round < 2; round++) {
            List<String> outcomes = ask(30, GET).stream().map(Client::outcome).toList();

            assertThat(outcomes.subList(0, FIT)).containsOnly("200 " + LONG);
            assertThat(outcomes.subList(FIT, 30)).containsOnly("503");
        }
    }

    @Test
    void answersCountBeforeTheEventLoopHasThem() {
        InetAddress address = ((InetSocketAddress) new Client("127.0.0.1").channel.remoteAddress()).getAddress();
        List<HttpResponse> admitted = Stream.generate(() -> limits.longAnswers.open(address, true))
                .map(share -> share.admit(new HttpRequest("GET", "/", null, Bytes.EMPTY), document.join()))
                .limit(FIT)
                .toList();

        assertThat(admitted).doesNotContain(LongAnswers.REFUSED);
        assertThat(ask(GET).outcome()).isEqualTo("503");
    }

    @Test
    void clientsThatLeaveBeforeOrAfterTheirAnswerHoldNothing() {
        ask(FIT, GET).forEach(Client::leave);
        document = new CompletableFuture<>();
        ask(FIT, GET).forEach(Client::leave);
        document.complete(document(LONG));

        assertThat(ask(FIT, GET)).extracting(Client::outcome).containsOnly("200 " + LONG);
    }

    @Test
    void slowReadersLeaveRoomForOtherAddressesForOperatorsAndForAnswersWithoutTheBody() {
        ask(30, GET);

        assertThat(new Client("127.0.0.2").send(GET).outcome()).isEqualTo("200 " + LONG);
        assertThat(ask("GET /metrics HTTP/1.1\n\n").outcome()).isEqualTo("200 " + LONG);
        assertThat(ask("GET /document HTTP/1.1\nIf-None-Match: *\n\n").outcome())
                .isEqualTo("304");
        assertThat(ask(GET).outcome()).isEqualTo("503");
    }

    @Test
    void slowReadersCostNoWriteItsAnswer() {
        ask(30, GET);

        for (int round = 0; round < 2; round++) {
            assertThat(ask(FIT / 4, POST)).extracting(Client::outcome).containsOnly("200 " + LONG);
        }
    }

    @Test
    void aWriteWhoseAnswerDoesNotFitIsNotReportedAsRefused() {
        List<String> outcomes = ask(30, POST).stream().map(Client::outcome).toList();

        assertThat(outcomes.subList(0, FIT)).containsOnly("200 " + LONG);
        assertThat(outcomes.subList(FIT, 30)).containsOnly("500");
    }

    @Test
    void anAnswerAboveTheLimitIsSentAlone() {
        document = completedFuture(document(HEAP / 2));

        assertThat(ask(2, GET)).extracting(Client::outcome).containsExactly("200 " + HEAP / 2, "503");
    }

    @Test
    void onlyAClientThatStopsReadingTimesOut() {
        Client slow = ask(GET);
        Client stopped = ask(GET);
        for (int i = 0; i < 5; i++) {
            now += HttpLimits.CLIENT_TIMEOUT.toNanos() / 3;
            limits.expire();
            slow.readSome();
        }

        assertThat(slow.outcome()).isEqualTo("200 " + LONG);
        assertThat(stopped.channel.isOpen()).isFalse();
    }

    @Test
    void smallChunkedUploadsAreAllAccepted() {
        List<Client> uploading = ask(200, CHUNKED + "2\nab\n");

        assertThat(uploading)
                .extracting(client -> client.send("0\n\n").outcome())
                .containsOnly("204");
    }

    @Test
    void longUploadsCountAsTheyArrive() {
        List<Client> uploading = ask(5, CHUNKED + "f0000\n" + "x".repeat(0xf0000) + "\n");

        assertThat(uploading)
                .extracting(client -> client.send("0\n\n").outcome().substring(0, 3))
                .containsExactly("503", "503", "204", "204", "204");
    }

    @Test
    void aTrickleDoesNotExtendTheTimeForAnUpload() {
        Client client = ask(CHUNKED);
        for (int i = 0; i < 3; i++) {
            client.send("1\nx\n");
            now += HttpLimits.CLIENT_TIMEOUT.toNanos() / 3;
            limits.expire();
        }

        assertThat(client.outcome()).isEqualTo("408");
    }
}
