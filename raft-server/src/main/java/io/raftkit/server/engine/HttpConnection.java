package io.raftkit.server.engine;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.raftkit.client.access.AuditLog;
import io.raftkit.libraries.DirectMemory;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.routes.Health;
import io.raftkit.server.routes.HttpAuthorizer;
import io.raftkit.server.setup.ErrorText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a client, whose requests are answered one after the other:
 *
 * <pre>
 *   silent ─▶ headers: allowed? ─▶ body ─▶ RequestHandler ─▶ answer ─▶ silent
 *                     └─ refused ─▶ answer, while the body is dropped ─▲
 * </pre>
 */
// A failed write closes the connection, and channelInactive handles that. Netty formats only java.util.Date for HTTP.
@SuppressWarnings({"FutureReturnValueIgnored", "JavaUtilDate"})
final class HttpConnection extends ChannelInboundHandlerAdapter implements ClientWaits.Waiting {
    private static final Log LOG = Log.of(HttpConnection.class);

    /** The progress of the response to the current request. */
    private enum Answer {
        UNDECIDED,
        BEING_SENT,
        SENT
    }

    private final Channel channel;
    private final String origin;
    private final RequestHandler routes;
    private final HttpAuthorizer authorizer;
    private final Function<String, CompletableFuture<HttpResponse>> probes;
    private final HttpLimits limits;

    /** Received data that is not handled yet. A client may send its next request before it has the answer. */
    private final Deque<HttpObject> received = new ArrayDeque<>();

    /** The set of waits in {@link HttpLimits} that counts this connection; null unless it waits for the client. */
    private @Nullable ClientWaits wait;

    /** The concurrency slot of the latest request that was passed to a route. */
    private PendingRequests.@Nullable Place place;

    /** The memory for the answer to that request. */
    private LongAnswers.@Nullable Share share;

    /** The remaining parts of the response body; null if there are none. */
    private HttpResponse.@Nullable Rest rest;

    private HttpRequest request = new HttpRequest("GET", "/", null, Bytes.EMPTY);
    private ByteArrayOutputStream body = new ByteArrayOutputStream();
    private long maxBodyBytes;
    private Answer answer = Answer.SENT;
    private boolean isComplete = true;
    private boolean isKeptAlive = true;
    private boolean isHttp10;

    /** Routes see {@code HEAD} as {@code GET}, and the body of their answer is dropped. */
    private boolean isHead;

    private boolean isHandling;

    /** Whether the client has sent nothing since {@link #closeIfStillSilent} found the connection idle. */
    private boolean wasSilent;

    /** Handles a new connection. */
    HttpConnection(
            Channel channel,
            RequestHandler routes,
            HttpAuthorizer authorizer,
            Function<String, CompletableFuture<HttpResponse>> probes,
            HttpLimits limits) {
        this.channel = channel;
        this.origin = AuditLog.origin(channel.remoteAddress());
        this.routes = routes;
        this.authorizer = authorizer;
        this.probes = probes;
        this.limits = limits;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        await(limits.silent, 1);
    }

