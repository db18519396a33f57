package io.raftkit.server.http;

import io.raftkit.model.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An answer to an {@link HttpRequest}.
 *
 * @param headers {@code Content-Type} and others
 * @param body may be empty
 * @param rest the parts after {@code body}; null if there are none
 */
public record HttpResponse(
        int status,
        Map<String, String> headers,
        Bytes body,
        @Nullable Rest rest) {
    public static final int OK = 200;
    public static final int ACCEPTED = 202;
    public static final int NO_CONTENT = 204;
    public static final int BAD_REQUEST = 400;
    public static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int METHOD_NOT_ALLOWED = 405;
    public static final int TIMEOUT = 408;
    public static final int CONFLICT = 409;
    public static final int PRECONDITION_FAILED = 412;
    public static final int TOO_LARGE = 413;
    public static final int PATH_TOO_LONG = 414;
    public static final int UNPROCESSABLE = 422;
    public static final int HEADERS_TOO_LARGE = 431;
    public static final int FAILED = 500;
    public static final int NOT_IMPLEMENTED = 501;
    public static final int UNAVAILABLE = 503;

    private static final String CONTENT_TYPE = "Content-Type";

    /** The rest of a long body. The server asks for a part when it has written the previous part to the socket. */
    public interface Rest extends AutoCloseable {
        /** The next part; empty after the last. */
        CompletableFuture<Bytes> next();

        /** Called after the last part, or when no more parts are needed, as after a disconnect or for {@code HEAD}. */
        @Override
        void close();
    }

    /** A response with its whole body. */
    public HttpResponse(int status, Map<String, String> headers, Bytes body) {
        this(status, headers, body, null);
    }

    /** This response, with further parts after its body. */
    public HttpResponse followedBy(Rest more) {
        return new HttpResponse(status, headers, body, more);
    }

    /** Plain text. */
    public static HttpResponse text(String text) {
        return new HttpResponse(OK, Map.of(CONTENT_TYPE, "text/plain; charset=utf-8"), Bytes.utf8(text));
    }

    /** An error with one line of explanation. */
    public static HttpResponse problem(int status, String line) {
        return new HttpResponse(status, text("").headers(), Bytes.utf8(line + "\n"));
    }

    /** A JSON document. */
    public static HttpResponse json(byte[] document) {
        return new HttpResponse(OK, Map.of(CONTENT_TYPE, "application/json"), Bytes.wrap(document));
    }

    /** Returns a copy of this response with the header added or replaced. */
    public HttpResponse with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new HttpResponse(status, all, body, rest);
    }

    /** Success without a body. */
    public static HttpResponse noContent() {
        return new HttpResponse(NO_CONTENT, Map.of(), Bytes.EMPTY);
    }

    /** A 405 response: the path exists, but only with the methods in {@code allowed}. */
    public static HttpResponse methodNotAllowed(HttpRequest request, String allowed) {
        String line = request.method() + " is not supported for " + request.rawPath() + ": use " + allowed;
        return new HttpResponse(
                METHOD_NOT_ALLOWED,
                Map.of(CONTENT_TYPE, "text/plain; charset=utf-8", "Allow", allowed),
                Bytes.utf8(line + "\n"));
    }
}
