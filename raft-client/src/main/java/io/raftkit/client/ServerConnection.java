package io.raftkit.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.raftkit.client.ClientHandshake.Remedy;
import io.raftkit.client.Frame.Kind;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.wire.CertificateNames;
import io.raftkit.transport.netty.wire.FrameDecoder;
import io.raftkit.transport.netty.wire.FrameWriter;
import io.raftkit.transport.netty.wire.KeepAlive;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one server. It connects for the first call, and again for the next call after a failure.
 * Runs on the event loop, except {@link #add}.
 */
// A failed write or close, or a dropped timer, needs no handling: the connection has ended.
@SuppressWarnings("FutureReturnValueIgnored")
final class ServerConnection {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** After a failure, calls fail at once for this time. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Endpoint server;
    private final Servers servers;
    private final EventLoop loop;
    private final Mailbox<Call> mailbox;

    /** Calls that wait for the connection. */
    private final List<Call> waiting = new ArrayList<>();

    /** Calls that were sent, by their number. */
    private final LongObjectMap<Call> sent = new LongObjectHashMap<>();

    private boolean isCheckScheduled;
    private long lastNumber;
    private int maxFrameBytes;

    /** The current connection or connection attempt. */
    private @Nullable Attempt attempt;

    private String lastFailure = "";
    private long pausedUntil;
    private boolean isOfOtherCluster;
    private boolean isTokenWrong;

    ServerConnection(Endpoint server, Servers servers) {
        this.server = server;
        this.servers = servers;
        this.loop = servers.loop();
        this.mailbox = new Mailbox<>(loop, this::take);
        this.pausedUntil = servers.nanoTime();
    }

    Endpoint server() {
        return server;
    }

    /** Whether the server last reported that it belongs to another cluster than this client. */
    boolean isOfOtherCluster() {
        return isOfOtherCluster;
    }

    /** Whether the last attempt to connect has just failed. */
    boolean isPaused() {
        return attempt == null && servers.nanoTime() < pausedUntil;
    }

    /** Sends a request, from any thread. */
    void add(Call call) {
        mailbox.add(call);
    }

    private void take(List<Call> calls) {
        if (attempt != null && attempt.isReady) {
            send(attempt.channel(), calls);
        } else if (isPaused() || servers.isClosed()) {
            calls.forEach(call -> call.failed(unreachable()));
        } else {
            checkLater();
            waiting.addAll(calls);
            if (attempt == null) {
                attempt = new Attempt();
                attempt.connect();
            }
        }
    }

    /** The last failure, if it was not long ago and there was no connection since. */
    Optional<String> recentFailure() {
        boolean isRecent = servers.nanoTime() - pausedUntil
                < servers.options().requestTimeout().toNanos();
        return lastFailure.isEmpty() || !isRecent ? Optional.empty() : Optional.of(server + ": " + lastFailure);
    }

    /** The exception for a call whose connection has failed. Names other servers that have failed as well. */
    private RaftException unreachable() {
        if (servers.isClosed()) {
            return Servers.stopped();
        }
        return isTokenWrong
                ? new InvalidRequestException(server + ": " + lastFailure)
                : new UnreachableException(servers.failures());
    }

    private RaftException cancelled() {
        return new UnreachableException("the request was not sent to " + server);
    }

    private void send(Channel channel, List<Call> calls) {
        checkLater();
        List<Frame> frames = new ArrayList<>(calls.size());
        for (Call call : calls) {
            int length = call.request.length();
            if (length > maxFrameBytes) {
                call.failed(new InvalidRequestException(
                        "a request has " + length + " bytes, but " + server + " accepts at most " + maxFrameBytes));
            } else if (call.isCancelled()) {
                call.failed(cancelled());
            } else {
                call.isSent = true;
                sent.put(++lastNumber, call);
                frames.add(call.request.numbered(lastNumber));
            }
        }
        Frame.write(channel, frames);
    }

    /** The client no longer waits for this call. */
    void cancel(Call call) {
        if (waiting.remove(call)) {
            call.failed(cancelled());
        }
        for (LongObjectMap.PrimitiveEntry<Call> each : sent.entries()) {
            if (each.value().equals(call) && attempt != null) {
                Frame.write(attempt.channel(), List.of(new Frame(Kind.CANCEL, each.key(), 0, "", Bytes.EMPTY)));
                return; // the server still replies
            }
        }
    }

    private void checkLater() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            loop.schedule(this::check, CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Fails the calls whose deadline has passed. */
    private void check() {
        isCheckScheduled = false;
        long now = servers.nanoTime();
        String time = servers.options().requestTimeout().toString();
        for (Call call : List.copyOf(waiting)) {
            if (now - call.deadline >= 0 && waiting.remove(call)) {
                call.failed(new UnreachableException(server + ": no connection within " + time));
            }
        }
        List<Long> late = new ArrayList<>();
        for (LongObjectMap.PrimitiveEntry<Call> each : sent.entries()) {
            if (now - each.value().deadline >= 0) {
                late.add(each.key());
            }
        }
        for (long number : late) {
            Call call = sent.remove(number);
            String reason = server + " has not answered within " + time;
            call.failed(
                    call.request.kind().hasEffect()
                            ? new OutcomeUnknownException(reason)
                            : new ReadTimeoutException(reason));
        }
        if (!waiting.isEmpty() || !sent.isEmpty()) {
            checkLater();
        }
    }

    private void received(Frame reply) {
        if (reply.kind() == Kind.LEADER) {
            servers.leaderIs(reply.text());
            mustBelongTo(new ClusterId(UUID.fromString(reply.body().toUtf8())));
            return;
        }
        Call call = sent.remove(reply.number());
        if (call == null) {
            return; // the client no longer waits
        }
        if (reply.kind() == Kind.FAILURE) {
            call.failed(Failure.decode(reply, call.request.value()));
        } else {
            call.answered(reply);
        }
    }

    /** The client never talks to servers of two clusters. A server without a cluster reports it once it has one. */
    private void mustBelongTo(ClusterId cluster) {
        isOfOtherCluster = !servers.accepts(cluster);
        if (isOfOtherCluster) {
            close("it belongs to the cluster " + cluster + ", not to " + servers.cluster());
        }
    }

    /** Closes the connection. */
    void close(String reason) {
        if (attempt != null) {
            attempt.end(reason);
        }
    }

    /** One connection, from the attempt to connect to its end. */
    private final class Attempt extends ChannelInboundHandlerAdapter {
        private @Nullable Channel channel;
        private boolean isReady;
        private boolean hasEnded;

        Channel channel() {
            if (channel == null) {
                throw new IllegalStateException("there is no connection with " + server);
            }
            return channel;
        }

        void connect() {
            HostPort address;
            try {
                address = HostPort.parse(server.address());
            } catch (IllegalArgumentException e) {
                end(String.valueOf(e.getMessage()));
                return;
            }
            ChannelFuture dialled = new Bootstrap()
                    .group(loop)
                    .channelFactory(NioSocketChannel::new)
                    .resolver(servers.resolver())
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                    .handler(servers.security().dialling(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel opened) {
                            channel = opened;
                            opened.pipeline().addLast(new FrameDecoder(), Attempt.this);
                        }
                    }))
                    .connect(address.toSocketAddress());
            dialled.addListener(connected -> {
                if (!connected.isSuccess()) {
                    end(String.valueOf(connected.cause().getMessage()));
                }
            });
            loop.schedule(
                    () -> {
                        if (!isReady) {
                            end("it has not answered within " + CONNECT_TIMEOUT);
                        }
                    },
                    CONNECT_TIMEOUT.toNanos(),
                    TimeUnit.NANOSECONDS);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            Optional<String> objection = CertificateNames.objection(ctx.channel(), server.id());
            if (objection.isPresent()) {
                end(objection.get());
                return;
            }
            ClientHandshake.Hello hello = new ClientHandshake.Hello(
                    server.id(), servers.cluster(), servers.options().token());
            ctx.writeAndFlush(FrameWriter.frame(ctx.alloc(), ClientHandshake.encode(hello)));
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws ProtocolViolationException {
            Bytes frame = (Bytes) message;
            if (hasEnded || frame.isEmpty()) {
                return;
            }
            if (isReady) {
                received(Frame.decode(frame));
            } else if (ClientHandshake.decodeResponse(frame) instanceof ClientHandshake.Refusal refusal) {
                isOfOtherCluster = refusal.remedy() == Remedy.NEW_CLIENT;
                isTokenWrong = refusal.remedy() == Remedy.RIGHT_TOKEN;
                end("it refuses the connection: " + refusal.reason());
            } else if (ClientHandshake.decodeResponse(frame) instanceof ClientHandshake.Welcome welcome) {
                welcomed(ctx, welcome);
            }
        }

        private void welcomed(ChannelHandlerContext ctx, ClientHandshake.Welcome welcome) {
            mustBelongTo(welcome.cluster());
            if (hasEnded) {
                return;
            }
            isReady = true;
            isTokenWrong = false;
            lastFailure = "";
            maxFrameBytes = welcome.maxFrameBytes();
            FrameDecoder decoder = ctx.pipeline().get(FrameDecoder.class);
            decoder.deliverTo(new FrameDecoder.Aggregator(), ServedClient.MAX_FRAME_BYTES);
            ctx.pipeline()
                    .addBefore(
                            ctx.pipeline().context(decoder).name(),
                            null,
                            new KeepAlive(ServedClient.IDLE_TIMEOUT, servers.log()));
            servers.log().resolved(server.toString());
            List<Call> calls = List.copyOf(waiting);
            waiting.clear();
            send(ctx.channel(), calls);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            end(String.valueOf(cause.getMessage()));
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            end("the connection was closed");
        }

        void end(String reason) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            attempt = null;
            lastFailure = reason;
            pausedUntil = servers.nanoTime() + PAUSE.toNanos();
            if (channel != null) {
                channel.close();
            }
            if (isReady && !servers.isClosed()) {
                servers.log().info(server + ": " + reason);
            } else if (!isReady) {
                servers.log().warnOnce(server.toString(), reason);
            }
            List<Call> unsent = List.copyOf(waiting);
            List<Call> unanswered = List.copyOf(sent.values());
            waiting.clear();
            sent.clear();
            unsent.forEach(call -> call.failed(unreachable()));
            unanswered.forEach(call -> call.failed(lost(call, reason)));
        }

        private RaftException lost(Call call, String reason) {
            return call.request.kind().hasEffect()
                    ? new OutcomeUnknownException(server + ": " + reason)
                    : unreachable();
        }
    }
}
