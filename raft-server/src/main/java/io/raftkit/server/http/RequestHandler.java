package io.raftkit.server.http;

import java.util.concurrent.CompletableFuture;

/**
 * Answers HTTP requests. The server calls it on its one thread for HTTP, so it must not block.
 *
 * <pre>{@code
 * builder.routes(node -> request -> node.query(Bytes.EMPTY).thenApply(sum -> HttpResponse.text(sum.toUtf8())));
 * }</pre>
 */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Answers a request. If a route of an application fails, the server answers 400 for an {@link
     * IllegalArgumentException} or an {@code InvalidRequestException}, 503 for a {@code RaftException} that another
     * attempt may avoid, and otherwise 500. An unexpected exception is logged, and its text is not sent.
     *
     * <p>If the client disconnects, the future is not cancelled, and its response is dropped. A query that this
     * method has started fails with {@code OverloadedException} if it is still waiting for other queries then.
     */
    CompletableFuture<HttpResponse> route(HttpRequest request);

    /** The largest accepted body in bytes; default 1 MiB. */
    default int maxValueBytes() {
        return 1 << 20;
    }

    /** The response to a body over the size limit. */
    default HttpResponse tooLarge() {
        return HttpResponse.problem(
                HttpResponse.TOO_LARGE,
                "a value is at most " + maxValueBytes() + " bytes: split it into several values");
    }
}