    @Override
    public InetAddress address() {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    private void await(ClientWaits what, long size) {
        endWait();
        wait = what;
        what.begin(this, size);
    }

    private void endWait() {
        if (wait != null) {
            wait.end(this);
            wait = null;
        }
    }

    /**
     * Aborts a timed-out or evicted upload with an error response, or closes the connection of a client that is idle or
     * does not read.
     */
    @Override
    public void givenUp(boolean isTimeout) {
        boolean isUpload = limits.uploads.equals(wait);
        wait = null;
        if (!isUpload) {
            channel.close();
            return;
        }
        LOG.info(
                "aborted a {} request from {} after {} bytes of its body",
                request.method(),
                address().getHostAddress(),
                body.size());
        isKeptAlive = false;
        answer(
                isTimeout
                        ? HttpResponse.problem(
                                HttpResponse.TIMEOUT,
                                "the request was not complete after " + HttpLimits.CLIENT_TIMEOUT.toSeconds() + " s")
                        : HttpResponse.problem(
                                HttpResponse.UNAVAILABLE, "too many uploads: nothing was changed, try again"));
    }

    /** Closes the connection if it has been idle since the previous call of this method. */
    void closeIfStillSilent() {
        boolean isSilent = limits.silent.equals(wait);
        if (isSilent && wasSilent) {
            channel.close();
        }
        wasSilent = isSilent;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (place != null) {
            place.release();
        }
        endWait();
        endShare();
        endRest();
        received.forEach(ReferenceCountUtil::release);
        received.clear();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        wasSilent = false;
        received.add((HttpObject) message);
        handleReceived();
    }

    /** Handles received data up to the next request, which waits until the current one is answered. */
    private void handleReceived() {
        if (isHandling) {
            return; // called by an answer that was ready at once: the loop below continues
        }
        isHandling = true;
        while (!received.isEmpty() && (!isComplete || answer == Answer.SENT)) {
            HttpObject next = received.remove();
            try {
                if (next instanceof io.netty.handler.codec.http.HttpRequest head) {
                    begin(head);
                }
                if (next instanceof HttpContent content) {
                    take(content);
                }
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        isHandling = false;
        channel.config().setAutoRead(received.isEmpty());
    }

    private void begin(io.netty.handler.codec.http.HttpRequest head) {
        endWait();
        answer = Answer.UNDECIDED;
        isComplete = false;
        isKeptAlive = HttpUtil.isKeepAlive(head);
        isHttp10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
        isHead = head.method().equals(HttpMethod.HEAD);
        Optional<HttpResponse> refusal;
        if (head.decoderResult().isFailure()) {
            refusal = Optional.of(malformed(head.decoderResult().cause()));
        } else {
            refusal = read(head)
                    .or(() -> isProbe() ? Optional.empty() : authorizer.refusal(request, origin))
                    .or(() -> HttpRules.refusal(request))
                    .or(() -> ofLength(head));
        }
        boolean isBodyHeldBack = HttpUtil.is100ContinueExpected(head);
        if (refusal.isPresent()) {
            // With an unknown transfer coding, the start of the next request is unknown too.
            isKeptAlive &=
                    !isBodyHeldBack && head.decoderResult().isSuccess() && !HttpRules.hasUnknownTransferCoding(request);
            answer(refusal.get());
            return;
        }
        if (isBodyHeldBack) {
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        maxBodyBytes =
                HttpUtil.isTransferEncodingChunked(head) ? routes.maxValueBytes() : HttpUtil.getContentLength(head, 0L);
        if (maxBodyBytes > 0) {
            await(limits.uploads, HttpLimits.CONNECTION_BYTES);
        }
    }

    /** Sets the current request, or returns an error response if its path cannot be parsed. */
    private Optional<HttpResponse> read(io.netty.handler.codec.http.HttpRequest head) {
        Map<String, String> headers = new HashMap<>();
        head.headers()
                .forEach(each -> headers.merge(
                        each.getKey().toLowerCase(Locale.ROOT), each.getValue(), (first, next) -> first + ", " + next));
        try {
            URI uri = HttpRules.parse(head.uri());
            request = new HttpRequest(
                    isHead ? "GET" : head.method().name(),
                    String.valueOf(uri.getRawPath()),
                    uri.getRawQuery(),
                    headers,
                    Bytes.EMPTY);
            return Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.of(HttpResponse.problem(
                    HttpResponse.BAD_REQUEST,
                    "the path is malformed at character " + e.getIndex() + ": " + e.getReason()));
        }
    }

    private Optional<HttpResponse> ofLength(io.netty.handler.codec.http.HttpRequest head) {
        return HttpUtil.getContentLength(head, 0L) > routes.maxValueBytes()
                ? Optional.of(routes.tooLarge())
                : Optional.empty();
    }

    private static HttpResponse malformed(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return HttpResponse.problem(HttpResponse.PATH_TOO_LONG, "the path is too long: send the value as a body");
        }
        return cause instanceof TooLongHttpHeaderException
                ? HttpResponse.problem(HttpResponse.HEADERS_TOO_LARGE, "the headers are too long")
                : HttpResponse.problem(HttpResponse.BAD_REQUEST, "malformed HTTP request: " + cause.getMessage());
    }

    private void take(HttpContent content) {
        if (answer == Answer.UNDECIDED) {
            if (content.decoderResult().isFailure()) {
                isKeptAlive = false;
                answer(malformed(content.decoderResult().cause()));
            } else if (body.size() + content.content().readableBytes() > routes.maxValueBytes()) {
                answer(routes.tooLarge());
            } else {
                append(content);
            }
        }
        if (content instanceof LastHttpContent && content.decoderResult().isSuccess()) {
            isComplete = true;
            if (answer == Answer.UNDECIDED) {
                process();
            } else if (answer == Answer.SENT) {
                awaitNext();
            }
        }
    }

    private void append(HttpContent content) {
        try {
            content.content().readBytes(body, content.content().readableBytes());
        } catch (IOException e) {
            throw new IllegalStateException("unexpected failure of an in-memory stream", e);
        }
        if (!(content instanceof LastHttpContent) && limits.uploads.equals(wait)) {
            // The buffer doubles as it grows.
            limits.uploads.begin(this, HttpLimits.CONNECTION_BYTES + Math.min(maxBodyBytes, 2L * body.size()));
        }
    }

    /** Probes do not count as concurrent requests, so that a supervisor does not restart a server for being busy. */
    private boolean isProbe() {
        return request.rawPath().startsWith(Health.PATHS);
    }

    private void process() {
        endWait();
        EventLoop loop = channel.eventLoop();
        if (isProbe()) {
            var _ = probes.apply(request.rawPath()).thenAccept(response -> onLoop(loop, () -> answer(response)));
            return;
        }
        boolean isOfApplication = authorizer.isOfApplication(request);
        PendingRequests pending = isOfApplication ? limits.pending : limits.pendingOfServer;
        PendingRequests.Place admitted = pending.admit(this::processed).orElse(null);
        place = admitted;
        if (admitted == null) {
            answer(HttpResponse.problem(
                    HttpResponse.UNAVAILABLE, "too many concurrent requests: nothing was changed, try again"));
            return;
        }
        HttpRequest asked = request;
        HttpRequest complete = asked.with(Bytes.wrap(body.toByteArray()));
        body = new ByteArrayOutputStream(0);
        LongAnswers.Share memory = limits.longAnswers.open(address(), isOfApplication);
        share = memory;
        var _ = admitted.caller
                .call(() -> HttpRules.decoded(complete, routes, plain -> authorizer.route(routes, plain, origin)))
                .thenApply(response -> memory.admit(asked, response))
                .thenAccept(response -> onLoop(loop, () -> admitted.answer(response)));
    }

    private static void onLoop(EventLoop loop, Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    private void processed(HttpResponse response) {
        // Close the connection after an eviction. Otherwise its pipelined requests would evict those of other clients.
        isKeptAlive &= !response.equals(PendingRequests.EVICTED);
        answer(HttpRules.applied(request, response));
    }

    private void answer(HttpResponse response) {
        body = new ByteArrayOutputStream(0); // a refused upload no longer counts
        Bytes content = isHead ? Bytes.EMPTY : response.body();
        answer = Answer.BEING_SENT;
        rest = response.rest();
        boolean hasLength = rest == null;
        if (isHead) {
            endRest();
        }
        boolean isWhole = rest == null;
        isKeptAlive &= !limits.isStopping || !received.isEmpty();
        isKeptAlive &= isWhole || !isHttp10; // HTTP/1.0 has no chunks: the end of the connection ends the body
        HttpResponseStatus status = HttpResponseStatus.valueOf(response.status());
        boolean isOnePart = isWhole && content.length() <= HttpLimits.PART_BYTES;
        io.netty.handler.codec.http.HttpResponse head = isOnePart
                ? new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, wrapped(content))
                : new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        response.headers().forEach(head.headers()::set);
        head.headers().set(HttpHeaderNames.DATE, DateFormatter.format(new Date()));
        if (!isWhole) {
            HttpUtil.setTransferEncodingChunked(head, !isHttp10);
        } else if (hasLength
                && response.status() != HttpResponse.NO_CONTENT
                && response.status() != HttpRules.NOT_MODIFIED) {
            HttpUtil.setContentLength(head, response.body().length());
        }
        HttpUtil.setKeepAlive(head, isKeptAlive);
        if (isHttp10 && isKeptAlive) {
            // Without this header, an HTTP/1.0 client expects the server to close the connection.
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        if (isOnePart) {
            endShare();
            send(head, content.length(), this::answered);
        } else {
            channel.write(head);
            sendBody(content, LongAnswers.isLong(response), isWhole ? this::sendEnd : this::sendRest);
        }
    }

    /** Sends a body in parts, so that it needs little direct memory, and a slow reader has time for each part. */
    private void sendBody(Bytes unsent, boolean hasShare, Runnable next) {
        Bytes part = unsent.slice(0, Math.min(unsent.length(), HttpLimits.PART_BYTES));
        send(new DefaultHttpContent(wrapped(part)), hasShare ? 0 : part.length(), () -> {
            if (part.length() < unsent.length()) {
                sendBody(unsent.slice(part.length()), hasShare, next);
            } else {
                endShare();
                next.run();
            }
        });
    }

    private static ByteBuf wrapped(Bytes content) {
        return Unpooled.wrappedBuffer(content.asByteBuffer());
    }

    private void endShare() {
        if (share != null) {
            share.close();
            share = null;
        }
    }

    private void sendEnd() {
        send(LastHttpContent.EMPTY_LAST_CONTENT, 0, this::answered);
    }

    /**
     * Sends a part of the response, and runs {@code next} once that part is written to the socket. Until then, {@code
     * bytes} count towards {@link HttpLimits#answers}.
     */
    private void send(Object part, int bytes, Runnable next) {
        ChannelFuture sent = channel.writeAndFlush(part);
        if (!sent.isDone()) {
            await(limits.answers, bytes + HttpLimits.CONNECTION_BYTES);
        }
        sent.addListener((ChannelFutureListener) done -> {
            endWait();
            if (done.isSuccess()) {
                next.run();
            } else {
                warnIfExhausted(done.cause());
                endRest();
                channel.close();
            }
        });
    }

    private static boolean warnIfExhausted(Throwable failure) {
        boolean isExhausted = DirectMemory.isExhausted(failure);
        if (isExhausted) {
            LOG.warn("closing a connection for lack of direct memory: {}", DirectMemory.ADVICE);
        }
        return isExhausted;
    }

    private void sendRest() {
        HttpResponse.Rest following = rest;
        if (following != null) {
            var _ = CompletableFuture.completedFuture(following)
                    .thenCompose(HttpResponse.Rest::next) // an exception from next() fails the future
                    .whenComplete((part, failure) -> onLoop(channel.eventLoop(), () -> sendRest(part, failure)));
        }
    }

    private void sendRest(@Nullable Bytes part, @Nullable Throwable failure) {
        if (part == null) {
            LOG.info(
                    "aborted the response to a {} request: {}",
                    request.method(),
                    failure == null ? "" : ErrorText.of(Causes.of(failure)));
            // Without chunks, a client would mistake a normal close for the end of the body, so reset the connection.
            // Other clients miss the last chunk, and a reset could discard a part that explains the failure.
            if (isHttp10) {
                channel.config().setOption(ChannelOption.SO_LINGER, 0);
            }
            channel.close();
        } else if (part.isEmpty()) {
            endRest();
            sendEnd();
        } else {
            send(new DefaultHttpContent(wrapped(part)), part.length(), this::sendRest);
        }
    }

    private void endRest() {
        if (rest != null) {
            rest.close();
            rest = null;
        }
    }

    private void answered() {
        answer = Answer.SENT;
        awaitNext();
    }

    /** Waits for the next request, or for the rest of a refused one. Without keep-alive, ends the connection. */
    private void awaitNext() {
        if (!isKeptAlive && isComplete) {
            channel.close();
            return;
        }
        if (!isKeptAlive && channel instanceof DuplexChannel socket) {
            // The client closes when it has read the answer. If this side closed now, the client could lose the answer.
            socket.shutdownOutput();
        }
        await(limits.silent, 1);
        handleReceived();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (warnIfExhausted(cause) || cause instanceof IOException || cause.getCause() instanceof SSLException) {
            LOG.debug("a connection has ended: {}", cause.toString());
        } else {
            LOG.warn("closing a connection after a failure", cause);
        }
        channel.close();
    }
}
